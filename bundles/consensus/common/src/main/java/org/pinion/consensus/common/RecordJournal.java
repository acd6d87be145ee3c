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
package org.pinion.consensus.common;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordChanges;

/**
 * The rows behind {@link RecordChanges}. They form a ring, so nothing is ever deleted. One thread writes; any thread reads.
 */
public final class RecordJournal implements RecordChanges {
    private static final int SLOTS = 1 << 17;
    /** The first byte of a slot's number is always 0, and belongs to the name of the column. */
    private static final ColumnCodec<Integer> SLOT = ColumnCodec.of(
            "u24 slot",
            slot -> new byte[] {(byte) (slot >> 16), (byte) (slot >> 8), slot.byteValue()},
            in -> in.get() << 16 | in.getChar());

    private static final Column<Integer, Map.Entry<Long, byte[]>> ENTRIES = Column.derived(
            Space.META,
            "consensus/journal/\0",
            SLOT,
            ColumnCodec.pair(ColumnCodec.LONG, ColumnCodec.BYTES).describedAs("u64 sequence number, table, 0, key"),
            "the names of the last 131,072 changed records");

    private static final SingleRow<Long> END = SingleRow.derived(
            Space.META, "consensus/journal/end", ColumnCodec.LONG, "the next sequence number of the journal");

    private final Datastore store;

    /** The journal in a datastore. */
    public RecordJournal(Datastore store) {
        this.store = store;
    }

    /** Stages the entries of all changes in a batch, which has to be written or dropped before the next call. Returns the new end. */
    long stage(WriteBatch batch, List<RecordChange> changes) {
        long next = nextChange();
        for (RecordChange change : changes) {
            batch.put(ENTRIES, slot(next), Map.entry(next, change.name()));
            next++;
        }
        batch.put(END, next);
        return next;
    }

    @Override
    public long nextChange() {
        try {
            return END.getOr(store, 0L);
        } catch (CorruptDataException replacedByTheNextWrite) {
            // A jump makes every reader's position unusable.
            return ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
        }
    }

    @Override
    public Optional<List<Change>> changesFrom(long sequence, int limit) {
        long available = nextChange() - sequence;
        if (available < 0 || available > SLOTS) {
            return Optional.empty();
        }
        List<Change> changes = new ArrayList<>();
        try {
            for (long at = sequence; changes.size() < Math.min(available, limit); at++) {
                Map.Entry<Long, byte[]> row = ENTRIES.get(store, slot(at));
                if (row == null || row.getKey() != at) {
                    return Optional.empty();
                }
                RecordChange named = RecordChange.named(row.getValue(), null, 0);
                changes.add(new Change(named.table(), named.key()));
            }
        } catch (CorruptDataException damaged) {
            return Optional.empty();
        }
        return Optional.of(changes);
    }

    private static int slot(long sequence) {
        return (int) (sequence % SLOTS);
    }
}
