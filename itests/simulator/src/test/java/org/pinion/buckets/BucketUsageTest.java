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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.pinion.access.users.UsersComponent;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.Commit;

/** Counters, and the quota under concurrent writes. Every object has 1,000 bytes. */
class BucketUsageTest {
    @AutoClose
    private final BucketCluster buckets = new BucketCluster(SimulatedCluster.Mode.CRDT, 1);

    private final SimulatedCluster cluster = buckets.cluster;
    private final SimulatedPeer peer = cluster.peer(0);

    private void setQuota(int bytes) {
        peer.operator().call("SetQuota", "user=ada", "bytes=" + bytes);
    }

    /** Runs twelve writes at once, and returns how many the quota has admitted. */
    private long admittedOf(IntConsumer write) {
        List<CompletableFuture<Boolean>> writes = IntStream.rangeClosed(1, 12)
                .mapToObj(number -> peer.process().call(() -> {
                    try {
                        write.accept(number);
                        return true;
                    } catch (QuotaExceededException refused) {
                        return false;
                    }
                }))
                .toList();
        return writes.stream().filter(SimulatedCluster::await).count();
    }

    /** Adds blocks without a pin as the S3 API does, and takes a moment for each. */
    private void receive(int number) {
        AddTarget slow = new AddTarget() {
            @Override
            public void receive(int bytes) {
                cluster.run(Duration.ofMillis(number));
            }

            @Override
            public void pin(Pin pin, long bytes) {}
        };
        try {
            peer.as(BucketCluster.ADA)
                    .service(TargetedAdder.class)
                    .addingTo(slow)
                    .add(upload(number), AddParams.DEFAULT, line -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SimulatedUpload upload(int number) {
        return new SimulatedUpload(Pin.of(BucketCluster.content(number).cid(), PinOptions.NONE), false);
    }

    @Test
    void concurrentUploadsFillAQuotaExactly() {
        setQuota(4500);
        for (int round = 0; round < 3; round++) {
            assertThat(admittedOf(number -> {
                        OpenBucket bucket = buckets.open(0);
                        receive(number);
                        bucket.put("key" + number, BucketCluster.content(number), Precondition.NONE);
                    }))
                    .isEqualTo(4);
            buckets.open(0)
                    .remove(IntStream.rangeClosed(1, 12)
                            .mapToObj(number -> "key" + number)
                            .toList());
            peer.operator().lines("TrashEmpty");
        }
    }

    @Test
    void concurrentUploadsWithReceiptsFillAQuotaExactlyWithoutAnOwnerAheadOfTheirCommits() {
        setQuota(4500);

        assertThat(admittedOf(number -> buckets.upload(0, "key" + number, number)))
                .isEqualTo(4);

        cluster.settle();
        assertThat(buckets.pins()).hasSize(4);
        assertThat(buckets.rows(0, ClaimTable.ENDS)).isEmpty();
        assertThat(cluster.peers).allMatch(holder -> holder.node.receipts.list().isEmpty());
    }

    @Test
    void anUploadThatOverlapsItsBarrierGetsTheRoomThatAnotherPeerHasFreed() {
        setQuota(1500);
        buckets.upload(0, "a", 1);
        cluster.settle();
        cluster.recordLog.hold(peer);
        buckets.open(1).remove(List.of("a"));

        var upload = peer.process().call(() -> {
            OpenBucket bucket = buckets.buckets(0).openForUpload(BucketCluster.ADA, BucketCluster.BUCKET);
            receive(2);
            return bucket.put("b", BucketCluster.content(2), Precondition.NONE);
        });
        cluster.run(Duration.ofMillis(200));
        cluster.recordLog.release();

        assertThat(SimulatedCluster.await(upload).key()).isEqualTo("b");
    }

    @Test
    void concurrentCopiesPartsAndObjectsFillAQuotaExactly() {
        setQuota(7000);
        Upload upload = buckets.open(0).beginUpload("large", Map.of());

        assertThat(admittedOf(number -> {
                    ObjectContent content = BucketCluster.content(number);
                    switch (number % 3) {
                        case 0 -> buckets.open(0).put("key" + number, content, Precondition.NONE);
                        case 1 -> buckets.open(0).copy("key" + number, content, Precondition.NONE);
                        default -> buckets.open(0).putPart(upload, number, content);
                    }
                }))
                .isEqualTo(7);
    }

    @Test
    void addsAndObjectsTogetherNeverExceedAQuota() {
        setQuota(4500);

        assertThat(admittedOf(number -> {
                    if (number % 2 == 0) {
                        peer.as(BucketCluster.ADA).add(upload(number));
                    } else {
                        buckets.put(0, "key" + number, number);
                    }
                }))
                .isEqualTo(4);
    }

    @Test
    void aCompletionNeedsNoFurtherQuotaButCannotReviveAbortedParts() {
        setQuota(1000);
        OpenBucket bucket = buckets.open(0);
        Upload aborted = bucket.beginUpload("large", Map.of());
        List<StoredObject> released = List.of(bucket.putPart(aborted, 1, BucketCluster.content(1)));
        bucket.abort(aborted);
        peer.operator().lines("TrashEmpty", "user=ada");
        Upload upload = bucket.beginUpload("large", Map.of());
        List<StoredObject> parts = List.of(bucket.putPart(upload, 1, BucketCluster.content(2)));

        assertThatThrownBy(() -> bucket.complete(aborted, released, "1", Map.of(), Precondition.NONE))
                .hasMessageContaining("has ended");
        bucket.complete(upload, parts, "2", Map.of(), Precondition.NONE);

        assertThat(buckets.read(1, "large")).isEqualTo(2);
        assertThat(bucket.findUpload("large", upload.id())).isEmpty();
        assertThat(buckets.chargedBytes(0, "ada")).isEqualTo(1000);
    }

    @Test
    void bucketsUsersAndTheTotalShowTheirObjects() {
        buckets.put(0, "a", 1);
        buckets.put(1, "a", 2);
        buckets.put(2, "b", 2);
        buckets.put(2, "c", 3);
        buckets.open(0).put("empty", BucketCluster.empty(), Precondition.NONE);
        buckets.open(0).remove(List.of("c"));
        buckets.open(0).putPart(buckets.open(0).beginUpload("large", Map.of()), 1, BucketCluster.content(4));
        Caller operator = Caller.operator("", "");
        buckets.buckets(0).create(operator, "site");
        buckets.buckets(0).open(operator, "site").put("index", BucketCluster.content(5), Precondition.NONE);
        cluster.settle();

        SimulatedClient client = cluster.peer(1).operator();
        assertThat(client.column("objects", "BucketList")).containsExactly("3", "1");
        assertThat(client.column("bytes", "BucketList")).containsExactly("2000", "1000");
        assertThat(client.column("objects", "UsageTotal")).containsExactly("4");
        assertThat(client.column("object_bytes", "UsageTotal")).containsExactly("3000");
        assertThat(client.column("message", "Quotas")).anyMatch(line -> line.matches("ada: size 3.* objects 3"));
    }

    @Test
    void deletedBucketsDoNotCountTowardsTheLimitOfAUser() {
        Commit commit = buckets.tables(0).commits().begin();
        for (int number = 1; number < 1000; number++) {
            BucketRow row = new BucketRow(new Bucket("b-" + number, "ada", Instant.EPOCH, 1, 1, List.of()), false);
            commit.put(buckets.tables(0).buckets(), row.key(), row);
        }
        commit.commit(RecordCommit.Durability.MAJORITY);

        assertThatThrownBy(() -> buckets.buckets(1).create(BucketCluster.ADA, "more"))
                .hasMessageContaining("1000 buckets");
        buckets.open(0).delete();
        buckets.buckets(1).create(BucketCluster.ADA, "more");
    }

    @Test
    void theRemovalOfAUserSumsUpEachBucketAndHandsItOver() {
        UsersComponent users = new UsersComponent(
                peer.process().services.context(), peer.process().executors());
        peer.process().services.add(EndpointProvider.class, () -> users, Map.of());
        SimulatedClient operator = peer.operator();
        List.of("ada", "bob").forEach(user -> operator.call("UserAdd", "name=" + user));
        buckets.buckets(0).create(BucketCluster.ADA, "unused");
        IntStream.rangeClosed(1, 3).forEach(number -> buckets.put(0, "key" + number, number));
        String[] lines = {"bucket photos: 3 objects, 3.0 kB", "bucket unused: 0 objects, 0 B"};
        assertThat(operator.column("message", "UserContent", "name=ada")).containsExactlyInAnyOrder(lines);

        operator.call("UserRemove", "name=ada", "hand-over=bob");

        assertThat(operator.column("message", "UserContent", "name=ada")).isEmpty();
        assertThat(operator.column("message", "UserContent", "name=bob")).containsExactlyInAnyOrder(lines);
        assertThat(buckets.buckets(0)
                        .open(Caller.user("bob", Role.OWN, ""), "photos")
                        .find("key2"))
                .isPresent();
    }
}
