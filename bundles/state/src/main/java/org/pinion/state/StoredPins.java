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
package org.pinion.state;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pin set in one open datastore. Reading: any thread. Writing: one thread at a time.
 *
 * <pre>
 * PINS   cid bytes                 the pin's protobuf form
 * INDEX  see {@link IndexRows}, {@link GroupRows} and {@link ChangeLog}
 * META   "state/size"              see {@link StateHead}
 *        "state/importing"         there only while an import replaces the pin set
 *        "state/indexes"           version of the indexes, 1 byte; another one: they are made again
 *        "state/holds/"            see {@link UnpinHolds}
 * </pre>
 */
final class StoredPins implements PinState, PinStateWriter, PinIndexes, PinChanges, PinGroups {
    static final SingleRow<byte[]> SIZE = SingleRow.derived(
            Space.META,
            "state/size",
            ColumnCodec.BYTES.describedAs("as in StateHead"),
            "the number of pins, and the extent of their change log");
    static final SingleRow<byte[]> IMPORTING =
            SingleRow.source(Space.META, "state/importing", ColumnCodec.EMPTY, "an offline import has not ended");
    static final SingleRow<byte[]> INDEXES = SingleRow.derived(
            Space.META,
            "state/indexes",
            ColumnCodec.BYTES.describedAs("u8"),
            "the version of the indexes, without which they are rebuilt");
    static final byte[] THIS_INDEXES = {3};
    static final int PINS_PER_BATCH = 2000;

    /** Above every key of the spaces that the pin set and the consensus use: those start with ASCII or a CID. */
    static final byte[] END = {(byte) 0xff};

    private static final byte[] NOTHING = {};
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.state");

    private final Datastore store;
    private final PinCodec codec;
    private final PinSearch search;

    private final Map<Cid, Optional<Pin>> staged = new HashMap<>();
    private final GroupWriter groups;
    private final DerivedChanges derived = new DerivedChanges();
    private volatile StateHead head;
    private StateHead stagedHead;
    private byte @Nullable [] stagedHeadRow;
    private boolean stagedClear;
    private boolean indexed;
    private boolean isStaging;
    private boolean stagedDerived;

    private StoredPins(Datastore store, PinCodec codec) {
        this.store = store;
        this.codec = codec;
        StateHead stored = StateHead.of(SIZE.get(store));
        // A new epoch makes the components rebuild what they derive, which costs nothing in an empty pin set.
        head = stored.size() == 0 ? stored.inNewEpoch() : stored;
        stagedHead = head;
        groups = new GroupWriter(store);
        indexed = Arrays.equals(INDEXES.get(store), THIS_INDEXES);
        search = new PinSearch(store, this, PinSearch.MAX_SORTED);
    }

    /**
     * Reads what there is.
     *
     * @throws ClusterException {@code STORAGE} if an import was interrupted
     */
    static StoredPins open(Datastore store, PinCodec codec) {
        StoredPins pins = openForExport(store, codec);
        if (pins.size() > 0 && !pins.indexed) {
            pins.makeIndexes();
        }
        return pins;
    }

    /** As {@link #open}, but it writes nothing, so the indexes may be missing. */
    static StoredPins openForExport(Datastore store, PinCodec codec) {
        if (IMPORTING.exists(store)) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "an import of the state was interrupted and the pin set is not whole: run \"state import\" again,"
                            + " or \"state cleanup\" to start empty");
        }
        return new StoredPins(store, codec);
    }

    static StoredPins openForImport(Datastore store, PinCodec codec) {
        return new StoredPins(store, codec);
    }

    /** Builds the {@link IndexRows} and the {@link GroupRows}, and begins a new epoch. */
    private void makeIndexes() {
        LOG.info("making the indexes of {} pins", size());
        WriteBatch batch = new WriteBatch(Purpose.RECORDS).delete(INDEXES).deleteRange(Space.INDEX, NOTHING, END);
        groups.cleared();
        try (Cursor<Pin> all = CorruptDataException.skipIn(list(null))) {
            int count = 0;
            for (Pin pin = all.next(); pin != null; pin = all.next()) {
                for (byte[] row : IndexRows.of(pin)) {
                    batch.put(Space.INDEX, row, NOTHING);
                }
                groups.change(batch, pin.cid(), null, pin);
                if (++count % PINS_PER_BATCH == 0) {
                    store.write(batch, Durability.LATER);
                    groups.written();
                    batch = new WriteBatch(Purpose.RECORDS);
                }
            }
        }
        stageHead(batch, StateHead.withoutLog(size()));
        store.write(batch, Durability.SYNC);
        endBatch(true);
    }

    @Override
    public Position end() {
        StateHead now = head;
        return new Position(now.epoch(), now.end());
    }

    @Override
    public Optional<Page> after(Position position, int limit) {
        return ChangeLog.read(store, head, position, limit);
    }

    @Override
    public Optional<Page> afterWithoutDerived(Position position, int limit) {
        return derived.readOthers(store, head, position, limit);
    }

    @Override
    public void markStagedAsDerived() {
        stagedDerived = isStaging;
    }

    @Override
    public Cursor<Group> groups(@Nullable Key after) {
        return GroupRows.groups(store, after);
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return Optional.ofNullable(store.get(Space.PINS, cid.bytes())).map(value -> decode(cid.bytes(), value));
    }

    @Override
    public boolean contains(Cid cid) {
        return store.contains(Space.PINS, cid.bytes());
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        return pins(rows(after), this::decode);
    }

    /** The pins as they are stored, in the order of {@link #list}. */
    Cursor<Row> rows(@Nullable Cid after) {
        byte[] from = after == null ? NOTHING : Arrays.copyOf(after.bytes(), after.size() + 1);
        return store.scan(Space.PINS, from, null);
    }

    /** The pin of a row; null, with a line in the log, if it cannot be read. For all threads. */
    @Nullable
    Pin decode(Row row) {
        return decode(row.key(), row.value());
    }

    @Override
    public long size() {
        return head.size();
    }

    @Override
    public Cursor<Pin> expiredBefore(Instant when) {
        long second = Math.max(1, when.getEpochSecond() + (when.getNano() > 0 ? 1 : 0));
        Cursor<Row> rows = store.scan(Space.INDEX, IndexRows.expiry(1), IndexRows.expiry(second));
        return pins(rows, row -> {
            Pin pin = get(IndexRows.cidOfTime(row.key())).orElse(null);
            // the pin may have changed since the scan began
            return pin != null && pin.isExpired(when) ? pin : null;
        });
    }

    @Override
    public Cursor<Pin> named(String name) {
        return search.find(PinQuery.ALL.withName(name), null);
    }

    @Override
    public Cursor<Pin> find(PinQuery query, @Nullable Cid after) {
        return search.find(query, after);
    }

    /** See {@link PinFinder#search}. */
    Cursor<Pin> search(SortedPins.Request request, PinOrder.@Nullable Position after, Supplier<PinSizes> sizes) {
        if (request.order().key() != PinOrder.Key.CID) {
            return new SortedPins(this, request, after, sizes);
        }
        return pins(candidates(request.query(), after == null ? null : after.cid()), row -> {
                    PinSummary summary = PinSummary.read(row.value());
                    return summary == null || request.text().matches(row.key(), summary.name()) ? decode(row) : null;
                })
                .filter(request::matches);
    }

    /** Stored rows in the order of their CIDs, among which are all that meet the conditions. */
    Cursor<Row> candidates(PinQuery query, @Nullable Cid after) {
        Cursor<Cid> few = search.fewCandidates(query, after);
        return few == null
                ? rows(after)
                : few.map(cid -> new Row(
                                cid.bytes(), Objects.requireNonNullElse(store.get(Space.PINS, cid.bytes()), NOTHING)))
                        .filter(row -> row.value().length > 0);
    }

    Cursor<byte[]> newestKeys(PinOrder.@Nullable Position after) {
        return new NewestKeys(store, after);
    }

    @Override
    public Cursor<Cid> madeIn(long second) {
        return store.scan(Space.INDEX, IndexRows.created(second), IndexRows.created(second + 1))
                .map(row -> IndexRows.cidOfTime(row.key()));
    }

    @Override
    public Cursor<Pin> pins(Key group, @Nullable Cid after) {
        // A pin may have left the group since the scan began.
        return pins(GroupRows.members(store, group, after), cid -> get(cid).orElse(null))
                .filter(pin -> group.equals(GroupRows.groupOf(pin)));
    }

    /** The pins that these rows stand for, without those that {@code read} answers with null. */
    static <R> Cursor<Pin> pins(Cursor<R> rows, Function<R, @Nullable Pin> read) {
        return new Cursor<>() {
            @Override
            public @Nullable Pin next() {
                for (R row = rows.next(); row != null; row = rows.next()) {
                    Pin pin = read.apply(row);
                    if (pin != null) {
                        return pin;
                    }
                }
                return null;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    private @Nullable Pin decode(byte[] cid, byte[] value) {
        try {
            return codec.decode(value);
        } catch (IllegalArgumentException e) {
            LOG.warn("left out pin {}: {}", Cid.ofBytes(cid), e.getMessage());
            return null;
        }
    }

    @Override
    public void put(WriteBatch batch, Pin pin) {
        put(batch, pin, codec.encode(pin));
    }

    @Override
    public void put(WriteBatch batch, Pin pin, byte[] encoded) {
        byte[] key = pin.cid().bytes();
        Before before = before(pin.cid(), key);
        begin(batch);
        List<byte[]> rows = IndexRows.of(pin);
        removeRows(batch, before.pin, rows);
        batch.put(Space.PINS, key, encoded);
        rows.forEach(row -> batch.put(Space.INDEX, row, NOTHING));
        staged.put(pin.cid(), Optional.of(pin));
        groups.change(batch, pin.cid(), before.pin, pin);
        stageHead(batch, ChangeLog.append(batch, stagedHead.plusPins(before.present ? 0 : 1), key));
    }

    /** As {@link #put(WriteBatch, Pin, byte[])} for a pin that is not there, neither staged nor written. It is not logged. */
    void putNew(WriteBatch batch, Pin pin, byte[] encoded) {
        begin(batch);
        batch.put(Space.PINS, pin.cid().bytes(), encoded);
        IndexRows.of(pin).forEach(row -> batch.put(Space.INDEX, row, NOTHING));
        groups.change(batch, pin.cid(), null, pin);
        stageHead(batch, stagedHead.plusPins(1));
    }

    @Override
    public void remove(WriteBatch batch, Cid cid) {
        var unused = take(batch, cid);
    }

    /** Stages a removal, and returns the pin as it was; null if there is none, or it cannot be decoded. */
    @Nullable
    Pin take(WriteBatch batch, Cid cid) {
        byte[] key = cid.bytes();
        Before before = before(cid, key);
        if (!before.present) {
            return null;
        }
        begin(batch);
        removeRows(batch, before.pin, List.of());
        batch.delete(Space.PINS, key);

        if (UnpinHolds.of(store, cid) != UnpinHolds.Hold.NONE) {
            UnpinHolds.clear(batch, cid); // it belongs to an earlier removal
        }
        staged.put(cid, Optional.empty());
        groups.change(batch, cid, before.pin, null);
        stageHead(batch, ChangeLog.append(batch, stagedHead.plusPins(-1), key));
        return before.pin;
    }

    @Override
    public void clear(WriteBatch batch) {
        begin(batch);
        batch.deleteRange(Space.PINS, NOTHING, END);
        batch.deleteRange(Space.INDEX, NOTHING, END);
        // what is staged after this must not see the rows that are still in the store
        stagedClear = true;
        staged.clear();
        groups.cleared();
        stageHead(batch, StateHead.withoutLog(0));
    }

    @Override
    public void written(WriteBatch batch) {
        written();
    }

    @Override
    public void written() {
        endStaging(true);
    }

    @Override
    public void discarded(WriteBatch batch) {
        discarded();
    }

    @Override
    public void discarded() {
        endStaging(false);
    }

    private void begin(WriteBatch batch) {
        if (!isStaging) {
            isStaging = true;
            stageHead(batch, head);
        }
    }

    private void endStaging(boolean written) {
        if (isStaging) {
            if (written && stagedDerived) {
                derived.add(head, stagedHead);
            }
            endBatch(written);
            stagedDerived = false;
            stagedClear = false;
            staged.clear();
            isStaging = false;
        }
    }

    private void endBatch(boolean written) {
        if (written) {
            indexed = true;
            head = stagedHead;
            groups.written();
        } else {
            groups.discarded();
        }
        stagedHeadRow = null;
    }

    private void stageHead(WriteBatch batch, StateHead next) {
        stagedHead = next;
        byte[] row = stagedHeadRow;
        if (row == null) {
            // one row for all changes of a batch: nobody reads it before the batch is written
            row = new byte[StateHead.BYTES];
            stagedHeadRow = row;
            batch.put(SIZE, row);
            if (!indexed) {
                batch.put(INDEXES, THIS_INDEXES);
            }
        }
        next.writeTo(row);
    }

    private static void removeRows(WriteBatch batch, @Nullable Pin old, List<byte[]> kept) {
        if (old != null) {
            IndexRows.of(old).stream()
                    .filter(row -> !IndexRows.contains(kept, row))
                    .forEach(row -> batch.delete(Space.INDEX, row));
        }
    }

    private Before before(Cid cid, byte[] key) {
        Optional<Pin> change = staged.get(cid);
        if (change != null) {
            return new Before(change.isPresent(), change.orElse(null));
        }
        byte[] value = stagedClear ? null : store.get(Space.PINS, key);
        return new Before(value != null, value == null ? null : decode(key, value));
    }

    /** How a pin stands before a change: a row may be there and unreadable. */
    private record Before(boolean present, @Nullable Pin pin) {}
}
