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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * Peers with the real controller, mover and allocation on a simulated clock. Writes reach other peers with a delay and merge
 * like a CRDT. After every step it checks that no pin has lost a copy that it needs.
 */
final class SimulatedCluster {
    static final Duration STEP = Duration.ofMillis(100);
    static final Duration PING = Duration.ofSeconds(5);
    static final long PIN_BYTES = 1000;

    /** A write to the pin set or the records; of two writes to one key the later one wins. */
    record Write(
            long order,
            long step,
            SimulatedPeer author,
            Object key,
            @Nullable Object value) {}

    final List<SimulatedPeer> peers = new ArrayList<>();
    final List<Write> log = new ArrayList<>();
    final Map<String, Object> section = new HashMap<>(Map.of("grace.period", "10m0s"));
    boolean repairOn = true;
    boolean hasRecords = true;
    long steps;

    /** The copies that each pin must keep, counting the disks of stopped peers. */
    private final Map<Cid, Integer> floor = new HashMap<>();

    private Set<SimulatedPeer> isolated = Set.of();
    private int nextPin;

    /** Starts more peers, and lets them hear of each other. */
    SimulatedCluster start(int count) {
        for (int i = 0; i < count; i++) {
            SimulatedPeer peer = new SimulatedPeer(this, peers.size());
            peers.add(peer);
            peer.start();
        }
        run(PING.multipliedBy(2));
        return this;
    }

    SimulatedPeer peer(int index) {
        return peers.get(index);
    }

    SimulatedPeer peer(PeerId id) {
        return peers.stream().filter(peer -> peer.id.equals(id)).findFirst().orElseThrow();
    }

    /** Cuts these peers off from the others; none heals the partition. */
    void partition(int... side) {
        isolated = IntStream.of(side).mapToObj(this::peer).collect(Collectors.toSet());
    }

    boolean connected(SimulatedPeer one, SimulatedPeer other) {
        return one.up && other.up && isolated.contains(one) == isolated.contains(other);
    }

    /** Pins whose holders have their copies, with the number of holders as both replication factors. */
    List<Cid> pins(int count, int... holders) {
        return IntStream.range(0, count)
                .mapToObj(i -> pin(holders.length, holders.length, holders))
                .toList();
    }

    Cid pin(int min, int max, int... holders) {
        Cid cid = pinWithoutContent(min, max, holders);
        IntStream.of(holders).forEach(holder -> peer(holder).copies.add(cid));
        floor.put(cid, Math.min(Math.max(1, min), holders.length));
        return cid;
    }

    Cid pinWithoutContent(int min, int max, int... holders) {
        Cid cid = Cid.v1(
                Cid.RAW,
                Multihash.identity(ByteBuffer.allocate(4).putInt(nextPin++).array()));
        List<PeerId> ids = min < 0
                ? List.of()
                : IntStream.of(holders).mapToObj(holder -> peer(holder).id).toList();
        anyPeer()
                .write(
                        cid,
                        Pin.of(cid, PinOptions.builder().replication(min, max).build())
                                .withAllocations(ids));
        return cid;
    }

    /** Makes the check demand more copies of a pin than its minimum. */
    void demand(Cid cid, int copies) {
        floor.put(cid, copies);
    }

    void unpin(Cid cid, int at) {
        floor.remove(cid);
        peer(at).write(cid, null);
    }

    SimulatedPeer anyPeer() {
        return peers.stream()
                .filter(peer -> peer.up && !isolated.contains(peer))
                .findFirst()
                .orElseThrow();
    }

    /** The indexes of the peers that a pin is allocated to. */
    List<Integer> allocations(Cid cid) {
        return anyPeer().allocations(cid);
    }

    void run(Duration time) {
        for (long i = time.dividedBy(STEP); i > 0; i--) {
            steps++;
            peers.forEach(SimulatedPeer::step);
        }
    }

    /** Runs until a condition holds, and fails if that takes longer than the limit. */
    void runUntil(Duration limit, BooleanSupplier condition) {
        for (long i = limit.dividedBy(STEP); !condition.getAsBoolean(); i--) {
            if (i == 0) {
                throw new AssertionError("not within " + limit + ": "
                        + anyPeer().commands().status().get("message"));
            }
            run(STEP);
        }
    }

    /** Whether each pin is allocated to as many running peers as it wants, and they have their copies. */
    boolean isHealed() {
        return anyPeer().pins.values().stream()
                .allMatch(pin -> pin.allocations().size() == pin.options().replicationMax()
                        && pin.allocations().stream()
                                .map(this::peer)
                                .allMatch(peer -> peer.up && peer.copies.contains(pin.cid())));
    }

    /** Called when a peer has deleted a copy. */
    void checkCopies(Cid cid) {
        assertThat(peers.stream().filter(peer -> peer.copies.contains(cid)).count())
                .as("copies of %s at step %d", cid, steps)
                .isGreaterThanOrEqualTo(floor.getOrDefault(cid, 0));
    }

    long pinWrites(SimulatedPeer author) {
        return log.stream()
                .filter(write -> write.author == author && write.key instanceof Cid)
                .count();
    }

    long fetching() {
        return peers.stream()
                .mapToLong(peer -> peer.fetches.keySet().stream()
                        .filter(cid -> !peer.copies.contains(cid))
                        .count())
                .sum();
    }
}
