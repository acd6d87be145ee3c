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

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster records as a part of the state machine. A Raft metadata row says that this log uses records: it is written with
 * the first of them, and from then on snapshots have a section for them. One thread writes; the getters are thread-safe.
 */
public final class RecordStorage {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final String IN_USE_ROW = "records";
    private static final String PROBE_ROW = "records-probe";

    private final PinStorage storage;
    private final RecordFeed feed;
    private final RecordRows.Choice choice;
    private volatile boolean inUse;

    /** Create it after the data folder was opened, which may reset the Raft metadata. */
    public RecordStorage(PinStorage storage, RecordFeed feed) {
        this(storage, feed, (stored, wanted) -> wanted);
    }

    /** For the restore of a backup, in which {@code choice} decides between stored and saved records. */
    public RecordStorage(PinStorage storage, RecordFeed feed, RecordRows.Choice choice) {
        this.choice = choice;
        this.storage = storage;
        this.feed = feed;
        inUse = storage.row(IN_USE_ROW) != null;
    }

    /** Whether the log or a snapshot has had records, so that every member must support them. */
    public boolean isInUse() {
        return inUse;
    }

    public boolean isEmpty() {
        return RecordRows.isEmpty(storage.store());
    }

    /** Stages that the stored records, if there are any, belong to the initial state of a new cluster. */
    public void adopt(WriteBatch batch) {
        if (!isEmpty()) {
            markInUse(batch);
        }
    }

    /** Removes records that the log does not know. They remain if an earlier release has replaced this peer's state. */
    public void removeLeftovers() {
        if (!inUse && !isEmpty()) {
            LOG.warn("removing cluster records that do not belong to this raft log");
            clear(batch -> storage.store().write(batch, Durability.SYNC));
        }
    }

    /** Applies the changes of a log entry, together with what the batch already holds. */
    public void apply(WriteBatch batch, List<RecordChange> changes, Consumer<WriteBatch> write) {
        applyRows(
                batch,
                changes,
                staged -> feed.counters().write(storage.store(), staged, changes, () -> write.accept(staged)));
    }

    private void applyRows(WriteBatch batch, List<RecordChange> changes, Consumer<WriteBatch> write) {
        changes.forEach(change -> RecordRows.stage(batch, change));
        markInUse(batch);
        write.accept(batch.purpose(policies().purpose(changes)));
        feed.changed(changes);
    }

    /** Durably applies the withdrawals of a committed entry before its turn. Applying the entry later gives the same result. */
    public void applyUrgent(List<RecordChange> changes) {
        List<RecordChange> urgent = policies().urgent(changes).stream()
                .filter(change -> !feed.counters().isCounted(storage.store(), change.table()))
                .toList();
        if (!urgent.isEmpty()) {
            // The journal gets them in their turn: a blocked batch may hold its next sequence numbers.
            applyRows(new WriteBatch(), urgent, batch -> storage.store().write(batch, Durability.SYNC));
        }
    }

    /** Whether a committed change is one that {@link #applyUrgent} applies, and is stored. Thread-safe. */
    public boolean isAppliedEarly(RecordChange change) {
        RecordRows.Stored stored = RecordRows.find(storage.store(), change.name());
        return stored != null
                && Arrays.equals(stored.change().value(), change.value())
                && !policies().urgent(List.of(change)).isEmpty();
    }

    /** Throws if the disk is too full for a change of this peer. Once committed, it would block the entries that free space. Thread-safe. */
    public void checkSpace(RecordChange change) {
        if (!policies().usesReserve(change)) {
            WriteBatch probe = new WriteBatch(Purpose.RECORDS);
            PinStorage.row(probe, PROBE_ROW, new byte[0]);
            storage.store().write(probe, Durability.LATER);
        }
    }

    /** Whether there are no records but those that a cleanup leaves. */
    public boolean isClean() {
        return policies().isClean();
    }

    private RecordPolicies policies() {
        return new RecordPolicies(storage.store());
    }

    /** Makes the records equal to those of a snapshot, which are sorted by name. */
    public void install(Cursor<RecordChange> records, Consumer<WriteBatch> write) {
        WriteBatch mark = new WriteBatch(Purpose.RECORDS);
        markInUse(mark);
        write.accept(mark);
        feed.installingSnapshot();
        replace(records, write);
    }

    /** Removes all records, for a state that has never had any. */
    public void clear(Consumer<WriteBatch> write) {
        replace(Cursor.empty(), write);
        if (inUse) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            PinStorage.deleteRow(batch, IN_USE_ROW);
            write.accept(batch);
            inUse = false;
        }
    }

    private void replace(Cursor<RecordChange> records, Consumer<WriteBatch> write) {
        RecordRows.replace(storage.store(), records, choice, (batch, changes) -> {
            feed.counters().write(storage.store(), batch, changes, () -> write.accept(batch));
            feed.changed(changes);
        });
    }

    private void markInUse(WriteBatch batch) {
        PinStorage.row(batch, IN_USE_ROW, new byte[0]);
        inUse = true;
    }
}
