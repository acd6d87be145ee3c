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
package org.pinion.api.server.exchange;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.IteratingCallback;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Delays a streamed response until the request body has been read. nginx stops sending the body as soon as the response
 * begins, so a handler that reports while it reads would wait forever. For one thread at a time.
 */
final class HeldResponse implements AutoCloseable {
    private static final long MAX_BYTES = 1L << 30;

    /** A download that writes this much without reading has its arguments, even if it never saw the end of the body. */
    private static final long MAX_BYTES_BETWEEN_READS = 4 << 20;

    /** Most adds end this soon after their upload; their failure can then be a status code with a reason. */
    private static final Duration STATUS_GRACE = Duration.ofSeconds(5);

    private final UploadProgress upload;
    private final long graceNanos;
    private final ResponseSpool spool = new ResponseSpool(MAX_BYTES);
    private long seenReadBytes;
    private long bytesSinceRead;

    private HeldResponse(UploadProgress upload, long graceNanos) {
        this.upload = upload;
        this.graceNanos = graceNanos;
    }

    /**
     * Begins to hold a response, or returns null if it can be sent at once. A body with a {@code Content-Length} may come from
     * a proxy that cannot be recognized, and its sender does not wait for results. A direct client that streams its body keeps
     * full duplex.
     *
     * @param needsStatus whether only the status code can bring the reason of a failure to this client
     */
    static @Nullable HeldResponse begin(TrailerSupport support, UploadProgress upload, boolean needsStatus) {
        boolean halfDuplex = support == TrailerSupport.DROPS_TRAILERS
                || (support == TrailerSupport.PRESUMED_DIRECT && upload.hasLength());
        long graceNanos = needsStatus ? STATUS_GRACE.toNanos() : 0;
        return halfDuplex && !upload.isCompleteFor(graceNanos) ? new HeldResponse(upload, graceNanos) : null;
    }

    /** Stores bytes of the response. */
    void append(ByteBuffer data) {
        long readBytes = upload.readBytes();
        bytesSinceRead = (readBytes == seenReadBytes ? bytesSinceRead : 0) + data.remaining();
        seenReadBytes = readBytes;
        try {
            spool.append(data);
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.INTERNAL,
                    "the response cannot be kept in " + System.getProperty("java.io.tmpdir")
                            + " until the upload ends: " + e.getMessage() + "; send fewer items in one request",
                    e);
        }
    }

    /**
     * Whether the response should begin now.
     *
     * @param download whether it carries content, and not results for the items in the request body
     */
    boolean isDue(boolean download) {
        return upload.isCompleteFor(graceNanos) || (download && bytesSinceRead > MAX_BYTES_BETWEEN_READS);
    }

    /** Sends the head and all that was stored; completes when the socket has taken it. */
    CompletableFuture<Void> release(Response response) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        new IteratingCallback() {
            @Override
            protected Action process() throws IOException {
                ByteBuffer next = spool.read();
                if (next == null && response.isCommitted()) {
                    return Action.SUCCEEDED;
                }
                response.write(false, next == null ? BufferUtil.EMPTY_BUFFER : next, this);
                return Action.SCHEDULED;
            }

            @Override
            protected void onCompleteSuccess() {
                spool.close();
                sent.complete(null);
            }

            @Override
            protected void onCompleteFailure(Throwable failure) {
                spool.close();
                sent.completeExceptionally(failure);
            }
        }.iterate();
        return sent;
    }

    @Override
    public void close() {
        spool.close();
    }
}
