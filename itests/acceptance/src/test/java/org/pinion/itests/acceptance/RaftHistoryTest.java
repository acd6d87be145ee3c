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
package org.pinion.itests.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Whatever happens to three peers under raft for minutes, what their clients saw of each pin has one order of changes. */
class RaftHistoryTest {
    private static final int ENOUGH_STEPS = 1000;
    private static final boolean LONG = Boolean.getBoolean("pinion.long");

    @TempDir
    Path folder;

    /**
     * The short form has each of the five faults once; the long form goes on with random ones. With {@code -Dpinion.seed=N} the same
     * faults come in the same order again.
     */
    @Test
    @Extended
    void clientsSeeOneOrderOfChangesWhateverHappens() throws Exception {
        long seed = Long.getLong("pinion.seed", System.nanoTime());
        System.out.println("raft histories, -Dpinion.seed=" + seed);
        Random random = new Random(seed);
        long end = System.nanoTime() + Long.getLong("pinion.history.seconds", LONG ? 300 : 0) * 1_000_000_000L;
        List<Integer> firstFaults = new ArrayList<>(List.of(0, 1, 2, 3, 4));
        Collections.shuffle(firstFaults, random);
        try (Links links = new Links();
                RaftPeers peers = RaftPeers.of(3, folder, RaftPeers::impatient)
                        .behind(links)
                        .start()) {
            RaftClients clients = new RaftClients(peers, seed);
            for (int round = 0; round < firstFaults.size() || System.nanoTime() < end; round++) {
                TestPeer any = peers.all().get(random.nextInt(peers.all().size()));
                TestPeer victim = random.nextBoolean() ? any : peers.leader(any);
                int millis = random.nextInt(4000);
                switch (round < firstFaults.size() ? firstFaults.get(round) : random.nextInt(5)) {
                    case 0 -> {
                        victim.kill();
                        Thread.sleep(millis);
                        victim.startWithoutWaiting();
                        RaftPeers.awaitReady(victim, RaftPeers.LIMIT);
                    }
                    case 1 -> {
                        RaftPeers.cutOff(links, victim);
                        Thread.sleep(millis);
                        links.allow((from, to) -> true);
                    }
                    case 2 -> {
                        links.allow((from, to) -> false);
                        Thread.sleep(millis);
                        links.allow((from, to) -> true);
                    }
                    case 3 -> {
                        Program.signal("STOP", victim.pid());
                        Thread.sleep(millis);
                        Program.signal("CONT", victim.pid());
                    }
                    default -> {
                        peers.all().forEach(TestPeer::kill);
                        peers.start();
                    }
                }
                Thread.sleep(random.nextInt(2000));
            }
            clients.awaitSteps(ENOUGH_STEPS);
            clients.end();
        }
    }
}
