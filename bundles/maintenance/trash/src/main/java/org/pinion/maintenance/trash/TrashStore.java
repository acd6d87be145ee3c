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
package org.pinion.maintenance.trash;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.RemovedPins;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.text.ReportTexts;

/**
 * The entries of the trash in one datastore, at most one for each CID. Entries age by an uptime clock, which runs only while the
 * peer does, so neither a jump of the wall clock nor downtime expires them. Writes are not synced: a lost write leaves the
 * removal in the journal, or an entry whose copy is gone. Any thread; blocks on the disk.
 */
final class TrashStore {
    private static final SingleRow<byte[]> CLOCK = SingleRow.source(
            Space.META,
            "trash/clock",
            ColumnCodec.BYTES.describedAs("u64 milliseconds, u64 entries, u64 bytes, u64 entries without a size"),
            "the uptime by which the entries of the trash expire");

    private static final Column<Cid, byte[]> ENTRIES = Column.source(
            Space.META,
            "trash/e/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("u64 uptime, u64 time of the unpin, u64 size, the pin as protobuf"),
            "the entries of the trash");

    private static final Column<Map.Entry<Long, Cid>, byte[]> AGES = Column.source(
            Space.META,
            "trash/t/",
            ColumnCodec.pair(ColumnCodec.LONG.describedAs("u64 uptime"), ColumnCodec.CID),
            ColumnCodec.EMPTY,
            "the entries of the trash by age");
    private static final int CLOCK_BYTES = 4 * Long.BYTES;
    private static final int HEAD_BYTES = 3 * Long.BYTES;
    /** The most matches of a filter that are sorted in memory. */
    private static final int MAX_SORTED = 10_000;

    private final Datastore store;
    private final PinCodec codec;
    private final LongSupplier nanoTime;
    private final long openedNanos;
    private final long openedUptimeMillis;
    private volatile long size;
    private volatile Volume volume;

    /** No entry is older. Scans start here, so that they do not pass the tombstones of released entries. */
    private long oldestUptimeMillis;

    /** The sum of the known sizes, and the number of entries without one. */
    private record Volume(long bytes, long unsized) {
        static final Volume NONE = new Volume(0, 0);

        /** Adds an entry of that size, or with a sign of -1 subtracts it. */
        Volume plus(long entryBytes, int sign) {
            return entryBytes < 0 ? new Volume(bytes, unsized + sign) : new Volume(bytes + sign * entryBytes, unsized);
        }

        Volume plus(Volume other) {
            return new Volume(bytes + other.bytes, unsized + other.unsized);
        }
    }

    TrashStore(Datastore store, PinCodec codec, LongSupplier nanoTime) {
        this.store = store;
        this.codec = codec;
        this.nanoTime = nanoTime;
        openedNanos = nanoTime.getAsLong();
        ByteBuffer clock = ByteBuffer.wrap(CLOCK.getOr(store, new byte[CLOCK_BYTES]));
        openedUptimeMillis = clock.getLong();
        size = clock.getLong();
        volume = size == 0 ? Volume.NONE : new Volume(clock.getLong(), clock.getLong());
    }

    /** Whether a datastore has an entry. Needs no open store. */
    static boolean contains(Datastore store, Cid cid) {
        return ENTRIES.contains(store, cid);
    }

    boolean isIn(Datastore other) {
        return store.equals(other);
    }

    long size() {
        return size;
    }

    /** The number and the size of the entries, in words. Never blocks. */
    String amount() {
        Volume known = volume;
        String pins = ReportTexts.pins(size);
        return known.unsized() >= size
                ? pins
                : pins + " with " + (known.unsized() > 0 ? "at least " : "") + ReportTexts.size(known.bytes());
    }

    /** The uptime clock in milliseconds. */
    long uptimeMillis() {
        return openedUptimeMillis + TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - openedNanos);
    }

    /** Saves the uptime clock. After a crash it continues from the saved value. */
    synchronized void saveClock() {
        store.write(withClock(new WriteBatch(Purpose.MAKING_ROOM), size, Volume.NONE), Datastore.Durability.LATER);
    }

    private WriteBatch withClock(WriteBatch batch, long entries, Volume change) {
        Volume next = volume.plus(change);
        ByteBuffer value =
                ByteBuffer.allocate(CLOCK_BYTES).putLong(uptimeMillis()).putLong(entries);
        return batch.put(
                CLOCK, value.putLong(next.bytes()).putLong(next.unsized()).array());
    }

    @Nullable
    TrashEntry get(Cid cid) {
        byte[] value = ENTRIES.get(store, cid);
        return value == null ? null : decode(value);
    }

    /** The entries behind a CID, or all if it is null, in the order of their CIDs. */
    Cursor<TrashEntry> list(@Nullable Cid after) {
        return ENTRIES.rowsAfter(store, after).map(row -> decode(row.value()));
    }

    /** Like {@link #list}, but may omit entries that do not match a filter. */
    Cursor<TrashEntry> candidates(TrashFilter filter, @Nullable Cid after) {
        if (filter.limitsTime()) {
            List<TrashProtocol.Match> few = TrashIndex.scan(store, filter).take(MAX_SORTED);
            if (few.size() < MAX_SORTED) {
                return entries(Cursor.of(few.stream()
                        .filter(unpin -> after == null || unpin.cid().compareTo(after) > 0)
                        .sorted(Comparator.comparing(TrashProtocol.Match::cid))
                        .toList()));
            }
        }
        return list(after);
    }

    /** The entries that may match a filter, the latest unpin first. */
    Cursor<TrashEntry> latest(TrashFilter filter) {
        return entries(TrashIndex.scan(store, filter));
    }

    private Cursor<TrashEntry> entries(Cursor<TrashProtocol.Match> unpins) {
        return Cursors.present(
                unpins,
                unpin -> Optional.ofNullable(get(unpin.cid()))
                        .filter(entry -> entry.unpinnedMillis() == unpin.unpinned()));
    }

    /** Moves removals from the journal into entries, in one write. A removal that was no unpin is only forgotten. */
    synchronized void adopt(RemovedPins journal, Set<Cid> cids, long nowMillis, ToLongFunction<Cid> sizes) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        long uptime = uptimeMillis();
        long added = 0;
        Volume change = Volume.NONE;
        for (Cid cid : cids) {
            Pin pin = journal.removedPin(cid).orElse(null);
            if (pin == null) {
                continue;
            }
            journal.forgetRemoval(batch, cid);
            if (UnpinHolds.of(store, cid) != UnpinHolds.Hold.KEPT) {
                TrashEntry former = get(cid);
                added += former == null ? 1 : 0;
                change = change.plus(
                        stage(batch, former, new TrashEntry(pin, nowMillis, uptime, sizes.applyAsLong(cid))));
            }
        }
        if (!batch.isEmpty()) {
            store.write(withClock(batch, size + added, change), Datastore.Durability.LATER);
            size += added;
            volume = volume.plus(change);
        }
    }

    /** Durably stores the entries of a leaving peer, merged with those of the same CIDs. */
    synchronized void put(Collection<TrashEntry> entries) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        long added = 0;
        Volume change = Volume.NONE;
        for (TrashEntry entry : entries) {
            TrashEntry former = get(entry.cid());
            added += former == null ? 1 : 0;
            change = change.plus(stage(batch, former, entry));
            oldestUptimeMillis = Math.min(oldestUptimeMillis, entry.uptimeMillis());
        }
        store.write(withClock(batch, size + added, change), Datastore.Durability.SYNC);
        size += added;
        volume = volume.plus(change);
    }

    /** Deletes journal entries without adopting them, which a disk allows that is too full for anything but deletions. */
    void discard(RemovedPins journal, Collection<Cid> cids) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        cids.forEach(cid -> journal.forgetRemoval(batch, cid));
        store.write(batch, Datastore.Durability.LATER);
    }

    /** The oldest entries up to the first that is not wanted, at most {@code limit}, oldest first. */
    List<TrashEntry> oldest(int limit, Predicate<TrashEntry> wanted) {
        // The expiry job usually wants none.
        List<TrashEntry> first = oldest(1);
        if (first.isEmpty() || !wanted.test(first.get(0))) {
            return List.of();
        }
        return oldest(limit).stream()
                .takeWhile(entry -> first.contains(entry) || wanted.test(entry))
                .toList();
    }

    /** The oldest entries, at most {@code limit}, oldest first. */
    synchronized List<TrashEntry> oldest(int limit) {
        List<TrashEntry> found = store.scan(
                        Space.META,
                        ByteArrays.concat(AGES.prefix(), ColumnCodec.LONG.encode(oldestUptimeMillis)),
                        AGES.end())
                .map(row -> Optional.ofNullable(get(AGES.keyOf(row.key()).getValue())))
                .filter(Optional::isPresent)
                .map(Optional::orElseThrow)
                .take(limit);
        oldestUptimeMillis = found.isEmpty() ? uptimeMillis() : found.get(0).uptimeMillis();
        if (found.isEmpty()) {
            // The stored number is too high after removals that could not update it.
            size = 0;
            volume = Volume.NONE;
        }
        return found;
    }

    /** Deletes entries, except those that a later unpin has replaced since they were read. Returns the pins of the deleted ones. */
    synchronized List<Pin> remove(List<TrashEntry> entries) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        List<Pin> removed = new ArrayList<>();
        Volume change = Volume.NONE;
        for (TrashEntry entry : entries) {
            if (entry.equals(get(entry.cid()))) {
                stageRemoval(batch, entry);
                removed.add(entry.pin());
                change = change.plus(entry.bytes(), -1);
            }
        }
        if (!removed.isEmpty()) {
            WriteBatch counted = withClock(new WriteBatch(Purpose.MAKING_ROOM), size - removed.size(), change);
            batch.changes().forEach(row -> counted.delete(row.space(), row.key()));
            try {
                store.write(counted, Datastore.Durability.LATER);
            } catch (ClusterException diskFull) {
                // A disk that is too full for anything else still takes deletions.
                store.write(batch, Datastore.Durability.LATER);
            }
            size -= removed.size();
            volume = volume.plus(change);
        }
        return removed;
    }

    /** Stages an entry merged with the former one, and returns how that changes the volume. */
    private Volume stage(WriteBatch batch, @Nullable TrashEntry former, TrashEntry later) {
        TrashEntry entry = former == null ? later : former.merge(later);
        Volume change = Volume.NONE.plus(entry.bytes(), 1);
        if (former != null) {
            stageRemoval(batch, former);
            change = change.plus(former.bytes(), -1);
        }
        batch.put(ENTRIES, entry.cid(), encode(entry));
        batch.mark(AGES, Map.entry(entry.uptimeMillis(), entry.cid()));
        TrashIndex.put(batch, entry);
        return change;
    }

    private static void stageRemoval(WriteBatch batch, TrashEntry entry) {
        batch.delete(ENTRIES, entry.cid());
        batch.delete(AGES, Map.entry(entry.uptimeMillis(), entry.cid()));
        TrashIndex.delete(batch, entry);
    }

    private byte[] encode(TrashEntry entry) {
        byte[] pin = codec.encode(entry.pin());
        return ByteBuffer.allocate(HEAD_BYTES + pin.length)
                .putLong(entry.uptimeMillis())
                .putLong(entry.unpinnedMillis())
                .putLong(entry.bytes())
                .put(pin)
                .array();
    }

    private TrashEntry decode(byte[] value) {
        ByteBuffer head = ByteBuffer.wrap(value);
        long uptime = head.getLong();
        long unpinned = head.getLong();
        long bytes = head.getLong();
        return new TrashEntry(
                codec.decode(Arrays.copyOfRange(value, HEAD_BYTES, value.length)), unpinned, uptime, bytes);
    }
}
