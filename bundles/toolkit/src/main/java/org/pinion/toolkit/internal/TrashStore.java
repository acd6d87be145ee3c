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
package org.pinion.toolkit.internal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ByteArrays;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.text.ReportTexts;

/**
 * The entries of the trash in one datastore, at most one for each CID. The pin set stages them in the batches that change its pins,
 * and the trash's bundle reads and removes them.
 *
 * <p>Entries age by an uptime clock, which runs only while that bundle does, so neither a jump of the wall clock nor a time in which
 * nobody can restore them expires them. Removals are not synced: a lost one leaves an entry whose copy is gone. Thread-safe; blocks on the disk.
 */
public final class TrashStore {
    private static final SingleRow<byte[]> ON = SingleRow.source(
            Space.META, "state/journal", ColumnCodec.EMPTY, "the trash is on, so removed pins get entries");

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

    private final Datastore store;
    private final PinCodec codec;
    private volatile boolean isOn;
    private volatile Totals totals;
    private volatile Uptime uptime;

    /** Null until the trash's bundle has run. Until then a later pin ends no entry. */
    private @Nullable PeerId self;

    /** What the pin set's open batch makes of each CID. Until it is written, nothing else may change these entries. */
    private final Map<Cid, Optional<TrashEntry>> staged = new HashMap<>();

    private Totals stagedChange = Totals.NONE;

    /** The value of the clock's row in that batch, which is updated in place. */
    private byte @Nullable [] stagedClock;

    /** No entry is older. Scans start here, so that they do not pass the tombstones of released entries. */
    private long oldestUptimeMillis;

    /** The number of entries, the sum of their known sizes, and the number of those without one. */
    private record Totals(long entries, long bytes, long unsized) {
        static final Totals NONE = new Totals(0, 0, 0);

        /** Adds an entry, or with a sign of -1 subtracts it. */
        Totals plus(TrashEntry entry, int sign) {
            return plus(new Totals(sign, sign * Math.max(0, entry.bytes()), entry.bytes() < 0 ? sign : 0));
        }

        Totals plus(Totals other) {
            return new Totals(entries + other.entries, bytes + other.bytes, unsized + other.unsized);
        }
    }

    /** A clock that has shown {@code startMillis} when it began to count {@code elapsedNanos}. */
    private record Uptime(long startMillis, LongSupplier elapsedNanos) {
        long millis() {
            return startMillis + TimeUnit.NANOSECONDS.toMillis(elapsedNanos.getAsLong());
        }
    }

    /** Opens the entries of a datastore, with the uptime clock stopped. There must be only one instance for each. */
    public TrashStore(Datastore store, PinCodec codec) {
        this.store = store;
        this.codec = codec;
        isOn = ON.exists(store);
        ByteBuffer clock = ByteBuffer.wrap(storedClock(store));
        uptime = new Uptime(clock.getLong(), () -> 0);
        totals = new Totals(clock.getLong(), clock.getLong(), clock.getLong());
    }

    /** A damaged row must not stop the pin set. A clock that begins anew only keeps the entries for longer. */
    private static byte[] storedClock(Datastore store) {
        try {
            return CLOCK.getOr(store, new byte[CLOCK_BYTES]);
        } catch (CorruptDataException damaged) {
            return new byte[CLOCK_BYTES];
        }
    }

    /** See {@link RemovedPins#recordsRemovals}. Never blocks. */
    public boolean isOn() {
        return isOn;
    }

    /** See {@link RemovedPins#recordRemovals}. */
    public void switchTo(boolean on) {
        if (on != isOn) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            store.write(on ? batch.mark(ON) : batch.delete(ON), Datastore.Durability.SYNC);
            isOn = on;
        }
    }

    /** Lets the entries of a peer age, until {@link #stopClock}. */
    public synchronized void startClock(PeerId peer, LongSupplier nanoTime) {
        self = peer;
        long startNanos = nanoTime.getAsLong();
        uptime = new Uptime(uptime.millis(), () -> nanoTime.getAsLong() - startNanos);
    }

    /** Keeps the entries at their age. */
    public synchronized void stopClock() {
        uptime = new Uptime(uptime.millis(), () -> 0);
    }

    /** The uptime clock in milliseconds. Never blocks. */
    public long uptimeMillis() {
        return uptime.millis();
    }

    /** Saves the uptime clock. After a crash it continues from the saved value. */
    public synchronized void saveClock() {
        store.write(withClock(new WriteBatch(Purpose.MAKING_ROOM), Totals.NONE), Datastore.Durability.LATER);
    }

    /** The open batch may be on the disk already, so its entries count. The next write corrects the totals if it is discarded. */
    private WriteBatch withClock(WriteBatch batch, Totals change) {
        return batch.put(CLOCK, encodeClock(new byte[CLOCK_BYTES], change));
    }

    private byte[] encodeClock(byte[] row, Totals change) {
        Totals next = totals.plus(stagedChange).plus(change);
        return ByteBuffer.wrap(row)
                .putLong(uptimeMillis())
                .putLong(next.entries)
                .putLong(next.bytes)
                .putLong(next.unsized)
                .array();
    }

    /** The number of entries. After a crash it can be wrong until the trash has been empty. Never blocks. */
    public long size() {
        return Math.max(0, totals.entries);
    }

    /** The number and the size of the entries, in words. Never blocks. */
    public String amount() {
        Totals known = totals;
        String pins = ReportTexts.pins(known.entries);
        return known.unsized >= known.entries
                ? pins
                : pins + " with " + (known.unsized > 0 ? "at least " : "") + ReportTexts.size(known.bytes);
    }

    /** Whether a CID has an entry. */
    public boolean contains(Cid cid) {
        return ENTRIES.contains(store, cid);
    }

    /** The entry of a CID, or null. */
    public @Nullable TrashEntry get(Cid cid) {
        byte[] value = ENTRIES.get(store, cid);
        return value == null ? null : decode(value);
    }

    /** The entries behind a CID, or all if it is null, in the order of their CIDs. */
    public Cursor<TrashEntry> list(@Nullable Cid after) {
        return ENTRIES.rowsAfter(store, after).map(row -> decode(row.value()));
    }

    /** The unpins between two times that may be of a pin with a name, or of any pin if that is empty; the latest first. An entry may have changed since. */
    public Cursor<TrashProtocol.Match> unpins(String name, long sinceMillis, long untilMillis) {
        return TrashIndex.scan(store, name, sinceMillis, untilMillis);
    }

    /** Stages the entry of a pin that the pin set's batch removes. Its size is negative if it is unknown. */
    public synchronized void stageUnpin(WriteBatch batch, Pin removed, long nowMillis, long bytes) {
        TrashEntry former = staged(removed.cid());
        TrashEntry later = new TrashEntry(removed, nowMillis, uptimeMillis(), bytes);
        stage(batch, removed.cid(), former, former == null ? later : former.merge(later));
    }

    /** Stages the end of an entry whose content a pin in the pin set's batch takes over. */
    public synchronized void stagePin(WriteBatch batch, Pin live) {
        PeerId peer = self;
        TrashEntry former = peer == null || (size() == 0 && staged.isEmpty()) ? null : staged(live.cid());
        if (peer != null && former != null && former.endsWith(live, peer)) {
            stage(batch, live.cid(), former, null);
        }
    }

    /** An unreadable entry must not stop the consensus, and the next unpin replaces it. */
    private @Nullable TrashEntry staged(Cid cid) {
        try {
            return Objects.requireNonNullElseGet(staged.get(cid), () -> Optional.ofNullable(get(cid)))
                    .orElse(null);
        } catch (CorruptDataException | IllegalArgumentException damaged) {
            return null;
        }
    }

    private void stage(WriteBatch batch, Cid cid, @Nullable TrashEntry former, @Nullable TrashEntry next) {
        stagedChange = stagedChange.plus(replace(batch, former, next));
        staged.put(cid, Optional.ofNullable(next));
        byte[] row = stagedClock;
        if (row == null) {
            row = new byte[CLOCK_BYTES];
            stagedClock = row;
            batch.put(CLOCK, row);
        }
        encodeClock(row, Totals.NONE);
    }

    /** Ends the pin set's batch, which has been written or discarded. */
    public synchronized void endBatch(boolean isWritten) {
        if (isWritten) {
            totals = totals.plus(stagedChange);
            staged.values().forEach(entry -> entry.ifPresent(this::noteAge));
        }
        staged.clear();
        stagedChange = Totals.NONE;
        stagedClock = null;
    }

    private void noteAge(TrashEntry entry) {
        oldestUptimeMillis = Math.min(oldestUptimeMillis, entry.uptimeMillis());
    }

    /** Durably stores the entries of a leaving peer, merged with those of the same CIDs. */
    public synchronized void put(Collection<TrashEntry> entries) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        Totals change = Totals.NONE;
        for (TrashEntry entry : entries) {
            if (staged.containsKey(entry.cid())) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the pin " + entry.cid() + " is being changed; try again");
            }
            TrashEntry former = get(entry.cid());
            change = change.plus(replace(batch, former, former == null ? entry : former.merge(entry)));
            noteAge(entry);
        }
        store.write(withClock(batch, change), Datastore.Durability.SYNC);
        totals = totals.plus(change);
    }

    /** The oldest entries up to the first that is not wanted, at most {@code limit}, oldest first. */
    public List<TrashEntry> oldest(int limit, Predicate<TrashEntry> wanted) {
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
    public synchronized List<TrashEntry> oldest(int limit) {
        Cursor<Map.Entry<Long, Cid>> ages = store.scan(
                        Space.META,
                        ByteArrays.concat(AGES.prefix(), ColumnCodec.LONG.encode(oldestUptimeMillis)),
                        AGES.end())
                .map(row -> AGES.keyOf(row.key()));
        // The pin set may have replaced an entry since the scan began.
        List<TrashEntry> found = Cursors.present(
                        ages,
                        age -> Optional.ofNullable(get(age.getValue()))
                                .filter(entry -> entry.uptimeMillis() == age.getKey()))
                .take(limit);
        oldestUptimeMillis = found.isEmpty() ? uptimeMillis() : found.get(0).uptimeMillis();
        if (found.isEmpty() && staged.isEmpty()) {
            totals = Totals.NONE;
        }
        return found;
    }

    /** Deletes entries, except those that a later change of their pins has replaced or is replacing. Returns the pins of the deleted ones. */
    public synchronized List<Pin> remove(List<TrashEntry> entries) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        List<Pin> removed = new ArrayList<>();
        Totals change = Totals.NONE;
        for (TrashEntry entry : entries) {
            if (!staged.containsKey(entry.cid()) && entry.equals(get(entry.cid()))) {
                change = change.plus(replace(batch, entry, null));
                removed.add(entry.pin());
            }
        }
        if (!removed.isEmpty()) {
            WriteBatch counted = withClock(new WriteBatch(Purpose.MAKING_ROOM), change);
            batch.changes().forEach(row -> counted.delete(row.space(), row.key()));
            try {
                store.write(counted, Datastore.Durability.LATER);
            } catch (ClusterException diskFull) {
                // A disk that is too full for anything else still takes deletions.
                store.write(batch, Datastore.Durability.LATER);
            }
            totals = totals.plus(change);
        }
        return removed;
    }

    /** Adds the change from one entry to another to a batch, and returns how that changes the totals. Null stands for none. */
    private Totals replace(WriteBatch batch, @Nullable TrashEntry former, @Nullable TrashEntry next) {
        Totals change = Totals.NONE;
        if (former != null) {
            batch.delete(ENTRIES, former.cid());
            batch.delete(AGES, Map.entry(former.uptimeMillis(), former.cid()));
            TrashIndex.delete(batch, former);
            change = change.plus(former, -1);
        }
        if (next != null) {
            batch.put(ENTRIES, next.cid(), encode(next));
            batch.mark(AGES, Map.entry(next.uptimeMillis(), next.cid()));
            TrashIndex.put(batch, next);
            change = change.plus(next, 1);
        }
        return change;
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
