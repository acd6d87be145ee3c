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
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BulkInputStream;

/**
 * The body of a request. Its handler reads it, on one thread at a time, until the server discards the rest. Every later read fails, so
 * that a reader that outlives its handler never sees a body with gaps.
 */
final class RequestBody {
    /** How long a read waits for more of the body. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    private final Request request;
    private final Runnable onFirstRead;
    private volatile Content.Source source;
    private volatile @Nullable IdleTimeoutInputStream stream;
    private volatile @Nullable UploadProgress progress;

    /** The chunk that {@link #read} returned last; the next read releases it. */
    private Content.@Nullable Chunk chunk;

    private boolean reading;
    private volatile LongConsumer atEnd = bytes -> {};

    /** Null until the body is discarded; completes when no read of the handler is in progress. */
    private @Nullable CompletableFuture<Void> released;

    RequestBody(Request request, Runnable onFirstRead) {
        this.request = request;
        this.onFirstRead = onFirstRead;
        this.source = request;
    }

    /** Bounds the memory of a body that will not be read for a while. A demand would send {@code 100 Continue} to a client that expects it. */
    void park() {
        if (isHttp2(request) && exists() && !request.getHeaders().contains(HttpHeader.EXPECT)) {
            source = WaitingBody.start(request);
        }
    }

    /** Null until the handler begins to read. */
    @Nullable
    UploadProgress progress() {
        return progress;
    }

    /** Sets what gets the size of the body once the handler has read all of it. Call it before the first read. */
    void onEnd(LongConsumer listener) {
        atEnd = listener;
    }

    private UploadProgress begin() {
        UploadProgress upload = progress;
        if (upload == null) {
            upload = new UploadProgress(request.getLength(), atEnd);
            progress = upload;
            onFirstRead.run();
        }
        return upload;
    }

    InputStream stream() {
        IdleTimeoutInputStream opened = stream;
        if (opened == null) {
            opened = new IdleTimeoutInputStream(
                    new TrackedInput(begin()),
                    IDLE_TIMEOUT,
                    request.getConnectionMetaData().getConnector().getScheduler(),
                    this::abort);
            stream = opened;
        }
        return opened;
    }

    /** Not a {@code FilterInputStream}, whose {@code skip} would bypass the guard and the count. */
    private final class TrackedInput extends BulkInputStream {
        private final InputStream in = Content.Source.asInputStream(source);
        private final UploadProgress upload;

        TrackedInput(UploadProgress upload) {
            this.upload = upload;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            beginRead();
            try {
                int size = in.read(target, offset, length);
                upload.advance(size);
                return size;
            } catch (IOException e) {
                closeIfTruncated(e);
                throw e;
            } finally {
                endRead();
            }
        }

        @Override
        public int available() throws IOException {
            return in.available();
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    /** Returns the next bytes, which are valid until the next call; empty at the end, after {@code onLast} has run. */
    CompletableFuture<Optional<ByteBuffer>> read(Runnable onLast) {
        Content.Chunk last = chunk;
        if (last != null) {
            chunk = null;
            last.release();
        }
        try {
            beginRead();
        } catch (IOException discarded) {
            return CompletableFuture.failedFuture(discarded);
        }
        CompletableFuture<Optional<ByteBuffer>> next = new CompletableFuture<>();
        readChunk(next, onLast);
        return next;
    }

    private void readChunk(CompletableFuture<Optional<ByteBuffer>> next, Runnable onLast) {
        UploadProgress upload = begin();
        Content.Chunk read = nextChunk(() -> readChunk(next, onLast));
        if (read == null) {
            return;
        }
        endRead();
        if (Content.Chunk.isFailure(read)) {
            next.completeExceptionally(read.getFailure());
        } else if (read.hasRemaining()) {
            chunk = read;
            upload.advance(read.remaining());
            next.complete(Optional.of(read.getByteBuffer()));
        } else {
            read.release();
            upload.advance(-1);
            onLast.run();
            next.complete(Optional.empty());
        }
    }

    /** Returns bytes, the end or a failure; or null, and then runs {@code retry} when there is more. */
    private Content.@Nullable Chunk nextChunk(Runnable retry) {
        try {
            for (Content.Chunk read = source.read(); read != null; read = source.read()) {
                if (Content.Chunk.isFailure(read)) {
                    closeIfTruncated(read.getFailure());
                    return read;
                }
                if (read.hasRemaining() || read.isLast()) {
                    return read;
                }
                read.release();
            }
            source.demand(retry);
            return null;
        } catch (IllegalStateException aborted) {
            return Content.Chunk.from(aborted);
        }
    }

    private synchronized void beginRead() throws IOException {
        if (released != null) {
            throw new IOException("the rest of the request body was discarded, because the response is complete");
        }
        reading = true;
    }

    private void endRead() {
        CompletableFuture<Void> awaited;
        synchronized (this) {
            reading = false;
            awaited = released;
        }
        if (awaited != null) {
            awaited.complete(null);
        }
    }

    private synchronized CompletableFuture<Void> release() {
        if (released == null) {
            released = reading ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        }
        return released;
    }

    /** Whether the head announces a body. HTTP/2 need not announce one, so it is assumed there. */
    boolean exists() {
        long length = request.getLength();
        return length > 0
                || (length < 0 && isHttp2(request))
                || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    /** Discards what has arrived, without waiting, and returns whether that was all. */
    boolean discardAvailable() {
        return release().isDone() && new BodyDrain(request, source).discardAvailable();
    }

    /** Discards the rest within the limits of {@link BodyDrain}, and then runs {@code next}. */
    void discard(Runnable next) {
        // A client that still waits for 100 Continue sends no body. curl waits for a second only.
        boolean waits = progress == null
                && request.getHeaders().contains(HttpHeader.EXPECT)
                && Request.getContentBytesRead(request) <= 0;
        if (!exists() || waits) {
            next.run();
        } else {
            new BodyDrain(request, source).run(release(), next);
        }
    }

    /**
     * Closes a connection that has ended in the middle of the body. A TCP proxy might still deliver an error response, and the client
     * would take that for a refusal instead of resuming its upload.
     */
    private void closeIfTruncated(Throwable failure) {
        if (endPoint().isInputShutdown()) {
            endPoint().close(failure);
        }
    }

    /** Aborts a stalled upload: closes the connection, or fails only the stream with HTTP/2. Thread-safe. */
    void abort(TimeoutException reason) {
        abort(request, reason);
    }

    static void abort(Request request, TimeoutException reason) {
        if (isHttp2(request)) {
            request.fail(reason);
        } else {
            request.getConnectionMetaData().getConnection().getEndPoint().close(reason);
        }
    }

    /** Cancels the timeout of reads, because the request has ended. Thread-safe. */
    void cancelTimer() {
        IdleTimeoutInputStream opened = stream;
        if (opened != null) {
            opened.cancelTimer();
        }
    }

    static boolean isHttp2(Request request) {
        return request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2;
    }

    private EndPoint endPoint() {
        return request.getConnectionMetaData().getConnection().getEndPoint();
    }
}
