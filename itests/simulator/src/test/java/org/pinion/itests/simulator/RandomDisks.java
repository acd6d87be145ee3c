/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.pintracker.PinTracker;

/** The folders that a {@link RandomRun} restores from earlier, the datastores that it loses for good, and the copies that it damages. */
final class RandomDisks {
    /** For so long other peers may act on what they were told about a copy before its damage. */
    private static final Duration REPORTS_IN_FLIGHT = Duration.ofSeconds(1);

    private final SimulatedCluster cluster;
    private final OwnerModel model;
    private final RandomMembership membership;
    private final Consumer<String> log;
    private PeerImage saved;

    RandomDisks(SimulatedCluster cluster, OwnerModel model, RandomMembership membership, Consumer<String> log) {
        this.cluster = cluster;
        this.model = model;
        this.membership = membership;
        this.log = log;
    }

    void change(SimulatedPeer peer) {
        int choice = cluster.loop.random.nextInt(4);
        if (choice == 3) {
            List.copyOf(peer.node.copies).forEach(cid -> damage(peer, cid));
        } else if (choice == 0) {
            replace(PeerImage.withNewStore(peer), " has a new datastore");
        } else if (saved == null) {
            log.accept("the folder of " + peer + " is saved");
            saved = PeerImage.of(peer);
        } else {
            replace(saved, " has its saved folder");
        }
    }

    /** Like the embedded node, this one stops listing a damaged pin and tells the tracker. */
    private void damage(SimulatedPeer peer, Cid cid) {
        log.accept("the copy of " + TrackerFakes.number(cid) + " at " + peer + " is found damaged");
        peer.node.copies.remove(cid);
        peer.node.pins.remove(cid);
        OwnerModel.Command loss = model.copyDamaged(cid);
        cluster.loop.schedule(REPORTS_IN_FLIGHT, () -> loss.finish(false));
        PinTracker tracker = peer.get(PinTracker.class);
        peer.process().schedule(Duration.ZERO, () -> {
            TrackerStatus status =
                    SimulatedCluster.await(tracker.status(cid)).status().status();
            assertThat(status != TrackerStatus.PINNED || peer.node.pins.containsKey(cid))
                    .as("%s reports a damaged copy as %s", peer, status)
                    .isTrue();
            SimulatedCluster.await(tracker.recover(cid));
        });
    }

    private void replace(PeerImage image, String text) {
        SimulatedPeer peer = image.peer();
        if (membership.mayLoseDiskOf(peer)) {
            log.accept(peer + text);
            image.restore();
            peer.diskFull = false;
            peer.startAtMembers();
            model.diskReplaced(peer);
            membership.diskReplaced(peer);
        }
    }
}
