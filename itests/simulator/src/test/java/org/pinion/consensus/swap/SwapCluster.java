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
package org.pinion.consensus.swap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.state.internal.PinState;

/** A simulated cluster that can swap its consensus, with a client at each peer that notes which of its writes were acknowledged. */
final class SwapCluster implements AutoCloseable {
    static final String TABLE = "notes";

    final SimulatedCluster cluster;
    final List<Throwable> refusals = new ArrayList<>();
    Duration longestWrite = Duration.ZERO;
    Duration longestRead = Duration.ZERO;

    /** For each number whose last write was acknowledged, whether its pin and its record exist. */
    private final Map<Integer, Boolean> acknowledged = new TreeMap<>();

    private int next = 1;
    private boolean isLoaded;

    SwapCluster(Mode mode, long seed, int peers) {
        cluster = new SimulatedCluster(mode, seed);
        cluster.swaps = true;
        for (int i = 0; i < peers; i++) {
            cluster.addPeer().features.clear();
        }
        cluster.peers.forEach(SimulatedPeer::start);
        cluster.run(SimulatedCluster.PING.multipliedBy(3));
    }

    static Mode other(Mode mode) {
        return mode == Mode.CRDT ? Mode.RAFT : Mode.CRDT;
    }

    /** Writes numbers at the first peer. */
    void fill(int count) {
        for (int i = 0; i < count; i++) {
            write(cluster.peer(0).process(), next++, true);
        }
    }

    /** Has each peer that runs add numbers, and remove some of them again, until it is killed or the load stops. */
    void startLoad() {
        isLoaded = true;
        for (SimulatedPeer peer : cluster.peers) {
            SimulatedProcess process = peer.process();
            var unused = process.call(() -> {
                while (isLoaded) {
                    try {
                        int number = next++;
                        write(process, number, true);
                        if (number % 3 == 0) {
                            write(process, number, false);
                        }
                    } catch (ClusterException e) {
                        refusals.add(e);
                    }
                    cluster.run(Duration.ofMillis(100));
                }
                return null;
            });
        }
    }

    void stopLoad() {
        isLoaded = false;
    }

    private void write(SimulatedProcess process, int number, boolean exists) {
        acknowledged.remove(number);
        Part<Consensus> consensus = process.parts.of(Consensus.class);
        Part<RecordCommits> commits = process.parts.of(RecordCommits.class);
        Pin pin = TrackerFakes.everywhere(number);
        RecordCommit commit = new RecordCommit(
                List.of(new RecordCommit.Write(TABLE, "n" + number, exists ? new byte[] {1} : null)),
                RecordCommit.Durability.MAJORITY);
        timeWrite(() -> consensus.call(engine -> exists ? engine.logPin(pin) : engine.logUnpin(pin)));
        timeWrite(() -> commits.call(engine -> engine.commit(commit)));
        acknowledged.put(number, exists);
        Instant began = cluster.now();
        RecordReader reader = await(commits.call(RecordCommits::barrier));
        longestRead = longer(longestRead, began);
        if (reader.get(TABLE, "n" + number).isPresent() != exists) {
            refusals.add(new AssertionError("a read has missed the write of " + number));
        }
    }

    private void timeWrite(Supplier<CompletionStage<?>> write) {
        Instant began = cluster.now();
        await(write.get());
        longestWrite = longer(longestWrite, began);
    }

    private Duration longer(Duration longest, Instant began) {
        return Collections.max(List.of(longest, Duration.between(began, cluster.now())));
    }

    /** Runs the command at a peer. The future never completes if that is killed. */
    CompletableFuture<List<String>> begin(int peer, Mode target, ConsensusSwap.Mode how) {
        SimulatedPeer coordinator = cluster.peer(peer);
        return coordinator
                .process()
                .call(() -> SimulatedCluster.drain(coordinator
                        .get(ConsensusSwap.class)
                        .begin(target.name().toLowerCase(Locale.ROOT), how)
                        .map(ConsensusSwap.Progress::message)));
    }

    List<String> swapTo(Mode target) {
        return await(begin(0, target, ConsensusSwap.Mode.CLUSTER));
    }

    boolean hasFinished() {
        return cluster.peers.stream()
                .map(peer -> SwapState.read(peer.disk))
                .allMatch(state -> state == null || state.finished());
    }

    /** Waits for the end of the swap, and checks that all peers have one consensus, with all acknowledged writes and no data of the other. */
    void checkWhole() {
        cluster.runUntil(Duration.ofMinutes(3), () -> hasFinished() && cluster.isConverged());
        for (SimulatedPeer peer : cluster.peers) {
            assertThat(peer.savedEngine).as("the saved consensus of %s", peer).isEqualTo(cluster.mode);
            assertThat(peer.runsConsensus()).as("whether %s runs it", peer).isTrue();
            assertThat(peer.problems()).doesNotContain("consensus-swap");
            assertThat(rows(peer, other(cluster.mode)))
                    .as("the other engine's rows on %s", peer)
                    .isZero();
            write(peer.process(), next++, true);
        }
        cluster.runUntil(Duration.ofMinutes(1), cluster::isConverged);
        cluster.peers.forEach(this::checkWrites);
    }

    void checkWrites(SimulatedPeer peer) {
        acknowledged.forEach((number, exists) -> {
            assertThat(peer.get(PinState.class).contains(TrackerFakes.cid(number)))
                    .as("the pin %d on %s", number, peer)
                    .isEqualTo(exists);
            assertThat(peer.get(ClusterRecords.class).get(TABLE, "n" + number).isPresent())
                    .as("the record %d on %s", number, peer)
                    .isEqualTo(exists);
        });
    }

    /** Removes all numbers at a peer. */
    void removeAll(int peer) {
        List.copyOf(acknowledged.keySet()).stream()
                .filter(acknowledged::get)
                .forEach(number -> write(cluster.peer(peer).process(), number, false));
    }

    static int rows(SimulatedPeer peer, Mode engine) {
        String prefix = "consensus/" + engine.name().toLowerCase(Locale.ROOT);
        Cursor<Datastore.Row> meta = peer.disk.scan(
                Space.META,
                (prefix + "/").getBytes(StandardCharsets.US_ASCII),
                (prefix + "0").getBytes(StandardCharsets.US_ASCII));
        return SimulatedCluster.drain(meta).size()
                + (engine == Mode.CRDT
                        ? SimulatedCluster.drain(peer.disk.scan(Space.DAG, new byte[0], null))
                                .size()
                        : 0);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
