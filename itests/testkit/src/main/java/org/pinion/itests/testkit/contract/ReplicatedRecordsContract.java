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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.contract.ContractRecords.TABLE;
import static org.pinion.itests.testkit.contract.ContractRecords.delete;
import static org.pinion.itests.testkit.contract.ContractRecords.keys;
import static org.pinion.itests.testkit.contract.ContractRecords.put;
import static org.pinion.itests.testkit.contract.ContractRecords.putCounted;
import static org.pinion.itests.testkit.contract.Stages.await;
import static org.pinion.itests.testkit.contract.Stages.awaitUntil;
import static org.pinion.itests.testkit.contract.Stages.failureOf;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCounts.Count;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.SavedRecord;
import org.pinion.spi.records.StateSnapshot;

/** What the cluster records do between two members, also when one of them is full. */
public abstract class ReplicatedRecordsContract {
    /** For an implementation's test. */
    protected ReplicatedRecordsContract() {}

    /** Starts two members of one cluster. If it has a leader, that is the first one. */
    protected abstract List<ContractPeer> startTwo();

    /** Two members that can write. */
    record Pair(ContractPeer first, ContractPeer second) {
        ContractRecords a() {
            return new ContractRecords(first.records());
        }

        ContractRecords b() {
            return new ContractRecords(second.records());
        }
    }

    final Pair start() {
        List<ContractPeer> peers = startTwo();
        Pair pair = new Pair(peers.get(0), peers.get(1));
        awaitUntil(
                "records can be written",
                () -> pair.a().records().unavailable().isEmpty()
                        && pair.b().records().unavailable().isEmpty());
        return pair;
    }

    @Test
    void aBarrierShowsWhatTheOtherMemberHasCommittedAndTheCountsFollow() {
        Pair pair = start();
        assertThat(pair.b().counts()).isEmpty();

        for (int round = 1; round <= 5; round++) {
            pair.a().commit(putCounted("a" + round, "ada", 1), putCounted("b" + round, "ada", 2));
            assertThat(keys(pair.b().barrier())).hasSize(2 * round);
        }

        awaitUntil("it has applied all", () -> pair.b().localKeys().size() == 10);
        assertThat(pair.b().counts()).isEqualTo(Map.of("ada", new Count(10, 15)));
    }

    @Test
    void aFullMemberRefusesAllOfItsOwnCommitThatNeedsSpace() {
        Pair pair = start();
        pair.b().commit(put("old", ""));
        pair.second().setFull(true);

        assertThat(failureOf(pair.b().begin(Durability.MAJORITY, delete("old"), put("new", ""))))
                .contains(ErrorCode.STORAGE);

        assertThat(keys(pair.a().barrier())).containsExactly("old");
        assertThat(keys(pair.b().barrier())).containsExactly("old");
    }

    @Test
    void aFullMemberReadsWhatItCannotStoreAndBothMembersDelete() {
        Pair pair = start();
        pair.b().commit(put("x", ""), put("y", ""));
        RecordReader earlier = pair.b().barrier();
        pair.second().setFull(true);
        await(pair.a()
                .begin(
                        Durability.LOCAL,
                        IntStream.range(100, 200)
                                .mapToObj(i -> put("k" + i, ""))
                                .toArray(RecordCommit.Write[]::new)));
        awaitUntil("it knows that it is behind", () -> pair.b().commits().isBehind());

        assertThat(keys(pair.b().barrier())).hasSize(102).isSorted();
        assertThat(pair.b().commit(delete("x"))).isEqualTo(Outcome.STORED_AT_MAJORITY);
        assertThat(pair.a().commit(delete("y"))).isEqualTo(Outcome.STORED_AT_MAJORITY);

        assertThat(earlier.get(TABLE, "x")).isEmpty();
        assertThat(keys(pair.a().barrier()))
                .hasSize(100)
                .isEqualTo(keys(pair.b().barrier()));
        assertThat(pair.b().localKeys()).doesNotContain("k100");
        assertThat(pair.b().counts()).as("a counter's first use").isEmpty();
        pair.second().setFull(false);
        awaitUntil(
                "it has caught up",
                () -> !pair.b().commits().isBehind() && pair.b().localKeys().size() == 100);
    }

    @Test
    void aWithdrawalTakesEffectOnAFullMember() {
        Pair pair = start();
        pair.second().setFull(true);
        await(pair.a().begin(Durability.LOCAL, put("does not fit", "")));
        ClusterRecords full = pair.b().records();

        await(pair.a().records().put("revocations", "from the other", new byte[0]));
        awaitUntil(
                "the revocation",
                () -> full.get("revocations", "from the other").isPresent());
        await(full.put("revocations", "its own", new byte[0]));

        assertThat(full.get("revocations", "its own")).isPresent();
        assertThat(pair.b().localKeys()).isEmpty();
    }

    @Test
    void aSnapshotShowsNoPartOfACommitThatFollowsIt() {
        Pair pair = start();
        String laterTable = ContractRecords.TABLE + "-2";
        pair.a().commit(put("old", ""), new RecordCommit.Write(laterTable, "old", new byte[0]));

        try (StateSnapshot snapshot = StateSnapshot.of(pair.a().records(), Cursor::empty)) {
            Cursor<ClusterRecord> saved = snapshot.records()
                    .map(SavedRecord::record)
                    .filter(row -> row.table().startsWith(ContractRecords.TABLE));
            assertThat(saved.next()).extracting(ClusterRecord::table).isEqualTo(ContractRecords.TABLE);
            pair.a().commit(put("new", ""), new RecordCommit.Write(laterTable, "new", new byte[0]));

            assertThat(saved.take(10)).extracting(ClusterRecord::key).containsExactly("old");
        }
    }
}
