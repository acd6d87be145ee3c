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
package org.pinion.libp2p.bitswap;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.PeerSize;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.ExchangeBlockstore;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.ExchangeStats;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.RestrictedExchange;
import org.pinion.libp2p.bitswap.BitswapMessage.Block;
import org.pinion.libp2p.bitswap.BitswapMessage.Presence;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bitswap on a host. Wants belong to the lane; messages are checked where they come in, large ones by workers,
 * which make the answers too.
 */
final class Bitswap implements BlockExchange, RestrictedExchange {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.bitswap");
    private static final Duration TICK = Duration.ofSeconds(1);
    /** A peer that does not say by then what it speaks is asked for blocks all the same. */
    private static final Duration UNIDENTIFIED = Duration.ofSeconds(3);

    private static final int MAX_WORK_QUEUED = 65_536;
    /** Answers of peers that wait for the lane; their bytes are bounded by the inbox. */
    private static final int MAX_QUEUED = 8192;

    private final Host host;
    private final ExchangeBlockstore blocks;
    private final ExchangeSettings settings;
    private final LongSupplier nanos;
    private final Counters counters = new Counters();
    private final Lane lane;
    private final Workers workers;
    private final Inbox inbox;
    private final Responders responders;
    private final ActiveTransfers downloads;

    // owned by the lane
    private final WantTable table = new WantTable();
    private final Waiters waiters = new Waiters();
    private final Partners partners;

    /** Blocks that are wanted now; for other threads. */
    private final Set<Multihash> wanted = ConcurrentHashMap.newKeySet();

    private final AtomicInteger callers = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private @Nullable Registration registration;

    /** A block whose hash was computed. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Checked(Multihash hash, byte[] data) {}

    Bitswap(Host host, ExchangeBlockstore blocks, ExchangeSettings settings, Executors executors) {
        this.host = host;
        this.blocks = blocks;
        this.settings = settings;
        this.nanos = executors::nanoTime;
        String id = host.id().toString();
        String name = "libp2p.bitswap." + id.substring(Math.max(0, id.length() - 6));
        this.lane = executors.lane(name, MAX_QUEUED);
        this.workers = executors.workers(name + ".workers", PeerSize.BITSWAP_WORKERS.value(), MAX_WORK_QUEUED);
        this.partners = new Partners(host, lane, table, nanos);
        this.downloads = new ActiveTransfers(host, nanos);
        this.inbox = new Inbox(settings, workers, new Messages(), nanos, executors.memory());
        this.responders = new Responders(
                host, blocks, settings, workers, new Responders.Parts(counters, nanos, executors.memory()));
    }

    /** Serves the protocols and takes up the connected peers. */
    void start() {
        int served = 0;
        try {
            for (String protocol : Dialect.PROTOCOLS) {
                host.handle(protocol, inbox::accept);
                served++;
            }
        } catch (IllegalStateException e) {
            Dialect.PROTOCOLS.subList(0, served).forEach(host::unhandle);
            lane.close();
            workers.close();
            throw e;
        }
        registration = host.listen(new Watcher());
        lane.executeAlways(() -> host.connections().forEach(connection -> {
            PeerId peer = connection.remotePeer();
            partners.identified(peer, host.peerstore().protocols(peer));
        }));
        lane.schedule(TICK, this::tick);
    }

    /** Turns events of the host into tasks of the lane. */
    private final class Watcher implements HostListener {
        @Override
        public void peerIdentified(PeerInfo info) {
            lane.executeAlways(() -> partners.identified(info.id(), info.protocols()));
        }

        @Override
        public void peerConnected(PeerId peer) {
            lane.schedule(UNIDENTIFIED, () -> {
                boolean silent = host.peerstore().protocols(peer).isEmpty();
                if (silent && connected().contains(peer)) {
                    partners.identified(peer, Set.copyOf(Dialect.PROTOCOLS));
                }
            });
        }

        @Override
        public void peerDisconnected(PeerId peer) {
            responders.remove(peer);
            lane.executeAlways(() -> partners.disconnected(peer));
        }
    }

    // ---- for users, any thread ----

    @Override
    public CompletableFuture<byte[]> get(Cid cid, Duration timeout) {
        return fetch(cid, timeout, () -> table.add(cid, now()));
    }

    @Override
    public CompletableFuture<byte[]> get(Cid cid, Duration timeout, PeerId likely) {
        return fetch(cid, timeout, () -> table.add(cid, likely, now()));
    }

    @Override
    public CompletableFuture<byte[]> getFrom(Cid cid, Duration timeout, Predicate<PeerId> sources) {
        return fetch(cid, timeout, () -> table.add(cid, null, sources, now()));
    }

    private CompletableFuture<byte[]> fetch(Cid cid, Duration timeout, Runnable addToTable) {
        Multihash hash = cid.multihash();
        if (hash.code() == Multihash.IDENTITY) {
            return CompletableFuture.completedFuture(hash.digest());
        }
        if (callers.incrementAndGet() > settings.maxWants()) {
            callers.decrementAndGet();
            return CompletableFuture.failedFuture(new NetworkException(
                    Reason.LIMIT, "block " + cid + " cannot be wanted, limit " + settings.maxWants() + " at once"));
        }
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        result.whenComplete((data, error) -> {
            callers.decrementAndGet();
            if (error != null) {
                lane.executeAlways(() -> withdraw(hash, result));
            }
        });
        wanted.add(hash);
        if (!lane.executeAlways(() -> want(cid, timeout, addToTable, result))) {
            result.completeExceptionally(NetworkErrors.closed(cid.toString()));
        }
        return result;
    }

    @Override
    public Registration prefer(PeerId peer) {
        return partners.prefer(peer);
    }

    @Override
    public boolean isWanted(Cid cid) {
        return wanted.contains(cid.multihash());
    }

    @Override
    public void haveNewBlock(Cid cid) {
        responders.available(cid);
        Multihash hash = cid.multihash();
        if (wanted.contains(hash)) {
            lookHere(cid);
        }
    }

    /** Completes a want from the own store. */
    private void lookHere(Cid cid) {
        Multihash hash = cid.multihash();
        try {
            workers.execute(() -> {
                try {
                    Optional<byte[]> data = blocks.get(cid);
                    data.ifPresent(found -> lane.executeAlways(() -> foundHere(hash, found)));
                } catch (IOException e) {
                    LOG.warn("block {} that was just stored could not be read: {}", cid, e.toString());
                }
            });
        } catch (RejectedExecutionException busy) {
            lane.schedule(TICK, () -> {
                if (wanted.contains(hash)) {
                    lookHere(cid);
                }
            });
        }
    }

    @Override
    public ExchangeStats stats() {
        return counters.stats(wanted.size(), partners.count());
    }

    // ---- wants, inside the lane ----

    private void want(Cid cid, Duration timeout, Runnable addToTable, CompletableFuture<byte[]> result) {
        Multihash hash = cid.multihash();
        if (closed.get()) {
            result.completeExceptionally(NetworkErrors.closed(cid.toString()));
            return;
        }
        if (result.isDone()) {
            forgetUnwanted(hash);
            return;
        }
        Cancellable timer = lane.schedule(
                timeout,
                () -> result.completeExceptionally(new NetworkException(
                        Reason.TIMEOUT,
                        "block " + cid + " did not come within " + timeout + " from " + partners.count()
                                + " connected peers")));
        waiters.add(hash, new Waiters.Waiter(result, timer));
        wanted.add(hash);
        addToTable.run();
        partners.flushSoon();
    }

    private void withdraw(Multihash hash, CompletableFuture<byte[]> result) {
        if (waiters.remove(hash, result)) {
            table.cancel(hash, now());
            partners.flushSoon();
        }
        forgetUnwanted(hash);
    }

    private void forgetUnwanted(Multihash hash) {
        if (!table.wants(hash)) {
            wanted.remove(hash);
        }
    }

    private void foundHere(Multihash hash, byte[] data) {
        table.cancel(hash, now());
        complete(hash, data);
        partners.flushSoon();
    }

    private void complete(Multihash hash, byte[] data) {
        wanted.remove(hash);
        waiters.take(hash).forEach(result -> result.complete(data));
    }

    // ---- messages ----

    /** Works off what peers send. */
    private final class Messages implements Inbox.Handler {
        @Override
        public CompletableFuture<Void> received(PeerId from, byte[] bytes) {
            BitswapMessage message = BitswapCodec.decode(bytes, settings.maxBlockBytes());
            responders.receive(from, message.wants(), message.full());
            if (message.blocks().isEmpty() && message.presences().isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            List<Checked> checked = new ArrayList<>(message.blocks().size());
            try {
                for (Block block : message.blocks()) {
                    checked.add(new Checked(block.prefix().hash(block.data()), block.data()));
                }
            } catch (IllegalArgumentException e) {
                throw ProtocolException.resetStream("unusable block: " + e.getMessage());
            }
            CompletableFuture<Void> taken = new CompletableFuture<>();
            lane.execute(() -> {
                try {
                    onAnswers(from, checked, message.presences());
                } finally {
                    taken.complete(null);
                }
            });
            return taken;
        }

        @Override
        public void violated(PeerId from, String what) {
            lane.executeAlways(() -> partners.violated(from, what));
        }
    }

    private void onAnswers(PeerId from, List<Checked> received, List<Presence> presences) {
        for (Checked block : received) {
            int bytes = block.data().length;
            boolean isWanted = table.onBlock(from, block.hash(), now());
            partners.delivered(from, bytes, isWanted || table.wasAskedFor(from, block.hash()));
            if (isWanted) {
                downloads.touch(from);
                counters.blocksReceived.increment();
                counters.bytesReceived.add(bytes);
                complete(block.hash(), block.data());
            } else {
                counters.duplicateBlocks.increment();
            }
        }
        for (Presence presence : presences) {
            Multihash hash = presence.cid().multihash();
            if (presence.have()) {
                table.onHave(from, hash, now());
                if (table.wants(hash)) {
                    downloads.touch(from);
                }
            } else {
                table.onDontHave(from, hash, now());
            }
        }
        partners.flushSoon();
    }

    private void tick() {
        try {
            long now = now();
            inbox.tick(now);
            inbox.active(now, TICK).forEach(peer -> table.heard(peer, now));
            table.tick(now);
            responders.tick(this::connected);
            partners.tick(now);
            downloads.expire();
        } finally {
            lane.schedule(TICK, this::tick);
        }
    }

    private Set<PeerId> connected() {
        Set<PeerId> connected = new HashSet<>();
        host.connections().forEach(connection -> connected.add(connection.remotePeer()));
        return connected;
    }

    private long now() {
        return nanos.getAsLong();
    }

    // ---- end ----

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        Dialect.PROTOCOLS.forEach(host::unhandle);
        if (registration != null) {
            registration.close();
        }
        responders.close();
        downloads.close();
        inbox.close();
        lane.executeAlways(() -> {
            partners.close();
            for (Multihash hash : waiters.hashes()) {
                waiters.take(hash)
                        .forEach(result -> result.completeExceptionally(NetworkErrors.closed("block " + hash)));
            }
            wanted.clear();
        });
        workers.close();
        lane.close();
    }
}
