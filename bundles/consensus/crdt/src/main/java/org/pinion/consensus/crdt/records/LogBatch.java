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
package org.pinion.consensus.crdt.records;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.ProvisionalRecords.Mark;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;

/** One atomic write of the change log, with its records, marks, counters and journal. It reads what it has staged. For the lane. */
final class LogBatch {
    private final LogStorage storage;
    private final WriteBatch batch = new WriteBatch();
    private final Map<List<String>, Optional<Version>> versions = new HashMap<>();
    private final Map<Long, LogEntry> appended = new HashMap<>();
    private final List<RecordChange> applied = new ArrayList<>();
    private final List<Runnable> afterWrite = new ArrayList<>();
    private long last;
    private boolean leavesGarbage;
    private boolean isDurable;

    /** The current version of a record, or its tombstone. {@code mark} is null if it is final. */
    record Version(RecordRows.Stored stored, @Nullable Mark mark) {
        RecordChange change() {
            return stored.change();
        }

        @Nullable
        PeerId origin() {
            return mark == null ? null : mark.origin();
        }
    }

    LogBatch(LogStorage storage) {
        this.storage = storage;
        last = storage.rows().lastSequence();
    }

    /** For further rows that belong to the same write. */
    WriteBatch rows() {
        return batch;
    }

    /** Runs an action once the batch is written, and not at all if that fails. */
    void afterWrite(Runnable action) {
        afterWrite.add(action);
    }

    /** Has the batch fsynced although it appends nothing. */
    void requireDurability() {
        isDurable = true;
    }

    /** The dot of this peer for the next entry. */
    LogPosition nextDot() {
        return storage.rows().ownDot(last + 1);
    }

    /** The version of the record that a change names; null if there is none, or if its row is corrupt. */
    @Nullable
    Version current(RecordChange named) {
        Optional<Version> staged = versions.get(nameOf(named));
        if (staged != null) {
            return staged.orElse(null);
        }
        RecordRows.Stored stored = storage.rows().stored(named.name());
        return stored == null ? null : new Version(stored, storage.provisional().find(named.name()));
    }

    LogEntry entryOf(Version version) {
        LogEntry staged = appended.get(version.stored.sequence());
        return (staged == null ? storage.rows().entryOf(version.stored) : staged).withOrigin(version.origin());
    }

    /** Makes an entry the version of its record, in place of {@code old}. */
    void apply(LogEntry entry, @Nullable Version old) {
        if (old != null) {
            retire(old);
        }
        append(entry, old);
        applied.add(entry.change());
        leavesGarbage |= entry.change().value() == null;
    }

    /** Logs the current version again by itself, so that all readers get it once more. */
    void repeat(Version current) {
        LogEntry entry = entryOf(current).ungrouped();
        retire(current);
        append(entry, current);
        leavesGarbage = true;
    }

    /** Moves a tombstone whose commit every member has to the end of the log, where the next collection finds it. */
    void postpone(Version tombstone) {
        LogEntry entry = entryOf(tombstone).ungrouped();
        removeEntry(tombstone.stored.sequence());
        append(entry, tombstone);
    }

    /** Logs the current version again as a part of the commit of {@code entry}, all of which is being logged again. */
    void move(LogEntry entry, Version current) {
        removeEntry(current.stored.sequence());
        append(entry, current);
        leavesGarbage |= entry.change().value() == null;
    }

    /** Logs a change that is not the current version, so that its commit stays whole. */
    void appendSuperseded(LogEntry entry) {
        storage.rows().stage(batch, entry.asSuperseded(true), ++last);
        leavesGarbage = true;
    }

    private void append(LogEntry given, @Nullable Version old) {
        LogEntry entry = (given.hasDot() ? given : given.withDot(nextDot())).asSuperseded(false);
        RecordChange change = entry.change();
        storage.rows().stage(batch, entry, ++last);
        appended.put(last, entry);
        PeerId origin = entry.origin();
        Mark mark = origin == null ? null : new Mark(change.name(), origin, lastFinal(old));
        setVersion(change, new Version(new RecordRows.Stored(change, last), mark), old);
    }

    private static @Nullable RecordChange lastFinal(@Nullable Version old) {
        return old == null ? null : old.mark == null ? old.change() : old.mark.replaced();
    }

    /** Readers that lack the rest of its commit need the old change, and so does the confirmation of a provisional one. */
    private void retire(Version old) {
        long sequence = old.stored.sequence();
        LogEntry entry = sequence > storage.history().compactedThrough() ? entryOf(old) : null;
        if (entry != null && (entry.grouped() || entry.origin() != null)) {
            storage.rows().stage(batch, entry.asSuperseded(true), sequence);
            leavesGarbage = true;
        } else {
            removeEntry(sequence);
        }
    }

    /** Changes what a revert of a provisional version goes back to. */
    void setLastFinal(Version provisional, RecordChange lastFinal) {
        Mark mark = new Mark(lastFinal.name(), Objects.requireNonNull(provisional.origin()), lastFinal);
        setVersion(lastFinal, new Version(provisional.stored, mark), provisional);
    }

    /** Removes a version and its entry, as if the record had never been written. */
    void erase(Version version) {
        RecordChange change = version.change();
        removeEntry(version.stored.sequence());
        RecordRows.stageErasure(batch, change.name());
        setVersion(change, null, version);
        if (change.value() != null) {
            applied.add(new RecordChange(change.table(), change.key(), null, 0));
        }
    }

    /** Replaces a provisional version by the final one before it. */
    void revert(Version provisional) {
        RecordChange lastFinal = lastFinal(provisional);
        if (lastFinal == null) {
            erase(provisional);
        } else {
            move(LogEntry.single(lastFinal, null), provisional);
            applied.add(lastFinal);
        }
    }

    void removeEntry(long sequence) {
        storage.rows().stageRemoval(batch, sequence);
    }

    private void setVersion(RecordChange named, @Nullable Version version, @Nullable Version old) {
        versions.put(nameOf(named), Optional.ofNullable(version));
        if (version != null && version.mark != null) {
            storage.provisional().stage(batch, version.mark, version.stored.sequence());
        } else if (old == null ? !storage.provisional().origins().isEmpty() : old.mark != null) {
            storage.provisional().stageRemoval(batch, named.name());
        }
    }

    private static List<String> nameOf(RecordChange change) {
        return List.of(change.table(), change.key());
    }

    /** Writes the batch, which may use the reserve of a full disk if the policies of its changes allow that, and returns those changes. */
    List<RecordChange> write() {
        return write(new RecordPolicies(storage.store()).purpose(applied));
    }

    /** As {@link #write()}, for another purpose. */
    List<RecordChange> write(Purpose purpose) {
        batch.purpose(purpose);
        if (applied.isEmpty()) {
            store();
        } else {
            storage.counters().write(storage.store(), batch, applied, this::store);
        }
        if (leavesGarbage) {
            storage.history().noteGarbage(last);
        }
        afterWrite.forEach(Runnable::run);
        return applied;
    }

    private void store() {
        if (last > storage.rows().lastSequence()) {
            storage.history().stageSeen(this, List.of(storage.rows().ownDot(last)));
            storage.rows().commit(batch, last);
        } else if (!batch.isEmpty()) {
            // A position that a crash loses only causes a page to be read again.
            storage.store()
                    .write(
                            batch,
                            isDurable || !applied.isEmpty() ? Datastore.Durability.SYNC : Datastore.Durability.LATER);
        }
    }
}
