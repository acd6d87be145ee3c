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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.Upload;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.claim.ClaimTable;

/** The sweep follows the changes, and nothing reads all records of buckets. */
class BucketSweepTest {
    private static final int OBJECTS = 60;

    @AutoClose
    private final BucketCluster buckets = new BucketCluster(SimulatedCluster.Mode.CRDT, 1);

    private final SimulatedCluster cluster = buckets.cluster;
    private final List<String> scanned = new ArrayList<>();

    private void fill() {
        IntStream.rangeClosed(1, OBJECTS).forEach(number -> buckets.put(number % 3, "old" + number, number));
        cluster.run(Duration.ofMinutes(5));
    }

    /** Collects the records of versions and owners that any peer scans from now on. */
    private void watchScans() {
        // The ledger reads the first owner to see whether the table is empty.
        String first = buckets.rows(0, ClaimTable.PLACES).get(0);
        cluster.peers.forEach(peer -> peer.onScannedRow = row -> {
            String key = new String(row.key(), StandardCharsets.UTF_8);
            if (key.contains(ClaimTable.LIVE + '\0')
                    || (key.contains(ClaimTable.PLACES + '\0') && !key.endsWith(first))) {
                scanned.add(key);
            }
        });
    }

    private void assertNoTasks() {
        cluster.peers.forEach(peer ->
                assertThat(buckets.tasks(peer.index)).as("tasks of %s", peer).isEmpty());
    }

    @Test
    @Tag("slow")
    void neitherTimeNorAStartNorARequestScansTheObjects() {
        fill();
        cluster.peer(0).operator().call("SetQuota", "user=ada", "bytes=1GB");
        watchScans();

        buckets.restart(0);
        cluster.run(Duration.ofMinutes(15));
        buckets.setClocksAhead(Duration.ofDays(2));
        cluster.run(Duration.ofMinutes(5));
        cluster.peer(0).operator().lines("BucketList");
        cluster.peer(0).operator().lines("Quotas");
        buckets.buckets(0).create(BucketCluster.ADA, "other");
        assertThat(scanned).isEmpty();

        buckets.put(0, "new", 100);
        cluster.run(Duration.ofMinutes(5));
        assertThat(scanned)
                .isNotEmpty()
                .allMatch(key -> key.contains("/new\0") || key.contains(ClaimTable.keyOf(cid(100), "")));
        assertNoTasks();
    }

    private static Cid cid(int number) {
        return BucketCluster.content(number).cid();
    }

    @Test
    @Tag("slow")
    void aChangeOfCopiesReviewsOnlyThatBucket() {
        fill();
        buckets.buckets(0).create(BucketCluster.ADA, "other");
        OpenBucket other = buckets.buckets(0).open(BucketCluster.ADA, "other");
        other.put("new", BucketCluster.content(100), Precondition.NONE);
        other.putPart(other.beginUpload("large", Map.of()), 1, BucketCluster.content(101));
        cluster.run(Duration.ofMinutes(5));
        watchScans();

        other.setCopies(1, 1);
        cluster.run(Duration.ofMinutes(10));

        assertThat(Stream.of(100, 101, 1)
                        .map(number -> cluster.peer(2)
                                .pin(cid(number))
                                .orElseThrow()
                                .options()
                                .replicationMax()))
                .containsExactly(1, 1, 3);
        assertThat(scanned).noneMatch(key -> key.contains("/old") || key.contains(cid(1).toString()));
    }

    @Test
    @Tag("slow")
    void anEndGoesAfterThirtyDaysAndLeavesNoTask() {
        buckets.put(0, "a", 1);
        buckets.put(1, "a", 2);
        Upload upload = buckets.open(0).beginUpload("large", Map.of());
        buckets.open(0).putPart(upload, 1, BucketCluster.content(3));
        cluster.settle();
        buckets.open(0).abort(upload);
        cluster.settle();
        cluster.peers.forEach(peer -> buckets.restart(peer.index));

        cluster.settle();
        buckets.cluster.skip(Duration.ofDays(29));
        cluster.run(Duration.ofMinutes(10));
        assertThat(buckets.rows(2, ClaimTable.ENDS))
                .as("the ends of the object and of the part")
                .hasSize(2);
        buckets.cluster.skip(Duration.ofDays(2));
        cluster.run(Duration.ofMinutes(10));

        assertThat(buckets.rows(2, ClaimTable.ENDS).isEmpty()).isTrue();
        assertNoTasks();
        assertThat(buckets.read(0, "a")).isEqualTo(2);
    }

    /** Kills a peer before the commit of a version. */
    private void leaveOrphan(int number) {
        SimulatedPeer peer = cluster.peer(0);
        peer.beforeRecordWrite.add(() -> {});
        peer.beforeRecordWrite.add(peer::kill);
        var unused = peer.process()
                .call(() -> buckets.open(0).put("lost", BucketCluster.content(number), Precondition.NONE));
        cluster.runUntil(Duration.ofMinutes(1), () -> !peer.isUp());
        buckets.restart(0);
    }

    @Test
    @Tag("slow")
    void anOwnerWithoutAVersionEndsAfterAnHourThatNoClockCanShorten() {
        leaveOrphan(1);
        cluster.settle();
        buckets.setClocksAhead(Duration.ofDays(1));

        cluster.run(OrphanWatch.AGE.minusMinutes(5));
        assertThat(buckets.pins()).containsExactly(cid(1));
        cluster.run(Duration.ofMinutes(15));

        assertThat(buckets.pins()).isEmpty();
        assertThat(buckets.rows(1, ClaimTable.PLACES).isEmpty()).isTrue();
    }

    @Test
    @Tag("slow")
    void aPeerWithoutAUsablePlaceScansOnceAndFindsItsTasks() {
        fill();
        buckets.open(0).remove(List.of("old1"));
        cluster.settle();
        for (SimulatedPeer peer : cluster.peers) {
            peer.kill();
            peer.disk.write(
                    new WriteBatch()
                            .deleteRange(Space.META, BucketCluster.ascii("buckets/"), BucketCluster.ascii("buckets0"))
                            .deleteRange(Space.META, BucketCluster.ascii("claims/"), BucketCluster.ascii("claims0")),
                    Datastore.Durability.SYNC);
        }
        cluster.peers.forEach(peer -> buckets.restart(peer.index));
        cluster.settle();
        cluster.skip(Duration.ofDays(31));
        cluster.run(Duration.ofMinutes(10));
        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isTrue();

        watchScans();
        buckets.restart(1);
        cluster.run(Duration.ofMinutes(15));
        assertThat(scanned).isEmpty();
    }

    @Test
    void anUnreadableTaskDoesNotStopTheOthers() {
        buckets.put(0, "a", 1);
        buckets.open(0).remove(List.of("a"));
        cluster.settle();
        cluster.peers.forEach(peer -> peer.disk.write(
                new WriteBatch()
                        .put(Space.META, BucketCluster.ascii("buckets/due/0000000000000001OTHER:x"), new byte[1]),
                Datastore.Durability.SYNC));

        buckets.cluster.skip(Duration.ofDays(31));
        cluster.run(Duration.ofMinutes(10));

        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isTrue();
        assertNoTasks();
    }

    @Test
    void aPeerThatIsBehindEndsNothingUntilItHasCaughtUp() {
        buckets.put(0, "a", 1);
        buckets.open(0).remove(List.of("a"));
        cluster.settle();
        AtomicBoolean isBehind = new AtomicBoolean(true);
        cluster.peers.forEach(peer -> peer.override(RecordCommits.class, "isBehind", none -> isBehind.get()));
        buckets.cluster.skip(Duration.ofDays(31));

        cluster.run(Duration.ofMinutes(10));
        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isFalse();
        isBehind.set(false);
        cluster.run(Duration.ofMinutes(10));
        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isTrue();
    }

    @Test
    void aReviewThatEveryPeerLostInACrashIsRepeated() {
        buckets.put(0, "a", 1);
        buckets.put(0, "b", 2);
        cluster.settle();
        buckets.open(0).remove(List.of("a"));
        cluster.peers.forEach(SimulatedPeer::kill);

        cluster.peers.forEach(peer -> buckets.restart(peer.index));
        cluster.run(Duration.ofMinutes(5));

        assertThat(buckets.pins()).containsExactly(cid(2));
    }
}
