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
package org.pinion.itests.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** The client of one bucket. Content goes through presigned URLs, so that hashing and signing take no CPU time from the store. */
final class S3Load implements AutoCloseable {
    private static final Duration VALIDITY = Duration.ofHours(2);
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int PART_BYTES = 8 << 20;
    private static final int CONCURRENT_PARTS = 10;

    private final String bucket;
    private final S3Client client;
    private final S3Presigner presigner;

    /** One of many numbered requests. */
    interface Request {
        void run(int number) throws IOException;
    }

    S3Load(S3Store store, String bucket) {
        this(store, bucket, true);
    }

    S3Load(S3Store store, String bucket, boolean createsBucket) {
        this.bucket = bucket;
        StaticCredentialsProvider key = StaticCredentialsProvider.create(
                AwsBasicCredentials.create(store.key().getKey(), store.key().getValue()));
        S3Configuration paths =
                S3Configuration.builder().pathStyleAccessEnabled(true).build();
        client = S3Client.builder()
                .endpointOverride(store.endpoint())
                .region(Region.of(S3Store.REGION))
                .credentialsProvider(key)
                .serviceConfiguration(paths)
                .build();
        presigner = S3Presigner.builder()
                .endpointOverride(store.endpoint())
                .region(Region.of(S3Store.REGION))
                .credentialsProvider(key)
                .serviceConfiguration(paths)
                .build();
        if (createsBucket) {
            client.createBucket(create -> create.bucket(bucket));
        }
    }

    void delete(String key) {
        client.deleteObject(delete -> delete.bucket(bucket).key(key));
    }

    URL putUrl(String key) {
        return presigner
                .presignPutObject(sign -> sign.signatureDuration(VALIDITY)
                        .putObjectRequest(put -> put.bucket(bucket).key(key)))
                .url();
    }

    String getUrl(String key) {
        return presigner
                .presignGetObject(sign -> sign.signatureDuration(VALIDITY)
                        .getObjectRequest(get -> get.bucket(bucket).key(key)))
                .url()
                .toString();
    }

    /** Returns the ETag. */
    static String put(URL url, InputStream content, long length) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.openConnection();
        connection.setRequestMethod("PUT");
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(length);
        try (OutputStream out = connection.getOutputStream()) {
            byte[] buffer = new byte[(int) Math.min(length, 1 << 18)];
            for (long left = length; left > 0; left -= buffer.length) {
                out.write(buffer, 0, content.readNBytes(buffer, 0, (int) Math.min(left, buffer.length)));
            }
        }
        try (InputStream body = connection.getInputStream()) {
            body.readAllBytes();
        }
        return connection.getHeaderField("ETag");
    }

    /** Uploads a file with the part size and the concurrency of the AWS CLI. */
    void putInParts(String key, Path file) throws Exception {
        long size = Files.size(file);
        String id = client.createMultipartUpload(begin -> begin.bucket(bucket).key(key))
                .uploadId();
        CompletedPart[] parts = new CompletedPart[(int) ((size + PART_BYTES - 1) / PART_BYTES)];
        concurrently(CONCURRENT_PARTS, parts.length, index -> {
            URL url = presigner
                    .presignUploadPart(sign -> sign.signatureDuration(VALIDITY)
                            .uploadPartRequest(part ->
                                    part.bucket(bucket).key(key).uploadId(id).partNumber(index + 1)))
                    .url();
            long offset = (long) index * PART_BYTES;
            try (InputStream content = Files.newInputStream(file)) {
                content.skipNBytes(offset);
                String etag = put(url, content, Math.min(PART_BYTES, size - offset));
                parts[index] =
                        CompletedPart.builder().partNumber(index + 1).eTag(etag).build();
            }
        });
        client.completeMultipartUpload(
                end -> end.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)));
    }

    /** Lists all keys with a prefix, and fails unless they are as many as expected. */
    void list(String prefix, int expected) {
        requireKeys(
                expected,
                client.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix)).contents().stream()
                        .count());
    }

    /** Lists one full page. */
    void page(String after) {
        requireKeys(
                1000,
                client.listObjectsV2(list -> list.bucket(bucket).startAfter(after))
                        .contents()
                        .size());
    }

    private static void requireKeys(long expected, long listed) {
        if (listed != expected) {
            throw new IllegalStateException("the listing has " + listed + " keys instead of " + expected);
        }
    }

    /** Runs the requests from 0 to {@code count - 1}, and fails if one does. */
    static void concurrently(int clients, int count, Request request) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Integer> work = () -> {
            int done = 0;
            for (int number = next.getAndIncrement(); number < count; number = next.getAndIncrement()) {
                request.run(number);
                done++;
            }
            return done;
        };
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            for (Future<Integer> result : threads.invokeAll(Collections.nCopies(clients, work))) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public void close() {
        presigner.close();
        client.close();
    }
}
