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

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.LongRun;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PowerLoss;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Whatever happens to three peers under Raft, what their clients saw of each pin is linearizable. The short form has each fault once;
 * the long form goes on with random ones, which {@code -Dpinion.seed=N} repeats.
 */
@LongTest
class RaftHistoryTest {
    private static final boolean LONG = LongRun.isOn();

    /** Less than network_timeout, which a write would take if it waited for the old leader. */
    private static final Duration NEW_LEADER = Duration.ofSeconds(9);

    private static final int STEPS_AFTER_A_FAULT = 200;
    private static final int LONGEST_FAULT_MILLIS = 4000;

    @TempDir
    Path folder;

    @AutoClose
    private final Links links = new Links();

    @AutoClose
    private RaftPeers peers;

    private RaftClients clients;

    @Test
    void clientsSeeOneOrderOfChangesWhateverHappens() throws Exception {
        Path disk = folder.resolve("disk");
        Optional<PowerLoss> power = PowerLoss.watch(disk, folder.resolve("records"));
        assumeTrue(power.isPresent(), "power loss is simulated only on Linux with a C compiler");
        long seed = Long.getLong("pinion.seed", System.nanoTime());
        System.out.println("raft histories, -Dpinion.seed=" + seed);
        Random random = new Random(seed);
        startOneByOne(disk, power.get());
        clients = new RaftClients(peers, seed);

        cutOffTheLeader();
        cutAllLinks();
        pause(leader(), random.nextInt(LONGEST_FAULT_MILLIS));
        clients.awaitSteps(STEPS_AFTER_A_FAULT);
        peers.stopWhileOthersAreAsked(leader(), NEW_LEADER);
        losePower(power.get());
        killTheLeaderAndThenLoseTheQuorum();
        long end = System.nanoTime() + Long.getLong("pinion.history.seconds", LONG ? 300 : 0) * 1_000_000_000L;
        while (System.nanoTime() < end) {
            injectAnyFault(random);
        }
        clients.awaitSteps(STEPS_AFTER_A_FAULT);
        clients.end();

        whatWasPassedOnToALeaderThatFallsSilentIsDoneByTheNextOne();
    }

    /** The peers join the first one, so that the member list has to survive the power loss too. */
    private void startOneByOne(Path disk, PowerLoss power) throws Exception {
        peers = RaftPeers.of(3, disk, json -> {}).behind(links);
        for (TestPeer peer : peers.all()) {
            peer.changeConfiguration(json -> json.withObject("/consensus/raft").remove("init_peerset"));
            power.environment().forEach(peer::with);
        }
        power.syncAll();
        TestPeer founder = peers.all().get(0).start();
        assertThat(pin(founder, "before the others joined")).isEqualTo(200);
        String relay =
                founder.configuration().at("/cluster/announce_multiaddress/0").asText();
        for (TestPeer joining : peers.all().subList(1, 3)) {
            joining.start("--bootstrap", relay + "/p2p/" + founder.id());
        }
    }

    private void cutOffTheLeader() throws Exception {
        TestPeer cutOff = leader();
        RaftPeers.cutOff(links, cutOff);
        refuses(cutOff, "written where nobody hears it");
        assertThat(peers.leader(peers.besides(cutOff))).isNotSameAs(cutOff);
        assertThat(pin(peers.besides(cutOff), "meanwhile")).isEqualTo(200);
        heal();
    }

    private void cutAllLinks() throws Exception {
        TestPeer alone = leader();
        links.allow((from, to) -> false);
        refuses(alone, "agreed by nobody else");
        assertThat(alone.get("/allocations/" + RaftPeers.cid("meanwhile")).status())
                .isEqualTo(200);
        heal();
    }

    private void heal() {
        links.allow((from, to) -> true);
        awaitWrites();
    }

    private void awaitWrites() {
        for (TestPeer peer : peers.all()) {
            Await.until(
                    peer.name() + " writes again",
                    RaftPeers.LIMIT,
                    () -> pin(peer, "healed") == 200 ? "" : "no",
                    peer::log);
        }
        clients.awaitSteps(STEPS_AFTER_A_FAULT);
    }

    /** Strikes while the clients write and one peer is stopped, so that no third copy hides a missing fsync. */
    private void losePower(PowerLoss power) throws Exception {
        peers.all().stream().filter(TestPeer::isRunning).forEach(TestPeer::kill);
        power.cutBack();
        for (TestPeer peer : peers.all()) {
            peer.with("LD_PRELOAD", "");
        }
        peers.start();
        for (TestPeer peer : peers.all()) {
            assertThat(RaftPeers.pins(peer))
                    .contains(RaftPeers.cid("before the others joined"), RaftPeers.cid("meanwhile"));
            assertThat(peer.ctlJson("health", "raft").path("members")).hasSize(3);
        }
        clients.awaitSteps(STEPS_AFTER_A_FAULT);
    }

    private void killTheLeaderAndThenLoseTheQuorum() throws Exception {
        TestPeer first = leader();
        long before = System.nanoTime();
        first.kill();
        assertThat(clients.awaitChangeSince(before)).isLessThan(NEW_LEADER);

        TestPeer survivor = peers.besides(first);
        TestPeer second = peers.besides(first, survivor);
        // The power loss has already killed a majority.
        Program.signal("STOP", second.pid());
        assertThat(survivor.post("/pins/" + RaftPeers.cid("without a majority")).status())
                .isEqualTo(503);
        assertThat(survivor.get("/allocations/" + RaftPeers.cid("meanwhile")).status())
                .isEqualTo(200);

        first.startWithoutWaiting();
        Program.signal("CONT", second.pid());
        first.awaitReady();
        awaitWrites();
    }

    private void injectAnyFault(Random random) throws InterruptedException {
        TestPeer victim = random.nextBoolean() ? peers.all().get(random.nextInt(3)) : leader();
        int millis = random.nextInt(LONGEST_FAULT_MILLIS);
        switch (random.nextInt(5)) {
            case 0 -> {
                victim.kill();
                Thread.sleep(millis);
                victim.start();
            }
            case 1 -> {
                RaftPeers.cutOff(links, victim);
                Thread.sleep(millis);
            }
            case 2 -> {
                links.allow((from, to) -> false);
                Thread.sleep(millis);
            }
            case 3 -> pause(victim, millis);
            default -> {
                peers.all().forEach(TestPeer::kill);
                peers.start();
            }
        }
        links.allow((from, to) -> true);
        Thread.sleep(random.nextInt(2000));
    }

    private static void pause(TestPeer peer, int millis) throws InterruptedException {
        Program.signal("STOP", peer.pid());
        Thread.sleep(millis);
        Program.signal("CONT", peer.pid());
    }

    /** As when its machine loses power or its cable: no connection ends, and nothing is answered. */
    private void whatWasPassedOnToALeaderThatFallsSilentIsDoneByTheNextOne() throws Exception {
        TestPeer silent = leader();
        TestPeer one = peers.besides(silent);
        TestPeer other = peers.besides(silent, one);
        assertThat(List.of(pin(one, "one"), pin(other, "other"))).containsOnly(200);
        Set<String> expected = RaftPeers.pins(other);
        assertThat(expected).contains(RaftPeers.cid("one"), RaftPeers.cid("other"));
        expected.add(RaftPeers.cid("then"));

        Program.signal("STOP", silent.pid());
        CompletableFuture<Integer> pin = CompletableFuture.supplyAsync(() -> pin(one, "then"));
        // Nobody has the content of these pins, so the silent peer might have the only copies.
        FutureTask<Rest.Answer> removal = new FutureTask<>(() -> other.delete("/peers/" + silent.id() + "?force=true"));
        new Thread(removal).start();

        assertThat(pin).succeedsWithin(NEW_LEADER).isEqualTo(200);
        // A removal first probes the peer for 5 s. Left with the silent leader, it would take two minutes.
        assertThat(removal).succeedsWithin(RaftPeers.LIMIT).isEqualTo(new Rest.Answer(204, ""));
        Program.signal("CONT", silent.pid());
        // It learns of its removal only if that news overtakes the replacement of the cluster secret.
        Await.until(
                "the removed peer has stopped or is locked out",
                RaftPeers.LIMIT,
                () -> !silent.isRunning() || silent.log().contains("compare cluster.secret") ? "" : "it is connected",
                silent::log);
        assertThat(other.get("/health/raft").body()).contains(one.id()).doesNotContain(silent.id());
        assertThat(RaftPeers.pins(other)).isEqualTo(expected);
    }

    private TestPeer leader() {
        return peers.leader(peers.all().get(0));
    }

    private static int pin(TestPeer asked, String text) {
        return RaftPeers.pin(asked, RaftPeers.cid(text));
    }

    private static void refuses(TestPeer peer, String text) throws Exception {
        Rest.Answer refused = peer.post("/pins/" + RaftPeers.cid(text));
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.body()).contains("timed out waiting for leader");
    }
}
