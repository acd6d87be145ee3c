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
import static org.pinion.itests.testkit.contract.ContractRecords.firstKey;
import static org.pinion.itests.testkit.contract.ContractRecords.keys;
import static org.pinion.itests.testkit.contract.ContractRecords.put;
import static org.pinion.itests.testkit.contract.ContractRecords.putCounted;
import static org.pinion.itests.testkit.contract.Stages.await;
import static org.pinion.itests.testkit.contract.Stages.awaitUntil;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCounts.Count;
import org.pinion.spi.records.RecordReader;

/** What the cluster records do in a cluster of one member. */
public abstract class RecordsContract {
    /** For an implementation's test. */
    protected RecordsContract() {}

    /** Starts the only member. Its records also implement {@code RecordCommits}, {@code RecordChanges} and {@code RecordCounts}. */
    protected abstract ClusterRecords startAlone();

    private ContractRecords start() {
        ClusterRecords records = startAlone();
        awaitUntil("records can be written", () -> records.unavailable().isEmpty());
        return new ContractRecords(records);
    }

    @Test
    void anAcknowledgedWriteIsReadableAndADeletedRowIsGoneWithItsTable() {
        ClusterRecords records = start().records();
        byte[] value = {1};

        CompletionStage<Void> written = records.put(TABLE, "key", value);
        value[0] = 2;
        await(written);

        assertThat(records.get(TABLE, "key")).contains(new byte[] {1});
        assertThat(records.tables()).contains(TABLE).isSorted();
        await(records.delete(TABLE, "key"));
        await(records.delete(TABLE, "never written"));
        assertThat(records.get(TABLE, "key")).isEmpty();
        assertThat(records.tables()).doesNotContain(TABLE);
    }

    @Test
    void aScanIsOrderedByTheBytesOfTheKeysAndStaysInItsTableAndPrefix() {
        ContractRecords peer = start();
        String emoji = "a/" + Character.toString(0x1F600);
        String ligature = "a/" + Character.toString(0xFB01);
        peer.commit(
                put(emoji, ""),
                put(ligature, ""),
                put("a/b", ""),
                put("a/a", ""),
                put("a0", ""),
                new RecordCommit.Write(TABLE + "-2", "a/c", new byte[0]));

        assertThat(peer.barrier()
                        .scan(TABLE, "a/", "a/b")
                        .map(ClusterRecord::key)
                        .take(10))
                .containsExactly("a/b", ligature, emoji);
        assertThat(peer.barrier().scan(TABLE, "a/", "b").take(10)).isEmpty();
        assertThat(peer.barrier().get("No Table", "a/b")).isEmpty();
    }

    @Test
    void aCommitChangesAllItsRowsAndTheJournalListsThem() {
        ContractRecords peer = start();
        peer.commit(put("old", ""));
        RecordReader earlier = peer.barrier();
        RecordChanges journal = (RecordChanges) peer.records();
        long from = journal.nextChange();

        assertThat(peer.commit(delete("old"), put("a", ""), put("b", ""))).isEqualTo(Outcome.STORED_AT_MAJORITY);

        assertThat(keys(earlier)).containsExactly("a", "b");
        assertThat(journal.changesFrom(from, 100).orElseThrow())
                .filteredOn(change -> change.table().equals(TABLE))
                .extracting(RecordChanges.Change::key)
                .containsExactlyInAnyOrder("old", "a", "b");
        assertThat(peer.commits().isBehind()).isFalse();
    }

    @Test
    void aCommitWritesNothingUnlessAllItsConditionsHold() {
        ContractRecords peer = start();
        peer.commit(put("a/2", ""), put("a/3", ""));

        assertThat(await(peer.beginIf(
                        List.of(firstKey("b/", ""), firstKey("a/", "a/3")), put("b/1", ""), delete("a/2"))))
                .isEqualTo(Outcome.REJECTED);
        assertThat(peer.localKeys()).containsExactly("a/2", "a/3");

        assertThat(await(peer.beginIf(
                        List.of(firstKey("b/", ""), firstKey("a/", "a/2")), put("b/1", ""), delete("a/2"))))
                .isEqualTo(Outcome.STORED_AT_MAJORITY);
        assertThat(peer.localKeys()).containsExactly("a/3", "b/1");
    }

    @Test
    void countsIncludeEarlierRowsAndFollowEachCommit() {
        ContractRecords peer = start();
        peer.commit(putCounted("1", "ada", 10), putCounted("2", "bob", 5), put("3", "no JSON"));
        assertThat(peer.counts()).isEqualTo(Map.of("ada", new Count(1, 10), "bob", new Count(1, 5)));

        peer.commit(putCounted("1", "ada", 7), delete("2"), putCounted("3", "ada", 1));

        assertThat(peer.counts()).isEqualTo(Map.of("ada", new Count(2, 8)));
    }
}
