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
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;

/**
 * Carries Raft's requests over streams of the cluster host, and so shares its port, secret and authenticated peer IDs.
 * Thread-safe.
 */
public final class RaftTransport implements AutoCloseable {
    private static final int THREADS = 16;
    private static final int MAX_QUEUED = 1024;

    private final Host host;
    private final Workers workers;
    private final Map<PeerId, PeerChannel> channels = new ConcurrentHashMap<>();
    private final Set<Stream> inbound = ConcurrentHashMap.newKeySet();
    private final Map<PeerId, Registration> kept = new HashMap<>();
    private volatile InboundRequests.Handler handler = RaftTransport::refuse;
    private volatile boolean closed;

    public RaftTransport(Host host, Executors executors) {
        this.host = host;
        workers = executors.workers("consensus.raft.answers", THREADS, MAX_QUEUED);
    }

    /** Starts serving requests. */
    public void serve(InboundRequests.Handler knowing) {
        handler = knowing;
        host.handle(RaftFrame.PROTOCOL, this::accept);
    }

    /** Whether a peer is connected and runs Raft. */
    public boolean isServing(PeerId peer) {
        return host.peerstore().protocols(peer).contains(RaftFrame.PROTOCOL);
    }

    private void accept(Stream stream) {
        inbound.add(stream);
        new InboundRequests(
                        stream,
                        workers,
                        (sender, type, content) -> handler.handle(sender, type, content),
                        () -> inbound.remove(stream))
                .read();
        if (closed) {
            stream.reset(Stream.RESET_NONE);
        }
    }

    /**
     * Responds to all further requests with an error. Streams stay open, because peers would reopen them repeatedly.
     */
    public void stopServing() {
        handler = RaftTransport::refuse;
    }

    private static CompletionStage<byte[]> refuse(PeerId sender, RequestType type, byte[] content) {
        throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer is starting or stopping");
    }

    /** Sends a request to a peer; see {@link PeerChannel#request}. */
    public CompletableFuture<byte[]> request(PeerId peer, RequestType type, byte[] content, Duration timeout) {
        return channel(peer).request(type, content, timeout);
    }

    /** Asks a peer for its view of the cluster. */
    public CompletableFuture<MemberStatus> status(PeerId peer, Duration timeout) {
        return request(peer, RequestType.STATUS, new byte[0], timeout).thenApply(MemberStatus::decode);
    }

    /** Asks peers for their views at once, and completes with those that have arrived in time. */
    public CompletableFuture<Map<PeerId, MemberStatus>> statuses(Collection<PeerId> peers, Duration timeout) {
        Map<PeerId, MemberStatus> responses = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(peers.stream()
                        .map(peer -> status(peer, timeout).thenAccept(view -> responses.put(peer, view)))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((all, silent) -> responses);
    }

    /** Sends a request to a peer and waits for the response; see {@link PeerChannel#call}. */
    public byte[] call(PeerId peer, RequestType type, byte[] content, Duration timeout)
            throws InterruptedException, ExecutionException {
        return channel(peer).call(type, content, timeout);
    }

    private PeerChannel channel(PeerId peer) {
        PeerChannel line = channels.computeIfAbsent(peer, one -> new PeerChannel(host, one));
        if (closed) {
            line.close();
        }
        return line;
    }

    /** Protects the connections to the members from the connection manager, and has them redialed promptly. */
    public void protect(Collection<PeerId> members) {
        synchronized (kept) {
            kept.entrySet().removeIf(one -> {
                boolean gone = closed || !members.contains(one.getKey());
                if (gone) {
                    one.getValue().close();
                }
                return gone;
            });
            if (!closed) {
                members.forEach(member -> kept.computeIfAbsent(member, host::protect));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        protect(List.of());
        host.unhandle(RaftFrame.PROTOCOL);
        // Otherwise peers would keep using these streams and never reach an engine that is started later.
        inbound.forEach(stream -> stream.reset(Stream.RESET_NONE));
        channels.values().forEach(PeerChannel::close);
        workers.close();
    }
}
