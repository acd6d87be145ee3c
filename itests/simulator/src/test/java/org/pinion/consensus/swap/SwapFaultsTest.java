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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.SeedRange;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.consensus.internal.ConsensusSwap;

/** Crashes and partitions peers at every step of a swap, under a load of writes. */
class SwapFaultsTest {
    /** Staging, the stop of the engine, prepared, accepted, committed and finished. */
    private static final int DURABLE_STEPS = 6;

    private static final byte[] ENGINE_ROW = "consensus/engine".getBytes(StandardCharsets.US_ASCII);

    private enum Fault {
        CRASH,
        PARTITION,
        CRASH_OF_THE_OTHERS,
        CRASH_OF_ALL
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void theClusterEndsOnOneSideIfTheCoordinatorCrashesAtAnyStep(Mode first) {
        for (int step = 1; step <= DURABLE_STEPS; step++) {
            runWithFault(first, Fault.CRASH, 0, step);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(Mode.class)
    void theClusterEndsOnOneSideAfterAnyFaultAtAnyStep(Mode first) {
        Set<Integer> outcomes = new HashSet<>();
        for (Fault fault : Fault.values()) {
            for (int victim = 0; victim < 2; victim++) {
                for (int step = 1; step <= DURABLE_STEPS; step++) {
                    outcomes.add(runWithFault(first, fault, victim, step));
                }
            }
        }
        assertThat(outcomes).as("the numbers of swaps").containsExactlyInAnyOrder(0, 1);
    }

    @Tag("slow")
    @Test
    void theClusterEndsOnOneSideAfterFaultsAtRandomTimes() {
        SeedRange.check(LongStream.range(0, Long.getLong("pinion.swap.seeds", 40)), SwapFaultsTest::runAtRandom);
    }

    /** Returns the number of swaps. */
    private static int runWithFault(Mode first, Fault fault, int victim, int step) {
        try (SwapCluster swap = new SwapCluster(first, step, 3)) {
            swap.fill(10);
            swap.startLoad();
            SimulatedPeer peer = swap.cluster.peer(victim);
            AtomicInteger steps = new AtomicInteger();
            peer.afterDiskWrite = batch -> {
                if (batch.changes().stream().anyMatch(change -> Arrays.equals(change.key(), ENGINE_ROW))
                        && steps.incrementAndGet() == step) {
                    inject(swap.cluster, fault, peer);
                }
            };
            var unused = swap.begin(0, SwapCluster.other(first), ConsensusSwap.Mode.CLUSTER);
            swap.cluster.run(Duration.ofSeconds(5));
            swap.stopLoad();
            swap.cluster.runUntil(Duration.ofMinutes(1), () -> steps.get() >= step);
            swap.cluster.run(Duration.ofSeconds(40));
            if (fault == Fault.CRASH || fault == Fault.PARTITION) {
                assertThat(swap.cluster.peers)
                        .filteredOn(other -> !other.equals(peer))
                        .as("the majority after a %s of %s at step %d", fault, peer, step)
                        .allMatch(SimulatedPeer::runsConsensus);
            }
            return recover(swap);
        } catch (AssertionError e) {
            throw new AssertionError(fault + " of peer" + victim + " at step " + step, e);
        }
    }

    private static void runAtRandom(long seed) {
        Random random = new Random(seed * 7919);
        Mode first = Mode.values()[(int) (seed % 2)];
        try (SwapCluster swap = new SwapCluster(first, seed, 2 + random.nextInt(4))) {
            SimulatedCluster cluster = swap.cluster;
            swap.fill(10);
            swap.startLoad();
            var unused = swap.begin(0, SwapCluster.other(first), ConsensusSwap.Mode.CLUSTER);
            cluster.run(Duration.ofMillis(random.nextInt(600)));
            for (int faults = 0; faults < 4; faults++) {
                inject(
                        cluster,
                        Fault.values()[random.nextInt(Fault.values().length)],
                        cluster.peer(random.nextInt(cluster.peers.size())));
                cluster.run(Duration.ofMillis(random.nextInt(4000)));
                cluster.peers.stream()
                        .filter(peer -> !peer.isUp() && random.nextBoolean())
                        .forEach(SimulatedPeer::start);
                cluster.run(Duration.ofMillis(random.nextInt(500)));
            }
            swap.stopLoad();
            recover(swap);
        }
    }

    private static void inject(SimulatedCluster cluster, Fault fault, SimulatedPeer victim) {
        switch (fault) {
            case CRASH -> victim.kill();
            case PARTITION -> cluster.partition(victim.index);
            case CRASH_OF_THE_OTHERS ->
                cluster.peers.stream().filter(peer -> !peer.equals(victim)).forEach(SimulatedPeer::kill);
            case CRASH_OF_ALL -> cluster.peers.forEach(SimulatedPeer::kill);
        }
    }

    private static int recover(SwapCluster swap) {
        swap.cluster.partition();
        swap.cluster.peers.stream().filter(peer -> !peer.isUp()).forEach(SimulatedPeer::start);
        swap.cluster.run(Duration.ofSeconds(30));
        swap.checkWhole();
        assertThat(swap.refusals).noneMatch(AssertionError.class::isInstance);
        assertThat(swap.cluster.completedSwaps).isLessThanOrEqualTo(1);
        return swap.cluster.completedSwaps;
    }
}
