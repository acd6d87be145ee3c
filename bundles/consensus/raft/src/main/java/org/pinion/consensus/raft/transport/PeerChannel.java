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
package org.pinion.consensus.raft.transport;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Sends this peer's requests to one other peer over a single stream, which is opened on demand and reopened after a
 * failure. Thread-safe; responses complete on an event loop.
 */
public final class PeerChannel {
    private static final int MAX_WAITING = 1024;

    private final Host host;
    private final PeerId peer;
    private final Map<Long, CompletableFuture<byte[]>> waiting = new HashMap<>();
    private @Nullable CompletableFuture<Stream> stream;
    private long lastId;
    private boolean closed;

    public PeerChannel(Host host, PeerId peer) {
        this.host = host;
        this.peer = peer;
    }

    /** Sends a request. It fails with a retryable {@link ClusterException} if no response arrives in time. */
    public CompletableFuture<byte[]> request(RequestType type, byte[] content, Duration timeout) {
        return send(
                type,
                content,
                timeout,
                new CompletableFuture<byte[]>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** As {@link #request}, but blocks. The waiting thread keeps the time, so no timer thread is woken. */
    byte[] call(RequestType type, byte[] content, Duration timeout) throws InterruptedException, ExecutionException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        CompletableFuture<byte[]> result = send(type, content, timeout, answer);
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            answer.completeExceptionally(e);
            return result.get();
        } catch (InterruptedException e) {
            answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
            throw e;
        }
    }

    /** The caller fails {@code answer} with a {@link TimeoutException} after the timeout, which resets the stream. */
    private CompletableFuture<byte[]> send(
            RequestType type, byte[] content, Duration timeout, CompletableFuture<byte[]> answer) {
        CompletableFuture<Stream> open;
        long id;
        synchronized (this) {
            if (closed || waiting.size() >= MAX_WAITING) {
                answer.completeExceptionally(new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        closed ? "raft is shutting down" : waiting.size() + " requests to " + peer + " are pending"));
                return answer;
            }
            id = ++lastId;
            waiting.put(id, answer);
            open = stream;
            if (open == null) {
                open = host.newStream(peer, List.of(RaftFrame.PROTOCOL)).toCompletableFuture();
                stream = open;
                read(open);
            }
        }
        CompletableFuture<Stream> used = open;
        byte[] frame = RaftFrame.encode(type.number(), id, content);
        used.thenAccept(one -> MessageWriter.write(one, frame).exceptionally(failure -> {
            failed(used, failure);
            return null;
        }));
        return answer.handle((done, failure) -> {
            synchronized (this) {
                waiting.remove(id);
            }
            if (failure instanceof TimeoutException) {
                ClusterException late = new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        type + " was not answered within " + timeout.toMillis() + " ms by " + peer);
                failed(used, late);
                throw late;
            }
            if (failure != null) {
                throw ClusterException.of(failure);
            }
            return done;
        });
    }

    private void read(CompletableFuture<Stream> opening) {
        opening.whenComplete((open, failure) -> {
            if (open == null) {
                failed(opening, failure);
            } else {
                next(opening, new MessageReader(open, RaftFrame.MAX_BYTES));
            }
        });
    }

    private void next(CompletableFuture<Stream> from, MessageReader reader) {
        while (true) {
            CompletableFuture<Optional<byte[]>> message = reader.read().toCompletableFuture();
            if (!message.isDone()) {
                message.whenComplete((bytes, failure) -> {
                    if (received(from, bytes, failure)) {
                        next(from, reader);
                    }
                });
                return;
            }
            Throwable failure = message.handle((bytes, thrown) -> thrown).join();
            if (!received(from, failure == null ? message.join() : null, failure)) {
                return;
            }
        }
    }

    @SuppressWarnings("OptionalAssignedToNull") // a failed stage has no value
    private boolean received(
            CompletableFuture<Stream> from, @Nullable Optional<byte[]> message, @Nullable Throwable failure) {
        if (message == null || message.isEmpty()) {
            failed(from, failure == null ? new ClusterException(ErrorCode.UNAVAILABLE, "the stream ended") : failure);
            return false;
        }
        try {
            RaftFrame frame = RaftFrame.decode(message.get());
            CompletableFuture<byte[]> answer;
            synchronized (this) {
                answer = waiting.remove(frame.id());
            }
            if (answer != null) {
                if (frame.kind() == RaftFrame.DONE) {
                    answer.complete(frame.bytes());
                } else {
                    answer.completeExceptionally(frame.failure());
                }
            }
            return true;
        } catch (RuntimeException broken) {
            failed(from, broken);
            return false;
        }
    }

    /** Resets a broken stream and fails all requests that were sent on it. */
    private void failed(CompletableFuture<Stream> broken, @Nullable Throwable reason) {
        List<CompletableFuture<byte[]>> lost;
        synchronized (this) {
            if (stream != broken) {
                return;
            }
            stream = null;
            lost = List.copyOf(waiting.values());
            waiting.clear();
        }
        broken.thenAccept(open -> open.reset(Stream.RESET_NONE));
        ClusterException failure = new ClusterException(
                ErrorCode.UNAVAILABLE,
                "no response from " + peer + ": "
                        + (reason == null ? "" : ClusterException.of(reason).getMessage()));
        lost.forEach(answer -> answer.completeExceptionally(failure));
    }

    /** Closes the stream and fails the pending requests. */
    public void close() {
        CompletableFuture<Stream> open;
        synchronized (this) {
            closed = true;
            open = stream;
        }
        if (open != null) {
            failed(open, new ClusterException(ErrorCode.UNAVAILABLE, "raft is shutting down"));
        }
    }
}
