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
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordCounters;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.records.ProvisionalRecords.Mark;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the provisional state of changes: reverts those of removed peers, and confirms the others. Confined to the lane of the {@link RecordLog}. */
final class ProvisionalRecordResolver {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final Datastore store;
    private final RecordLogRows rows;
    private final ProvisionalRecords provisional;
    private int rewinds;

    private final RecordCounters counters;

    ProvisionalRecordResolver(
            Datastore store, RecordLogRows rows, ProvisionalRecords provisional, RecordCounters counters) {
        this.counters = counters;
        this.store = store;
        this.rows = rows;
        this.provisional = provisional;
    }

    /** How often a revert has reset the positions in the logs of the other peers. */
    int rewinds() {
        return rewinds;
    }

    /** {@code reverted} receives the changes that took effect. */
    void revertRemovedOrigins(Consumer<List<RecordChange>> reverted) {
        revert(voidOrigins(), reverted);
    }

    /** The origins that were removed, and the peers that only those have admitted. */
    private Set<PeerId> voidOrigins() {
        Set<PeerId> origins = new HashSet<>(Removals.read(store).accepted().keySet());
        origins.retainAll(provisional.origins());
        for (boolean grown = !origins.isEmpty(); grown; ) {
            grown = false;
            for (PeerId peer : provisional.origins()) {
                Mark grant = provisional.find(new RecordChange(TrustRecord.TABLE, peer.toString(), null, 0).name());
                grown |= grant != null && origins.contains(grant.origin()) && origins.add(peer);
            }
        }
        return origins;
    }

    /** A reverted change may have won over one of another peer, so all logs are read again. */
    private void revert(Set<PeerId> origins, Consumer<List<RecordChange>> reverted) {
        finish(
                origins,
                (batch, mark, current, sequence) -> {
                    RecordChange replaced = mark.replaced();
                    if (replaced == null) {
                        RecordRows.stageErasure(batch, mark.name());
                        return new RecordChange(current.table(), current.key(), null, 0);
                    }
                    rows.stage(batch, replaced, sequence);
                    return replaced;
                },
                changes -> {
                    rewinds++;
                    LOG.warn(
                            "reverted {} changes of cluster records that {} made after a removal",
                            changes.size(),
                            origins);
                    reverted.accept(changes);
                });
    }

    /** Logs the changes again, which tells the other peers that they are final. */
    void confirm(Set<PeerId> origins) {
        finish(
                origins,
                (batch, mark, current, sequence) -> {
                    rows.stage(batch, current, sequence);
                    return null;
                },
                changes -> {});
    }

    /** What becomes of a provisional change. */
    @FunctionalInterface
    private interface Outcome {
        /** Stages the record's final version, and returns it unless it is the current one. */
        @Nullable
        RecordChange stage(WriteBatch batch, Mark mark, RecordChange current, long sequence);
    }

    /** Removes the marks of some origins, in batches. */
    private void finish(Set<PeerId> origins, Outcome outcome, Consumer<List<RecordChange>> changed) {
        if (Collections.disjoint(origins, provisional.origins())) {
            return;
        }
        try (Cursor<Mark> marks = provisional.all().filter(mark -> origins.contains(mark.origin()))) {
            for (Mark mark = marks.next(); mark != null; ) {
                WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
                List<RecordChange> changes = new ArrayList<>();
                long last = rows.lastSequence();
                for (; mark != null && batch.bytes() < RecordLogRows.BATCH_BYTES; mark = marks.next()) {
                    provisional.stageRemoval(batch, mark.name());
                    RecordRows.Stored current = rows.stored(mark.name());
                    if (current != null) {
                        rows.stageRemoval(batch, current.sequence());
                        Optional.ofNullable(outcome.stage(batch, mark, current.change(), ++last))
                                .ifPresent(changes::add);
                    }
                }
                if (changes.isEmpty()) {
                    rows.commit(batch, last);
                } else {
                    rows.stageRewind(batch);
                    long end = last;
                    counters.write(store, batch, changes, () -> rows.commit(batch, end));
                    changed.accept(changes);
                }
            }
        }
        provisional.forget(origins);
    }
}
