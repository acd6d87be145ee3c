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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;

/** Whatever fails during a move, no pin falls below its minimum, and the work resumes by itself. */
class MoveFaultsTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Test
    void theControllerTheSourceOrTheTargetIsKilledAtAnyPointOfAMove() {
        for (int victim : new int[] {0, 1, 2}) {
            for (int step = 0; step < 12; step++) {
                SimulatedCluster cluster = new SimulatedCluster();
                cluster.section.put("grace.period", "0s");
                cluster.start(5);
                cluster.peer(2).freeSpace *= 2;
                Cid cid = cluster.pin(2, 2, 1, 3);
                cluster.run(Duration.ofSeconds(10));
                cluster.peer(4)
                        .write("peer-states " + cluster.peer(1).id, "draining 1".getBytes(StandardCharsets.UTF_8));
                cluster.run(SimulatedCluster.STEP.multipliedBy(step));
                cluster.peer(victim).kill();
                cluster.runUntil(
                        LIMIT,
                        () -> cluster.isHealed() && !cluster.allocations(cid).contains(1));
            }
        }
    }

    @Test
    void aSuccessorFinishesAMoveFromThePinSetAlone() {
        SimulatedCluster cluster = new SimulatedCluster();
        cluster.repairOn = false;
        cluster.start(4);
        cluster.peer(2).fetchSteps = 600;
        Cid cid = cluster.pinWithoutContent(1, 1, 2, 3);
        cluster.peer(3).copies.add(cid);
        cluster.demand(cid, 1);
        cluster.run(Duration.ofSeconds(5));
        cluster.peer(0).kill();
        cluster.runUntil(LIMIT, cluster::isHealed);
        assertThat(cluster.allocations(cid)).containsExactly(2);
    }

    @Test
    void randomKillsPartitionsAndDrainsWithClocksApartEndHealed() {
        for (int seed = 0; seed < Integer.getInteger("pinion.seeds", 4); seed++) {
            try {
                survive(new Random(seed));
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void survive(Random random) {
        SimulatedCluster cluster = new SimulatedCluster();
        cluster.section.put("grace.period", "20s");
        cluster.start(5);
        for (int i = 0; i < 20; i++) {
            int first = random.nextInt(5);
            cluster.pins(1, i % 4 == 0 ? new int[] {first} : new int[] {first, (first + 1 + random.nextInt(4)) % 5});
        }
        cluster.run(Duration.ofSeconds(10));
        for (int round = 0; round < 20; round++) {
            SimulatedPeer peer = cluster.peer(random.nextInt(5));
            peer.fetchSteps = 1 + random.nextInt(80);
            switch (random.nextInt(6)) {
                case 0 -> peer.kill();
                case 1 -> cluster.partition(peer.index, random.nextInt(5));
                case 2 -> cluster.partition();
                case 3 -> setState(peer, random.nextInt(5), "draining " + round);
                case 4 -> setState(peer, random.nextInt(5), null);
                default -> {
                    peer.clockOffset = Duration.ofHours(random.nextInt(48) - 24L);
                    peer.start();
                }
            }
            cluster.run(SimulatedCluster.STEP.multipliedBy(random.nextInt(400)));
        }
        cluster.partition();
        cluster.peers.stream().filter(peer -> !peer.up).forEach(SimulatedPeer::start);
        IntStream.range(0, 5).forEach(index -> setState(cluster.peer(0), index, index == 4 ? "draining 99" : null));
        cluster.run(Duration.ofSeconds(20));
        cluster.runUntil(
                LIMIT, () -> cluster.isHealed() && cluster.peer(4).copies.isEmpty());
    }

    private static void setState(SimulatedPeer at, int index, @Nullable String state) {
        if (at.up) {
            at.write(
                    "peer-states " + at.cluster.peer(index).id,
                    state == null ? null : state.getBytes(StandardCharsets.UTF_8));
        }
    }
}
