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
package org.pinion.consensus.raft.storage;

import java.util.List;
import java.util.function.Consumer;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.RecordReader;

/**
 * The cluster records as a part of the state machine. One thread writes; the getters are thread-safe.
 */
public final class RecordStorage {
    private static final SingleRow<byte[]> PROBE_ROW = SingleRow.derived(
            Space.META,
            "consensus/raft/records-probe",
            ColumnCodec.EMPTY,
            "a test of whether the disk has room for records");

    private final PinStorage storage;
    private final RecordFeed feed;
    private final RecordRows.Choice choice;

    /** Stays true once it is, because only the CRDT writes what {@link RecordRows#isPlain} looks for. */
    private boolean isPlain;

    public RecordStorage(PinStorage storage, RecordFeed feed) {
        this(storage, feed, (stored, wanted) -> wanted);
    }

    /** For the restore of a backup, in which {@code choice} decides between stored and saved records. */
    public RecordStorage(PinStorage storage, RecordFeed feed, RecordRows.Choice choice) {
        this.choice = choice;
        this.storage = storage;
        this.feed = feed;
    }

    /** Thread-safe. */
    public RecordReader reader() {
        return feed.reader(storage.store());
    }

    public boolean isEmpty() {
        return RecordRows.isEmpty(storage.store());
    }

    /**
     * Applies the changes of a log entry, together with what the batch holds. They decide whether it may use the reserve.
     *
     * @param reported those of the changes that are not quiet
     */
    public void apply(
            WriteBatch batch, List<RecordChange> changes, List<RecordChange> reported, Consumer<WriteBatch> write) {
        isPlain = isPlain || RecordRows.isPlain(storage.store());
        for (RecordChange change : changes) {
            if (isPlain) {
                RecordRows.stagePlain(batch, change);
            } else {
                RecordRows.stage(batch, change);
            }
        }
        batch.purpose(policies().purpose(changes));
        feed.write(storage.store(), batch, changes, reported, () -> write.accept(batch));
    }

    /** Whether changes may overtake entries that do not fit on the disk: they withdraw access, and all may use the reserve. Thread-safe. */
    public boolean isUrgent(List<RecordChange> changes) {
        return policies().isUrgent(changes);
    }

    /** Durably applies an {@linkplain #isUrgent urgent} entry before its turn. Applying it again later gives the same result. */
    public void applyEarly(List<RecordChange> changes) {
        apply(new WriteBatch(), changes, changes, batch -> storage.store().write(batch, Durability.SYNC));
    }

    /** Throws if the disk is too full for a commit of this peer. Once committed, it would block the entries that free space. Thread-safe. */
    public void checkSpace(List<RecordChange> changes) {
        if (policies().purpose(changes) != Purpose.MAKING_ROOM) {
            WriteBatch probe = new WriteBatch(Purpose.RECORDS);
            probe.mark(PROBE_ROW);
            storage.store().write(probe, Durability.LATER);
        }
    }

    /** Whether there are no records but those that a cleanup leaves. */
    public boolean isClean() {
        return policies().isClean();
    }

    private RecordPolicies policies() {
        return new RecordPolicies(storage.store(), reader());
    }

    /** See {@link RecordFeed#isHalfInstalled}. */
    public void setHalfInstalled(boolean half) {
        feed.setHalfInstalled(half);
    }

    /** Makes the records equal to those of a snapshot, which are sorted by name. */
    public void install(Cursor<RecordChange> records, Consumer<WriteBatch> write) {
        feed.installingSnapshot();
        replace(records, write);
    }

    /** Removes all records. */
    public void clear(Consumer<WriteBatch> write) {
        replace(Cursor.empty(), write);
    }

    private void replace(Cursor<RecordChange> records, Consumer<WriteBatch> write) {
        RecordRows.replace(
                storage.store(),
                records,
                choice,
                (batch, changes) -> feed.write(storage.store(), batch, changes, changes, () -> write.accept(batch)));
    }
}
