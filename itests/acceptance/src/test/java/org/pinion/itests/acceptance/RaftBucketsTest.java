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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.acceptance.BucketPeers.BUCKET;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** S3, links, quotas, the trash and restores on real Raft peers. Each step goes to another member than the one before. */
@UsesSharedCluster(SharedClusters.Kind.RAFT)
class RaftBucketsTest {
    private static final String USER = "rosalind";

    private static BucketPeers peers;

    @BeforeAll
    static void serveABucket(SharedClusters shared) {
        shared.raft()
                .peers()
                .forEach(peer -> peer.reconfigure(
                        json -> json.withObject("/maintenance/trash").put("retention", "24h")));
        peers = new BucketPeers(shared.raft(), USER);
    }

    @AfterAll
    static void removeIt() {
        peers.close();
    }

    @BeforeEach
    void emptyTheBucket() {
        peers.deleteAll();
    }

    private static S3Client at(int peer) {
        return peers.client(peer, peers.key);
    }

    /** Sends requests at the same time, spread over the members, and returns the error code of each; empty for a success. */
    private static List<String> concurrently(int count, BiConsumer<Integer, Integer> request) {
        List<CompletableFuture<String>> sent = IntStream.range(0, count)
                .mapToObj(number -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                request.accept(number % 3, number);
                                return "";
                            } catch (S3Exception refused) {
                                return refused.awsErrorDetails().errorCode();
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();
        return sent.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void oneOfManyClientsGetsALock() {
        List<String> outcomes = concurrently(
                9,
                (peer, number) -> at(peer).putObject(
                                put -> put.bucket(BUCKET).key("lock").ifNoneMatch("*"),
                                RequestBody.fromString("client " + number)));

        assertThat(outcomes).containsOnlyOnce("").isSubsetOf("", "PreconditionFailed", "ConditionalRequestConflict");
        peers.assertObjectsAfterGc(Map.of("lock", "client " + outcomes.indexOf("")));
    }

    @Test
    void aConditionalDeletionSparesANewerObject() {
        String old = at(0).putObject(put -> put.bucket(BUCKET).key("lock"), RequestBody.fromString("old"))
                .eTag();
        String current = at(1).putObject(put -> put.bucket(BUCKET).key("lock"), RequestBody.fromString("new"))
                .eTag();

        assertThat(concurrently(
                        3,
                        (peer, number) -> at(peer).deleteObject(delete ->
                                delete.bucket(BUCKET).key("lock").ifMatch(old))))
                .containsOnly("PreconditionFailed");
        assertThat(peers.objects(2)).containsEntry("lock", "new");

        at(2).deleteObject(delete -> delete.bucket(BUCKET).key("lock").ifMatch(current));
        assertThat(peers.objects(0)).isEmpty();
    }

    @Test
    void thePartsOfAnUploadGoToAnyMember() {
        List<String> contents = List.of("a".repeat(5 << 20), "the end");
        String upload = at(0).createMultipartUpload(
                        create -> create.bucket(BUCKET).key("large"))
                .uploadId();
        List<CompletedPart> parts = IntStream.of(1, 2)
                .mapToObj(number -> CompletedPart.builder()
                        .partNumber(number)
                        .eTag(at(number)
                                .uploadPart(
                                        part -> part.bucket(BUCKET)
                                                .key("large")
                                                .uploadId(upload)
                                                .partNumber(number),
                                        RequestBody.fromString(contents.get(number - 1)))
                                .eTag())
                        .build())
                .toList();

        at(0).completeMultipartUpload(complete ->
                complete.bucket(BUCKET).key("large").uploadId(upload).multipartUpload(all -> all.parts(parts)));

        peers.assertObjectsAfterGc(Map.of("large", String.join("", contents)));
    }

    @Test
    void aQuotaHoldsAtEveryMemberAndADeletionFreesIt() {
        // What other cases have deleted would fill the user's trash, which the quota limits too.
        peers.peer(0).ctl("trash", "empty").expectSuccess();
        peers.peer(0).ctl("quotas", "set", USER, "--bytes", "1MB").expectSuccess();
        try {
            peers.put(1, "first", "a".repeat(700_000));

            assertThat(concurrently(
                            3, (peer, number) -> peers.put(peer, "more" + number, number + "b".repeat(700_000))))
                    .containsOnly("QuotaExceeded");

            peers.delete(2, "first");
            peers.put(0, "second", "c".repeat(700_000));
            assertThat(peers.objects(1)).containsOnlyKeys("second");
        } finally {
            peers.peer(0).ctl("quotas", "rm", USER).expectSuccess();
        }
    }

    @Test
    void aLinkKeepsItsContentUntilAnyMemberRevokesIt() throws Exception {
        peers.put(0, "report", "as it was shared");
        String link = URI.create(peers.peer(1)
                        .ctl("share", "s3://" + BUCKET + "/report")
                        .expectSuccess()
                        .strip())
                .getRawPath();
        peers.put(2, "report", "as it is now");
        // The trash stays, because erasing the overwritten object would end its link too.
        peers.peer(0).ctl("ipfs", "gc").expectSuccess();

        for (int peer = 0; peer < 3; peer++) {
            assertThat(peers.objects(peer)).isEqualTo(Map.of("report", "as it is now"));
        }
        assertThat(Rest.send("GET", peers.peer(0).port("gateway"), link))
                .isEqualTo(new Rest.Answer(200, "as it was shared"));

        String id = link.substring("/share/pinionlink_".length()).substring(0, 16);
        peers.peer(2).ctl("share", "rm", id).expectSuccess();
        for (TestPeer peer : peers.cluster.peers()) {
            peers.await(
                    peer.name() + " refuses the link",
                    () -> Rest.send("GET", peer.port("gateway"), link).status() == 410 ? "" : "not yet");
        }
    }

    @Test
    void theTrashRestoresABucketAsOfAnEarlierTime() {
        Map<String, String> original = Map.of("overwritten", "the first text", "deleted", "the second text");
        original.forEach((name, text) -> peers.put(0, name, text));
        Instant intact = Instant.now();
        peers.put(1, "overwritten", "damaged");
        peers.delete(2, "deleted");
        peers.put(1, "added", "unwanted");

        assertThat(peers.peer(0)
                        .ctl("trash", "restore", "--as-of", intact.toString(), BUCKET)
                        .expectSuccess())
                .contains("Restored 2 and removed 1.");

        peers.assertObjectsAfterGc(original);
    }

    @Test
    void aBackupRestoresADeletedObjectIntoTheRunningCluster(@TempDir Path folder) {
        String backup = folder.resolve("pins.jsonl").toString();
        peers.put(0, "saved", "in the backup");
        peers.peer(0).ctl("state", "export", "--file", backup).expectSuccess();
        peers.delete(1, "saved");

        peers.peer(2).ctl("state", "import", "--with-records", backup).expectSuccess();

        peers.assertObjectsAfterGc(Map.of("saved", "in the backup"));
    }
}
