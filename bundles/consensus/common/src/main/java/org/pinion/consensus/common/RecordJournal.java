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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordChanges;

/**
 * The rows behind {@link RecordChanges}. They form a ring, so nothing is ever deleted. One thread writes; any thread reads.
 *
 * <pre>
 * consensus/journal/end       = u64 the next sequence number
 * consensus/journal/ u32 slot = u64 sequence number | the name of a record
 * </pre>
 */
public final class RecordJournal implements RecordChanges {
    private static final int SLOTS = 1 << 17;
    private static final byte[] PREFIX = "consensus/journal/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "consensus/journal/end".getBytes(StandardCharsets.US_ASCII);

    private final Datastore store;

    /** The journal in a datastore. */
    public RecordJournal(Datastore store) {
        this.store = store;
    }

    /** Stages the entries of all changes in a batch, which has to be written or dropped before the next call. Returns the new end. */
    long stage(WriteBatch batch, List<RecordChange> changes) {
        long next = nextChange();
        for (RecordChange change : changes) {
            byte[] name = change.name();
            batch.put(
                    Space.META,
                    slot(next),
                    ByteBuffer.allocate(Long.BYTES + name.length)
                            .putLong(next)
                            .put(name)
                            .array());
            next++;
        }
        batch.put(Space.META, END, ByteBuffer.allocate(Long.BYTES).putLong(next).array());
        return next;
    }

    @Override
    public long nextChange() {
        try {
            byte[] row = store.get(Space.META, END);
            return row == null ? 0 : ByteBuffer.wrap(row).getLong();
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
                byte[] row = store.get(Space.META, slot(at));
                if (row == null || ByteBuffer.wrap(row).getLong() != at) {
                    return Optional.empty();
                }
                RecordChange named = RecordChange.named(Arrays.copyOfRange(row, Long.BYTES, row.length), null, 0);
                changes.add(new Change(named.table(), named.key()));
            }
        } catch (CorruptDataException damaged) {
            return Optional.empty();
        }
        return Optional.of(changes);
    }

    private static byte[] slot(long sequence) {
        return ByteBuffer.allocate(PREFIX.length + Integer.BYTES)
                .put(PREFIX)
                .putInt((int) (sequence % SLOTS))
                .array();
    }
}
