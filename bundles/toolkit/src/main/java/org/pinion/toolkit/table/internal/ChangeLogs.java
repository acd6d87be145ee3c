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
package org.pinion.toolkit.table.internal;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordChanges;
import org.pinion.spi.state.internal.PinChanges;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the logs of changed pins and records for one reader, and stores its place in them, so that a job follows the changes across restarts
 * instead of scanning its tables. For pins alone there is {@code PinFeed}. Any thread; blocks on the disk.
 */
public final class ChangeLogs {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.toolkit");
    private static final int PAGE = 8192;
    private static final ColumnCodec<Place> PLACE = ColumnCodec.ofLongs(
            "u64 epoch and u64 sequence number of the pins, u64 sequence number of the records",
            place -> new long[] {place.pins.epoch(), place.pins.sequence(), place.records},
            in -> new Place(PinChanges.Position.read(in), in.getLong()));

    private final Part<Datastore> store;
    private final Part<PinChanges> pins;
    private final Part<ClusterRecords> records;
    private final SingleRow<Place> row;

    /**
     * A position in both logs.
     *
     * @param pins the position in that of the pins
     * @param records the sequence number in that of the records
     */
    public record Place(PinChanges.Position pins, long records) {}

    /**
     * Consecutive changes, the oldest first and possibly repeated.
     *
     * @param pins the CIDs of changed pins, perhaps without those that were derived in the commits of their owners
     * @param records the changed records of all tables
     * @param next the place behind them
     */
    public record Page(List<Cid> pins, List<RecordChanges.Change> records, Place next) {
        /** Copies the lists. */
        public Page {
            pins = List.copyOf(pins);
            records = List.copyOf(records);
        }

        /** Whether more changes may be waiting. */
        public boolean isFull() {
            return pins.size() >= PAGE || records.size() >= PAGE;
        }
    }

    /** The logs for one reader, which stores its place in a row from {@link #declare}. */
    public ChangeLogs(Parts parts, SingleRow<Place> row) {
        store = parts.of(Datastore.class);
        pins = parts.of(PinChanges.class);
        records = parts.of(ClusterRecords.class);
        this.row = row;
    }

    /** Declares the row in {@link Space#META} that stores the place of a reader. */
    public static SingleRow<Place> declare(String name, String meaning) {
        return SingleRow.derived(Space.META, name, PLACE, meaning);
    }

    /** The place behind the latest changes; null if a third-party consensus keeps no log. */
    public @Nullable Place end() {
        return recordLog()
                .map(log -> new Place(pins.get().end(), log.nextChange()))
                .orElse(null);
    }

    /** As {@link #end}, but fails with {@code NOT_SUPPORTED} if there is no log. */
    public Place requireEnd() {
        Place end = end();
        if (end == null) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "the consensus component keeps no log of changed records; use crdt or raft");
        }
        return end;
    }

    /** The next changes; null if the place is unusable, so that the reader has to read all its records. */
    public @Nullable Page after(@Nullable Place place, boolean withPins) {
        RecordChanges log = recordLog().orElse(null);
        if (place == null
                || log == null
                || place.pins.epoch() != pins.get().end().epoch()) {
            return null;
        }
        PinChanges.Page cids = withPins
                ? pins.get().afterWithoutDerived(place.pins, PAGE).orElse(null)
                : new PinChanges.Page(List.of(), place.pins);
        List<RecordChanges.Change> keys = log.changesFrom(place.records, PAGE).orElse(null);
        return cids == null || keys == null
                ? null
                : new Page(cids.cids(), keys, new Place(cids.next(), place.records + keys.size()));
    }

    private Optional<RecordChanges> recordLog() {
        return records.get() instanceof RecordChanges log ? Optional.of(log) : Optional.empty();
    }

    /** The stored place; null if there is none. */
    public @Nullable Place saved() {
        try {
            return row.get(store.get());
        } catch (CorruptDataException damaged) {
            return null;
        }
    }

    /** Stores a place whose work is written. If that fails, as on a full disk, the reader only repeats some work. */
    public void save(@Nullable Place place) {
        if (place == null || place.equals(saved())) {
            return;
        }

        try {
            store.get().write(new WriteBatch(Purpose.MAKING_ROOM).put(row, place), Datastore.Durability.LATER);
        } catch (ClusterException e) {
            LOG.debug("the position in the change logs was not stored: {}", e.getMessage());
        }
    }
}
