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
package org.pinion.state;

import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.internal.PinChanges;

/**
 * The rows behind {@link PinChanges}; a {@link StateHead} says which of them exist.
 */
final class ChangeLog {
    static final Column<Long, byte[]> ENTRIES = Column.derived(
            Space.INDEX,
            "l",
            ColumnCodec.LONG.describedAs("u64 sequence number"),
            ColumnCodec.BYTES.describedAs("CID"),
            "the pin set's change log");
    static final int MIN_ENTRIES = 1 << 18;

    /** Entries are deleted in ranges of this size, which leaves few tombstones. */
    static final int TRIM_ENTRIES = 1 << 14;

    /** The log grows with the pin set, so a reader that has fallen out of it reads at most this many pins for each missed change. */
    private static final int PINS_PER_ENTRY = 8;

    private ChangeLog() {}

    /** Stages an entry, and returns the head that includes it. */
    static StateHead append(WriteBatch batch, StateHead head, byte[] cid) {
        batch.put(ENTRIES, head.end(), cid);
        long first = head.first();
        if (head.end() - first >= Math.max(MIN_ENTRIES, head.size() / PINS_PER_ENTRY) + TRIM_ENTRIES) {
            batch.deleteRange(Space.INDEX, ENTRIES.key(first), ENTRIES.key(first + TRIM_ENTRIES));
            first += TRIM_ENTRIES;
        }
        return new StateHead(head.size(), head.epoch(), first, head.end() + 1);
    }

    /** See {@link PinChanges#after}. Missing or damaged entries make the position unusable. */
    static Optional<PinChanges.Page> read(Datastore store, StateHead head, PinChanges.Position position, int limit) {
        long from = position.sequence();
        if (position.epoch() != head.epoch() || from < head.first() || from > head.end()) {
            return Optional.empty();
        }
        int count = (int) Math.min(limit, head.end() - from);
        try {
            List<Cid> cids = count == 0
                    ? List.of()
                    : ENTRIES.scan(store, from, from + count)
                            .map(row -> Cid.ofBytes(row.value()))
                            .take(count);
            return cids.size() < count
                    ? Optional.empty()
                    : Optional.of(new PinChanges.Page(cids, new PinChanges.Position(head.epoch(), from + count)));
        } catch (CorruptDataException | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }
}
