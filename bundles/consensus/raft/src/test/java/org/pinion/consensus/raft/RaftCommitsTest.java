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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCommit.Write;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.StateSnapshot;

/** What the contract tests leave out: the order of entries on a full peer. */
@Tag("slow")
class RaftCommitsTest {
    @TempDir
    Path folder;

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, TestPins.PATIENCE, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private static Write put(String table, String key) {
        return new Write(table, key, new byte[] {1});
    }

    private static Outcome commit(TestPeer peer, RecordCommit commit) {
        await("records can be written", () -> peer.consensus().unavailable().isEmpty());
        return peer.consensus().commit(commit).toCompletableFuture().join();
    }

    private static void commit(TestPeer peer, Durability durability, Write... writes) {
        commit(peer, new RecordCommit(List.of(writes), durability));
    }

    private static RecordReader barrier(TestPeer peer) {
        return peer.consensus().barrier().toCompletableFuture().join();
    }

    @Test
    void aFullFollowerShowsAllOfACommitWithAWithdrawalOrNothing() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            cluster.set("network.timeout", "10m");
            TestPeer b = cluster.start("b");
            commit(b, Durability.LOCAL, put("t", "token"));
            List<String> halves = new CopyOnWriteArrayList<>();
            b.full = true;
            commit(a, Durability.LOCAL, put("t", "token"), put("t", "other"));
            commit(a, Durability.LOCAL, put("revocations", "waits"), put("t", "needs space"));

            assertThat(b.consensus()
                            .commit(new RecordCommit(
                                    List.of(put("revocations", "token"), new Write("t", "token", null)),
                                    Durability.LOCAL)))
                    .succeedsWithin(TestPins.PATIENCE);

            assertThat(b.consensus().get("revocations", "token")).isPresent();
            assertThat(b.consensus().get("revocations", "waits")).isEmpty();
            assertThat(b.consensus().tables()).containsExactly("revocations");
            b.beforeWrite(() -> b.consensus().get("t", "token").ifPresent(back -> halves.add("the token is back")));
            b.full = false;
            await("the rest", () -> b.consensus().get("revocations", "waits").isPresent());
            assertThat(halves).isEmpty();
        }
    }

    @Test
    void aFullMemberThatHasWonAnElectionLeavesTheLeadershipToOneWithSpace() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            b.full = true;
            commit(a, Durability.LOCAL, put("t", "does not fit"));

            a.close(); // It hands the leadership over.
            cluster.start("a");

            commit(b, Durability.MAJORITY, new Write("t", "does not fit", null));
            assertThat(barrier(b).get("t", "does not fit")).isEmpty();
        }
    }

    @Test
    void noCommitComesBetweenThePinsAndTheRecordsOfASnapshot() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            commit(a, Durability.LOCAL, put("t", "n0"));
            AtomicInteger numbers = new AtomicInteger();
            List<CompletableFuture<Outcome>> commits = new ArrayList<>();

            try (StateSnapshot snapshot = StateSnapshot.of(a.consensus(), () -> {
                Cursor<Pin> pins = a.pins().list(null);
                CompletableFuture<Outcome> commit = a.consensus()
                        .commit(new RecordCommit(List.of(put("t", "n" + numbers.incrementAndGet())), Durability.LOCAL))
                        .toCompletableFuture();
                commits.add(commit);
                // The commit gets its chance, unless the snapshot holds it up.
                commit.copy()
                        .completeOnTimeout(null, 500, TimeUnit.MILLISECONDS)
                        .join();
                return pins;
            })) {
                commits.forEach(TestCluster::join);

                assertThat(snapshot.records()
                                .filter(saved -> saved.record().table().equals("t"))
                                .map(saved -> saved.record().key())
                                .take(10))
                        .contains("n0")
                        .doesNotContain("n" + numbers.get());
            }
        }
    }
}
