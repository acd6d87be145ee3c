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
package org.pinion.pintracker.common.share;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.internal.FollowerShare;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;

/**
 * Keeps a follower's pins within its share. It raises the highest held rank while there is capacity, and lowers it when
 * the share is exceeded. The weight of each pin, its size or 1, is stored by rank. Owned by the tracker's lane.
 */
public final class ShareLimiter {
    private static final Column<Map.Entry<Long, Cid>, Long> WEIGHTS = Column.derived(
            Space.TRACKER,
            "s",
            ColumnCodec.pair(ColumnCodec.LONG.describedAs("u64 rank"), ColumnCodec.CID),
            ColumnCodec.LONG.describedAs("u64 bytes, or 1"),
            "what each pin counts as in a follower's share");

    private static final SingleRow<byte[]> HIGHEST = SingleRow.derived(
            Space.TRACKER,
            "s",
            ColumnCodec.BYTES.describedAs("b for bytes or p for pins, u64 rank"),
            "the highest rank that the follower holds");

    /** The number of pins that are taken before any weights are known. */
    private static final long FIRST = 64;

    private static final int AT_ONCE = 64;
    /** The share grows only while less than this fraction is used, and then aims at {@link #AIM}. */
    private static final double FULL = 0.9;

    private static final double AIM = 0.95;
    private static final double MOST_AT_ONCE = 2;
    private static final double RANKS = 0x1p64;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Dependencies dependencies;
    private FollowerShare share = FollowerShare.ALL;
    private @Nullable Datastore known;
    private long held;
    private boolean adjustScheduled;
    /** Whether the pins that were held before the share was set are still being weighed. */
    private boolean weighing;

    /**
     * The collaborators of the limiter.
     *
     * @param log the tracker's logger
     * @param lane the tracker's lane
     * @param assignment receives the highest rank to hold
     * @param pinned lists the CIDs that this peer has pinned after a CID, or all if it is null
     * @param store stores the weights
     * @param blocks the blocks of the IPFS node, for the size of pins
     * @param pins the size of the pin set
     * @param isIdle whether no pin is queued
     * @param changed called when the set of pins to hold has changed
     */
    public record Dependencies(
            Logger log,
            Lane lane,
            PinAssignment assignment,
            Function<@Nullable Cid, Cursor<Cid>> pinned,

            Part<Datastore> store,
            Part<IpfsBlocks> blocks,
            LongSupplier pins,
            BooleanSupplier isIdle,
            Runnable changed) {}

    public ShareLimiter(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    /** Applies a changed share or a replaced datastore. */
    public void use(FollowerShare wanted, @Nullable Datastore store) {
        if (store == null || wanted.equals(share) && store.equals(known)) {
            return;
        }
        boolean began = share.isAll() || !store.equals(known);
        share = wanted;
        known = store;
        weighing = false;
        byte[] before = HIGHEST.get(store);
        byte[] highest = before != null && before[0] == unit() ? before : null;
        if (highest == null && before != null) {
            forget(store);
        }
        if (wanted.isAll()) {
            take(PinAssignment.ALL);
        } else if (highest == null && !dependencies.pinned.apply(null).take(1).isEmpty()) {
            weighing = true;
            weighAfter(null);
        } else if (highest == null) {
            take(first());
        } else if (began) {
            held = sum(store);
            take(ByteBuffer.wrap(highest).getLong(1));
        }
        scheduleAdjust();
    }

    private byte unit() {
        return (byte) (share.isAll() ? 0 : share.isInBytes() ? 'b' : 'p');
    }

    /** Weighs the existing pins in batches. */
    private void weighAfter(@Nullable Cid after) {
        FollowerShare weighed = share;
        List<Cid> some = dependencies.pinned.apply(after).take(AT_ONCE);
        CompletableFuture.allOf(some.stream()
                        .map(cid -> weigh(cid).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> dependencies.lane.executeAlways(() -> {
                    if (!weighed.equals(share) || !weighing) {
                        return;
                    }
                    if (!some.isEmpty()) {
                        weighAfter(some.get(some.size() - 1));
                        return;
                    }
                    weighing = false;
                    keep(dependencies.assignment.highest());
                    scheduleAdjust();
                }));
    }

    private long first() {
        return share.most() == 0 ? 0 : rank(FIRST / Math.max(1.0, dependencies.pins.getAsLong()));
    }

    /** Returns the rank below which the given fraction of all pins lies. */
    private static long rank(double part) {
        if (part >= 1) {
            return PinAssignment.ALL;
        }
        double rank = part * RANKS;
        return rank < 0x1p63 ? (long) rank : (long) (rank - 0x1p63) + Long.MIN_VALUE;
    }

    private static double part(long rank) {
        return ((rank >>> 1) * 2.0 + (rank & 1)) / RANKS;
    }

    /** Updates the weight of a pin whose status changed. */
    public void changed(Cid cid, TrackerStatus status) {
        if (share.isAll()) {
            return;
        }
        if (status == TrackerStatus.PINNED) {
            weigh(cid);
        } else if (status == TrackerStatus.REMOTE || status == TrackerStatus.UNPINNED) {
            count(cid, 0);
        }
    }

    private CompletionStage<?> weigh(Cid cid) {
        if (!share.isInBytes()) {
            count(cid, 1);
            return CompletableFuture.completedFuture(null);
        }
        byte unit = unit();
        return dependencies
                .blocks
                .call(blocks -> blocks.getBlock(cid))
                .thenApply(block -> size(cid, block))
                .exceptionally(unread -> {
                    dependencies.log.debug("the size of {} is not known: {}", cid, unread.getMessage());
                    return 1L;
                })
                .thenAccept(size -> dependencies.lane.executeAlways(() -> {
                    if (unit == unit()) {
                        count(cid, size);
                    }
                }));
    }

    /** Returns the DAG size that a root block declares, at least 1. */
    public static long size(Cid cid, byte[] root) {
        long size = Math.max(1, root.length);
        if (cid.codec() == Cid.DAG_PB) {
            try {
                for (PbLink link : DagPb.decode(root).links()) {
                    size = Math.addExact(size, Math.max(0, link.tsize()));
                }
            } catch (IllegalArgumentException | ArithmeticException notWhatItSays) {
                return Math.max(1, root.length);
            }
        }
        return size;
    }

    /**
     * Records the weight of a pin, or 0 if it is no longer held. If the write fails, it counts until the next start.
     */
    private void count(Cid cid, long weight) {
        Datastore store = dependencies.store.now();
        if (store == null) {
            return;
        }
        try {
            held += change(store, cid, weight);
        } catch (ClusterException e) {
            held += weight;
            dependencies.log.debug("the weight of {} in the share cannot be stored: {}", cid, e.getMessage());
        }
        scheduleAdjust();
    }

    /** Stores the weight of a pin and returns the difference from its previous weight. */
    private long change(Datastore store, Cid cid, long weight) {
        var key = Map.entry(dependencies.assignment.rank(cid), cid);
        long before = WEIGHTS.getOr(store, key, 0L);
        if (before != weight) {
            WriteBatch batch = new WriteBatch(weight == 0 ? Purpose.MAKING_ROOM : Purpose.RECORDS);
            store.write(weight == 0 ? batch.delete(WEIGHTS, key) : batch.put(WEIGHTS, key, weight), Durability.LATER);
        }
        return weight - before;
    }

    private void scheduleAdjust() {
        if (!adjustScheduled) {
            adjustScheduled = true;
            dependencies.lane.schedule(PAUSE, () -> {
                adjustScheduled = false;
                adjust();
            });
        }
    }

    private void adjust() {
        Datastore store = dependencies.store.now();
        if (store == null || share.isAll() || weighing) {
            return;
        }
        try {
            if (held > share.most()) {
                take(lastThatFits(store));
            } else if (dependencies.assignment.highest() != PinAssignment.ALL
                    && held < FULL * share.most()
                    && dependencies.isIdle.getAsBoolean()) {
                double more = held == 0 ? MOST_AT_ONCE : Math.min(MOST_AT_ONCE, AIM * share.most() / held);
                take(rank(part(dependencies.assignment.highest()) * more));
                scheduleAdjust();
            }
        } catch (ClusterException e) {
            dependencies.log.debug("the share will be checked again with the next pin: {}", e.getMessage());
        }
    }

    private void take(long highest) {
        if (highest == dependencies.assignment.highest()) {
            return;
        }
        if (!share.isAll()) {
            keep(highest);
        }
        dependencies.assignment.highest(highest);
        dependencies.changed.run();
    }

    private void keep(long highest) {
        Datastore store = dependencies.store.now();
        if (store != null) {
            byte[] row = ByteBuffer.allocate(1 + Long.BYTES)
                    .put(unit())
                    .putLong(highest)
                    .array();
            store.write(new WriteBatch(Purpose.MAKING_ROOM).put(HIGHEST, row), Durability.LATER);
        }
    }

    /** Returns the highest rank up to which all pins fit into the share. */
    private long lastThatFits(Datastore store) {
        long sum = 0;
        long last = 0;
        try (var rows = WEIGHTS.scan(store)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                sum += row.value();
                long rank = row.key().getKey();
                if (sum > share.most()) {
                    return Long.compareUnsigned(last, rank) < 0 ? last : rank - 1;
                }
                last = rank;
            }
        }
        return last;
    }

    private static long sum(Datastore store) {
        long sum = 0;
        try (var rows = WEIGHTS.scan(store)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                sum += row.value();
            }
        }
        return sum;
    }

    private void forget(Datastore store) {
        held = 0;
        store.write(new WriteBatch(Purpose.MAKING_ROOM).delete(HIGHEST).deleteAll(WEIGHTS), Durability.LATER);
    }
}
