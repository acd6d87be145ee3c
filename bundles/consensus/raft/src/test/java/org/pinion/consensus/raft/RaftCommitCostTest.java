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

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Condition;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCommit.Write;
import org.pinion.spi.records.RecordReader;

/** What barriers and conditional commits cost on three members, and that their shortcuts are safe. */
@Tag("slow")
class RaftCommitCostTest {

    private static final int COMMITS = 20;
    private static final int CLIENTS = 32;

    @TempDir
    Path folder;

    private static List<TestPeer> startThree(TestCluster cluster) {
        List<TestPeer> peers = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
        for (TestPeer peer : peers) {
            Await.until(
                    "commits can be written",
                    TestPins.PATIENCE,
                    () -> peer.consensus().unavailable().orElse(""),
                    () -> "");
        }
        return peers;
    }

    private static CompletableFuture<Outcome> create(TestPeer peer, String key, int value) {
        return peer.consensus()
                .commit(new RecordCommit(
                        List.of(new Write("t", key + "/" + value, new byte[1])),
                        Durability.MAJORITY,
                        List.of(new Condition("t", key + "/", ""))))
                .toCompletableFuture();
    }

    private static long lastIndex(TestPeer peer) {
        return peer.consensus().state().toCompletableFuture().join().members().stream()
                .filter(member -> member.peer().equals(peer.id()))
                .findFirst()
                .orElseThrow()
                .last();
    }

    @Test
    void aFollowerNeedsOneRequestForABarrierAndOneForACommitAndNoHeartbeat() {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("election.timeout", "10m");
            // The leader does not give up a heartbeat that is held back.
            cluster.set("network.timeout", "10m");
            List<TestPeer> peers = startThree(cluster);
            TestPeer leader = cluster.leader();
            TestPeer follower = cluster.other(leader);
            follower.counts.reset();
            follower.consensus().barrier().toCompletableFuture().join();
            create(follower, "first", 0).join();
            assertThat(follower.counts.otherRequests).hasValue(2);
            // The third could commit an entry before it is sent to the follower, and the entry would then carry its own
            // commit.
            peers.stream().filter(peer -> peer != leader && peer != follower).forEach(TestPeer::close);

            withoutHeartbeats(leader, () -> {
                assertThat(create(follower, "own", 0).join()).isEqualTo(Outcome.STORED_AT_MAJORITY);
                Await.until(
                        "its own commit",
                        TestPins.PATIENCE,
                        () -> follower.consensus().get("t", "own/0").isPresent() ? "" : "not applied",
                        () -> "");
            });
            withoutHeartbeats(leader, () -> {
                create(leader, "other", 0).join();
                follower.consensus().catchUp().toCompletableFuture().join();
                assertThat(follower.consensus().get("t", "other/0")).isPresent();
            });
        }
    }

    private static void withoutHeartbeats(TestPeer leader, Runnable task) {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        leader.counts.heartbeatGate = gate;
        try {
            task.run();
        } finally {
            gate.complete(null);
        }
    }

    @Test
    void concurrentConditionalCommitsShareRequestsAndEntries() {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("election.timeout", "10m");
            startThree(cluster);
            TestPeer leader = cluster.leader();
            TestPeer follower = cluster.other(leader);
            long before = lastIndex(leader);
            follower.counts.reset();

            CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                            .mapToObj(client -> {
                                CompletableFuture<Outcome> last =
                                        CompletableFuture.completedFuture(Outcome.STORED_AT_MAJORITY);
                                for (int i = 0; i < COMMITS; i++) {
                                    String key = client + "-" + i;
                                    last = last.thenCompose(done -> create(follower, key, 0));
                                }
                                return last;
                            })
                            .toArray(CompletableFuture<?>[]::new))
                    .join();

            assertThat(follower.counts.otherRequests.get()).isLessThanOrEqualTo(CLIENTS * COMMITS / 4);
            assertThat(lastIndex(leader) - before).isLessThanOrEqualTo(CLIENTS * COMMITS / 4);
            assertThat(follower.consensus().scan("t", "").take(Integer.MAX_VALUE))
                    .hasSize(CLIENTS * COMMITS);
        }
    }

    private static Outcome commitWith(TestPeer peer, DerivedPin pin, String key) {
        List<Write> writes =
                List.of(new Write("t", "quiet " + key, new byte[1], true), new Write("t", key, new byte[1]));
        return peer.consensus()
                .commit(new RecordCommit(writes, Durability.MAJORITY, List.of(), List.of(pin)))
                .toCompletableFuture()
                .join();
    }

    @Test
    void aPinBeginsAndEndsInTheEntryOfItsRecordsUnlessItHasChanged() {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("election.timeout", "10m");
            startThree(cluster);
            TestPeer leader = cluster.leader();
            TestPeer follower = cluster.other(leader);
            Pin pin = TestPins.pinOf(1);
            long before = lastIndex(leader);

            assertThat(commitWith(follower, new DerivedPin(pin, false, 7), "first"))
                    .isEqualTo(Outcome.STORED_AT_MAJORITY);
            assertThat(leader.pins().contains(pin.cid())).isTrue();
            assertThat(commitWith(follower, new DerivedPin(pin, false, 8), "again"))
                    .isEqualTo(Outcome.REJECTED);
            assertThat(commitWith(
                            follower, new DerivedPin(pin.withAllocations(List.of(leader.id())), true, 0), "other"))
                    .isEqualTo(Outcome.REJECTED);
            assertThat(commitWith(follower, new DerivedPin(pin, true, 0), "last"))
                    .isEqualTo(Outcome.STORED_AT_MAJORITY);

            assertThat(leader.pins().contains(pin.cid())).isFalse();
            assertThat(lastIndex(leader) - before).isEqualTo(2);
            assertThat(leader.consensus().scan("t", "").take(10))
                    .extracting(ClusterRecord::key)
                    .containsExactly("first", "last", "quiet first", "quiet last");
            assertThat(leader.changedRecords()).containsExactly("first", "last");
        }
    }

    @Test
    void ofConflictingCommitsInOneGroupOnlyTheFirstIsAccepted() {
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("election.timeout", "10m");
            startThree(cluster);
            TestPeer follower = cluster.other(cluster.leader());
            CompletableFuture<Void> gate = new CompletableFuture<>();
            follower.counts.gate = gate;
            follower.counts.reset();
            CompletableFuture<Outcome> inFlight = create(follower, "earlier", 0);
            Await.until(
                    "the first group",
                    TestPins.PATIENCE,
                    () -> follower.counts.otherRequests.get() > 0 ? "" : "not sent",
                    () -> "");
            List<CompletableFuture<Outcome>> group =
                    List.of(create(follower, "slot", 1), create(follower, "slot", 2), create(follower, "other", 3));
            gate.complete(null);

            assertThat(inFlight.join()).isEqualTo(Outcome.STORED_AT_MAJORITY);
            assertThat(group.stream().map(CompletableFuture::join))
                    .containsExactly(Outcome.STORED_AT_MAJORITY, Outcome.REJECTED, Outcome.STORED_AT_MAJORITY);
            assertThat(follower.consensus().scan("t", "").take(10))
                    .extracting(ClusterRecord::key)
                    .containsExactly("earlier/0", "other/3", "slot/1");
        }
    }

    @Test
    void aLeaderThatIsCutOffPassesNoBarrierAndCommitsNothing() {
        try (TestCluster cluster = new TestCluster(folder)) {
            startThree(cluster);
            TestPeer leader = cluster.leader();
            CompletableFuture<Void> gate = new CompletableFuture<>();
            leader.counts.gate = gate;
            try {
                CompletableFuture<Outcome> lost = create(leader, "slot", 1);
                CompletionStage<RecordReader> barrier = leader.consensus().barrier();
                TestPeer other = cluster.other(leader);
                Await.until(
                        "a new leader",
                        TestPins.PATIENCE,
                        () -> {
                            other.consensus().catchUp().toCompletableFuture().join();
                            return other.consensus()
                                            .leader()
                                            .filter(now -> !now.equals(leader.id()))
                                            .isPresent()
                                    ? ""
                                    : "none";
                        },
                        () -> "");
                assertThat(create(other, "slot", 2).join()).isEqualTo(Outcome.STORED_AT_MAJORITY);

                assertThat(barrier).failsWithin(TestPins.PATIENCE);
                assertThat(lost).failsWithin(TestPins.PATIENCE);
            } finally {
                gate.complete(null);
            }
            assertThat(leader.consensus().get("t", "slot/1")).isEmpty();
        }
    }
}
