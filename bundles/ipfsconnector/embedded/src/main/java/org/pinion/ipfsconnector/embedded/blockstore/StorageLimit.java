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

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoStat;
import org.pinion.spi.health.Problem;

/** Enforces {@code storage_max}, asks for free space when a write does not fit, and reports a full store. Thread-safe. */
public final class StorageLimit {
    private static final String SETTING = "ipfs_connector.embedded.storage_max";
    /** The start of every refusal for lack of space, also of the datastore's. */
    private static final String DISK_FULL = "disk full";
    /** Concurrent writers may take the space that was freed for a write. */
    private static final int MAX_ATTEMPTS = 8;
    /** The datastore needs more than the bytes of the blocks. */
    private static final long DISK_OVERHEAD_BYTES = 1 << 20;

    private static final long USUAL_WRITE_BYTES = 1 << 20;

    private final long maxBytes;
    private final InstantSource clock;
    private final SpaceReclaimer reclaimer;
    private @Nullable Refusal refusal;
    private volatile @Nullable Capacity lastCapacity;

    /** Measuring asks every disk, so pins below the high-water mark share one measurement a second. */
    private record Capacity(long bytes, long second) {}

    /** The first write that was refused. The node counts as full until a write of that size would fit. */
    private record Refusal(long wanted, Instant since) {}

    /** A limit at which no space is freed. */
    public StorageLimit(long maxBytes, InstantSource clock) {
        this(maxBytes, clock, SpaceReclaimer.NONE);
    }

    public StorageLimit(long maxBytes, InstantSource clock, SpaceReclaimer reclaimer) {
        this.maxBytes = maxBytes;
        this.clock = clock;
        this.reclaimer = reclaimer;
    }

    SpaceReclaimer reclaimer() {
        return reclaimer;
    }

    /** Runs a write, and repeats it if it was refused for lack of space and that space has been freed since. */
    void retryingWhenFull(Blockstore store, Iterable<Block> blocks, boolean isForRepair, Runnable write) {
        for (int attempt = 1; ; attempt++) {
            try {
                write.run();
                if (attempt > 1) {
                    accepted();
                }
                return;
            } catch (ClusterException refused) {
                if (!isFull(refused)) {
                    throw refused;
                }
                if (attempt == MAX_ATTEMPTS || !awaitSpace(store, blocks, isForRepair)) {
                    throw new ClusterException(ErrorCode.STORAGE, withAdvice(refused.getMessage()), refused);
                }
            }
        }
    }

    /** Appends to a message about a lack of space how much the trash holds. */
    public String withAdvice(String message) {
        return reclaimer.withAdvice(message);
    }

    /** Whether a write has failed for lack of space. */
    public static boolean isFull(ClusterException failure) {
        return failure.code() == ErrorCode.STORAGE
                && String.valueOf(failure.getMessage()).startsWith(DISK_FULL);
    }

    /** The bytes that a store may have with a high-water mark of that percentage; 0 stands for no mark. */
    public static long mark(long capacity, int percent) {
        return percent == 0 ? capacity : capacity / 100 * percent;
    }

    /** Whether that many more bytes stay below the high-water mark, and below the watermark of the garbage collection. */
    public boolean hasSpare(Blockstore store, long bytes, int percent) {
        long capacity = recentCapacity(store);
        long stored = store.bytes();
        return bytes <= mark(capacity, percent) - stored
                && reclaimer.allowsCaching(new RepoStat(stored + bytes, capacity));
    }

    private long recentCapacity(Blockstore store) {
        long second = clock.instant().getEpochSecond();
        Capacity last = lastCapacity;
        if (last == null || last.second() != second) {
            last = new Capacity(store.stat().storageMaxBytes(), second);
            lastCapacity = last;
        }
        return last.bytes();
    }

    /** Waits a bounded time until that many bytes are free or all garbage is collected. No trash is released for it. */
    public void collectGarbageFor(long bytes) {
        reclaimer.awaitSpace(bytes, false);
    }

    /** As {@link #collectGarbageFor}, but the oldest trash gives way if the garbage is not enough. Returns whether the bytes are free. */
    public boolean displaceTrashFor(long bytes) {
        return reclaimer.awaitSpace(bytes, true);
    }

    /** Records that a pin of that size was refused, and names the limit that it would exceed. */
    public String refusePin(Blockstore store, long bytes, int percent) {
        // One large pin does not make the node full.
        long firstWrite = Math.min(bytes, USUAL_WRITE_BYTES);
        if (percent == 0 && store.bytes() + firstWrite > maxBytes) {
            refused(firstWrite);
        }
        long capacity = store.stat().storageMaxBytes();
        return (capacity < maxBytes ? "the disks hold " + capacity + " bytes" : SETTING + " is " + maxBytes)
                + (percent == 0
                        ? ""
                        : ", and a pin on every peer may not go above the high-water mark of " + percent
                                + "% (maintenance.sizes.high_water_percent)");
    }

    /** Returns when the blocks fit below that share of the capacity, and throws if no such space can be freed. */
    void awaitSpaceBelow(Blockstore store, Iterable<Block> blocks, int percent) {
        long all = 0;
        for (Block block : blocks) {
            all += block.data().length;
        }
        if (store.bytes() + all <= mark(recentCapacity(store), percent)) {
            return;
        }
        RepoStat stat = store.stat();
        long mark = mark(stat.storageMaxBytes(), percent);
        long wanted = missingBytes(store, blocks);
        if (wanted == 0 || stat.repoBytes() + wanted <= mark) {
            return;
        }
        if (wanted > mark || !reclaimer.awaitSpace(wanted + stat.storageMaxBytes() - mark, false)) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    withAdvice(DISK_FULL + ": the IPFS node would have " + (store.bytes() + wanted) + " of its "
                            + stat.storageMaxBytes() + " bytes, which is above the high-water mark of " + percent
                            + "% (maintenance.sizes.high_water_percent); unpin content, add a disk or raise "
                            + SETTING));
        }
    }

    private boolean awaitSpace(Blockstore store, Iterable<Block> blocks, boolean isForRepair) {
        long wanted = missingBytes(store, blocks);
        // nothing is given up for a write that would not even fit into an empty store
        return wanted <= maxBytes && reclaimer.awaitSpace(wanted, isForRepair);
    }

    private static long missingBytes(Blockstore store, Iterable<Block> blocks) {
        Set<Multihash> distinct = new HashSet<>();
        long wanted = 0;
        for (Block block : blocks) {
            if (distinct.add(block.cid().multihash()) && !store.contains(block.cid())) {
                wanted += block.data().length;
            }
        }
        return wanted;
    }

    /** See {@link Blockstore#shortfall}; {@code available} is the free space of the disk. */
    long shortfall(long stored, long available, long wanted) {
        return Math.max(stored + wanted - maxBytes, wanted + DISK_OVERHEAD_BYTES - available);
    }

    /**
     * Throws if a block may not be stored.
     *
     * @param stored the bytes of the blocks that are already stored
     * @param more the bytes of the current batch, including this block
     */
    void check(Block block, long stored, long more) {
        int bytes = block.data().length;
        if (bytes > Blockstore.MAX_BLOCK_BYTES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "block " + block.cid() + " has " + bytes + " bytes, the limit is " + Blockstore.MAX_BLOCK_BYTES);
        }
        if (stored + more > maxBytes) {
            refused(more);
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "disk full: with block " + block.cid() + " the IPFS node would have " + (stored + more) + " bytes, "
                            + SETTING + " is " + maxBytes
                            + "; raise it, or unpin content and run a garbage collection");
        }
    }

    private synchronized void refused(long wanted) {
        if (refusal == null) {
            refusal = new Refusal(wanted, clock.instant());
        }
    }

    private synchronized void accepted() {
        refusal = null;
    }

    /** The problem to report when the blocks have the given total size. */
    synchronized List<Problem> problems(long bytes) {
        Refusal first = refusal;
        if (first == null || bytes + first.wanted() <= maxBytes) {
            refusal = null;
            return List.of();
        }
        return List.of(new Problem(
                "ipfs-full",
                withAdvice("disk full: the blocks of the IPFS node have " + bytes + " bytes, " + SETTING + " is "
                        + maxBytes + "; new content is refused: raise it, or unpin some and run \"ipfs gc\""),
                first.since()));
    }

    /**
     * Returns the size of the repository and its effective limit.
     *
     * @param bytes the size of all blocks
     * @param available the free space of the disk, in bytes
     * @param remaining see {@link DiskFaults#remainingCapacityBytes}
     */
    RepoStat stat(long bytes, long available, long remaining) {
        long limit = Math.min(maxBytes, Math.max(bytes, remaining));
        return new RepoStat(bytes, available < limit - bytes ? bytes + available : limit);
    }
}
