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
package org.pinion.ipfsconnector.ipfshttp;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;
import org.pinion.spi.observations.OperationListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kubo's RPC API behind a {@link Gate}. Calls block: worker threads only.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/
 */
final class KuboRpc implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");
    private static final String PREFIX = "/api/v0/";
    private static final String STREAM_ERROR = "x-stream-error";
    private static final int MAX_ERROR_BYTES = 64 << 10;
    private static final int MAX_BLOCK_BYTES = 8 << 20;
    private static final int MAX_OBJECTS = 1000;

    /** In all; whoever asks whether the node is there waits five seconds at most. */
    private static final Duration RETRY_FOR = Duration.ofSeconds(4);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), RETRY_FOR);
    /** Stands for "no limit". */
    private static final Duration FOR_EVER = Duration.ofDays(3650);

    private final KuboConnections connections;
    private final RpcEndpoint endpoint;
    private final Lane timers;
    private final Gate gate;
    private final Executors executors;
    private final Supplier<List<OperationListener>> listeners;

    /** Takes over the connections. The listeners are notified of every request. */
    KuboRpc(
            KuboConnections connections,
            Lane timers,
            Executors executors,
            Supplier<List<OperationListener>> listeners) {
        this.connections = connections;
        this.timers = timers;
        this.executors = executors;
        this.listeners = listeners;
        endpoint = connections.endpoint();
        gate = new Gate(endpoint.toString(), timers);
    }

    /** A command with its arguments, names and values alternating; values are escaped. */
    static String command(String name, String... arguments) {
        StringBuilder text = new StringBuilder(name);
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            text.append(i == 0 ? '?' : '&').append(arguments[i]).append('=');
            text.append(URLEncoder.encode(arguments[i + 1], StandardCharsets.UTF_8));
        }
        return text.toString();
    }

    /** Creates a call, which is sent by its first read. Closing it ends it. */
    Call call(String command, Duration timeout) {
        return new Call(command, timeout, gate.enter(command, limit(timeout)), null);
    }

    /** Creates a call with a body. */
    Call call(String command, Duration timeout, MultipartBody body) {
        return new Call(command, timeout, gate.enter(command, limit(timeout)), body);
    }

    private static Duration limit(Duration timeout) {
        return timeout.isZero() ? FOR_EVER : timeout;
    }

    /** A call whose answer is one object. */
    Map<String, Object> one(String command, Duration timeout) {
        return object(command, timeout, limit(timeout));
    }

    /** The same for who waits so long at most for his turn. */
    private Map<String, Object> object(String command, Duration timeout, Duration patience) {
        Gate.Turn turn = gate.enter(command, patience);
        try (Call call = new Call(command, timeout, turn, null)) {
            return call.only();
        }
    }

    /** As {@link #one} for calls that change nothing: tried again for some seconds while the node is away. */
    Map<String, Object> ask(String command, Duration timeout) {
        long began = executors.nanoTime();
        Duration limit = limit(timeout);
        Duration budget = limit.compareTo(RETRY_FOR) < 0 ? limit : RETRY_FOR;
        for (int attempt = 1; ; attempt++) {
            Duration pause = BACKOFF.after(attempt);
            Duration left = budget.minusNanos(executors.nanoTime() - began);
            try {
                return object(command, timeout, left);
            } catch (UnreachableException e) {
                if (budget.minusNanos(executors.nanoTime() - began).compareTo(pause) <= 0) {
                    throw e;
                }
            }
            gate.pause(pause, command);
        }
    }

    /** One call under way. Reads by one thread; {@link #abort} by any. */
    final class Call implements AutoCloseable {
        private final String command;
        private final Gate.Turn turn;
        private final @Nullable MultipartBody content;
        private final KuboConnections.Exchange exchange = connections.newExchange();
        private final @Nullable Cancellable deadline;
        private @Nullable HeardRequest heard;
        private @Nullable KuboObjects json;
        private boolean sent;

        /** The status of the response; 0 before there is one. */
        private int status;

        private volatile @Nullable ClusterException aborted;

        private Call(String command, Duration timeout, Gate.Turn turn, @Nullable MultipartBody content) {
            this.command = command;
            this.turn = turn;
            this.content = content;
            List<OperationListener> hear = listeners.get();
            heard = hear.isEmpty() ? null : new HeardRequest(hear, executors, command);
            deadline = timeout.isZero() ? null : timers.schedule(timeout, () -> expire(timeout));
        }

        private void expire(Duration timeout) {
            abort(new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the IPFS node at " + endpoint + " did not answer " + command + " within " + timeout.toMillis()
                            + " ms"));
        }

        /** Ends the call from outside; the reader gets {@code why}. */
        void abort(ClusterException why) {
            aborted = why;
            exchange.end(String.valueOf(why.getMessage()));
        }

        /** Aborts the call when its caller cancels the result; {@code what} names the work in the error. */
        void endWith(CompletableFuture<?> result, String what) {
            result.whenComplete((value, failure) -> {
                if (result.isCancelled()) {
                    abort(new ClusterException(ErrorCode.UNAVAILABLE, what + " was cancelled"));
                }
            });
        }

        /** The whole response of {@code block/get}, which is not yet verified. */
        byte[] block(Cid cid) {
            try {
                byte[] data = body().readNBytes(MAX_BLOCK_BYTES + 1);
                if (data.length > MAX_BLOCK_BYTES) {
                    throw new ClusterException(
                            ErrorCode.TOO_LARGE, "block " + cid + " has more than " + MAX_BLOCK_BYTES + " bytes");
                }
                finish();
                return data;
            } catch (IOException e) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, command + " was interrupted: " + e.getMessage(), e);
            }
        }

        /** The answer's bytes, once the node agreed. */
        InputStream body() {
            if (sent) {
                return exchange;
            }
            sent = true;
            Map<String, String> headers = new HashMap<>();
            if (heard != null) {
                heard.addTraceHeader(headers);
            }
            try {
                status = exchange.post(PREFIX + command, headers, content);
                gate.answered();
                if (status != 200) {
                    throw refused(exchange.readNBytes(MAX_ERROR_BYTES));
                }
                return exchange;
            } catch (IOException e) {
                throw failed(e);
            }
        }

        /** The answer's object, read to its end, where a late error would be. */
        Map<String, Object> only() {
            Map<String, Object> first = next();
            int objects = 1;
            while (next() != null) {
                if (++objects > MAX_OBJECTS) {
                    throw failed(new KuboObjects.BadAnswerException("more than " + MAX_OBJECTS + " objects"));
                }
            }
            return first == null ? Map.of() : first;
        }

        /** The next object of the answer, or null at its end; a late failure is a failure. */
        @Nullable
        Map<String, Object> next() {
            try {
                KuboObjects reader = json;
                if (reader == null) {
                    reader = new KuboObjects(body());
                    json = reader;
                }
                Map<String, Object> object = reader.next();
                if (object == null) {
                    finish();
                }
                return object;
            } catch (IOException e) {
                throw failed(e);
            }
        }

        /** Throws the failure in the trailer, if any. The body must have been read to its end. */
        void finish() {
            String late = exchange.trailer(STREAM_ERROR);
            if (!late.isEmpty()) {
                throw new KuboException("IPFS error (" + command + "). Code: 200. Message: " + late, late);
            }
        }

        private ClusterException refused(byte[] answer) {
            String message = "";
            try (KuboObjects error = new KuboObjects(new ByteArrayInputStream(answer))) {
                Map<String, Object> object = error.next();
                message = object == null ? "" : KuboObjects.text(object, "Message");
            } catch (IOException noJson) {
                LOG.debug("the response to {} is not JSON: {}", command, noJson.getMessage());
            }
            if (!message.isEmpty()) {
                return new KuboException(
                        "IPFS error (" + command + "). Code: " + status + ". Message: " + message, message);
            }
            String text = new String(answer, StandardCharsets.UTF_8).strip();
            return new KuboException(
                    "IPFS request failed (is it running?) (" + command + "). Code " + status + ": " + text, text);
        }

        private ClusterException failed(IOException cause) {
            ClusterException reason = aborted;
            if (reason != null) {
                return reason;
            }
            if (Thread.currentThread().isInterrupted()) {
                return new ClusterException(
                        ErrorCode.UNAVAILABLE, command + " was cancelled: the peer is stopping", cause);
            }
            if (cause instanceof KuboObjects.BadAnswerException) {
                return new ClusterException(
                        ErrorCode.INTERNAL,
                        "the IPFS node at " + endpoint + " answered " + command + " with a response that cannot be"
                                + " parsed: " + cause.getMessage(),
                        cause);
            }
            String what = Objects.requireNonNullElse(cause.getMessage(), "the connection was closed");
            if (status == 0) {
                gate.failed(turn, what);
            }
            if (cause instanceof ConnectException) {
                return new UnreachableException(
                        "the IPFS node at " + endpoint + " cannot be reached (" + command + "): " + what
                                + "; is it running?",
                        cause);
            }
            return new UnreachableException(
                    "the IPFS node at " + endpoint + " aborted " + command + ": " + what, cause);
        }

        @Override
        public void close() {
            gate.leave(turn);
            if (deadline != null) {
                deadline.cancel();
            }
            exchange.end("the response is no longer needed");
            HeardRequest unreported = heard;
            heard = null;
            if (unreported != null) {
                unreported.ended(
                        status, exchange.receivedBytes(), content == null || status == 0 ? 0 : content.length());
            }
        }
    }

    @Override
    public void close() {
        connections.close();
    }
}
