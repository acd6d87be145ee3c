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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.ExchangeBlockstore;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.bitswap.BitswapMessage.Want;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.exec.Workers;

/** Answers all peers, within the memory budget. Any thread. */
final class Responders {
    private static final Duration NO_PROGRESS = Duration.ofSeconds(60);

    final Host host;
    final ExchangeBlockstore blocks;
    final ExchangeSettings settings;
    private final Workers workers;
    final Counters counters;
    private final LongSupplier nanos;
    private final Map<PeerId, Responder> responders = new ConcurrentHashMap<>();
    private final MemoryBudget memory;
    private final ActiveTransfers uploads;
    private volatile boolean closed;

    Responders(Host host, ExchangeBlockstore blocks, ExchangeSettings settings, Workers workers, Parts parts) {
        this.host = host;
        this.blocks = blocks;
        this.settings = settings;
        this.workers = workers;
        this.counters = parts.counters();
        this.nanos = parts.nanos();
        this.memory = parts.memory();
        this.uploads = new ActiveTransfers(host, nanos);
    }

    /** Counters, clock and memory. */
    record Parts(Counters counters, LongSupplier nanos, MemoryBudget memory) {}

    /** A peer changed its want list. */
    void receive(PeerId peer, List<Want> wants, boolean full) {
        if (closed || (wants.isEmpty() && !full)) {
            return;
        }
        Responder responder = responders.computeIfAbsent(peer, p -> new Responder(p, this));
        responder.ledger().receive(wants, full);
        responder.kick();
    }

    /** A block is here now: those who wait for it get it. */
    void available(Cid cid) {
        if (responders.isEmpty()) {
            return;
        }
        Cid other = otherVersion(cid);
        for (Responder responder : responders.values()) {
            if (responder.ledger().available(cid) | responder.ledger().available(other)) {
                responder.kick();
            }
        }
    }

    /** A block may be wanted under its CID of the other version. */
    private static Cid otherVersion(Cid cid) {
        Multihash hash = cid.multihash();
        if (cid.version() == 0) {
            return cid.toV1();
        }
        boolean asV0 = cid.codec() == Cid.DAG_PB && hash.code() == Multihash.SHA2_256 && hash.digestSize() == 32;
        return asV0 ? Cid.v0(hash) : cid;
    }

    void remove(PeerId peer) {
        Responder responder = responders.remove(peer);
        if (responder != null) {
            responder.close();
        }
    }

    /**
     * Gives up peers that take nothing, and forgets those that are not connected any more.
     *
     * @param connections who is connected; looked at after the peers, so that nobody who comes meanwhile is forgotten
     */
    void tick(Supplier<Set<PeerId>> connections) {
        uploads.expire();
        Map<PeerId, Responder> before = Map.copyOf(responders);
        Set<PeerId> connected = connections.get();
        before.forEach((peer, responder) -> {
            if (connected.contains(peer)) {
                responder.checkProgress(nanoTime(), NO_PROGRESS.toNanos());
                responder.kick(); // in case that there was no worker for it
            } else if (responders.remove(peer, responder)) {
                responder.close();
            }
        });
    }

    void close() {
        closed = true;
        uploads.close();
        responders.keySet().forEach(this::remove);
    }

    // ---- for the single responders ----

    /** The wait is longer than peers that take nothing can keep the memory. */
    CompletableFuture<Reservation> reserve(String owner, long bytes) {
        return memory.reserve(MemoryUse.BITSWAP_SEND, owner, bytes, NO_PROGRESS.multipliedBy(2));
    }

    void uploading(PeerId peer) {
        uploads.touch(peer);
    }

    /** Lets a worker run a task; false if too many wait: the next tick tries again. */
    boolean begin(Runnable task) {
        try {
            workers.execute(task);
            return true;
        } catch (RejectedExecutionException busy) {
            return false;
        }
    }

    long nanoTime() {
        return nanos.getAsLong();
    }
}
