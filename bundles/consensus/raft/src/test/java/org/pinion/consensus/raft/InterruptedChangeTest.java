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
import static org.pinion.consensus.raft.TestPins.pin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.spi.consensus.QuorumState;

/** A join, a removal or a rejoin is cut off before one of the leader's requests, and either side starts again. */
@Tag("slow")
class InterruptedChangeTest {
    @TempDir
    Path folder;

    private TestCluster cluster;

    private enum Crashed {
        LEADER,
        OTHER
    }

    @BeforeEach
    void makeCluster() {
        cluster = new TestCluster(folder);
        // The tests need to know the leader, which a busy machine must not replace.
        cluster.set("heartbeat.timeout", "2s");
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    /** The steps are the snapshot, the joint configuration and the new one. */
    @ParameterizedTest
    @CsvSource({"1, LEADER", "2, LEADER", "3, LEADER", "1, OTHER", "2, OTHER", "3, OTHER"})
    void theSecondMemberCompletesItsJoin(int step, Crashed crashed) {
        TestPeer first = cluster.start("first");
        pin(first, 1);
        CompletableFuture<Void> reached = holdFrom(first, step);
        TestPeer second = cluster.startJoining("second", first.id());
        var unused = first.consensus().addPeer(second.id());
        TestCluster.join(reached);

        if (crashed == Crashed.LEADER) {
            first = restart(first);
        } else {
            crash(second);
            resume(first, step > 2);
            second = cluster.startJoining("second", first.id());
        }

        awaitMembers(2, first, second);
        pin(second, 2);
        awaitPins(second, 2);
    }

    /** The leaving member never gets the new configuration, so the joint one is the only step. */
    @ParameterizedTest
    @CsvSource({"true, LEADER", "false, LEADER", "true, OTHER", "false, OTHER"})
    void theLastMemberLeadsAfterAnInterruptedRemoval(boolean isDelivered, Crashed crashed) {
        TestPeer first = cluster.start("first");
        TestPeer second = cluster.start("second");
        pin(first, 1);
        long before = lastEntry(second);
        CompletableFuture<Void> reached = isDelivered ? first.counts.ignoreResponsesAfterStep() : holdFrom(first, 1);
        var unused = first.consensus().removePeer(second.id());
        TestCluster.join(reached);
        await("the joint configuration", () -> !isDelivered || lastEntry(second) > before);

        if (crashed == Crashed.LEADER) {
            crash(first);

            first = cluster.startWithoutWaiting("first");
        } else {
            crash(second);
            resume(first, true);
            cluster.startWithoutWaiting("second");
        }

        TestPeer last = first;
        await("a leader", () -> last.consensus().isCaughtUp());
        pin(last, 2);
        awaitPins(last, 2);
    }

    /** The leader removes the member in two steps and adds it in three, which takes at least six requests. */
    @LongTest
    @ParameterizedTest
    @CsvSource({"1, LEADER", "4, LEADER", "5, LEADER", "6, LEADER", "4, OTHER", "6, OTHER"})
    void aMemberWithAnEmptyDiskCompletesItsRejoin(int step, Crashed crashed) throws IOException {
        TestPeer first = cluster.start("first");
        TestPeer second = cluster.start("second");
        TestPeer third = cluster.start("third");
        pin(third, 1);
        emptyDisk(third);
        CompletableFuture<Void> reached = holdFrom(first, step);
        third = cluster.startWithoutWaiting("third");
        TestCluster.join(reached);

        if (crashed == Crashed.LEADER) {
            first = restart(first);
        } else {
            crash(third);
            first.counts.membershipStep = () -> true;
            third = cluster.startWithoutWaiting("third");
        }

        awaitMembers(3, first, second, third);
        awaitPins(third, 1);
    }

    @Test
    void oneOfTwoMembersRejoinsWithAnEmptyDisk() throws IOException {
        TestPeer first = cluster.start("first");
        TestPeer second = cluster.start("second");
        pin(first, 1);
        emptyDisk(first);
        await("no leader", () -> second.consensus().leader().isEmpty());

        TestPeer empty = cluster.startWithoutWaiting("first");

        await("a leader", () -> second.consensus().leader().isPresent());
        assertThat(second.consensus().peers())
                .as("one member would accept writes with one copy")
                .hasSize(2);
        awaitMembers(2, empty, second);
        awaitPins(empty, 1);
    }

    @Test
    void aMemberThatMovesToAnotherClusterDoesNotRejoinItsFormerOne() throws IOException {
        // Of several clusters, a joining peer asks the one with the highest term.
        cluster.start("former").close();
        TestPeer former = cluster.start("former");
        emptyDisk(cluster.start("moving"));
        await("no leader", () -> former.consensus().leader().isEmpty());
        cluster.id("founder");
        TestPeer founder = cluster.start("founder");

        pin(founder, 1);

        TestPeer moving = cluster.startJoining("moving", founder.id());

        awaitMembers(2, founder, moving);
        awaitPins(moving, 1);
    }

    private void emptyDisk(TestPeer peer) throws IOException {
        await(
                "the list of its fellow members",
                () -> folder.resolve(peer.name())
                                .resolve("raft-member")
                                .toFile()
                                .length()
                        > 0);
        crash(peer);
        for (String name : List.of("raft", "rocksdb")) {
            Files.move(folder.resolve(peer.name()).resolve(name), folder.resolve("lost-" + name));
        }
    }

    private static long lastEntry(TestPeer peer) {
        return peer.consensus().state().toCompletableFuture().join().members().stream()
                .filter(member -> member.peer().equals(peer.id()))
                .mapToLong(QuorumState.Member::last)
                .findAny()
                .orElse(Long.MAX_VALUE);
    }

    private static CompletableFuture<Void> holdFrom(TestPeer leader, int step) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        AtomicInteger steps = new AtomicInteger();
        leader.counts.membershipStep = () -> {
            if (steps.incrementAndGet() >= step) {
                reached.complete(null);
            }
            return !reached.isDone();
        };
        return reached;
    }

    private static void resume(TestPeer leader, boolean needsTheOther) {
        if (needsTheOther) {
            await("the leader steps down", () -> leader.consensus().leader().isEmpty());
        }
        leader.counts.membershipStep = () -> true;
        leader.counts.isDeaf = false;
    }

    private static void crash(TestPeer peer) {
        peer.disconnect();
        peer.close();
    }

    private TestPeer restart(TestPeer peer) {
        crash(peer);
        return cluster.startWithoutWaiting(peer.name());
    }

    private static void awaitMembers(int count, TestPeer... peers) {
        await(
                count + " members with a leader",
                () -> Stream.of(peers)
                        .allMatch(peer -> peer.consensus().peers().size() == count
                                && peer.consensus().isCaughtUp()));
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(60), () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }
}
