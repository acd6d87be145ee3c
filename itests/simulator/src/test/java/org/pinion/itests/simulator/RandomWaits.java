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
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** The waits of a {@link RandomRun}. A successful one means that the minimum of copies exists on peers that count. */
final class RandomWaits {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A copy can be damaged or unpinned while the reports of the other holders are on their way, or time out. */
    private static final Duration REPORTS_IN_FLIGHT = Duration.ofSeconds(11);

    private final SimulatedCluster cluster;
    private final Consumer<String> log;

    /** When a node last had a pin while its peer was checking it. */
    private final Map<NodePin, Instant> lastHeld = new HashMap<>();

    /** The peers that a pin for "everywhere" may do without, because they have been full or without their node. */
    private final Set<SimulatedPeer> excused = new HashSet<>();

    private record NodePin(SimulatedPeer peer, Cid cid, IpfsPinStatus kind) {}

    RandomWaits(SimulatedCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
        cluster.content.onCheck = (peer, cid) -> lastHeld.put(new NodePin(peer, cid, kind(peer, cid)), cluster.now());
    }

    /** Call it after every step, because it also notes the faults. */
    void sometimesBegin(SimulatedPeer peer, Cid cid) {
        cluster.peers.stream().filter(one -> one.diskFull || !one.node.up).forEach(excused::add);
        if (cluster.loop.random.nextInt(4) > 0 || !cluster.open().contains(peer)) {
            return;
        }
        Instant began = cluster.now();
        SimulatedProcess process = peer.process();
        process.schedule(Duration.ZERO, () -> {
            var unused = peer.get(PinStorage.class)
                    .whenStored(cid, OwnTerms.SHARED, TIMEOUT)
                    .thenAccept(status -> {
                        if (process.isAlive()) {
                            succeeded(peer, cid, began, status);
                        }
                    });
        });
    }

    private void succeeded(SimulatedPeer peer, Cid cid, Instant began, StorageStatus status) {
        log.accept("    " + peer + " finds " + TrackerFakes.number(cid) + " stored: " + status);
        try {
            check(
                    peer,
                    peer.pin(cid).orElseThrow(),
                    Collections.max(List.of(began, cluster.now().minus(REPORTS_IN_FLIGHT))));
        } catch (AssertionError | RuntimeException e) {
            // The stage would swallow it.
            cluster.loop.schedule(Duration.ZERO, () -> {
                throw e;
            });
        }
    }

    private void check(SimulatedPeer asked, Pin pin, Instant since) {
        MembershipSnapshot members = asked.get(Members.class).snapshot();
        List<SimulatedPeer> holders = cluster.peers.stream()
                .filter(peer -> !pin.isRemote(peer.id) && members.of(peer.id).mayHoldContent())
                .filter(peer -> held(peer, pin, IpfsPinStatus.RECURSIVE, since)
                        || (pin.maxDepth() == 0 && held(peer, pin, IpfsPinStatus.DIRECT, since)))
                .toList();
        List<SimulatedPeer> required = cluster.peers.stream()
                .filter(peer -> pin.isEverywhere() && !excused.contains(peer))
                .filter(peer -> members.of(peer.id).role() == MemberState.Role.MEMBER
                        && members.of(peer.id).online())
                .toList();
        assertThat(holders)
                .as("the peers with a copy when the wait of %s for %s succeeded", asked, TrackerFakes.number(pin.cid()))
                .hasSizeGreaterThanOrEqualTo(Math.max(1, pin.options().replicationMin()))
                .containsAll(required);
    }

    /** A receipt keeps a copy as a pin does. */
    private static IpfsPinStatus kind(SimulatedPeer peer, Cid cid) {
        return peer.node.receipts.has(cid) && peer.node.copies.contains(cid)
                ? IpfsPinStatus.RECURSIVE
                : peer.node.pins.get(cid);
    }

    private boolean held(SimulatedPeer peer, Pin pin, IpfsPinStatus kind, Instant since) {
        return kind(peer, pin.cid()) == kind
                || !lastHeld.getOrDefault(new NodePin(peer, pin.cid(), kind), Instant.MIN)
                        .isBefore(since);
    }
}
