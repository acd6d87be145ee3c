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
package org.pinion.ipfsconnector.embedded.push;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.pinion.common.PeerSize;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.HashPool;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.replication.PushStream;
import org.pinion.spi.replication.PushTicket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves and starts block pushes on the node's host. A stream gets no thread and almost no memory before it has
 * presented a valid ticket or forward key. Thread-safe.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Block push"
 */
public final class PushService implements BlockPush, AutoCloseable {

    /** The protocol ID. */
    public static final String PROTOCOL = "/pinion/block-push/1.0.0";

    /** How long a push may wait for memory; its sender waits a second longer for the acceptance. */
    public static final Duration MAX_WAIT = PushDialer.TIMEOUT.minusSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    private static final int MAX_CREDENTIAL_BYTES = 128;
    private static final int MAX_WAITING_RESPONSES = 1024;

    /** How long a holder is not asked again to forward to a holder that it failed to serve. */
    private static final long FAILED_LINK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_FAILED_LINKS = 1024;

    private final IpfsNetwork network;
    private final BiFunction<PeerId, Cursor<Block>, CompletableFuture<Void>> store;
    private final LongSupplier nanoTime;
    private final Lane lane;
    private final PushDialer dialer;
    private final Workers hashers;
    private final HashPool hashes;
    private final PushTickets tickets;
    private final MemoryBudget memory;

    /** The running pushes to this node by their forward keys; bounded by the tickets. */
    private final Map<String, CompletableFuture<Stream>> forwarders = new ConcurrentHashMap<>();

    /** The number of running pushes from this node, by holder. */
    private final Map<PeerId, Integer> outbound = new ConcurrentHashMap<>();

    /** When forwarding failed. */
    private final Map<ChainLink, Long> failedLinks = new ConcurrentHashMap<>();

    private record ChainLink(PeerId from, PeerId to) {}

    /**
     * Begins to serve the protocol.
     *
     * @param store stores a node's verified blocks on a worker, closes their cursor, and completes when they are durable
     */
    public PushService(
            IpfsNetwork network,
            BiFunction<PeerId, Cursor<Block>, CompletableFuture<Void>> store,
            Executors executors) {
        this.network = network;
        this.store = store;
        nanoTime = executors::nanoTime;
        memory = executors.memory();
        lane = executors.lane("ipfsconnector.embedded.push", MAX_WAITING_RESPONSES);
        dialer = new PushDialer(network);
        int threads = PeerSize.HASH_THREADS.value();
        hashers = executors.workers("ipfsconnector.embedded.hash", threads, threads);
        hashes = new HashPool(hashers, threads);
        tickets = new PushTickets(nanoTime);
        network.handle(PROTOCOL, this::authenticate);
    }

    @Override
    public PeerId nodeId() {
        return network.peerId();
    }

    @Override
    public PushTicket issueTicket(PeerId sender) {
        List<Multiaddr> addresses =
                network.id().addresses().stream().map(Multiaddr::withoutPeerId).toList();
        return new PushTicket(nodeId(), addresses, tickets.issue(sender));
    }

    @Override
    public Map<PushTicket, PushStream> open(List<PushTicket> chain) {
        List<CompletableFuture<Optional<PushDialer.Accepted>>> dials = chain.stream()
                .map(ticket -> dialer.open(PushMessage.Type.TICKET, ticket))
                .toList();
        List<PushTicket> reached = new ArrayList<>();
        List<PushDialer.Accepted> holders = new ArrayList<>();
        for (int i = 0; i < chain.size(); i++) {
            Optional<PushDialer.Accepted> holder = dials.get(i).join();
            if (holder.isPresent()) {
                reached.add(chain.get(i));
                holders.add(holder.get());
            }
        }
        long now = nanoTime.getAsLong();
        failedLinks.values().removeIf(failed -> now - failed > FAILED_LINK_NANOS);
        Map<PushTicket, PushStream> streams = new HashMap<>();
        PeerId previous = null;
        for (int i = 0; i < holders.size(); i++) {
            PeerId node = reached.get(i).node();
            PushTicket next = i + 1 < holders.size() ? holders.get(i + 1).forwardKey() : null;
            if (next != null && failedLinks.containsKey(new ChainLink(node, next.node()))) {
                next = null;
            }
            streams.put(reached.get(i), start(holders.get(i), new ChainPosition(previous, next)));
            previous = next == null ? null : node;
        }
        return streams;
    }

    private PushStream start(PushDialer.Accepted holder, ChainPosition position) {
        PeerId node = holder.stream().remotePeer();
        PeerId previous = position.previous();
        PushSender sender = new PushSender(holder, lane, () -> outbound.getOrDefault(node, 1), () -> {
            if (previous != null && failedLinks.size() < MAX_FAILED_LINKS) {
                failedLinks.put(new ChainLink(previous, node), nanoTime.getAsLong());
            }
        });
        Registration retention = network.retain(node);
        outbound.merge(node, 1, Integer::sum);
        sender.start(position).whenComplete((none, failure) -> {
            outbound.computeIfPresent(node, (id, count) -> count == 1 ? null : Integer.valueOf(count - 1));
            retention.close();
        });
        return sender;
    }

    private void authenticate(Stream stream) {
        if (tickets.isEmpty() && forwarders.isEmpty()) {
            refuse(stream);
            return;
        }
        new MessageReader(stream, MAX_CREDENTIAL_BYTES)
                .read()
                .toCompletableFuture()
                .orTimeout(PushDialer.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(message -> admit(stream, PushMessage.decode(message.orElse(new byte[0]))))
                .whenComplete((admitted, failure) -> {
                    if (failure != null || !admitted) {
                        refuse(stream);
                    }
                });
    }

    private static void refuse(Stream stream) {
        LOG.debug("a push from {} is refused: it has no valid ticket", stream.remotePeer());
        stream.reset(Stream.RESET_NONE);
    }

    private boolean admit(Stream stream, PushMessage credential) {
        if (credential.type() == PushMessage.Type.TICKET && tickets.redeem(credential.text(), stream.remotePeer())) {
            receive(stream);
            return true;
        }
        CompletableFuture<Stream> forwarder =
                credential.type() == PushMessage.Type.FORWARD_KEY ? forwarders.get(credential.text()) : null;
        if (forwarder == null || !forwarder.complete(stream)) {
            return false;
        }
        stream.write(
                PushMessage.of(PushMessage.Type.ACCEPTED, credential.text()).frame());
        return true;
    }

    private void receive(Stream stream) {
        String forwardKey = PushTickets.newSecret();
        CompletableFuture<Stream> forwarder = new CompletableFuture<>();
        forwarders.put(forwardKey, forwarder);
        Registration retention = network.retain(stream.remotePeer());
        PushReceiver blocks = new PushReceiver(stream, forwardKey, forwarder, dialer, memory, nanoTime, hashes);
        store.apply(stream.remotePeer(), blocks).whenComplete((none, failure) -> {
            forwarders.remove(forwardKey);
            PushMessage result = failure == null
                    ? PushMessage.of(PushMessage.Type.STORED, blocks.blocks())
                    : PushMessage.of(ClusterException.of(failure));
            stream.write(result.frame());
            stream.close();
            retention.close();
        });
    }

    /** Fails the pushes from this node at their next response. Closing the host ends their streams. */
    @Override
    public void close() {
        hashers.close();
        lane.close();
    }
}
