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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.cid;
import static org.pinion.consensus.raft.TestPins.pin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.config.internal.JoinSettings;

/** Elections with members that start from {@code init_peerset} without a log. */
@Tag("slow")
class EmptyMemberTest {
    private static final int PINS = 200;

    @TempDir
    Path folder;

    private TestCluster cluster;

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(folder);
        cluster.setFounders("a", "b", "c");
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void aMemberThatHasNotCaughtUpElectsNoLeaderThatLacksAcknowledgedWrites() throws IOException {
        cluster.set("max.append.entries", 1L);
        List<TestPeer> peers = start("a", "b", "c");
        pin(peers.get(1), 0);
        peers.get(1).close();
        IntStream.range(1, PINS).forEach(number -> pin(peers.get(0), number));
        // Restoring this copy later stands for a member that responded to the leader but received no entries.
        copy("b", "b.stale");
        TestPeer standIn = cluster.start("b");
        peers.get(2).close();
        lose("c");
        interruptCatchUp("c");
        standIn.close();
        peers.get(0).close();
        lose("b");
        Files.move(folder.resolve("b.stale"), folder.resolve("b"));

        TestPeer stale = cluster.startWithoutWaiting("b");
        TestPeer partial = cluster.startWithoutWaiting("c");
        awaitElection(partial);
        TestPeer complete = cluster.start("a");
        TestCluster.join(partial.consensus().ready().toCompletableFuture());

        assertThat(partial.pins().size()).as("acknowledged pins").isEqualTo(PINS);
        complete.close();
        pin(stale, PINS);
    }

    @Test
    void twoEmptyMembersFoundNoNewClusterBesideASurvivor() throws IOException {
        List<TestPeer> peers = start("a", "b", "c");
        pin(peers.get(0), 1);
        cluster.close();
        lose("b");
        lose("c");
        TestPeer survivor = cluster.startWithoutWaiting("a");
        await("its engine runs", () -> survivor.consensus().peers().size() == 3);

        cluster.startWithoutWaiting("b");
        TestPeer empty = cluster.startWithoutWaiting("c");
        awaitElection(empty);

        assertThat(empty.consensus().leader()).isEmpty();
    }

    @Test
    void anEmptyMajorityWaitsForTheAbsentSurvivorEvenAfterAnotherInit() throws IOException {
        pin(start("a", "b", "c").get(0), 1);
        cluster.close();
        for (String name : List.of("b", "c")) {
            lose(name);
            Files.createFile(Files.createDirectories(folder.resolve(name).resolve("pinion"))
                    .resolve(JoinSettings.FOUNDER_FILE));
        }

        cluster.startWithoutWaiting("b");
        TestPeer empty = cluster.startWithoutWaiting("c");
        awaitElection(empty);

        assertThat(empty.consensus().leader()).isEmpty();
    }

    @Test
    void aSurvivorThatStartsWithBootstrapKeepsItsPinsFromAFounderThatHasLostThem() throws IOException {
        cluster.setFounders();
        TestPeer first = cluster.start("first");
        TestPeer second = cluster.start("second");
        pin(second, 1);
        second.close();
        first.close();
        lose("first");
        cluster.start("first");

        try (TestPeer survivor = cluster.startWithoutAdding("second")) {
            await(
                    "it names the risk",
                    () -> survivor.consensus().problems().toString().contains("fewer than half"));
            assertThat(survivor.pins().contains(cid(1))).isTrue();
        }
    }

    @Test
    void aMemberThatLostOnlyItsLogRejoinsByItself() throws IOException {
        List<TestPeer> peers = start("a", "b", "c");
        pin(peers.get(2), 1);
        peers.get(2).close();
        lose("c/raft");
        pin(peers.get(0), 2);
        cluster.set(TestPeer.NEW_STORE, true);

        awaitPins(cluster.start("c"), 2);
    }

    @Test
    void aFormerMemberFoundsNoClusterWhateverItHasLost() throws IOException {
        cluster.setFounders();
        TestPeer first = cluster.start("first");
        pin(cluster.start("second"), 1);
        awaitPins(first, 1);
        cluster.close();
        cluster.set(TestPeer.NEW_STORE, true);

        lose("first/raft");
        assertFoundsNothing("first");
        lose("first/rocksdb");
        assertFoundsNothing("first");
        cleanUp("second");
        assertFoundsNothing("second");

        Path permission = Files.createFile(
                Files.createDirectories(folder.resolve("first/pinion")).resolve(JoinSettings.FOUNDER_FILE));
        pin(cluster.start("first"), 2);
        Files.delete(permission);
        awaitPins(cluster.rejoin("second"), 1);
    }

    @Test
    void emptiedFoundersElectNobodyBesideAMemberThatJoinedLater() throws IOException {
        cluster.setFounders("a", "b");
        List<TestPeer> founders = start("a", "b");
        pin(cluster.start("later"), 1);
        founders.forEach(founder -> awaitPins(founder, 1));
        cluster.close();
        cleanUp("a");
        cleanUp("b");

        cluster.startWithoutWaiting("a");
        TestPeer empty = cluster.startWithoutWaiting("b");
        awaitElection(empty);

        assertThat(empty.consensus().leader()).isEmpty();
    }

    private void assertFoundsNothing(String name) {
        try (TestPeer refused = cluster.startWithoutWaiting(name)) {
            await(
                    "it refuses or leads",
                    () -> !refused.consensus().problems().isEmpty()
                            || refused.consensus().leader().isPresent());
            assertThat(refused.consensus().problems().toString())
                    .contains("former members", "--bootstrap", "state import");
            assertThat(refused.consensus().leader()).isEmpty();
        }
    }

    /** Leaves Raft what {@code state cleanup} leaves it. */
    private void cleanUp(String name) throws IOException {
        lose(name + "/raft");
        lose(name + "/rocksdb");
    }

    private List<TestPeer> start(String... names) {
        List<TestPeer> peers =
                Stream.of(names).map(cluster::startWithoutWaiting).toList();
        peers.forEach(peer -> TestCluster.join(peer.consensus().ready().toCompletableFuture()));
        return peers;
    }

    private void interruptCatchUp(String name) {
        try (TestPeer peer = cluster.startWithoutWaiting(name)) {
            peer.beforeWrite(() -> {
                if (peer.pins().size() > 1) {
                    peer.disconnect();
                }
            });
            await("it has applied some entries", () -> peer.pins().size() > 1);
        }
    }

    /** Waits for a leader, or for several election timeouts. */
    private static void awaitElection(TestPeer peer) {
        peer.consensus()
                .ready()
                .toCompletableFuture()
                .completeOnTimeout(null, 4, TimeUnit.SECONDS)
                .join();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, TestPins.PATIENCE, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
            }
        }
    }

    private void lose(String name) throws IOException {
        Files.move(folder.resolve(name), folder.resolve(name + ".lost"));
    }

    @Test
    void aFounderThatHasBegunToVoteDoesNotAbstainAtItsNextStart() {
        cluster.setFounders("a", "b");

        assertThat(start("a", "b"))
                .noneMatch(peer -> new PinStorage(peer.store(), peer.pins(), null, null).isAbstaining());
    }
}
