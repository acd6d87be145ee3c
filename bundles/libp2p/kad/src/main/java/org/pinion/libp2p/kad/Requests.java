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
package org.pinion.libp2p.kad;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;

/**
 * Requests to other peers, each on a stream of its own. A bounded number is in flight and the others are queued. An overdue
 * request gives up its slot, so that silent peers cannot hold up the rest. Belongs to the lane.
 */
final class Requests {
    /** The sender of a request. */
    interface Caller {
        /** Waits for the response or the timeout. */
        Caller PATIENT = new Caller() {};

        /** False drops the request if it is still queued. */
        default boolean isWaiting() {
            return true;
        }

        /** The response takes much longer than usual, or the peer left its last request unanswered. It may still come. */
        default void overdue() {}
    }

    private final Host host;
    private final Lane lane;
    private final Duration timeout;
    private final LongSupplier nanos;
    private final Set<Call> running = new HashSet<>();
    private final Set<Call> overdue = new HashSet<>();
    private final Deque<Call> queue = new ArrayDeque<>();
    private final Set<PeerId> silent = BoundedMap.newSet(Limits.SILENT_PEERS);
    private final Map<Scope, ResponseTimes> times = new EnumMap<>(Scope.class);
    private boolean closed;

    Requests(Host host, Lane lane, Duration timeout, LongSupplier nanos) {
        this.host = host;
        this.lane = lane;
        this.timeout = timeout;
        this.nanos = nanos;
    }

    /** Asks a peer, dialing it if need be; completes in the lane, never at once. */
    CompletableFuture<KadMessage> ask(PeerId peer, Scope scope, KadMessage question, Caller caller) {
        Call call = new Call(peer, scope, question, caller);
        if (closed) {
            call.drop(Reason.CLOSED, "the routing is closed");
        } else if (queue.size() >= Limits.WAITING_REQUESTS) {
            call.drop(Reason.LIMIT, Limits.WAITING_REQUESTS + " requests are queued");
        } else {
            queue.add(call);
            startNext();
        }
        return call.result;
    }

    private void startNext() {
        while (running.size() - overdue.size() < Limits.REQUESTS && !queue.isEmpty()) {
            Call call = queue.remove();
            if (call.caller.isWaiting()) {
                running.add(call);
                call.start();
            } else {
                call.drop(Reason.CLOSED, "the lookup has ended");
            }
        }
    }

    /** Fails what waits. */
    void close() {
        closed = true;
        NetworkException error = new NetworkException(Reason.CLOSED, "the routing is closed");
        queue.forEach(call -> call.result.completeExceptionally(error));
        queue.clear();
        List.copyOf(running).forEach(call -> call.end(null, error));
    }

    /** One question. */
    private final class Call {
        final PeerId peer;
        final String protocol;
        final KadMessage question;
        final Caller caller;
        final CompletableFuture<KadMessage> result = new CompletableFuture<>();
        private final ResponseTimes usual;
        private @Nullable Stream stream;
        private @Nullable Cancellable timer;
        private @Nullable Cancellable overdueTimer;
        private long startedNanos;

        Call(PeerId peer, Scope scope, KadMessage question, Caller caller) {
            this.peer = peer;
            this.question = question;
            this.caller = caller;
            protocol = scope.protocol();
            usual = times.computeIfAbsent(scope, key -> new ResponseTimes());
        }

        void drop(Reason reason, String message) {
            lane.executeAlways(() -> result.completeExceptionally(new NetworkException(reason, message)));
        }

        private void becameOverdue() {
            if (!running.contains(this)) {
                return;
            }
            if (overdue.size() < Limits.OVERDUE_REQUESTS) {
                overdue.add(this);
            }
            silent.add(peer);
            caller.overdue();
            startNext();
        }

        void start() {
            startedNanos = nanos.getAsLong();
            overdueTimer =
                    lane.schedule(silent.contains(peer) ? Duration.ZERO : usual.overdueAfter(), this::becameOverdue);
            timer = lane.schedule(
                    timeout,
                    () -> end(
                            null,
                            new NetworkException(
                                    Reason.TIMEOUT, peer + " did not answer on " + protocol + " within " + timeout)));
            host.newStream(peer, List.of(protocol)).whenComplete((opened, error) -> {
                boolean queued = lane.executeAlways(() -> opened(opened, error));
                if (!queued && opened != null) {
                    opened.reset(Stream.RESET_NONE);
                }
            });
        }

        private void opened(@Nullable Stream opened, @Nullable Throwable error) {
            if (opened == null) {
                end(null, error == null ? new NetworkException(Reason.CLOSED, "no stream") : error);
                return;
            }
            if (result.isDone()) {
                opened.reset(Stream.RESET_NONE);
                return;
            }
            stream = opened;
            MessageWriter.write(opened, KadCodec.encode(question)).whenComplete((done, failure) -> {
                if (failure != null) {
                    lane.executeAlways(() -> end(null, failure));
                }
            });
            int limit = question.kind() == KadMessage.Kind.GET_PROVIDERS
                    ? Limits.PROVIDERS_ANSWER_BYTES
                    : Limits.ANSWER_BYTES;
            new MessageReader(opened, limit)
                    .read()
                    .whenComplete((message, failure) -> lane.executeAlways(() -> answered(message, failure)));
        }

        private void answered(@Nullable Optional<byte[]> message, @Nullable Throwable failure) {
            if (failure != null || message == null) {
                end(null, failure == null ? new NetworkException(Reason.CLOSED, "no answer") : failure);
            } else if (message.isEmpty()) {
                end(null, new NetworkException(Reason.RESET, peer + " ended " + protocol + " without an answer"));
            } else {
                try {
                    end(KadCodec.decode(message.get()), null);
                } catch (ProtocolException e) {
                    end(null, e);
                }
            }
        }

        void end(@Nullable KadMessage answer, @Nullable Throwable error) {
            if (!running.remove(this)) {
                return;
            }
            if (timer != null) {
                timer.cancel();
            }
            if (overdueTimer != null) {
                overdueTimer.cancel();
            }
            overdue.remove(this);
            if (answer != null) {
                silent.remove(peer);
                usual.add(nanos.getAsLong() - startedNanos);
            }
            if (stream != null && answer != null) {
                stream.close();
            } else if (stream != null) {
                boolean violation = error != null && NetworkException.unwrap(error) instanceof ProtocolException;
                stream.reset(violation ? Stream.RESET_PROTOCOL_VIOLATION : Stream.RESET_NONE);
            }
            if (answer != null) {
                result.complete(answer);
            } else if (error != null) {
                result.completeExceptionally(NetworkException.unwrap(error));
            }
            startNext();
        }
    }
}
