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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.state.internal.PinGroups;

/** What a repair or drain costs the whole cluster follows the pins that move. */
class MoveCostTest extends RepairFixture {
    private static final int PEERS = 24;
    private static final int PINS = 256;
    /** As many clients add pins as the controller moves at once. */
    private static final int CLIENTS = 64;

    /**
     * Totals of all peers, including their background work but not their pings and metrics.
     *
     * @param commits nodes of the CRDT
     * @param calls requests to other peers
     * @param fetches copies that were fetched
     * @param writes batches written to a datastore
     * @param bytes the size of those batches, which hold no blocks
     */
    private record Cost(long commits, long calls, long fetches, long writes, long bytes) {
        Cost minus(Cost other) {
            return new Cost(
                    commits - other.commits,
                    calls - other.calls,
                    fetches - other.fetches,
                    writes - other.writes,
                    bytes - other.bytes);
        }

        /** A commit goes to every other peer. A call, and the fetch of one block, take a request and a response. */
        long messages() {
            return commits * (PEERS - 1) + 2 * (calls + fetches);
        }

        String perPin() {
            return String.format(
                    Locale.ROOT,
                    "%.2f messages, %.2f writes; %d pins: %s",
                    (double) messages() / PINS,
                    (double) writes / PINS,
                    PINS,
                    this);
        }
    }

    @Test
    @Tag("slow")
    void when24PeersLoseOneTheMovesShareTheirCommitsAndMessages() {
        section.put("grace.period", "0s");
        cluster.commitTime = Duration.ofMillis(2);
        start(PEERS);
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofMillis(20));

        Cost added = costOf(() -> addPins(PEERS - 1));
        Cost repaired = costOf(() -> {
            cluster.peer(23).kill();
            awaitEmpty(23);
        });
        Cost record = costOf(() ->
                SimulatedCluster.await(cluster.peer(0).get(ClusterRecords.class).put("notes", "one", new byte[0])));
        Cost drained = costOf(() -> {
            commands(0).leave("peer22", false, false).close();
            awaitEmpty(22);
        });

        Map.of("new", added, "repaired", repaired, "drained", drained)
                .forEach((what, cost) -> System.out.println("a " + what + " pin: " + cost.perPin()));
        assertThat(List.of(repaired, drained)).allSatisfy(moved -> {
            assertThat(moved.fetches).isEqualTo(PINS);
            assertThat(moved.commits).isLessThanOrEqualTo(2 * added.commits);
            assertThat(moved.messages()).isLessThanOrEqualTo(added.messages());
        });
        assertThat(repaired.calls).isLessThanOrEqualTo(PINS / 2);
        assertThat(repaired.writes).isLessThanOrEqualTo(2 * added.writes);
        // The drain is a record, and the drained peer retains, releases and unpins each copy, with one write each.
        assertThat(drained.writes).isLessThanOrEqualTo(2 * added.writes + record.writes + 3 * PINS);
    }

    private void awaitEmpty(int index) {
        PeerId peer = cluster.peer(index).id;
        PinGroups groups = cluster.peer(0).get(PinGroups.class);
        cluster.runUntil(
                MINUTE,
                () -> groups.groups(null)
                        .filter(group -> group.key().isHeldBy(peer))
                        .take(1)
                        .isEmpty());
    }

    private void addPins(int last) {
        Pinset pinset = cluster.peer(0).get(Pinset.class);
        List<CompletionStage<Pin>> sent = new ArrayList<>();
        for (int i = 0; i < PINS; i++) {

            Pin pin = Pin.of(
                            TrackerFakes.cid(i),
                            PinOptions.builder().replication(3, 3).build())
                    .withAllocations(Stream.of(last, last - 1, last - 2 - i / CLIENTS)
                            .map(index -> cluster.peer(index).id)
                            .toList());
            floor.put(pin.cid(), 3);
            sent.add(pinset.pin(pin));
            if (sent.size() == CLIENTS) {
                sent.forEach(SimulatedCluster::await);
                sent.clear();
            }
        }
    }

    private Cost costOf(Runnable work) {
        Cost before = total();
        work.run();
        cluster.run(Duration.ofSeconds(10));
        Cost cost = total().minus(before);
        return cost;
    }

    private Cost total() {
        return new Cost(
                cluster.pinLog.size(),
                sum(peer -> peer.calls),
                sum(peer -> peer.node.fetches),
                sum(peer -> peer.diskWrites),
                sum(peer -> peer.bytesWritten));
    }

    private long sum(ToLongFunction<SimulatedPeer> counter) {
        return cluster.peers.stream().mapToLong(counter).sum();
    }

    @Test
    void aRepairADrainAndARemovalReadOnlyThePinsOfTheirPeer() {
        section.put("grace.period", "0s");
        start(5);
        pins(5, 0, 1);
        List<Cid> concerned = List.of(pin(2, 2, 1, 3), pin(2, 2, 1, 4));
        AtomicLong scans = cluster.peer(0).countScans(Feature.REPAIR);
        Set<Cid> read = recordReads();

        cluster.peer(4).kill();
        cluster.runUntil(MINUTE, this::isHealed);
        assertThat(cluster.peer(0).operator().removePeer("peer3").moved()).isOne();

        assertThat(scans).hasValue(0);
        assertThat(read).containsExactlyInAnyOrderElementsOf(concerned);
    }

    @Test
    void pinsThatNoPeerCanTakeAreCountedWithoutBeingRead() {
        section.put("grace.period", "0s");
        start(3);
        pins(20, 0, 1, 2);
        Set<Cid> read = recordReads();

        cluster.peer(2).kill();
        cluster.run(MINUTE);

        assertThat(commands(0).status().pinsWithoutTarget()).isEqualTo(20);
        assertThat(read).as("the example").hasSize(1);
    }

    /** The pins that the first peer reads from the index from now on. */
    private Set<Cid> recordReads() {
        Set<Cid> read = new HashSet<>();
        PinGroups real = cluster.peer(0).get(PinGroups.class);
        cluster.peer(0)
                .override(
                        PinGroups.class,
                        "pins",
                        arguments -> real.pins((PinGroups.Key) arguments[0], (Cid) arguments[1])
                                .map(pin -> {
                                    read.add(pin.cid());
                                    return pin;
                                }));
        return read;
    }
}
