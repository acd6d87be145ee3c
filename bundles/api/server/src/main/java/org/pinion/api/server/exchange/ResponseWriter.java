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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.jspecify.annotations.Nullable;
import org.pinion.api.server.transport.DisconnectAwareEndPoint;
import org.pinion.common.Redaction;
import org.pinion.spi.http.internal.StreamEnd;

/**
 * Writes one response, and ends it so that a failure cannot pass for a success. Handlers report the failure of a stream in the
 * trailer {@value #STREAM_ERROR}. A client that asked for it also gets the result as a {@link StreamEnd} record. For other
 * clients that no trailer reaches, the connection is aborted. For one thread at a time, except {@link #close}.
 */
public final class ResponseWriter implements AutoCloseable {
    public static final String STREAM_ERROR = "X-Stream-Error";

    /** Headers that clients reject or ignore if they come twice, so that a handler's value replaces an earlier one. */
    private static final Set<String> ONCE = Set.of(
            "server",
            "date",
            "access-control-allow-origin",
            "access-control-allow-credentials",
            "access-control-max-age",
            "cross-origin-embedder-policy",
            "cross-origin-opener-policy",
            "cross-origin-resource-policy");

    private record Header(String name, String value) {}

    private final Request request;
    private final Response response;
    private final RequestBody body;
    private final List<Header> base = new ArrayList<>();
    private final List<Header> headers = new ArrayList<>();
    private final Set<String> announced = new HashSet<>();
    private final Map<String, String> trailers = new LinkedHashMap<>();
    private int status = 200;

    /** Whether the handler has written; the head may still be held. */
    private boolean committed;

    private boolean headSent;

    /** Whether the response depends on a credential. It outlasts {@link #reset}. */
    private boolean isPrivate;

    private boolean restrictsCaching = true;

    /** Whether a write has ended the response. */
    private boolean whole;

    private long writtenBytes;

    private volatile @Nullable HeldResponse held;
    private @Nullable TrailerSupport trailerSupport;

    /** The socket, while closing it is the only way to end this response. */
    private @Nullable DisconnectAwareEndPoint closeDelimited;

    private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

    ResponseWriter(Request request, Response response, RequestBody body) {
        this.request = request;
        this.response = response;
        this.body = body;
        this.isPrivate = request.getHeaders().contains(HttpHeader.AUTHORIZATION);
    }

    void forbidSharedCaching() {
        isPrivate = true;
        restrictsCaching = true;
    }

    void keepCachingOfSuccess() {
        restrictsCaching = false;
    }

    void status(int value) {
        status = value;
    }

    int status() {
        return status;
    }

    void header(String name, String value) {
        headers.add(new Header(name, value));
    }

    /** A header that outlasts {@link #reset}. */
    void baseHeader(String name, String value) {
        base.add(new Header(name, value));
    }

    void announceTrailer(String name) {
        header("Trailer", name);
        announced.add(name);
    }

    boolean hasTrailer(String name) {
        return announced.contains(name);
    }

    void trailer(String name, String value) {
        trailers.put(name, value);
    }

    /** Whether a response of known length has been written to its end. */
    boolean isSentInFull() {
        return whole && !lastWrite.isCompletedExceptionally();
    }

    boolean hasFailed() {
        return lastWrite.isCompletedExceptionally();
    }

    boolean isCommitted() {
        return committed;
    }

    /** Sends bytes, or stores them while the client is still uploading. */
    CompletableFuture<Void> write(ByteBuffer data) {
        if (whole && !data.hasRemaining()) {
            return lastWrite;
        }
        UploadProgress upload = body.progress();
        if (!committed && upload != null && headerValue("Content-Length").isEmpty()) {
            held = HeldResponse.begin(trailerSupport(), upload, needsAbort());
        }
        committed = true;
        HeldResponse holding = held;
        if (holding != null && !headSent) {
            holding.append(data);
            if (holding.isDue(!isJsonStream())) {
                sendHead();
                lastWrite = holding.release(response);
            }
            return lastWrite;
        }
        boolean first = !headSent;
        sendHead();
        // curl resets an HTTP/2 stream that stays open after its last byte, and Jetty closes a connection with many
        // resets.
        whole = (first || RequestBody.isHttp2(request)) && reachesLength(data);
        writtenBytes += data.remaining();
        if (whole) {
            announceCloseIfBodyIsDue();
        }
        lastWrite = send(whole, data);
        return lastWrite;
    }

    private CompletableFuture<Void> send(boolean last, ByteBuffer data) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        // blocking: completing the future runs the handler's continuation, which must stay off the selector
        response.write(
                last,
                data,
                Callback.from(InvocationType.BLOCKING, () -> done.complete(null), done::completeExceptionally));
        return done;
    }

    private boolean reachesLength(ByteBuffer data) {
        return data.hasRemaining()
                && announced.isEmpty()
                && response.getHeaders().getLongField(HttpHeader.CONTENT_LENGTH) == writtenBytes + data.remaining();
    }

    /** The failure that the handler put into the trailer; empty if there is none. */
    String streamError() {
        return trailers.getOrDefault(STREAM_ERROR, "");
    }

    /** Whether nothing has been sent, and an error response is the only way to give this client the reason of a failure. */
    boolean prefersErrorResponse() {
        return !headSent && (!hasTrailer(STREAM_ERROR) || needsAbort());
    }

    /** Drops what the handler prepared or wrote; nothing of it may have been sent. */
    void reset() {
        if (headSent) {
            throw new IllegalStateException("the response to "
                    + Redaction.redact(String.valueOf(request.getHttpURI().getPath())) + " has already begun");
        }
        close();
        held = null;
        committed = false;
        status = 200;
        // An error with status 416 has to state the size of the content.
        headers.removeIf(
                header -> !(header.name.equalsIgnoreCase("Content-Range") && header.value.startsWith("bytes */")));
        announced.clear();
        trailers.clear();
    }

    /**
     * If some of the request body is still to come after the response, the connection may be closed. The head has to say so, or the
     * client would send its next request there and lose it. A body that the handler has not begun to read is discarded. One that it
     * has begun is left to it, and only an error shows that it will not read on.
     */
    private void announceCloseIfBodyIsDue() {
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_1_1 || !body.exists()) {
            return;
        }
        UploadProgress upload = body.progress();
        boolean isDue = upload == null ? !body.discardAvailable() : status >= 400 && !upload.isCompleteFor(0);
        if (isDue) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
    }

    /** Ends the response after the last write. */
    void finish(Callback callback) {
        if (!headSent) {
            announceCloseIfBodyIsDue();
        }
        committed = true;
        HeldResponse holding = headSent ? null : held;
        sendHead();
        CompletableFuture<Void> written = holding == null ? lastWrite : holding.release(response);
        String error = streamError();
        boolean aborts = !error.isEmpty() && needsAbort();
        // before an abort, the record also keeps a saved partial list from being read as a whole one
        if (hasEndRecord() || (aborts && isJsonStream())) {
            written = written.thenCompose(done -> send(false, ByteBuffer.wrap(StreamEnd.encode(error))));
        }
        written.whenComplete((done, failure) -> {
            if (failure != null || aborts) {
                abort(callback, failure == null ? new EofException(error) : failure);
            } else if (whole) {
                callback.succeeded();
            } else {
                if (closeDelimited != null) {
                    closeDelimited.resetOnClose(false);
                }
                response.write(true, BufferUtil.EMPTY_BUFFER, callback);
            }
        });
    }

    /** Ends the response in a way that every HTTP client reports as an error. */
    void abort(Callback callback, Throwable failure) {
        if (closeDelimited != null) {
            // below TLS, whose closing alert would mark a good end
            closeDelimited.close(failure);
        }
        callback.failed(failure);
    }

    /** Frees what is still held. */
    @Override
    public void close() {
        HeldResponse holding = held;
        if (holding != null) {
            holding.close();
        }
    }

    private TrailerSupport trailerSupport() {
        TrailerSupport known = trailerSupport;
        if (known == null) {
            known = TrailerSupport.of(request);
            trailerSupport = known;
        }
        return known;
    }

    private boolean needsAbort() {
        return trailerSupport() == TrailerSupport.DROPS_TRAILERS && !hasEndRecord();
    }

    private boolean hasEndRecord() {
        return isJsonStream() && StreamEnd.RECORD.equals(request.getHeaders().get(StreamEnd.HEADER));
    }

    private boolean isJsonStream() {
        return hasTrailer(STREAM_ERROR)
                && status == 200
                && !request.getMethod().equals("HEAD")
                && headerValue("Content-Type").startsWith("application/json");
    }

    private String headerValue(String name) {
        for (Header header : headers) {
            if (header.name.equalsIgnoreCase(name)) {
                return header.value;
            }
        }
        return "";
    }

    private void sendHead() {
        if (headSent) {
            return;
        }
        headSent = true;
        response.setStatus(status);
        HttpFields.Mutable fields = response.getHeaders();
        base.forEach(header -> fields.add(header.name, wire(header.value)));
        for (Header header : headers) {
            if (ONCE.contains(header.name.toLowerCase(Locale.ROOT))) {
                fields.put(header.name, wire(header.value));
            } else if (!header.name.equalsIgnoreCase("Retry-After") || !fields.contains(HttpHeader.RETRY_AFTER)) {
                fields.add(header.name, wire(header.value));
            }
        }
        // A stored 401 would be sent to the clients that have a credential.
        boolean isSuccess = status < 300 || status == 304;
        if ((isPrivate && (restrictsCaching || !isSuccess)) || status == 401) {
            PrivateCaching.apply(request.getMethod(), fields);
        }
        if (!announced.isEmpty()) {
            beginStream(fields);
        }
        if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0
                && !fields.contains(HttpHeader.CONTENT_LENGTH)) {
            // set in advance, so that a timeout or the death of this process also ends in a reset
            closeDelimited = DisconnectAwareEndPoint.of(request);
            if (closeDelimited != null) {
                closeDelimited.resetOnClose(true);
            }
        }
    }

    private void beginStream(HttpFields.Mutable fields) {
        response.setTrailersSupplier(() -> {
            HttpFields.Mutable last = HttpFields.build();
            trailers.forEach((name, value) -> last.add(name, wire(value)));
            return last;
        });
        if (hasEndRecord()) {
            fields.put(StreamEnd.HEADER, StreamEnd.RECORD).add(HttpHeader.VARY, StreamEnd.HEADER);
        }
        if (trailerSupport() == TrailerSupport.DROPS_TRAILERS) {
            // nginx would keep lines of progress until its buffer is full
            fields.put("X-Accel-Buffering", "no");
        }
    }

    /** Encodes a header value for Jetty, which sends Latin-1: UTF-8 bytes are preserved, line breaks become spaces. */
    private static String wire(String value) {
        int plain = 0;
        while (plain < value.length() && value.charAt(plain) >= ' ' && value.charAt(plain) < 128) {
            plain++;
        }
        if (plain == value.length()) {
            return value;
        }
        String line = value.replace('\r', ' ').replace('\n', ' ');
        return new String(line.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
