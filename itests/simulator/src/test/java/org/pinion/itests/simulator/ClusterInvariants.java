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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pinion.consensus.crdt.offline.DagCheck;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.state.PinsCheck;

/** What holds for every pin in the pin sets, whoever has asked for it. The {@link OwnerModel} knows which pins there must be. */
final class ClusterInvariants {
    /** The time in which a peer counts the copies twice, with a margin. */
    private static final Duration UNTIL_REPORTED = Duration.ofMinutes(3);

    private final SimulatedCluster cluster;
    private final List<Cid> cids;

    /** Since when each process has reported no problem although a pin lacks copies. */
    private final Map<SimulatedProcess, Instant> silentSince = new HashMap<>();

    ClusterInvariants(SimulatedCluster cluster, List<Cid> cids) {
        this.cluster = cluster;
        this.cids = cids;
    }

    /** Checks safety. It runs after every step. */
    void check() {
        for (SimulatedPeer peer : cluster.open()) {
            checkIndexes(peer);
            checkHealth(peer);
        }
    }

    private void checkIndexes(SimulatedPeer peer) {
        assertThat(new PinsCheck().check(peer.disk, false))
                .as("the indexes of %s", peer)
                .isEmpty();
        Map<Cid, Set<PeerId>> scanned = new TreeMap<>();
        peer.get(PinState.class)
                .list(null)
                .forEach(pin -> scanned.put(pin.cid(), pin.isEverywhere() ? Set.of() : Set.copyOf(pin.allocations())));
        Map<Cid, Set<PeerId>> indexed = new TreeMap<>();
        PinGroups groups = peer.get(PinGroups.class);
        groups.groups(null)
                .forEach(group -> groups.pins(group.key(), null)
                        .forEach(pin ->
                                indexed.put(pin.cid(), Set.copyOf(group.key().holders()))));
        assertThat(indexed).as("the index by holder of %s", peer).isEqualTo(scanned);
    }

    private void checkHealth(SimulatedPeer peer) {
        List<Pin> lacking = cids.stream()
                .flatMap(cid -> peer.pin(cid).stream())
                .filter(pin -> holders(pin).stream()
                                .filter(holder -> cluster.connected(peer, holder))
                                .count()
                        < Math.max(1, pin.options().replicationMin()))
                .toList();
        if (lacking.isEmpty() || !peer.get(ClusterHealth.class).problems().isEmpty()) {
            silentSince.remove(peer.process());
            return;
        }
        Instant since = silentSince.computeIfAbsent(peer.process(), none -> cluster.now());
        assertThat(cluster.now())
                .as("%s reports no problem, although copies are missing: %s", peer, lacking)
                .isBefore(since.plus(UNTIL_REPORTED));
    }

    private List<SimulatedPeer> holders(Pin pin) {
        return cluster.members().stream()
                .filter(peer -> pin.maxDepth() == 0
                        ? peer.node.pins.containsKey(pin.cid())
                        : peer.node.pins.get(pin.cid()) == IpfsPinStatus.RECURSIVE)
                .toList();
    }

    /** Checks, once all faults are over and the trash is off, that exactly the allocated peers have copies, and that health says so. */
    void checkHealed() {
        List<SimulatedPeer> members = cluster.members();
        for (Cid cid : cids) {
            Pin pin = members.get(0).pin(cid).orElse(null);
            List<SimulatedPeer> allocated = members.stream()
                    .filter(peer -> pin != null && !pin.isRemote(peer.id))
                    .toList();
            String what = "the holders of content " + TrackerFakes.number(cid) + ", " + pin;
            assertThat(members)
                    .as(what)
                    .filteredOn(peer -> peer.node.pins.containsKey(cid))
                    .isEqualTo(allocated);
            if (pin != null) {
                assertThat(holders(pin)).as(what).isEqualTo(allocated);
            }
            if (pin != null && !pin.isEverywhere()) {
                assertThat(allocated)
                        .as(what)
                        .hasSizeBetween(
                                pin.options().replicationMin(), pin.options().replicationMax());
            }
        }
        for (SimulatedPeer peer : members) {
            assertThat(peer.get(ClusterHealth.class).problems())
                    .as("the problems at %s", peer)
                    // This one reports a past command, until that is run again.
                    .allMatch(problem -> problem.code().equals("rebalance-incomplete"));
            assertThat(new DagCheck().check(peer.disk, false))
                    .as("the DAG of %s", peer)
                    .isEmpty();
        }
    }
}
