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

import java.util.function.Consumer;

/** The folders that a {@link RandomRun} restores from earlier, and the datastores that it loses for good. */
final class RandomDisks {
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
        int choice = cluster.loop.random.nextInt(3);
        if (choice == 0) {
            replace(PeerImage.withNewStore(peer), " has a new datastore");
        } else if (saved == null) {
            log.accept("the folder of " + peer + " is saved");
            saved = PeerImage.of(peer);
        } else {
            replace(saved, " has its saved folder");
        }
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
