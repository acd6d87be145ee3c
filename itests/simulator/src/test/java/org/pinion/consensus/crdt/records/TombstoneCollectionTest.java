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
import static org.pinion.consensus.crdt.records.RecordsCluster.delete;
import static org.pinion.consensus.crdt.records.RecordsCluster.put;
import static org.pinion.spi.records.RecordCommit.Durability.LOCAL;
import static org.pinion.spi.records.RecordCommit.Durability.MAJORITY;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.SavedRecord;

class TombstoneCollectionTest {
    @AutoClose
    private final RecordsCluster records = new RecordsCluster(3, 1);

    private final SimulatedCluster cluster = records.cluster;

    private List<Map<String, String>> storedAtAll() {
        return IntStream.range(0, cluster.peers.size())
                .mapToObj(records::stored)
                .toList();
    }

    private void deleteAndCollect(String key) {
        records.commit(0, MAJORITY, delete(key));
        records.collect();
        assertThat(List.of(records.tombstones(0), records.tombstones(1))).containsOnly(0);
    }

    @Test
    void overwritesAndDeletionsLeaveNoRows() {
        records.commit(0, MAJORITY, put("version 0", ""), put("head", "0"));
        records.collect();
        int before = records.rows(0);

        for (int i = 1; i <= 200; i++) {
            records.commit(i % 3, MAJORITY, put("version " + i, ""), delete("version " + (i - 1)), put("head", "" + i));
        }
        assertThat(records.rows(0)).isGreaterThan(before + 400);
        records.collect();

        assertThat(IntStream.range(0, 3).map(records::rows)).containsOnly(before);
        assertThat(storedAtAll()).containsOnly(Map.of("version 200", "", "head", "200"));
    }

    @Test
    void anIdleClusterRunsNoRounds() {
        records.commit(0, MAJORITY, put("a", "1"));
        deleteAndCollect("a");
        records.collect();
        long writes = records.peer(0).diskWrites;

        cluster.run(Duration.ofMinutes(10));

        assertThat(records.peer(0).diskWrites).isEqualTo(writes);
    }

    @Test
    @Tag("slow")
    void anOfflineMemberHoldsTheCollectionUpAndIsNamed() {
        records.commit(0, MAJORITY, put("a", "1"));
        cluster.settle();
        records.peer(2).kill();
        records.commit(0, MAJORITY, delete("a"));
        cluster.run(Duration.ofMinutes(12));

        assertThat(records.tombstones(0)).isOne();
        assertThat(records.peer(0).process().all(ProblemSource.class).stream()
                        .flatMap(source -> source.problems().stream()))
                .anyMatch(problem -> problem.code().equals("tombstones-kept")
                        && problem.text().contains("peer2 (it is offline)"));

        records.peer(2).start();
        records.collect();
        assertThat(IntStream.range(0, 3).map(records::tombstones)).containsOnly(0);
        assertThat(storedAtAll()).containsOnly(Map.of());
        assertThat(records.peer(0).problems()).doesNotContain("tombstones-kept");
    }

    @Test
    void anOldDiskBringsNothingBackAndKeepsWhatItWritesBeforeItIsConnected() {
        records.commit(1, MAJORITY, put("deleted", "old"), put("kept", "old"));
        cluster.settle();
        records.peer(2).kill();
        records.peer(2).start();
        cluster.partition(2);
        records.commit(2, LOCAL, put("sent later", "old"));
        PeerImage image = PeerImage.of(records.peer(2));
        cluster.partition();
        cluster.settle();
        records.commit(0, MAJORITY, delete("sent later"));
        deleteAndCollect("deleted");

        image.restore();
        cluster.partition(2);
        records.peer(2).clockOffset = Duration.ofDays(-1);
        records.peer(2).start();
        records.commit(2, LOCAL, put("unsent", "new"));
        List<String> changedAtOthers = new ArrayList<>();
        records.peer(0).process().services.put(RecordListener.class, (table, key) -> changedAtOthers.add(key));
        cluster.partition();
        cluster.settle();

        assertThat(storedAtAll()).containsOnly(Map.of("kept", "old", "unsent", "new"));
        assertThat(changedAtOthers).doesNotContain("deleted", "sent later");
    }

    @Test
    void aBarrierAtAnOldDiskNeverShowsADeletedRecord() {
        records.commit(1, MAJORITY, put("deleted", "old"));
        cluster.settle();
        PeerImage image = PeerImage.of(records.peer(2));
        deleteAndCollect("deleted");
        image.restore();
        records.peer(2).start();

        int reads = 0;
        for (Instant end = cluster.in(Duration.ofSeconds(20));
                cluster.now().isBefore(end);
                cluster.run(Duration.ofMillis(10))) {
            try {
                assertThat(records.read(2)).isEmpty();
                reads++;
            } catch (ClusterException e) {
                assertThat(e.code().retryable()).isTrue();
            }
        }
        assertThat(reads).isPositive();
    }

    @Test
    void aPeerThatIsTrustedAgainKeepsItsUnsentWritesAndLosesWhatWasDeletedMeanwhile() {
        records.commit(1, MAJORITY, put("deleted here", "old"), put("deleted there", "old"), put("kept", "old"));
        cluster.settle();
        cluster.partition(2);
        records.commit(2, LOCAL, put("unsent", "new"), delete("deleted there"));
        records.distrust(0, 2);
        cluster.settle();
        records.commit(0, MAJORITY, put("added", "new"));
        deleteAndCollect("deleted here");

        records.trust(0, 2);
        cluster.partition();
        cluster.settle();

        assertThat(storedAtAll()).containsOnly(Map.of("kept", "old", "unsent", "new", "added", "new"));
    }

    @Test
    void twoSidesThatHaveCollectedWithoutEachOtherLoseOnlyWhatOneOfThemDeleted() {
        records.commit(1, MAJORITY, put("deleted here", "old"), put("deleted there", "old"));
        cluster.settle();
        cluster.partition(2);
        records.distrust(0, 2);
        records.distrust(2, 0);
        records.distrust(2, 1);
        cluster.settle();
        records.commit(2, MAJORITY, put("added there", "new"), delete("deleted there"));
        records.commit(0, MAJORITY, put("added here", "new"));

        deleteAndCollect("deleted here");
        assertThat(records.tombstones(2)).isZero();

        records.trust(0, 2);
        records.trust(2, 0);
        records.trust(2, 1);
        cluster.partition();
        records.collect();

        assertThat(storedAtAll()).containsOnly(Map.of("added here", "new", "added there", "new"));
    }

    @Test
    void aBackupThatIsImportedOnAStoppedPeerBringsNothingBackEvenThroughANewMember() {
        records.commit(1, MAJORITY, put("deleted", "old"), put("kept", "old"));
        cluster.settle();
        List<SavedRecord> backup =
                SavedRecord.all(records.peer(1).get(ClusterRecords.class)).take(Integer.MAX_VALUE);
        deleteAndCollect("deleted");
        SimulatedPeer newcomer = cluster.addPeer();
        newcomer.bootstrap.add(records.peer(0));
        newcomer.start();
        cluster.settle();

        PeerImage.withNewStore(records.peer(2)).restore();
        WriteBatch batch = new WriteBatch();
        backup.stream()
                .map(SavedRecord::record)
                .forEach(row -> RecordRows.stage(batch, new RecordChange(row.table(), row.key(), row.value(), 0)));
        records.peer(2).disk.write(batch, Datastore.Durability.SYNC);
        RecordRows.setImportPosition(records.peer(2).disk, backup.get(0).logPosition());
        cluster.partition(2, 3);
        records.peer(2).start();
        cluster.settle();

        assertThat(storedAtAll()).containsOnly(Map.of("kept", "old"));
    }

    @Test
    void aRecordThatIsWrittenAgainWinsOverTheTombstoneThatAnotherPeerStillHas() {
        records.commit(0, MAJORITY, put("other", "old"));
        records.commit(0, MAJORITY, delete("other"));
        records.peer(1).start();
        cluster.run(TombstoneCollector.INTERVAL.dividedBy(2));
        records.peer(1).clockOffset = Duration.ofHours(1);
        records.commit(1, MAJORITY, delete("key"));
        records.peer(1).start();
        cluster.runUntil(Duration.ofMinutes(5), () -> records.tombstones(0) == 0);
        assertThat(records.tombstones(1)).isPositive();

        records.commit(0, MAJORITY, put("key", "new"));
        records.collect();

        assertThat(storedAtAll()).containsOnly(Map.of("key", "new"));
    }
}
