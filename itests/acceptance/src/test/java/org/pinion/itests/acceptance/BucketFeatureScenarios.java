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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketCannedACL;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.GetObjectAttributesResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectAttributes;
import software.amazon.awssdk.services.s3.model.ObjectCannedACL;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectPart;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.Tag;

/**
 * Public reading, tags, parts, lifecycle rules and limited keys in a private cluster, each in a new bucket.
 *
 * @param writer and {@code reader} have one user's key at two peers
 * @param endpoint that of a third peer, for requests without a credential
 */
record BucketFeatureScenarios(TestPeer admin, S3Client writer, S3Client reader, URI endpoint, String bucket) {
    BucketFeatureScenarios {
        writer.createBucket(create -> create.bucket(bucket));
    }

    private static void assertRefused(String code, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code));
    }

    private void put(S3Client client, String key, String content) {
        client.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(content));
    }

    private HttpResponse<String> anonymous(String method, String target) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(
                        HttpRequest.newBuilder(endpoint.resolve("/" + bucket + target))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    void openAPrefixAndCloseIt() throws Exception {
        String policy = """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::%s/media/*"}]}""".formatted(bucket);
        writer.putObject(
                put -> put.bucket(bucket).key("media/a").cacheControl("public, max-age=14400"),
                RequestBody.fromString("open"));
        put(writer, "secret", "closed");
        assertRefused(
                "AccessDenied",
                () -> writer.putBucketPolicy(set -> set.bucket(bucket).policy(policy)));
        assertThat(anonymous("GET", "/media/a").statusCode()).isEqualTo(403);

        admin.ctl("buckets", "set", "--allow-public", bucket).expectSuccess();
        writer.putBucketPolicy(set -> set.bucket(bucket).policy(policy));

        HttpResponse<String> open = anonymous("GET", "/media/a?v=2");
        assertThat(open.body()).isEqualTo("open");
        assertThat(open.headers().allValues("cache-control")).containsExactly("public, max-age=14400");
        assertThat(reader.headObject(head -> head.bucket(bucket).key("secret")).cacheControl())
                .isNull();
        assertThat(reader.getBucketPolicy(get -> get.bucket(bucket)).policy()).isEqualTo(policy);
        for (String request : List.of(
                "GET /secret",
                "GET /media/missing",
                "GET /?prefix=media/",
                "GET /?policy",
                "GET /?uploads",
                "GET /media/a?acl",
                "HEAD /",
                "PUT /media/a",
                "DELETE /media/a",
                "POST /?delete")) {
            String[] line = request.split(" ", 2);
            assertThat(anonymous(line[0], line[1]).statusCode()).as(request).isEqualTo(403);
        }
        assertThat(anonymous("GET", "/media/a?response-content-type=text/html").statusCode())
                .isEqualTo(400);
        writer.putObject(
                put -> put.bucket(bucket).key("media/b").acl(ObjectCannedACL.PUBLIC_READ), RequestBody.empty());
        assertRefused(
                "NotImplemented",
                () -> writer.putObject(
                        put -> put.bucket(bucket).key("b").acl(ObjectCannedACL.PUBLIC_READ), RequestBody.empty()));
        assertRefused(
                "NotImplemented",
                () -> writer.putObjectAcl(
                        set -> set.bucket(bucket).key("media/a").acl(ObjectCannedACL.PRIVATE)));
        assertThat(admin.ctl("audit", "export").expectSuccess()).contains("media/*");

        writer.putBucketAcl(set -> set.bucket(bucket).acl(BucketCannedACL.PUBLIC_READ));
        assertThat(anonymous("GET", "/").body()).contains("<Key>secret</Key>").doesNotContain("<Owner>");
        assertThat(anonymous("GET", "/secret").statusCode()).isEqualTo(403);
        assertThat(reader.getBucketAcl(get -> get.bucket(bucket)).grants()).hasSize(2);

        admin.ctl("buckets", "set", "--private", bucket).expectSuccess();
        assertThat(anonymous("GET", "/media/a").statusCode()).isEqualTo(403);
        assertRefused("NoSuchBucketPolicy", () -> reader.getBucketPolicy(get -> get.bucket(bucket)));
    }

    void tagAnObjectAndLetARuleExpireIt() {
        Tag temporary = Tag.builder().key("kind of").value("tmp+1").build();
        writer.putObject(
                put -> put.bucket(bucket).key("a").tagging("kind+of=tmp%2B1"),
                RequestBody.fromString("tagged content"));
        writer.copyObject(copy -> copy.sourceBucket(bucket)
                .sourceKey("a")
                .destinationBucket(bucket)
                .destinationKey("b")
                .metadataDirective("REPLACE")
                .checksumAlgorithm(ChecksumAlgorithm.SHA256));
        assertThat(reader.getObjectTagging(get -> get.bucket(bucket).key("b")).tagSet())
                .containsExactly(temporary);
        writer.deleteObjectTagging(delete -> delete.bucket(bucket).key("b"));
        writer.putBucketTagging(set -> set.bucket(bucket).tagging(all -> all.tagSet(temporary)));
        assertThat(reader.getBucketTagging(get -> get.bucket(bucket)).tagSet()).containsExactly(temporary);

        LifecycleRule rule = LifecycleRule.builder()
                .id("old")
                .status("Enabled")
                .filter(filter -> filter.tag(temporary))
                .expiration(expiration -> expiration.days(30))
                .build();
        writer.putBucketLifecycleConfiguration(
                set -> set.bucket(bucket).lifecycleConfiguration(all -> all.rules(rule)));
        assertThat(reader.getBucketLifecycleConfiguration(get -> get.bucket(bucket))
                        .rules())
                .containsExactly(rule);
        assertThat(reader.headObject(head -> head.bucket(bucket).key("a")).expiration())
                .contains("rule-id=\"old\"");

        LifecycleRule due = rule.toBuilder()
                .expiration(expiration -> expiration.date(Instant.parse("2020-01-01T00:00:00Z")))
                .build();
        writer.putBucketLifecycleConfiguration(set -> set.bucket(bucket).lifecycleConfiguration(all -> all.rules(due)));
        Await.until(
                "the expiry of the tagged object",
                Duration.ofMinutes(3),
                () -> reader.listObjectsV2(list -> list.bucket(bucket)).keyCount() == 1 ? "" : "both objects exist",
                admin::log);
        assertThat(reader.getObjectAsBytes(get -> get.bucket(bucket).key("b").checksumMode("ENABLED"))
                        .response()
                        .checksumSHA256())
                .isNotNull();
    }

    void readThePartsOfAnObject() {
        List<String> contents = List.of("a".repeat((5 << 20) + 1), "the end");
        String id = writer.createMultipartUpload(
                        begin -> begin.bucket(bucket).key("k").checksumAlgorithm(ChecksumAlgorithm.CRC32))
                .uploadId();
        List<CompletedPart> parts = IntStream.of(1, 2)
                .mapToObj(number -> CompletedPart.builder()
                        .partNumber(number)
                        .eTag(writer.uploadPart(
                                        part -> part.bucket(bucket)
                                                .key("k")
                                                .uploadId(id)
                                                .partNumber(number),
                                        RequestBody.fromString(contents.get(number - 1)))
                                .eTag())
                        .build())
                .toList();
        writer.completeMultipartUpload(
                end -> end.bucket(bucket).key("k").uploadId(id).multipartUpload(all -> all.parts(parts)));

        ResponseBytes<GetObjectResponse> last = reader.getObjectAsBytes(
                get -> get.bucket(bucket).key("k").partNumber(2).checksumMode("ENABLED"));
        assertThat(last.asUtf8String()).isEqualTo("the end");
        assertThat(last.response().partsCount()).isEqualTo(2);
        assertThat(last.response().contentRange()).isEqualTo("bytes 5242881-5242887/5242888");
        assertRefused(
                "InvalidPart",
                () -> reader.getObjectAsBytes(get -> get.bucket(bucket).key("k").partNumber(3)));
        GetObjectAttributesResponse attributes = reader.getObjectAttributes(get -> get.bucket(bucket)
                .key("k")
                .objectAttributes(ObjectAttributes.OBJECT_PARTS, ObjectAttributes.OBJECT_SIZE));
        assertThat(attributes.objectSize()).isEqualTo(5_242_888);
        assertThat(attributes.objectParts().parts())
                .extracting(ObjectPart::size)
                .containsExactly(5_242_881L, 7L);
        assertThat(attributes.objectParts().parts().get(1).checksumCRC32())
                .isNotNull()
                .isEqualTo(last.response().checksumCRC32());
    }

    /** {@code backup} has the role {@code add} for the prefix {@code my laptop/}. */
    void backUpWithAKeyThatCannotDestroy(S3Client backup) {
        String lock = "my laptop/locks/" + "0".repeat(64);
        put(writer, "other/data", "foreign");
        put(backup, "my laptop/data", "saved");
        put(backup, "my laptop/data", "saved");
        put(backup, lock, "lock");

        assertRefused("AccessDenied", () -> put(backup, "my laptop/data", "destroyed"));
        assertRefused("AccessDenied", () -> put(backup, "other/new", "foreign"));
        assertRefused(
                "AccessDenied",
                () -> backup.copyObject(copy -> copy.sourceBucket(bucket)
                        .sourceKey("other/data")
                        .destinationBucket(bucket)
                        .destinationKey("my laptop/copy")));
        List<ObjectIdentifier> both = Stream.of(lock, "my laptop/data")
                .map(key -> ObjectIdentifier.builder().key(key).build())
                .toList();
        DeleteObjectsResponse deleted =
                backup.deleteObjects(delete -> delete.bucket(bucket).delete(all -> all.objects(both)));
        assertThat(deleted.deleted()).extracting(DeletedObject::key).containsExactly(lock);
        assertThat(deleted.errors()).extracting(S3Error::code).containsExactly("AccessDenied");
        assertThat(reader.getObjectAsBytes(get -> get.bucket(bucket).key("my laptop/data"))
                        .asUtf8String())
                .isEqualTo("saved");
    }
}
