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
package org.pinion.api.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.ObjectBlocks;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.ReadableBucket;
import org.pinion.common.Waits;
import org.pinion.common.http.HttpNumbers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.content.AddedContent;
import org.pinion.spi.http.Exchange;

/** One request and its response. For one thread; methods block. */
final class S3Call {
    /** Clients give up after a minute of silence, and proxies after half of one. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(15);

    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_OVERLAPPED_BYTES = 4 << 20;
    private static final String EXPECTED_OWNER = "x-amz-expected-bucket-owner";

    final Exchange exchange;
    final S3Request request;
    final S3Services services;

    private final boolean allowsPublic;
    private long lastSentNanos;
    private boolean isPublicRead;

    /** The part of an operation that may take long. */
    interface Work {
        XmlWriter run(Runnable heartbeat) throws IOException;
    }

    S3Call(Exchange exchange, S3Request request, S3Services services, boolean allowsPublic) {
        this.exchange = exchange;
        this.request = request;
        this.services = services;
        this.allowsPublic = allowsPublic;
    }

    /** The same exchange as another request. */
    S3Call with(S3Request other) {
        return new S3Call(exchange, other, services, allowsPublic);
    }

    boolean isAnonymous() {
        return exchange.caller().kind() == Caller.Kind.ANONYMOUS;
    }

    OpenBucket open() {
        return requireOwner(
                services.buckets().get().open(exchange.caller(), request.bucket()), request.header(EXPECTED_OWNER));
    }

    /** Throws unless the bucket belongs to the user with an ID, or that is empty. */
    static <B extends ReadableBucket> B requireOwner(B bucket, String expected) {
        if (!expected.isEmpty()
                && !expected.equals(XmlWriter.nameOf(bucket.bucket().user()))) {
            throw S3Exception.accessDenied("the bucket does not belong to the expected owner " + expected);
        }
        return bucket;
    }

    /** Reads from a bucket as the caller or, if that is denied, as anybody may. */
    <T> T read(String bucket, Function<ReadableBucket, T> reading) {
        isPublicRead = isAnonymous();
        try {
            return reading.apply(openForReading(bucket));
        } catch (BucketException refusal) {
            if (isPublicRead || refusal.reason() != BucketException.Reason.ACCESS_DENIED) {
                throw refusal;
            }
            isPublicRead = true;
            try {
                return reading.apply(openForReading(bucket));
            } catch (BucketException second) {
                throw second.reason() == BucketException.Reason.ACCESS_DENIED ? refusal : second;
            }
        }
    }

    /** Whether the running or last {@link #read} relies on a public grant. */
    boolean isPublicRead() {
        return isPublicRead;
    }

    private ReadableBucket openForReading(String bucket) {
        Buckets buckets = services.buckets().get();
        return requireOwner(
                isPublicRead ? buckets.openPublic(bucket) : buckets.open(exchange.caller(), bucket),
                bucket.equals(request.bucket()) ? request.header(EXPECTED_OWNER) : "");
    }

    /** The URL of a key, without scheme and host, which a proxy may have changed. */
    String urlOf(String key) {
        return (request.isVirtualHosted() ? "/" : "/" + request.bucket() + "/") + PercentCoding.encodePath(key);
    }

    /** Opens the bucket for the request's body. The read barrier overlaps a small upload; a large one would be refused too late. */
    OpenBucket openForUpload() {
        return HttpNumbers.parse(request.header("content-length")).orElse(Long.MAX_VALUE) <= MAX_OVERLAPPED_BYTES
                        && request.header(EXPECTED_OWNER).isEmpty()
                ? services.buckets().get().openForUpload(exchange.caller(), request.bucket())
                : open();
    }

    void requirePrivacy() {
        if (!allowsPublic) {
            ObjectBlocks.requirePrivacy(services.privacy().get());
        }
    }

    /** {@code otherwise} is the checksum to compute if the request has none. */
    VerifiedBody body(boolean checksumHeaders, @Nullable Checksum otherwise) throws IOException {
        Supplier<String> secret = () -> services.keys()
                .get()
                .require(Signature.of(request).orElseThrow().keyId())
                .secret();
        return VerifiedBody.of(exchange.body(), request, secret, checksumHeaders, otherwise);
    }

    XmlElement xml(String root) throws IOException {
        return XmlElement.read(body(true, null), root);
    }

    /** Adds content without a pin, as {@code add --cid-version 1} does. {@code holders} are preferred; empty for any. */
    ObjectContent store(VerifiedBody body, Bucket bucket, List<PeerId> holders, Map<String, String> metadata)
            throws IOException {
        if (body.isDeclaredEmpty()) {
            body.transferTo(OutputStream.nullOutputStream());
            return new ObjectContent(
                    ObjectContent.EMPTY,
                    0,
                    0,
                    body.etag(),
                    ObjectHeaders.merged(metadata, body.checksumHeader()),
                    List.of());
        }
        AddedContent added = ObjectBlocks.add(services.writer().get(), exchange, body, bucket, holders);
        exchange.auditTarget(request.bucket() + "/" + request.key() + " " + added.cid());
        return new ObjectContent(
                added.cid(),
                body.size(),
                added.dagBytes(),
                body.etag(),
                ObjectHeaders.merged(metadata, body.checksumHeader()),
                added.holders());
    }

    /** Responds without a body. */
    CompletionStage<Void> respond(int status, Map<String, String> headers) {
        headers.forEach(exchange::header);
        exchange.status(status);
        return CompletableFuture.completedFuture(null);
    }

    CompletionStage<Void> respond(XmlWriter document) {
        return respond(exchange, 200, document);
    }

    static CompletionStage<Void> respond(Exchange exchange, int status, XmlWriter document) {
        return respond(
                exchange,
                status,
                "application/xml",
                (XmlWriter.DECLARATION + document.finish()).getBytes(StandardCharsets.UTF_8));
    }

    static CompletionStage<Void> respond(Exchange exchange, int status, String mediaType, byte[] bytes) {
        return exchange.status(status)
                .header("Cache-Control", "private, no-cache")
                .header("Content-Type", mediaType)
                .header("Content-Length", Integer.toString(bytes.length))
                .write(ByteBuffer.wrap(bytes));
    }

    /** As S3 does for copies and completions, a long wait begins the response with blanks, and a failure then becomes its body. */
    CompletionStage<Void> respondSlowly(Work work) throws IOException {
        lastSentNanos = services.executors().nanoTime();
        XmlWriter result;
        try {
            result = work.run(this::heartbeat);
        } catch (ClusterException e) {
            if (!exchange.isCommitted()) {
                throw e;
            }
            exchange.auditTarget(request.bucket() + "/" + request.key() + " (failed after its response had begun)");
            result = S3Exception.translate(e).toXml();
        }
        return exchange.isCommitted()
                ? exchange.write(StandardCharsets.UTF_8.encode(result.finish()))
                : respond(result);
    }

    private void heartbeat() {
        long now = services.executors().nanoTime();
        if (now - lastSentNanos >= MAX_SILENCE.toNanos()) {
            lastSentNanos = now;
            String text = " ";
            if (!exchange.isCommitted()) {
                exchange.header("Content-Type", "application/xml");
                text = XmlWriter.DECLARATION;
            }
            Waits.await(exchange.write(StandardCharsets.UTF_8.encode(text)), WRITE_TIMEOUT, "writing to the client");
        }
    }
}
