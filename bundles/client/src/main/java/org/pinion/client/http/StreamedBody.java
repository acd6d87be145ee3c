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
package org.pinion.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pinion.common.OverloadHeaders;
import org.pinion.common.http.wire.ClientConnection;

/**
 * The body of a request, from a source that can be read only once. {@link #run} is for the sender's thread; the other
 * methods are for the thread that reads the response.
 */
public abstract class StreamedBody {
    /** A silence is noticed within two of these, and nginx allows 60 s. */
    private static final long KEEP_ALIVE_SECONDS = 25;

    private final Map<String, String> ownHeaders;
    private boolean started;
    private volatile @Nullable IOException failure;

    protected StreamedBody(String contentType) {
        this(Map.of("Content-Type", contentType));
    }

    /** A body with further headers beside its {@code Content-Type}. */
    protected StreamedBody(Map<String, String> ownHeaders) {
        this.ownHeaders = Map.copyOf(ownHeaders);
    }

    /** Separates failures of the source from those of the connection. */
    public static final class SourceFailure extends IOException {
        private static final long serialVersionUID = 1L;

        public SourceFailure(IOException reason) {
            super(reason);
        }

        private IOException reason() {
            return getCause() instanceof IOException reason ? reason : this;
        }
    }

    /** Writes the whole body; throws {@link SourceFailure} when the source cannot be read. */
    protected abstract void write(ChunkedOutput out) throws IOException;

    /** Adds what announces the body to the headers that every request has. */
    public final Map<String, String> headers(Map<String, String> common) {
        Map<String, String> all = new LinkedHashMap<>(common);
        all.putAll(ownHeaders);
        all.put("Transfer-Encoding", "chunked");
        // a source that can be read only once must not be consumed by a request that is refused or redirected
        all.put("Expect", "100-continue");
        all.put("Prefer", OverloadHeaders.PREFER_PROCESSING);
        return all;
    }

    /** Whether the source has been taken. */
    public final boolean isStarted() {
        return started;
    }

    /** Takes the source; false = it was taken before. */
    public final boolean start() {
        boolean first = !started;
        started = true;
        return first;
    }

    /** Sends everything; a source that fails ends the connection. */
    public final void run(ClientConnection connection) {
        ChunkedOutput out = new ChunkedOutput(connection.out(), connection.needsChunks());
        AtomicReference<@Nullable ChunkedOutput> sending = new AtomicReference<>(out);
        keepAliveLater(sending);
        try {
            write(out);
            out.end();
        } catch (SourceFailure e) {
            failure = e.reason();
            connection.close();
        } catch (RuntimeException e) {
            // the reader would otherwise wait forever for the response to a request that never ends
            failure = new IOException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
            connection.close();
        } catch (OutOfMemoryError e) {
            failure = new IOException(
                    "the upload needs more than this program's "
                            + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB of heap, so nothing was pinned; raise it, as with JAVA_TOOL_OPTIONS=-Xmx1g",
                    e);
            connection.close();
        } catch (IOException serverEnded) {
            // the server answers before it closes: the reader will see why
            return;
        } finally {
            sending.set(null);
        }
    }

    /** The timer outlasts a short upload, so it must not keep its buffer. */
    private static void keepAliveLater(AtomicReference<@Nullable ChunkedOutput> sending) {
        CompletableFuture.delayedExecutor(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS).execute(() -> {
            ChunkedOutput out = sending.get();
            try {
                if (out != null) {
                    out.keepAlive();
                    keepAliveLater(sending);
                }
            } catch (IOException closed) {
                // The sender fails at its next write.
            }
        });
    }

    /** Why the source could not be read; null = it could. */
    public final @Nullable IOException failure() {
        return failure;
    }

    /** Sends a stream to its end. */
    protected static void copy(InputStream content, ChunkedOutput out) throws IOException {
        while (true) {
            out.makeRoom();
            try {
                if (!out.read(content)) {
                    return;
                }
            } catch (IOException e) {
                throw new SourceFailure(e);
            }
        }
    }
}
