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
package org.pinion.api.common;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;

/**
 * Reads blocks from the local blockstore, or else from the network. While blocks are read in depth-first order, the next
 * ones are prefetched; {@link #close} cancels those fetches. A block that the origin's denylist blocks fails with
 * status 410. For one thread.
 */
public final class BlockFetcher implements BlockSource, AutoCloseable {
    private static final int MAX_UPCOMING = 20_000;
    private static final byte DAG_PB_DATA_TAG = 0x0a;
    private static final int USUAL_BLOCK_BYTES = 256 << 10;

    /** A reader that gets through this many blocks after a {@link #trim} is fast enough for prefetching. */
    private static final int READS_AFTER_TRIM = 8;

    private final BlockOrigin origin;
    private final RequestDeadline deadline;
    private final boolean offline;
    private final Denylist denylist;
    private final Map<Cid, Prefetch> ahead = new LinkedHashMap<>();
    private Deque<Cid> upcoming = new ArrayDeque<>();
    private Set<Cid> expected = new HashSet<>();

    /** Until a block was missing, looking ahead would only cost a lookup for each of the next blocks. */
    private boolean missed;

    private int readsUntilPrefetch;
    private int largestBytes = USUAL_BLOCK_BYTES;

    private record Prefetch(CompletableFuture<byte[]> data, Reservation memory) {
        void cancel() {
            data.cancel(false);
            memory.close();
        }
    }

    /** With {@code offline}, a block that is not stored locally is a {@link KuboApiException}. */
    public BlockFetcher(EmbeddedNode node, RequestDeadline deadline, boolean offline) {
        this(new NodeOrigin(node), deadline, offline);
    }

    /** Reads from another origin than the embedded node. */
    public BlockFetcher(BlockOrigin origin, RequestDeadline deadline) {
        this(origin, deadline, false);
    }

    /** With {@code offline}, a block that is not local to the origin is a {@link KuboApiException}. */
    public BlockFetcher(BlockOrigin origin, RequestDeadline deadline, boolean offline) {
        this(origin, deadline, offline, origin.denylist());
    }

    private BlockFetcher(BlockOrigin origin, RequestDeadline deadline, boolean offline, Denylist denylist) {
        this.denylist = denylist;
        this.origin = origin;
        this.deadline = deadline;
        this.offline = offline;
    }

    /** Reads stored blocks even if they are blocked, for a walk of pins that sends no content. */
    public static BlockFetcher ofPins(EmbeddedNode node, RequestDeadline deadline) {
        return new BlockFetcher(new NodeOrigin(node), deadline, true, Denylist.NONE);
    }

    @Override
    public byte[] get(Cid cid) throws IOException {
        return read(cid, true);
    }

    /** Reads a block whose children will not be read, so that its siblings are prefetched instead of them. */
    public byte[] getWithoutChildren(Cid cid) {
        return read(cid, false);
    }

    private byte[] read(Cid cid, boolean withChildren) {
        deadline.step();
        // Every walk reads its blocks here, so it stops when its client disconnects, even while it writes nothing.
        deadline.left();
        denylist.check(cid);
        if (cid.multihash().code() == Multihash.IDENTITY) {
            return cid.multihash().digest();
        }
        boolean inOrder = expected.contains(cid);
        if (inOrder) {
            skipTo(cid);
        }
        byte[] data = origin.readLocal(cid);
        if (data == null) {
            missed = true;
            data = fetch(cid);
        }
        cancelPrefetch(cid);
        largestBytes = Math.max(largestBytes, data.length);
        readsUntilPrefetch = Math.max(0, readsUntilPrefetch - 1);
        if (!offline) {
            if (withChildren) {
                expect(cid, data);
            }
            if (inOrder && missed && readsUntilPrefetch == 0) {
                fetchAhead();
            }
        }
        return data;
    }

    private byte[] fetch(Cid cid) {
        if (offline) {
            throw KuboApiException.notLocal(cid);
        }
        Prefetch started = ahead.get(cid);
        CompletableFuture<byte[]> wanted = started == null ? origin.fetch(cid) : started.data();
        deadline.beginBlockWait();
        try {
            return origin.await(cid, wanted, deadline);
        } finally {
            deadline.endBlockWait();
            cancelPrefetch(cid);
        }
    }

    private void cancelPrefetch(Cid cid) {
        Prefetch unneeded = ahead.remove(cid);
        if (unneeded != null) {
            unneeded.cancel();
        }
    }

    private void skipTo(Cid cid) {
        for (Cid next = upcoming.poll(); next != null; next = upcoming.poll()) {
            expected.remove(next);
            if (next.equals(cid)) {
                return;
            }
            cancelPrefetch(next);
        }
    }

    private void expect(Cid cid, byte[] data) {
        if ((cid.codec() == Cid.DAG_PB && isDagPbLeaf(data)) || cid.codec() == Cid.RAW) {
            return;
        }
        List<Cid> links;
        try {
            links = DagLinks.of(cid, data);
        } catch (IllegalArgumentException other) {
            return; // the caller reports the malformed block when it decodes it
        }
        if (upcoming.size() + links.size() > MAX_UPCOMING) {
            return;
        }
        for (int i = links.size() - 1; i >= 0; i--) {
            if (expected.add(links.get(i))) {
                upcoming.addFirst(links.get(i));
            }
        }
    }

    /** Canonical dag-pb has its links before its data, so this needs no decoding, which would copy the block. */
    static boolean isDagPbLeaf(byte[] data) {
        return data.length > 0 && data[0] == DAG_PB_DATA_TAG;
    }

    private void fetchAhead() {
        List.copyOf(ahead.keySet()).stream()
                .filter(cid -> Objects.requireNonNull(ahead.get(cid)).data().isCompletedExceptionally())
                .forEach(this::cancelPrefetch);
        int limit = origin.maxPrefetches();
        int looked = 0;
        for (Cid next : upcoming) {
            if (ahead.size() >= limit || looked++ >= limit) {
                return;
            }
            if (!ahead.containsKey(next) && !origin.isLocal(next) && !denylist.blocks(next)) {
                Reservation memory = deadline.memory()
                        .tryReserve(MemoryUse.PREFETCH, "", largestBytes)
                        .orElse(null);
                if (memory == null) {
                    return;
                }
                prefetch(next, memory);
            }
        }
    }

    private void prefetch(Cid cid, Reservation memory) {
        try {
            ahead.put(cid, new Prefetch(origin.fetch(cid), memory));
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
    }

    /** Drops the prefetched blocks and the links to follow, because the reader is slow or will begin again. */
    public void trim() {
        close();
        upcoming = new ArrayDeque<>(0);
        expected = new HashSet<>();
        readsUntilPrefetch = READS_AFTER_TRIM;
    }

    @Override
    public void close() {
        ahead.values().forEach(Prefetch::cancel);
        ahead.clear();
    }

    private record NodeOrigin(EmbeddedNode node) implements BlockOrigin {
        @Override
        public byte @Nullable [] readLocal(Cid cid) {
            return node.blocks().get(cid);
        }

        @Override
        public boolean isLocal(Cid cid) {
            return node.blocks().contains(cid);
        }

        @Override
        public CompletableFuture<byte[]> fetch(Cid cid) {
            return node.fetching().getBlock(cid);
        }

        @Override
        public Denylist denylist() {
            return node.denylist();
        }
    }
}
