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

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.HashFingerprints;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamInput;
import org.pinion.libp2p.api.StreamOutput;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@link DagStream} requests at the rate that the receiver reads. It allows one stream per peer and a few in
 * total, each limited in time and number of nodes; a peer that needs more sends another request. Thread-safe.
 */
public final class DagStreamServer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    public static final int MAX_STREAMS = 3;
    private static final int MAX_NODES = 1 << 18;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration MAX_TIME = Duration.ofMinutes(2);

    private final Supplier<@Nullable Datastore> store;
    private final Workers workers;
    private final LongSupplier nanos;
    private final Set<PeerId> served = new HashSet<>();

    public DagStreamServer(Supplier<@Nullable Datastore> store, Workers workers, LongSupplier nanos) {
        this.store = store;
        this.workers = workers;
        this.nanos = nanos;
    }

    /** Writes the response to a request. */
    public interface Responder {
        /** Returns the number of frames sent. */
        int send(DagStream.Request request, OutputStream out) throws IOException;
    }

    /** Serves a request for DAG nodes. */
    public void accept(Stream stream) {
        accept(stream, this::send);
    }

    /** Serves another kind of request under the same limits. */
    public void accept(Stream stream, Responder answer) {
        PeerId peer = stream.remotePeer();
        synchronized (served) {
            if (served.size() >= MAX_STREAMS || !served.add(peer)) {
                stream.reset(Stream.RESET_RESOURCE_LIMIT);
                return;
            }
        }
        try {
            workers.execute(() -> {
                try {
                    serve(stream, answer);
                } finally {
                    left(peer);
                }
            });
        } catch (RejectedExecutionException e) {
            left(peer);
            stream.reset(Stream.RESET_RESOURCE_LIMIT);
        }
    }

    private void left(PeerId peer) {
        synchronized (served) {
            served.remove(peer);
        }
    }

    private void serve(Stream stream, Responder answer) {
        try (OutputStream out = new BufferedOutputStream(new StreamOutput(stream, WRITE_TIMEOUT), BUFFER_BYTES)) {
            DagStream.Request request = DagStream.readRequest(new StreamInput(stream, REQUEST_TIMEOUT));
            int sent = answer.send(request, out);
            LOG.debug("sent {} frames of the DAG to {}", sent, stream.remotePeer());
        } catch (IOException | ClusterException | IllegalArgumentException e) {
            LOG.debug("the DAG was not sent to {}: {}", stream.remotePeer(), e.toString());
            stream.reset(Stream.RESET_NONE);
            return;
        }
        stream.close();
    }

    /** Sends the nodes breadth first, so that each follows a node that links to it. */
    private int send(DagStream.Request request, OutputStream out) throws IOException {
        long start = nanos.getAsLong();
        HashFingerprints seen = new HashFingerprints(MAX_NODES);
        Deque<Multihash> next = new ArrayDeque<>();
        for (Cid wanted : request.wanted()) {
            if (seen.add(wanted.multihash())) {
                next.add(wanted.multihash());
            }
        }
        request.here().forEach(node -> seen.add(node.multihash()));
        int sent = 0;
        for (Multihash node = next.poll(); node != null; node = next.poll()) {
            Datastore here = store.get();
            byte[] bytes = here == null ? null : here.get(Space.DAG, node.bytes());
            if (bytes == null) {
                continue;
            }
            DagStream.writeFrame(out, bytes);
            sent++;
            for (PbLink link : DagPb.decode(bytes).links()) {
                if (seen.add(link.cid().multihash())) {
                    next.add(link.cid().multihash());
                }
            }
            if (nanos.getAsLong() - start > MAX_TIME.toNanos()) {
                break;
            }
        }
        return sent;
    }
}
