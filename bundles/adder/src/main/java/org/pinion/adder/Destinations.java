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
package org.pinion.adder;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens streams of blocks to peers, over the IPFS nodes' connection where that is possible. Thread-safe. */
final class Destinations implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.adder");

    private static final int DIAL_THREADS = 16;
    private static final int WAITING_DIALS = 256;
    private static final Duration TICKET_TIMEOUT = Duration.ofSeconds(3);

    /** How long a peer that took no push is served by RPC without another attempt. */
    private static final long NO_PUSH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final PeerId self;
    private final Part<IpfsBlocks> blocks;
    private final Part<RpcClient> rpc;
    private final Part<BlockPush> push;
    private final Queries queries;
    private final Executors executors;
    private final Workers dialers;
    private final BlockCallLimiter calls;
    private final Part<Members> members;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** When a peer last took no push; bounded by the number of peers. */
    private final Map<PeerId, Long> withoutPush = new ConcurrentHashMap<>();

    Destinations(PeerId self, Parts parts, Executors executors) {
        this.self = self;
        this.executors = executors;
        blocks = parts.of(IpfsBlocks.class);
        rpc = parts.of(RpcClient.class);
        push = parts.of(BlockPush.class);
        queries = new Queries(parts);
        dialers = executors.workers("adder", DIAL_THREADS, WAITING_DIALS);
        calls = new BlockCallLimiter(rpc, executors);
        members = parts.of(Members.class);
    }

    /** A monotonic clock. */
    long nanoTime() {
        return executors.nanoTime();
    }

    boolean isSelf(PeerId peer) {
        return peer.equals(self);
    }

    /** New leases for one add. */
    RemoteLeases leases(Duration timeout) {
        return new RemoteLeases(
                queries, new BlockLeaseProtocol.Terms(UUID.randomUUID().toString(), "", Long.MAX_VALUE), timeout);
    }

    /** Opens a stream to this peer's IPFS node, or to another peer over the cluster's connection. Never blocks. */
    Destination open(PeerId peer) {
        return peer.equals(self) ? QueuedDestination.here(blocks) : calls.openStream(peer);
    }

    /** As {@link #open}, for blocks that are all at hand. Waits up to the timeout for a free call. */
    Destination openBatch(PeerId peer, Duration timeout) throws InterruptedException {
        return peer.equals(self) ? QueuedDestination.here(blocks) : calls.openBatch(peer, timeout);
    }

    /** Waits between two attempts; throws {@code UNAVAILABLE} if the adder stops or the thread is interrupted. */
    void pause(Duration time) {
        if (!Waits.pause(time, closed)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the add was interrupted");
        }
    }

    /** Whether the peer's ping is known to have expired. */
    boolean isOffline(PeerId peer) {
        Members known = members.now();
        return known != null && !known.snapshot().of(peer).online();
    }

    /** Whether {@link #openPushes} would try this peer. */
    boolean mayPush(PeerId peer) {
        long now = nanoTime();
        withoutPush.values().removeIf(since -> now - since > NO_PUSH_NANOS);
        return !peer.equals(self) && !withoutPush.containsKey(peer) && push.now() != null;
    }

    /** Opens pushes to those of the peers that accept one, as a chain or each by itself; blocks for a few seconds a peer at most. */
    Map<PeerId, Destination> openPushes(List<PeerId> peers, boolean chained) throws InterruptedException {
        BlockPush node = push.now();
        RpcClient client = rpc.now();
        if (node == null || client == null) {
            return Map.of();
        }
        Map<PeerId, PushTicket> tickets = requestTickets(client, peers, node.nodeId());
        Map<PushTicket, PushStream> streams = new HashMap<>();
        if (chained) {
            streams.putAll(node.open(List.copyOf(tickets.values())));
        } else {
            tickets.values().forEach(ticket -> streams.putAll(node.open(List.of(ticket))));
        }
        Map<PeerId, Destination> opened = new HashMap<>();
        tickets.forEach((peer, ticket) -> {
            PushStream stream = streams.remove(ticket);
            if (stream != null) {
                opened.put(peer, new PushDestination(stream));
            } else {
                withoutPush.put(peer, nanoTime());
                LOG.info(
                        "the IPFS node of peer {} is unreachable or busy at {}; adds use the slower cluster connection",
                        peer,
                        ticket.addresses());
            }
        });
        return opened;
    }

    /** As {@link #openPushes}, on another thread; a failure results in no pushes. */
    CompletableFuture<Collection<Destination>> openPushesLater(List<PeerId> peers) {
        return dialers.<Collection<Destination>>call("too many adds at once", () -> {
                    try {
                        return openPushes(peers, true).values();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                        return List.of();
                    }
                })
                .exceptionally(failure -> {
                    LOG.debug("no blocks are pushed to {}: {}", peers, failure.getMessage());
                    return List.of();
                });
    }

    private Map<PeerId, PushTicket> requestTickets(RpcClient client, List<PeerId> peers, PeerId sender)
            throws InterruptedException {
        Map<PeerId, CompletableFuture<@Nullable PushTicket>> requests = new LinkedHashMap<>();
        for (PeerId peer : peers) {
            if (mayPush(peer)) {
                requests.put(peer, client.call(peer, RpcMethods.IPFS_PUSH_TICKET, sender, TICKET_TIMEOUT));
            }
        }
        Map<PeerId, PushTicket> tickets = new LinkedHashMap<>();
        for (Map.Entry<PeerId, CompletableFuture<@Nullable PushTicket>> request : requests.entrySet()) {
            try {
                tickets.put(
                        request.getKey(),
                        Objects.requireNonNull(request.getValue().get()));
            } catch (ExecutionException failed) {
                ClusterException why = ClusterException.of(failed);
                LOG.debug("peer {} issues no push ticket: {}", request.getKey(), why.getMessage());
                // A peer that did not respond may accept pushes as soon as it is back.
                if (why.code() != ErrorCode.TIMEOUT) {
                    withoutPush.put(request.getKey(), nanoTime());
                }
            }
        }
        return tickets;
    }

    @Override
    public void close() {
        closed.complete(null);
        dialers.close();
        calls.close();
    }
}
