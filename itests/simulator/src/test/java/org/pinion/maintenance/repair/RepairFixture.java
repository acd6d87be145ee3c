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
package org.pinion.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedNode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.pintracker.ReplicaCheck;

/** A cluster whose content only its own peers provide. A test fails as soon as a pin loses a copy that it needs. */
abstract class RepairFixture {
    static final Duration MINUTE = Duration.ofMinutes(1);
    static final long GB = 1_000_000_000;

    @AutoClose
    final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    final Map<String, Object> section = cluster.section("maintenance.repair");

    /** The copies that each pin must keep, counting the disks of stopped peers. */
    final Map<Cid, Integer> floor = new HashMap<>();

    private int nextPin;

    RepairFixture() {
        section.put("grace.period", "10m");
        cluster.content.onDeletion = cid -> assertThat(cluster.content.holders(cid))
                .as("the holders of %s at %s", cid, cluster.now())
                .hasSizeGreaterThanOrEqualTo(floor.getOrDefault(cid, 0));
    }

    /** Starts more peers. The allocator prefers the lower index, which has more space. */
    void start(int count) {
        for (SimulatedPeer peer : Stream.generate(cluster::addPeer).limit(count).toList()) {
            peer.node.capacityBytes = (100 - peer.index) * GB;
            peer.start();
        }
        cluster.run(SimulatedCluster.PING.multipliedBy(2));
    }

    /** A peer of IPFS Cluster has no controller, and deletes a copy as soon as it loses the allocation. */
    void restartAsGoPeer(int index) {
        SimulatedPeer peer = cluster.peer(index);
        peer.features.clear();
        peer.start();
        peer.process().services.put(ReplicaCheck.class, pin -> CompletableFuture.completedFuture(true));
    }

    SimulatedNode node(int index) {
        return cluster.peer(index).node;
    }

    RepairComponent repair(int index) {
        return (RepairComponent) cluster.peer(index).process().component(Feature.REPAIR);
    }

    RepairCommands commands(int index) {
        return repair(index).commands;
    }

    /** Pins whose holders have their copies, with the number of holders as both replication factors. */
    List<Cid> pins(int count, int... holders) {
        return Stream.generate(() -> pin(holders.length, holders.length, holders))
                .limit(count)
                .toList();
    }

    Cid pin(int min, int max, int... holders) {
        Cid cid = TrackerFakes.cid(nextPin);
        IntStream.of(holders).forEach(holder -> node(holder).copies.add(cid));
        floor.put(cid, Math.min(Math.max(1, min), holders.length));
        return pinWithoutContent(min, max, holders);
    }

    Cid pinWithoutContent(int min, int max, int... holders) {
        Cid cid = TrackerFakes.cid(nextPin++);
        cluster.content.withdrawn.add(cid);
        List<PeerId> ids = IntStream.of(holders)
                .mapToObj(holder -> cluster.peer(holder).id)
                .toList();
        Pin pin = Pin.of(cid, PinOptions.builder().replication(min, max).build());
        firstRunning().write(min < 0 ? pin : pin.withAllocations(ids));
        return cid;
    }

    private SimulatedPeer firstRunning() {
        return cluster.peers.stream().filter(SimulatedPeer::isUp).findFirst().orElseThrow();
    }

    /** The indexes of the peers that a pin is allocated to. */
    List<Integer> allocations(Cid cid) {
        return firstRunning().pin(cid).orElseThrow().allocations().stream()
                .map(id -> cluster.peer(id).index)
                .toList();
    }

    boolean isHealed() {
        return isHealedAt(firstRunning());
    }

    /** Whether each pin is allocated to as many running peers as it wants, and they have their copies. */
    boolean isHealedAt(SimulatedPeer observer) {
        return IntStream.range(0, nextPin)
                .mapToObj(number -> observer.pin(TrackerFakes.cid(number)).orElseThrow())
                .allMatch(pin -> pin.allocations().size() == pin.options().replicationMax()
                        && pin.allocations().stream()
                                .map(cluster::peer)
                                .allMatch(peer -> peer.isUp() && peer.node.copies.contains(pin.cid())));
    }
}
