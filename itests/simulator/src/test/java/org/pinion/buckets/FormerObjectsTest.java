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
package org.pinion.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.Upload;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.json.document.Documents;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.state.SimulatedImport;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;

/** Peers that have the rows of 0.4.0. StoredPeersTest opens the folders that it has really written. */
class FormerObjectsTest {
    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(SimulatedCluster.Mode mode) {
        buckets = new BucketCluster(mode, 1);
        cluster = buckets.cluster;
    }

    private static String ownerKey(ClaimRow row) {
        return row.claim().cid() + "/" + row.claim().id().id();
    }

    /** Rewrites the objects' claims as 0.4.0 has stored them, while no ledger converts them. */
    private void storeAsBefore() {
        cluster.settle();
        ClaimTable claims = buckets.tables(0).claims();
        List<RecordCommit.Write> writes = new ArrayList<>();
        claims.rows("", "").forEach(row -> {
            ObjectVersion version = ObjectRows.version(row);
            writes.add(new RecordCommit.Write(FormerObjects.KEYS, row.place(), Documents.toJson(version)));
            if (version.hasPin()) {
                var owner = new FormerObjects.Owner(
                        ownerKey(row), version.slot(), row.group(), row.claim().user(), row.chargedBytes());
                writes.add(new RecordCommit.Write(FormerObjects.OWNERS, ownerKey(row), Documents.toJson(owner)));
            }
        });
        claims.ends("", "").forEach(row -> {
            ClaimEnd end = row.claim().end();
            var former = new FormerObjects.End(
                    end.time(), ObjectRows.version(row), end.reason().name());
            writes.add(new RecordCommit.Write(FormerObjects.ENDS, ownerKey(row), Documents.toJson(former)));
        });
        for (String table : List.of(ClaimTable.LIVE, ClaimTable.PLACES, ClaimTable.ENDS)) {
            buckets.rows(0, table).forEach(key -> writes.add(new RecordCommit.Write(table, key, null)));
        }
        SimulatedCluster.await(cluster.peer(0)
                .get(RecordCommits.class)
                .commit(new RecordCommit(writes, RecordCommit.Durability.MAJORITY)));
    }

    private List<String> tables(int peer) {
        return cluster.peer(peer).get(ClusterRecords.class).tables();
    }

    @ParameterizedTest
    @EnumSource
    void objectsUploadsAndTheTrashAreConvertedAndNoKeySeemsMissingMeanwhile(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(0, "a", 1);
        buckets.put(0, "equal", 1);
        buckets.put(0, "deleted", 2);
        buckets.open(0).put("empty", BucketCluster.empty(), Precondition.NONE);
        buckets.open(0).remove(List.of("deleted"));
        Upload upload = buckets.open(0).beginUpload("large", Map.of("content-type", "text/plain"));
        buckets.open(0).putPart(upload, 1, BucketCluster.content(3));
        Map<String, ObjectContent> before = buckets.objects(0, BucketCluster.ADA, BucketCluster.BUCKET);
        cluster.settle();
        List<Cid> pins = buckets.pins();

        storeAsBefore();

        assertThat(tables(0)).contains(FormerObjects.KEYS).doesNotContain(ClaimTable.LIVE);
        assertThat(buckets.objects(1, BucketCluster.ADA, BucketCluster.BUCKET)).isEqualTo(before);
        cluster.run(Duration.ofHours(2));
        assertThat(tables(2)).doesNotContain(FormerObjects.KEYS, FormerObjects.OWNERS, FormerObjects.ENDS);
        assertThat(buckets.pins()).isEqualTo(pins);
        assertThat(buckets.chargedBytes(2, "ada")).isEqualTo(3000);
        assertThat(buckets.open(2).findUpload("large", upload.id())).contains(upload);
        assertThat(buckets.open(2).parts(upload, 0, 10)).hasSize(1);
        assertThat(buckets.trash(2)).containsExactly("photos/deleted");
        BucketCluster.restore(cluster.peer(2).as(BucketCluster.ADA), "pin=photos/deleted");
        assertThat(buckets.read(0, "deleted")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatReturnsWithFormerRowsBringsNoDeletedObjectBack(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(0, "kept", 1);
        buckets.put(0, "deleted", 2);
        storeAsBefore();
        cluster.runUntil(Duration.ofSeconds(1), () -> tables(2).contains(FormerObjects.KEYS));
        cluster.peer(2).kill();
        buckets.open(0).remove(List.of("deleted"));
        cluster.run(Duration.ofMinutes(1));

        buckets.restart(2);
        cluster.run(Duration.ofMinutes(10));

        assertThat(buckets.objects(2, BucketCluster.ADA, BucketCluster.BUCKET)).containsOnlyKeys("kept");
        assertThat(buckets.rows(2, ClaimTable.LIVE)).hasSize(1);
        assertThat(buckets.pins()).containsExactly(BucketCluster.content(1).cid());
    }

    @ParameterizedTest
    @EnumSource
    void aBackupWithFormerRowsIsCheckedAndImported(SimulatedCluster.Mode mode) throws IOException {
        start(mode);
        buckets.put(0, "in the trash", 1);
        buckets.put(0, "erased", 2);
        storeAsBefore();
        String records = SimulatedImport.export(cluster.peer(0));
        assertThat(records).contains(FormerObjects.KEYS);
        buckets.open(0).remove(List.of("in the trash", "erased"));
        cluster.settle();
        cluster.peer(0).operator().lines("TrashEmpty", "pin=photos/erased");
        cluster.settle();

        SimulatedImport.restore(cluster.peer(1), records, false);

        assertThat(buckets.objects(2, BucketCluster.ADA, BucketCluster.BUCKET)).containsOnlyKeys("in the trash");
    }

    @Test
    void anUnreadableRowIsPutAsideAndHoldsUpNoOther() {
        start(SimulatedCluster.Mode.RAFT);
        buckets.put(0, "a", 1);
        storeAsBefore();
        SimulatedCluster.await(
                cluster.peer(0).get(ClusterRecords.class).put(FormerObjects.KEYS, "damaged", new byte[] {1}));

        assertThat(buckets.read(1, "a")).isEqualTo(1);
        assertThat(cluster.peer(1).get(ClusterRecords.class).get("unreadable-" + FormerObjects.KEYS, "damaged"))
                .isPresent();
    }

    @Test
    void anOwnerWithoutItsVersionKeepsItsPinForAnHour() {
        start(SimulatedCluster.Mode.RAFT);
        buckets.put(0, "a", 1);
        String place = buckets.tables(0).claims().places("", "").take(1).get(0);
        storeAsBefore();
        SimulatedCluster.await(cluster.peer(0).get(ClusterRecords.class).delete(FormerObjects.KEYS, place));

        cluster.run(Duration.ofMinutes(30));
        assertThat(buckets.pins()).hasSize(1);
        cluster.run(Duration.ofHours(1));
        assertThat(buckets.pins()).isEmpty();
    }
}
