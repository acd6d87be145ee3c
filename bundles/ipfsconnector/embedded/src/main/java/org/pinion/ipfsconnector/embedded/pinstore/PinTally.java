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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodePinIndex.Totals;
import org.pinion.spi.state.internal.PinGroups;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the count and the digests of the node's pins. They are the sum of a base and one part for each stripe of {@link PinLocks}. A
 * write updates the part of a stripe that it holds, so writes need no common lock. Without a base the totals are unknown. Thread-safe.
 */
final class PinTally {
    static final Totals ZERO = new Totals(0, 0, 0);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int BASE = PinLocks.STRIPES;

    private final Datastore datastore;
    private final PinLocks locks;
    private final Runnable onUnknown;
    private final AtomicReferenceArray<Totals> parts = new AtomicReferenceArray<>(PinLocks.STRIPES);
    private final AtomicLong invalidations = new AtomicLong();
    private volatile @Nullable Totals base;

    PinTally(Datastore datastore, PinLocks locks, Runnable onUnknown) {
        this.datastore = datastore;
        this.locks = locks;
        this.onUnknown = onUnknown;
        base = read(BASE);
        for (int part = 0; part < BASE; part++) {
            parts.set(part, Objects.requireNonNullElse(read(part), ZERO));
        }
    }

    private @Nullable Totals read(int part) {
        try {
            byte[] value = NodeIndexRows.TOTALS.get(datastore, part);
            ByteBuffer in = value == null ? null : ByteBuffer.wrap(value);
            return in == null ? null : new Totals(in.getLong(), in.getLong(), in.getLong());
        } catch (CorruptDataException corrupt) {
            invalidate();
            return null;
        }
    }

    private static WriteBatch put(WriteBatch batch, int part, Totals totals) {
        ByteBuffer value = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(totals.pins())
                .putLong(totals.digest())
                .putLong(totals.directDigest());
        return batch.put(NodeIndexRows.TOTALS, part, value.array());
    }

    /** The totals of one pin, or of none if the depth is null. */
    static Totals of(Cid root, @Nullable Integer depth) {
        if (depth == null) {
            return ZERO;
        }
        long hash = PinGroups.hash(root);
        return new Totals(1, hash, depth == 0 ? hash : 0);
    }

    static Totals plus(Totals a, Totals b) {
        return new Totals(a.pins() + b.pins(), a.digest() + b.digest(), a.directDigest() + b.directDigest());
    }

    static Totals minus(Totals a, Totals b) {
        return new Totals(a.pins() - b.pins(), a.digest() - b.digest(), a.directDigest() - b.directDigest());
    }

    /** Empty while the totals are unknown. Never blocks. */
    Optional<Totals> get() {
        return Optional.ofNullable(base).map(known -> plus(known, sumOfParts()));
    }

    private Totals sumOfParts() {
        Totals sum = ZERO;
        for (int part = 0; part < BASE; part++) {
            sum = plus(sum, parts.get(part));
        }
        return sum;
    }

    /** Writes a batch together with its change of the totals. The caller holds the stripe. */
    void write(WriteBatch batch, int stripe, Totals change, Durability durability) {
        locks.checkOpen();
        Totals changed = plus(parts.get(stripe), change);
        datastore.write(put(batch, stripe, changed), durability);
        parts.set(stripe, changed);
    }

    /** Durably writes the batch that removes a pin. Returns false if the disk is so full that it took only the batch's deletions. */
    boolean writeRemoval(WriteBatch batch, Cid root, @Nullable Integer depth) {
        try {
            write(batch, PinLocks.stripeOf(root), minus(ZERO, of(root, depth)), Durability.SYNC);
            return true;
        } catch (ClusterException refused) {
            if (refused.code() != ErrorCode.STORAGE) {
                throw refused;
            }
            WriteBatch deletions = stageInvalidation(new WriteBatch());
            batch.changes().stream()
                    .filter(change -> change.value() == null)
                    .forEach(change -> deletions.delete(change.space(), change.key()));
            invalidate();
            datastore.write(deletions, Durability.SYNC);
            return false;
        }
    }

    /** Makes the totals unknown until the next {@link #recount}. */
    synchronized void invalidate() {
        invalidations.incrementAndGet();
        if (base != null) {
            base = null;
            onUnknown.run();
            try {
                datastore.write(stageInvalidation(new WriteBatch()), Durability.LATER);
            } catch (ClusterException refused) {
                LOG.debug("the outdated totals of the pins stay stored for now: {}", refused.getMessage());
            }
        }
    }

    /** Adds the change that starts the totals of a node without pins. */
    static WriteBatch stageEmpty(WriteBatch batch) {
        return put(batch, BASE, ZERO);
    }

    private static WriteBatch stageInvalidation(WriteBatch batch) {
        return batch.delete(NodeIndexRows.TOTALS, BASE);
    }

    /** Counts a snapshot of the pins while changes go on. The totals stay unknown if they are invalidated meanwhile. */
    void recount(Supplier<Cursor<Root>> pins) {
        record Snapshot(Cursor<Root> roots, Totals parts) {}
        long version = invalidations.get();
        Snapshot snapshot = locks.callExclusively(() -> new Snapshot(pins.get(), sumOfParts()));
        Totals counted = ZERO;
        try (Cursor<Root> roots = snapshot.roots()) {
            for (Root root = roots.next(); root != null; root = roots.next()) {
                counted = plus(counted, of(root.cid(), root.depth()));
            }
        }
        Totals difference = minus(counted, snapshot.parts());
        locks.callExclusively(() -> saveBase(difference, version));
    }

    private synchronized boolean saveBase(Totals counted, long version) {
        locks.checkOpen();
        if (version != invalidations.get()) {
            return false;
        }
        WriteBatch batch = put(new WriteBatch(Purpose.MAKING_ROOM), BASE, counted);
        // A part may have been unreadable.
        for (int part = 0; part < BASE; part++) {
            put(batch, part, parts.get(part));
        }
        datastore.write(batch, Durability.LATER);
        base = counted;
        return true;
    }
}
