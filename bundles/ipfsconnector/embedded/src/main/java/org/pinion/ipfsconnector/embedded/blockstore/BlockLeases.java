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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.BlockLeaseProtocol.End;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Stored;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Terms;

/**
 * Protects the blocks that uploads have found here and therefore do not send. Thread-safe; no block is read under its monitor.
 *
 * @spec bundles/adder/README.md "Leases"
 */
public final class BlockLeases {
    static final int MAX_PER_OWNER = 8;
    static final Duration MAX_IDLE = Duration.ofHours(1);

    /** The add takes the blocks that its client has looked up into a lease of its own, so it outlives this limit. */
    private static final Duration MAX_LOOKUP_AGE = Duration.ofDays(1);

    private static final int MAX_LEASES = 256;
    private static final int MAX_IN_MEMORY = 256;

    /** A response ends after that much data, and a larger node counts as absent, which keeps it below the limit of a document. */
    private static final int MAX_NODE_BYTES = 448 << 10;

    /** A response ends after that time, so that a slow disk does not look like a dead peer. */
    private static final long RESPONSE_NANOS = 1_000_000_000;

    private final Blockstore store;
    private final LongSupplier nanoTime;

    /** By owner and ID, the least recently used first. */
    private final Map<List<String>, Lease> leases = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Lease {
        final long instance = UUID.randomUUID().getLeastSignificantBits();
        final String owner;
        final HeldBlocks held;
        final long deadlineNanos;
        final long damageFindings;
        long bytes;
        long usedNanos;

        Lease(String owner, HeldBlocks held, long nowNanos, long damageFindings) {
            this.damageFindings = damageFindings;
            this.owner = owner;
            this.held = held;
            deadlineNanos = nowNanos + (owner.isEmpty() ? BlockLeaseProtocol.MAX_ADD_AGE : MAX_LOOKUP_AGE).toNanos();
        }

        long leftNanos(long now) {
            return Math.min(usedNanos + MAX_IDLE.toNanos() - now, deadlineNanos - now);
        }
    }

    BlockLeases(Blockstore store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
    }

    private static List<String> key(Terms terms) {
        return List.of(terms.owner(), terms.id());
    }

    /** Looks up as many of the blocks as fit into one response. */
    public Retained retain(Retain request, Predicate<Cid> isBlocked, CompleteSubtrees subtrees) {
        Terms terms = request.lease();
        long began = nanoTime.getAsLong();
        List<Stored> results = new ArrayList<>();
        long dataBytes = 0;
        long instance = renew(terms);
        for (Cid cid : request.blocks()) {
            Stored stored = isBlocked.test(cid) ? Stored.ABSENT : find(request, cid, subtrees);
            instance = instance == 0 ? renew(terms) : instance;
            // Without an instance, the add would not notice that the lease was ended just now.
            results.add(instance == 0 && !terms.id().isEmpty() ? Stored.ABSENT : stored);
            dataBytes += stored.data() == null ? 0 : stored.bytes();
            if (dataBytes > MAX_NODE_BYTES || nanoTime.getAsLong() - began > RESPONSE_NANOS) {
                break;
            }
        }
        return new Retained(instance, results);
    }

    /** A lease with a limit has to count each block that it protects. */
    private static boolean isUnlimited(Terms terms) {
        return terms.maxBytes() == Long.MAX_VALUE;
    }

    private Stored find(Retain request, Cid cid, CompleteSubtrees subtrees) {
        Terms terms = request.lease();
        Entry entry = store.entry(cid.multihash());
        if (entry == null || (entry.mayLink(cid) && entry.bytes() > MAX_NODE_BYTES)) {
            return Stored.ABSENT;
        }
        boolean takesSubtrees =
                request.subtrees() && !request.verify() && !terms.id().isEmpty() && isUnlimited(terms);
        if (takesSubtrees && entry.mayLink(cid) && hold(terms, cid, entry.bytes())) {
            long subtreeBytes = subtrees.declaredBytesIfComplete(cid);
            if (subtreeBytes > 0 && store.entry(cid.multihash()) != null) {
                countSubtree(terms, subtreeBytes - entry.bytes());
                return new Stored(entry.bytes(), null, subtreeBytes);
            }
        }
        boolean needsRead = request.verify() || entry.mayLink(cid);
        byte[] data = needsRead ? store.get(cid) : null;
        boolean isHeld = (data != null || !needsRead) && (terms.id().isEmpty() || hold(terms, cid, entry.bytes()));
        // A garbage collection may have removed it before the hold began.
        return isHeld && store.entry(cid.multihash()) != null
                ? new Stored(entry.bytes(), entry.mayLink(cid) ? data : null, 0)
                : Stored.ABSENT;
    }

    private synchronized void countSubtree(Terms terms, long declaredBytes) {
        Lease lease = leases.get(key(terms));
        if (lease != null) {
            // A node can declare any size, and repeated blocks count each time.
            lease.bytes += Math.max(0, Math.min(declaredBytes, store.bytes() - lease.bytes));
        }
    }

    private synchronized boolean hold(Terms terms, Cid cid, int bytes) {
        Lease lease = leases.get(key(terms));
        if (lease == null) {
            if (leases.size() >= MAX_LEASES) {
                return false;
            }
            lease = new Lease(
                    terms.owner(),
                    store.holds().open(),
                    nanoTime.getAsLong(),
                    store.damage().findings());
            if (!isUnlimited(terms)) {
                lease.held.exceptSubtrees();
            }
            leases.put(key(terms), lease);
        }
        lease.usedNanos = nanoTime.getAsLong();
        if (bytes > terms.maxBytes() - lease.bytes) {
            return false;
        }
        if (store.holds().hold(lease.held, cid)) {
            lease.bytes += bytes;
            store.holds().spillAbove(lease.held, MAX_IN_MEMORY);
        }
        if (!terms.owner().isEmpty() && leases.size() > 1) {
            evictOlder(terms);
        }
        return true;
    }

    private void evictOlder(Terms terms) {
        List<Lease> own = new ArrayList<>(leases.values());
        own.removeIf(lease -> !lease.owner.equals(terms.owner()));
        while (own.size() > MAX_PER_OWNER
                || own.stream().mapToLong(lease -> lease.bytes).sum() > terms.maxBytes()) {
            release(own.remove(0));
        }
    }

    private void release(Lease lease) {
        leases.values().remove(lease);
        lease.held.close();
    }

    private synchronized long renew(Terms terms) {
        Lease lease = leases.get(key(terms));
        if (lease == null) {
            return 0;
        }
        lease.usedNanos = nanoTime.getAsLong();
        return lease.instance;
    }

    private synchronized @Nullable Lease remove(Terms terms) {
        return leases.remove(key(terms));
    }

    /** Ends a lease, and passes its blocks on to the pins that the request announces. */
    public void end(End request, CompleteSubtrees subtrees) {
        Lease lease = remove(request.lease());
        try {
            if (request.roots().isEmpty()) {
                return;
            }
            if (lease == null || lease.instance != request.instance()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the IPFS node was restarted during the add, or its lease has expired");
            }
            // A pin releases only the blocks that were held no later than its root.
            request.roots().forEach(root -> store.holds().hold(lease.held, root));
            store.pendingPins().hold(lease.held);
            store.syncUnlogged(lease.held);
            store.datastore().syncLogged(Duration.ZERO);
            BlockWriter.requireAvailable(lease.held, store);
            if (lease.damageFindings != store.damage().findings()) {
                requireComplete(lease.held, subtrees);
            }
        } finally {
            if (lease != null) {
                lease.held.close();
            }
        }
    }

    private void requireComplete(HeldBlocks held, CompleteSubtrees subtrees) {
        held.forEach(
                store.datastore(),
                some -> some.stream().filter(subtrees::isIncomplete).findAny().ifPresent(root -> {
                    throw new ClusterException(
                            ErrorCode.STORAGE,
                            "a block below " + root + " was found damaged during the add; add the content again");
                }));
    }

    /** Ends the leases that are too old or have been idle for too long, and returns whether others remain. */
    public synchronized boolean expire() {
        for (Lease lease : List.copyOf(leases.values())) {
            if (lease.leftNanos(nanoTime.getAsLong()) < 0) {
                release(lease);
            }
        }
        return !leases.isEmpty();
    }

    /** Ends all leases, and returns their number. An add that relies on one fails at its commit. */
    public synchronized int endAll() {
        int count = leases.size();
        List.copyOf(leases.values()).forEach(this::release);
        return count;
    }

    /** Passes the size of each lease in bytes to a visitor, and returns the time until the last one expires unless it is used. */
    public synchronized Duration measure(LongConsumer visitor) {
        long now = nanoTime.getAsLong();
        leases.values().forEach(lease -> visitor.accept(lease.bytes));
        return Duration.ofNanos(leases.values().stream()
                .mapToLong(lease -> lease.leftNanos(now))
                .max()
                .orElse(0));
    }
}
