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

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.PeerCounts;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads questions from the streams that peers open, one after the other, and answers them. Belongs to the lane. */
final class Server {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.kad");

    private final Lane lane;
    private final Answers answers;
    private final Set<Inbound> open = new HashSet<>();
    private final PeerCounts streams = new PeerCounts(Limits.INBOUND_STREAMS_PER_PEER);
    private final Set<PeerId> violators = BoundedMap.newSet(Limits.VIOLATORS);
    private boolean closed;

    Server(Lane lane, Answers answers) {
        this.lane = lane;
        this.answers = answers;
    }

    /** Takes over a stream that a peer opened. Any thread. */
    void accept(Stream stream) {
        try {
            lane.execute(() -> add(stream));
        } catch (RejectedExecutionException busy) {
            stream.reset(Stream.RESET_RESOURCE_LIMIT);
        }
    }

    private void add(Stream stream) {
        if (closed || open.size() >= Limits.INBOUND_STREAMS || !streams.tryAcquire(stream.remotePeer())) {
            stream.reset(closed ? Stream.RESET_NONE : Stream.RESET_RESOURCE_LIMIT);
            return;
        }
        Inbound inbound = new Inbound(stream);
        open.add(inbound);
        inbound.start();
    }

    void close() {
        closed = true;
        List.copyOf(open).forEach(inbound -> inbound.end(Stream.RESET_NONE));
    }

    /** One stream. */
    private final class Inbound {
        private final Stream stream;
        private final MessageReader reader;
        private @Nullable Cancellable timer;
        /** Completes when the provider records that were read so far are stored. */
        private CompletableFuture<?> stored = CompletableFuture.completedFuture(null);

        private int unstored;

        Inbound(Stream stream) {
            this.stream = stream;
            reader = new MessageReader(stream, Limits.REQUEST_BYTES);
        }

        void start() {
            restartTimer();
            read(CompletableFuture.completedFuture(null));
        }

        /** Waits for a question, and for the answer before it to be taken, within the same time. */
        private void restartTimer() {
            if (timer != null) {
                timer.cancel();
            }
            timer = lane.schedule(Limits.IDLE, () -> end(Stream.RESET_NONE));
        }

        /**
         * Reads a question while the one before is answered, on the event loop of the connection where it can: that one and
         * ours need not wake each other for it.
         */
        private void read(CompletableFuture<Void> before) {
            reader.read()
                    .whenComplete((message, error) -> before.whenComplete((answered, failure) -> {
                        CompletableFuture<Void> done = new CompletableFuture<>();
                        boolean more = error == null && message.isPresent();
                        if (lane.executeAlways(() -> received(message, error, done)) && more) {
                            read(done);
                        }
                    }));
        }

        private void received(
                @Nullable Optional<byte[]> message, @Nullable Throwable error, CompletableFuture<Void> done) {
            if (!open.contains(this)) {
                return;
            }
            if (error != null || message == null) {
                broken(error);
            } else if (message.isEmpty()) {
                stored.thenRun(() -> end(null));
            } else {
                restartTimer();
                answer(message.get(), done);
            }
        }

        private void answer(byte[] message, CompletableFuture<Void> done) {
            KadMessage question;
            try {
                question = KadCodec.decode(message);
            } catch (ProtocolException e) {
                broken(e);
                return;
            }
            boolean sameMachine = Addresses.isLoopback(stream.connection().remoteAddress());
            Answers.Asker asker = new Answers.Asker(stream.remotePeer(), sameMachine);
            if (question.kind() == KadMessage.Kind.ADD_PROVIDER && unstored < Limits.UNSTORED_PER_STREAM) {
                store(question, asker);
                done.complete(null);
                return;
            }
            stored.thenCompose(earlier -> answers.to(question, asker)).whenComplete((answer, error) -> {
                if (error == null) {
                    respond(answer, done);
                } else {
                    broken(error);
                }
            });
        }

        /** Lets the stream read on meanwhile, which saves two thread switches per record. The store keeps the order. */
        private void store(KadMessage record, Answers.Asker asker) {
            unstored++;
            stored = answers.to(record, asker).whenComplete((none, error) -> {
                unstored--;
                if (error != null) {
                    broken(error);
                }
            });
        }

        private void respond(Optional<KadMessage> answer, CompletableFuture<Void> done) {
            if (answer.isEmpty()) {
                done.complete(null);
                return;
            }
            MessageWriter.write(stream, KadCodec.encode(answer.get())).whenComplete((written, error) -> {
                if (error == null) {
                    done.complete(null);
                } else {
                    lane.executeAlways(() -> broken(error));
                }
            });
        }

        private void broken(@Nullable Throwable error) {
            if (error == null || !(NetworkException.unwrap(error) instanceof ProtocolException violation)) {
                LOG.debug(
                        "a stream of {} ends: {}",
                        stream.remotePeer(),
                        error == null ? "no message" : Failures.message(error));
                end(Stream.RESET_NONE);
                return;
            }
            if (violators.add(stream.remotePeer())) {
                LOG.warn(
                        "{} breaks the DHT protocol, its stream is reset; further ones are not logged: {}",
                        stream.remotePeer(),
                        violation.getMessage());
            }
            end(Stream.RESET_PROTOCOL_VIOLATION);
        }

        /** Resets the stream with a code, or closes it. */
        void end(@Nullable Long code) {
            if (!open.remove(this)) {
                return;
            }
            streams.release(stream.remotePeer());
            if (timer != null) {
                timer.cancel();
            }
            if (code == null) {
                stream.close();
            } else {
                stream.reset(code);
            }
        }
    }
}
