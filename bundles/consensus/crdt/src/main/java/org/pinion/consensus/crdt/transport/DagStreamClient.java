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
package org.pinion.consensus.crdt.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamInput;
import org.pinion.libp2p.api.StreamOutput;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads a {@link DagStream} of nodes or a snapshot. A worker reads, hashes and parses frames while the lane merges
 * earlier ones. Only a few groups of frames are buffered; beyond that the sender gets backpressure.
 */
public final class DagStreamClient {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_GROUP_NODES = 128;
    private static final int MAX_GROUP_BYTES = 128 * 1024;
    private static final int MAX_GROUPS = 4;
    private static final Duration MAX_MERGE_TIME = Duration.ofMinutes(1);

    private final Host host;
    private final Predicate<PeerId> trusted;
    private final Workers workers;
    private final Lane lane;

    public DagStreamClient(Host host, Predicate<PeerId> trusted, Workers workers, Lane lane) {
        this.host = host;
        this.trusted = trusted;
        this.workers = workers;
        this.lane = lane;
    }

    /**
     * The content of a stream.
     *
     * @param protocol the libp2p protocol that serves it
     * @param reader parses a frame, or throws IllegalArgumentException
     */
    record Content<T>(String protocol, Function<byte[], T> reader) {}

    public static final Content<DagNode> NODES =
            new Content<>(DagStream.PROTOCOL, frame -> DagNode.parse(Multihash.sha256(frame), frame));
    public static final Content<Row> SNAPSHOT = new Content<>(SnapshotRows.PROTOCOL, SnapshotRows::decode);

    /** Receives a download on the lane. */
    public interface Receiver<T> {
        /** Receives the next frames, in order. */
        void received(List<T> some);

        /**
         * Called once, when the download has ended.
         *
         * @param fault what the remote peer did wrong; empty if nothing
         */
        void ended(String fault);
    }

    /**
     * Picks a connected, trusted peer that supports the protocol and is not in {@code except}, preferably
     * {@code likely}.
     */
    public Optional<PeerId> source(Content<?> form, Optional<PeerId> likely, Set<PeerId> except) {
        PeerId found = null;
        for (Connection connection : host.connections()) {
            PeerId peer = connection.remotePeer();
            if (!except.contains(peer)
                    && trusted.test(peer)
                    && host.peerstore().protocols(peer).contains(form.protocol())) {
                found = peer;
                if (likely.equals(Optional.of(peer))) {
                    break;
                }
            }
        }
        return Optional.ofNullable(found);
    }

    /** Starts a download from a peer. */
    public <T> Download<T> start(PeerId peer, Content<T> form, DagStream.Request request, Receiver<T> receiver) {
        Download<T> download = new Download<>(form, request, receiver);
        host.newStream(peer, List.of(form.protocol())).whenComplete((stream, error) -> {
            if (stream == null) {
                download.end("");
                return;
            }
            try {
                download.cancelled.thenRun(() -> stream.reset(Stream.RESET_NONE));
                workers.execute(() -> download.run(stream));
            } catch (RejectedExecutionException e) {
                stream.reset(Stream.RESET_NONE);
                download.end("");
            }
        });
        return download;
    }

    /** One download in progress. */
    public final class Download<T> {
        private final Content<T> form;
        private final DagStream.Request request;
        private final Receiver<T> receiver;
        private final Semaphore bufferSlots = new Semaphore(MAX_GROUPS);
        private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

        private Download(Content<T> form, DagStream.Request request, Receiver<T> receiver) {
            this.form = form;
            this.request = request;
            this.receiver = receiver;
        }

        /** Cancels the download. The receiver is still notified of its end. Thread-safe. */
        public void cancel() {
            cancelled.complete(true);
        }

        private void run(Stream stream) {
            String fault = "";
            try {
                try (StreamOutput out = new StreamOutput(stream, READ_TIMEOUT)) {
                    DagStream.write(out, request);
                }
                read(new StreamInput(stream, READ_TIMEOUT));
            } catch (IllegalArgumentException e) {
                fault = String.valueOf(e.getMessage());
            } catch (NetworkException e) {
                // The peer may be busy or offline, which is not a fault.
                LOG.debug("a stream of {} ended: {}", stream.remotePeer(), e.getMessage());
            } catch (IOException e) {
                fault = cancelled.isDone() ? "" : "the stream failed: " + e.getMessage();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RejectedExecutionException e) {
                fault = ""; // This peer is shutting down.
            }
            // Complete or not, nothing more is needed from the stream.
            stream.reset(Stream.RESET_NONE);
            end(fault);
        }

        private void read(StreamInput in) throws IOException, InterruptedException {
            List<T> group = new ArrayList<>();
            int bytes = 0;
            byte[] frame = DagStream.readFrame(in, DagStream.MAX_NODE_BYTES);
            while (frame != null) {
                group.add(form.reader().apply(frame));
                bytes += frame.length;
                if (bytes >= MAX_GROUP_BYTES || group.size() == MAX_GROUP_NODES || in.available() == 0) {
                    deliver(group);
                    group = new ArrayList<>();
                    bytes = 0;
                }
                frame = DagStream.readFrame(in, DagStream.MAX_NODE_BYTES);
            }
            deliver(group);
        }

        private void deliver(List<T> group) throws IOException, InterruptedException {
            if (!bufferSlots.tryAcquire(MAX_MERGE_TIME.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("it was not merged within " + MAX_MERGE_TIME);
            }
            lane.execute(() -> {
                try {
                    if (!cancelled.isDone()) {
                        receiver.received(group);
                    }
                } finally {
                    bufferSlots.release();
                }
            });
        }

        private void end(String fault) {
            try {
                lane.execute(() -> receiver.ended(fault));
            } catch (RejectedExecutionException e) {
                cancel();
            }
        }
    }
}
