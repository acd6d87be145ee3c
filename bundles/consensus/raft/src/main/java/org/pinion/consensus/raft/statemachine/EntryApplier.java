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
package org.pinion.consensus.raft.statemachine;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.snapshot.SnapshotFile;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.internal.PinChanges;

/**
 * Writes committed entries to the pin set and the records. A method that throws has left nothing staged, and can be called again. For the thread
 * that applies entries.
 */
public final class EntryApplier {
    private final PinStorage storage;
    private final RecordStorage records;
    private final SnapshotFile.Listener listener;

    public EntryApplier(PinStorage storage, RecordStorage records, SnapshotFile.Listener listener) {
        this.storage = storage;
        this.records = records;
        this.listener = listener;
    }

    /** Applies an entry and stores its position. An entry with records is one batch. */
    public void apply(EntryChanges entry, TermIndex position, PinRemovals removals) {
        discardingOnFailure(() -> {
            if (!entry.records().isEmpty()) {
                applyCommits(entry, position, removals);
                return;
            }
            List<PinCommand> pins = entry.pins();
            int from = 0;
            for (int to; (to = PinCommand.endOfDistinct(pins, from)) < pins.size(); from = to) {
                WriteBatch batch = new WriteBatch();
                write(batch, stage(batch, pins.subList(from, to), removals));
            }
            WriteBatch last = new WriteBatch();
            List<PinChange> changed = stage(last, pins.subList(from, pins.size()), removals);
            PinStorage.applied(last, position);
            write(last, changed);
        });
    }

    private void applyCommits(EntryChanges entry, TermIndex position, PinRemovals removals) {
        WriteBatch batch = new WriteBatch();
        List<PinChange> derived = stage(batch, entry.pins(), removals).stream()
                .map(change -> change.asDerived(
                        entry.receipts().getOrDefault(change.pin().cid(), 0L)))
                .toList();
        if (!entry.pins().isEmpty() && storage.writer() instanceof PinChanges log) {
            log.markStagedAsDerived();
        }
        PinStorage.applied(batch, position);
        records.apply(batch, entry.records(), entry.reported(), staged -> write(staged, derived));
    }

    /** Removes all records and pins. The content stays pinned on the IPFS node. */
    void clear() {
        discardingOnFailure(() -> {
            records.clear(batch -> write(batch, List.of()));
            if (storage.pins().size() > 0) {
                PinRemovals.keepingContent(storage).removeAll(this::write);
            }
        });
    }

    private List<PinChange> stage(WriteBatch batch, List<PinCommand> changes, PinRemovals removals) {
        boolean frees = changes.stream().allMatch(change -> change.value() == null);
        batch.purpose(frees ? Purpose.MAKING_ROOM : Purpose.RECORDS);
        List<PinChange> done = new ArrayList<>(changes.size());
        for (PinCommand change : changes) {
            byte[] value = change.value();
            if (value != null) {
                Pin pin = storage.codec().decode(value);
                storage.writer().put(batch, pin, value);
                done.add(new PinChange(pin, true));
            } else {
                storage.pins()
                        .get(change.cid())
                        .ifPresentOrElse(
                                old -> removals.stage(batch, old, done),
                                () -> storage.writer().remove(batch, change.cid()));
            }
        }
        return done;
    }

    private void write(WriteBatch batch, List<PinChange> changes) {
        storage.store().write(batch, Datastore.Durability.LATER);
        storage.writer().written();
        listener.changed(changes);
    }

    private void discardingOnFailure(Runnable change) {
        try {
            change.run();
        } catch (ClusterException e) {
            try {
                storage.writer().discarded();
            } catch (ClusterException closed) {
                e.addSuppressed(closed);
            }
            throw e;
        }
    }
}
