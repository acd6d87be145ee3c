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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;

/**
 * The index of the CIDs that need an operation. Entries change in the batch that writes a row, and when {@link UnfinishedPins}
 * replays a change of the pin set. An entry only says where to look: the pin and the row decide. Written in the tracker's lane; any
 * thread reads.
 */
final class UnfinishedIndex {
    private static final byte[] EMPTY = {};
    private static final Column<Cid, byte[]> FAILED_PINS =
            Column.derived(Space.TRACKER, "e", ColumnCodec.CID, ColumnCodec.EMPTY, "pins that have failed or are lost");

    private static final Column<Cid, byte[]> WAITING_PINS = Column.derived(
            Space.TRACKER,
            "u",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("u32 hash of the user, or empty"),
            "pins that the node has yet to make");

    private static final Column<Cid, byte[]> SURPLUS_PINS = Column.derived(
            Space.TRACKER,
            "v",
            ColumnCodec.CID,
            ColumnCodec.EMPTY,
            "copies of pins that were removed or are allocated elsewhere");

    private static final Column<byte[], byte[]> BY_USER = Column.derived(
            Space.TRACKER,
            "q",
            ColumnCodec.BYTES.describedAs("u32 hash of the user, CID"),
            ColumnCodec.EMPTY,
            "the waiting pins of each user");
    private static final int MAX_TOMBSTONES = 4_096;
    private static final int MAX_REWRITTEN = 1_024;

    private final Part<Datastore> store;
    private final PinAssignment assignment;
    private long tombstones;

    /** The parts of the index. A list of failures reads neither a backlog nor the trash. */
    enum Section {
        /** The row records a failure or a loss. */
        FAILED,
        /** The node has yet to pin it, or to change its mode. */
        WAITING,
        /** A complete copy of a pin that was removed or is allocated elsewhere. */
        SURPLUS;

        private Column<Cid, byte[]> column() {
            return switch (this) {
                case FAILED -> FAILED_PINS;
                case WAITING -> WAITING_PINS;
                case SURPLUS -> SURPLUS_PINS;
            };
        }
    }

    UnfinishedIndex(Part<Datastore> store, PinAssignment assignment) {
        this.store = store;
        this.assignment = assignment;
    }

    /** Stages the entries of a CID whose pin has changed. */
    void pinChanged(WriteBatch batch, Tracked now) {
        // The usual case needs no read: the write of the row has removed the entries.
        if (now.row() == null || sectionOf(now) != null) {
            stage(batch, now, now.row());
        }
    }

    /** Stages the entries of a CID whose stored row is {@code before}. */
    void stage(WriteBatch batch, Tracked now, @Nullable TrackRow before) {
        Cid cid = now.cid();
        Section section = sectionOf(now);
        if (before != null) {
            Section earlier = before.phase() == TrackRow.Phase.PINNED ? Section.SURPLUS : Section.FAILED;
            if (earlier != section && entry(earlier, cid) != null) {
                delete(batch, earlier.column(), cid);
            }
        }
        if (section != null && section != Section.WAITING) {
            batch.mark(section.column(), cid);
        }
        Pin pin = now.pin();
        stageWaiting(batch, cid, pin != null && section == Section.WAITING ? hash(OwnerMarks.queueOf(pin)) : null);
    }

    private void stageWaiting(WriteBatch batch, Cid cid, byte @Nullable [] user) {
        byte[] before = entry(Section.WAITING, cid);
        if (Arrays.equals(before, user)) {
            return;
        }
        if (before != null && before.length > 0) {
            delete(batch, BY_USER.within(before, ColumnCodec.CID), cid);
        }
        if (user == null) {
            delete(batch, Section.WAITING.column(), cid);
            return;
        }
        batch.put(Section.WAITING.column(), cid, user);
        if (user.length > 0) {
            batch.mark(BY_USER.within(user, ColumnCodec.CID), cid);
        }
    }

    private @Nullable Section sectionOf(Tracked tracked) {
        TrackRow row = tracked.row();
        if (row != null && row.phase() != TrackRow.Phase.PINNED) {
            return Section.FAILED;
        }
        return switch (TrackRules.todo(tracked, assignment)) {
            case NOTHING -> null;
            case PIN -> Section.WAITING;
            case UNPIN, UNPIN_REMOTE -> Section.SURPLUS;
        };
    }

    private byte @Nullable [] entry(Section section, Cid cid) {
        try {
            return section.column().get(store.get(), cid);
        } catch (CorruptDataException unreadable) {
            return new byte[1]; // equal to no entry, so it is replaced
        }
    }

    private void delete(WriteBatch batch, Column<Cid, byte[]> column, Cid cid) {
        batch.delete(column, cid);
        tombstones++;
    }

    /** Users with the same hash only read each other's entries. */
    private static byte[] hash(String user) {
        return user.isEmpty()
                ? EMPTY
                : ByteBuffer.allocate(Integer.BYTES)
                        .putInt(user.hashCode() & Integer.MAX_VALUE)
                        .array();
    }

    Cursor<Cid> list(Section section, @Nullable Cid after) {
        return list(section.column(), after);
    }

    /** The part of {@link Section#WAITING} that belongs to a user's queue. */
    Cursor<Cid> waitingFor(String user, @Nullable Cid after) {
        return list(BY_USER.within(hash(user), ColumnCodec.CID), after);
    }

    private Cursor<Cid> list(Column<Cid, byte[]> column, @Nullable Cid after) {
        return column.keysAfter(store.get(), after);
    }

    void clear(WriteBatch batch) {
        ranges().forEach(batch::deleteAll);
    }

    /** Replaces the tombstones that a backlog has left, over which every scan would step, by one for each range. */
    void dropTombstones() {
        if (tombstones < MAX_TOMBSTONES) {
            return;
        }
        tombstones = 0;
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        for (Column<?, ?> column : ranges()) {
            List<Datastore.Row> live = column.rows(store.get()).take(MAX_REWRITTEN + 1);
            if (live.size() <= MAX_REWRITTEN) {
                batch.deleteAll(column);
                live.forEach(row -> batch.put(Space.TRACKER, row.key(), row.value()));
            }
        }
        store.get().write(batch, Datastore.Durability.LATER);
    }

    private static List<Column<?, ?>> ranges() {
        return List.of(FAILED_PINS, WAITING_PINS, SURPLUS_PINS, BY_USER);
    }
}
