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
 *
 * <pre>
 * e CID = empty        u CID = the user's hash, or empty        q hash CID = empty        v CID = empty
 * </pre>
 */
final class UnfinishedIndex {
    private static final byte[] EMPTY = {};
    private static final char BY_USER = 'q';
    private static final int MAX_TOMBSTONES = 4_096;
    private static final int MAX_REWRITTEN = 1_024;

    private final Part<Datastore> store;
    private final PinAssignment assignment;
    private long tombstones;

    /** The parts of the index. A list of failures reads neither a backlog nor the trash. */
    enum Section {
        /** The row records a failure or a loss. */
        FAILED('e'),
        /** The node has yet to pin it, or to change its mode. */
        WAITING('u'),
        /** A complete copy of a pin that was removed or is allocated elsewhere. */
        SURPLUS('v');

        private final char letter;

        Section(char letter) {
            this.letter = letter;
        }

        private CidKeys keys() {
            return new CidKeys(letter);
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
                delete(batch, earlier.keys().of(cid));
            }
        }
        if (section != null && section != Section.WAITING) {
            batch.put(Space.TRACKER, section.keys().of(cid), EMPTY);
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
            delete(batch, new CidKeys(BY_USER, before).of(cid));
        }
        if (user == null) {
            delete(batch, Section.WAITING.keys().of(cid));
            return;
        }
        batch.put(Space.TRACKER, Section.WAITING.keys().of(cid), user);
        if (user.length > 0) {
            batch.put(Space.TRACKER, new CidKeys(BY_USER, user).of(cid), EMPTY);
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
            return store.get().get(Space.TRACKER, section.keys().of(cid));
        } catch (CorruptDataException unreadable) {
            return new byte[1]; // equal to no entry, so it is replaced
        }
    }

    private void delete(WriteBatch batch, byte[] key) {
        batch.delete(Space.TRACKER, key);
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
        return list(section.keys(), after);
    }

    /** The part of {@link Section#WAITING} that belongs to a user's queue. */
    Cursor<Cid> waitingFor(String user, @Nullable Cid after) {
        return list(new CidKeys(BY_USER, hash(user)), after);
    }

    private Cursor<Cid> list(CidKeys keys, @Nullable Cid after) {
        return keys.scan(store.get(), after).map(keys::cid);
    }

    void clear(WriteBatch batch) {
        ranges().forEach(keys -> keys.clear(batch));
    }

    /** Replaces the tombstones that a backlog has left, over which every scan would step, by one for each range. */
    void dropTombstones() {
        if (tombstones < MAX_TOMBSTONES) {
            return;
        }
        tombstones = 0;
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        for (CidKeys keys : ranges()) {
            List<Datastore.Row> live = keys.scan(store.get(), null).take(MAX_REWRITTEN + 1);
            if (live.size() <= MAX_REWRITTEN) {
                keys.clear(batch);
                live.forEach(row -> batch.put(Space.TRACKER, row.key(), row.value()));
            }
        }
        store.get().write(batch, Datastore.Durability.LATER);
    }

    private static List<CidKeys> ranges() {
        return List.of(Section.FAILED.keys(), Section.WAITING.keys(), Section.SURPLUS.keys(), new CidKeys(BY_USER));
    }
}
