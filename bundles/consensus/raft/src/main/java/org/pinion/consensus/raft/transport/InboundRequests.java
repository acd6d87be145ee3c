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

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests on one inbound stream. Reading pauses while too many requests are in progress. */
public final class InboundRequests {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_AT_ONCE = 16;

    private final Stream stream;
    private final MessageReader reader;
    private final Workers workers;
    private final Handler handler;
    private final Runnable atEnd;
    private int running;
    private boolean reading;
    private boolean ended;

    /** Handles requests. */
    @FunctionalInterface
    public interface Handler {
        /** Returns the response, or fails with a {@link ClusterException}. May block. */
        CompletionStage<byte[]> handle(PeerId sender, RequestType request, byte[] content) throws Exception;
    }

    /**
     * Creates a server that starts reading with {@link #read}.
     *
     * @param atEnd called when reading has ended
     */
    InboundRequests(Stream stream, Workers workers, Handler answerer, Runnable atEnd) {
        this.stream = stream;
        this.workers = workers;
        this.handler = answerer;
        this.atEnd = atEnd;
        reader = new MessageReader(stream, RaftFrame.MAX_BYTES);
    }

    /** Reads the next request, unless a read is pending or the limit is reached. */
    void read() {
        synchronized (this) {
            if (reading || ended || running >= MAX_AT_ONCE) {
                return;
            }
            reading = true;
        }
        reader.read().whenComplete(this::received);
    }

    @SuppressWarnings("OptionalAssignedToNull") // a failed stage has no value
    private void received(@Nullable Optional<byte[]> message, @Nullable Throwable failure) {
        synchronized (this) {
            reading = false;
            ended = message == null || message.isEmpty();
            running += ended ? 0 : 1;
        }
        if (message == null || message.isEmpty()) {
            atEnd.run();
            if (failure == null) {
                stream.close();
            } else {
                LOG.debug("a stream of {} ended: {}", stream.remotePeer(), failure.getMessage());
                stream.reset(Stream.RESET_NONE);
            }
            return;
        }
        RaftFrame frame;
        try {
            frame = RaftFrame.decode(message.get());
        } catch (RuntimeException broken) {
            LOG.warn("{}: {}", stream.remotePeer(), broken.getMessage());
            atEnd.run();
            stream.reset(Stream.RESET_PROTOCOL_VIOLATION);
            return;
        }
        try {
            workers.execute(() -> handle(frame));
        } catch (RejectedExecutionException busy) {
            respond(RaftFrame.failure(
                    frame.id(),
                    new ClusterException(
                            ErrorCode.UNAVAILABLE, "this peer is overloaded or shutting down: " + busy.getMessage())));
        }
        read();
    }

    private void handle(RaftFrame request) {
        long id = request.id();
        RequestType asked = RequestType.of(request.kind());
        if (asked == null) {
            respond(RaftFrame.failure(
                    id, new ClusterException(ErrorCode.NOT_SUPPORTED, "unknown request type " + request.kind())));
            return;
        }
        try {
            handler.handle(stream.remotePeer(), asked, request.bytes())
                    .whenComplete((answer, failure) -> respond(
                            failure == null
                                    ? RaftFrame.encode(RaftFrame.DONE, id, answer)
                                    : RaftFrame.failure(id, ClusterException.of(failure))));
        } catch (Exception e) {
            LOG.debug("{} of {} failed", asked, stream.remotePeer(), e);
            respond(RaftFrame.failure(id, ClusterException.of(e)));
        }
    }

    private void respond(byte[] frame) {
        MessageWriter.write(stream, frame).exceptionally(gone -> null);
        synchronized (this) {
            running--;
        }
        read();
    }
}
