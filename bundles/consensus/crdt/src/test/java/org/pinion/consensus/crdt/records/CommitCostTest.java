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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.contract.ContractPeer;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;

/** What barriers and majority commits cost on three members, in counts that do not depend on the machine. */
@Tag("slow")
class CommitCostTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration RELAY_DELAY = Duration.ofMillis(50);
    private static final int COMMITS = 50;
    private static final int CLIENTS = 32;

    @AutoClose
    private final ContractMembers members = new ContractMembers();

    @TempDir
    private Path folder;

    private final List<ContractPeer> peers = new ArrayList<>();

    private ContractPeer startThree() {
        while (peers.size() < 3) {
            peers.add(members.start(folder.resolve("peer" + peers.size())));
        }
        // Each has then followed both of the others.
        for (ContractPeer peer : peers) {
            RecordsPeer.await(
                    "the streams",
                    () -> ((CrdtRecords) peer.records())
                            .figures().stream()
                                    .anyMatch(figure ->
                                            figure.name().equals("pinion_records_sources") && figure.value() == 2));
        }
        for (ContractPeer peer : peers) {
            commit(peer, "first of " + peer.id()).join();
            awaitEverywhere("first of " + peer.id());
        }
        members.queries.clear();
        members.messages.set(0);
        return peers.get(0);
    }

    private void awaitEverywhere(String key) {
        RecordsPeer.await(
                key,
                () -> peers.stream()
                        .allMatch(peer -> peer.records().get("t", key).isPresent()));
    }

    private static CompletableFuture<Outcome> commit(ContractPeer peer, String key) {
        return ((RecordCommits) peer.records())
                .commit(new RecordCommit(List.of(new RecordCommit.Write("t", key, new byte[1])), Durability.MAJORITY))
                .toCompletableFuture();
    }

    private static CompletableFuture<RecordReader> barrier(ContractPeer peer) {
        return ((RecordCommits) peer.records()).barrier().toCompletableFuture();
    }

    private int fsyncs() {
        return peers.stream().mapToInt(members::fsyncs).sum();
    }

    @Test
    void aCommitIsOnePageAndOneAcknowledgementForEachMemberAndOneFsyncThere() {
        ContractPeer writer = startThree();
        int before = fsyncs();
        long start = System.nanoTime();
        for (int i = 0; i < COMMITS; i++) {
            commit(writer, "key" + i).join();
        }
        awaitEverywhere("key" + (COMMITS - 1));

        int messages = members.messages.get();
        long relays = Duration.ofNanos(System.nanoTime() - start).dividedBy(RELAY_DELAY) + 3;
        assertThat(messages).isBetween(2 * COMMITS, (int) (4 * (COMMITS + relays)));
        assertThat(members.queries).isEmpty();
        assertThat(fsyncs() - before).isBetween(2 * COMMITS, 3 * COMMITS);
    }

    @Test
    void concurrentCommitsShareTheirMessagesAndFsyncs() {
        ContractPeer writer = startThree();
        int before = fsyncs();
        CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                        .mapToObj(client -> {
                            CompletableFuture<Outcome> last = commit(writer, client + "/0");
                            for (int i = 1; i < COMMITS; i++) {
                                String key = client + "/" + i;
                                last = last.thenCompose(done -> commit(writer, key));
                            }
                            return last;
                        })
                        .toArray(CompletableFuture<?>[]::new))
                .join();

        assertThat(members.messages.get()).isLessThanOrEqualTo(CLIENTS * COMMITS * 4 / 4);
        assertThat(fsyncs() - before).isLessThanOrEqualTo(CLIENTS * COMMITS * 3 / 4);
    }

    @Test
    void aCommitIsSentWithoutWaitingForTheReadersButAcknowledgedOnlyByThem() {
        ContractPeer writer = startThree();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        members.readersGate = gate;

        CompletableFuture<Outcome> first = commit(writer, "one");
        awaitEverywhere("one");
        CompletableFuture<Outcome> second = commit(writer, "two");
        awaitEverywhere("two");

        assertThat(first).isNotDone();
        assertThat(second).isNotDone();
        gate.complete(null);
        assertThat(second).succeedsWithin(PATIENCE).isEqualTo(Outcome.STORED_AT_MAJORITY);
    }

    @Test
    void aCommitThatNoOtherMemberAcknowledgesFails() {
        ContractPeer writer = startThree();
        members.readersGate = new CompletableFuture<>();

        assertThat(commit(writer, "cut off"))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("no majority");
    }

    @Test
    void aBarrierWaitsNeitherForAnFsyncOfItsPeerNorForTheEchoOfItsCommits() {
        ContractPeer writer = startThree();
        commit(writer, "reads the other logs").join();
        barrier(writer).join();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try {
            // Its lane hangs in the second commit before the echo of the first has arrived.
            commit(writer, "acknowledged")
                    .thenRun(() -> {
                        members.beforeFsync(writer, disk::join);
                        var unused = commit(writer, "hangs");
                    })
                    .join();

            assertThat(barrier(writer).join().get("t", "acknowledged")).isPresent();
        } finally {
            disk.complete(null);
        }
    }
}
