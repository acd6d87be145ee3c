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

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordCommit;

/**
 * Marks the records whose current version came from a peer that may have been removed, and keeps their last final version. Confined to the
 * lane of the {@link RecordLog}. A corrupt mark has lost its origin and that version, so its record counts as final.
 */
final class ProvisionalRecords {
    private static final Column<byte[], byte[]> MARKS = Column.source(
            Space.META,
            "consensus/crdt/records/provisional/",
            ColumnCodec.BYTES.describedAs("table, 0, key"),
            ColumnCodec.BYTES.describedAs("varint length, the origin's peer ID, the last final change if there is one"),
            "the current version of a record came from a peer that may have been removed");

    private final Datastore store;

    /** For the origins of all marks, a sequence number before which the log has none of their entries. Any thread may read it. */
    private final Map<PeerId, Long> firstSequences = new ConcurrentHashMap<>();

    /** {@code replaced} is null if the record had neither a final version nor a tombstone. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Mark(byte[] name, PeerId origin, @Nullable RecordChange replaced) {}

    ProvisionalRecords(Datastore store, RecordLogRows rows) {
        this.store = store;
        CorruptDataException.skipIn(MARKS.scan(store)).forEach(row -> {
            Mark mark = decode(row.key(), row.value());
            RecordRows.Stored stored = rows.stored(mark.name());
            if (stored != null) {
                // Superseded entries of its commit may precede it.
                firstSequences.merge(
                        mark.origin(), Math.max(1, stored.sequence() - RecordCommit.MAX_WRITES), Math::min);
            }
        });
    }

    /** Thread-safe. */
    Set<PeerId> origins() {
        return Collections.unmodifiableSet(firstSequences.keySet());
    }

    /** Where the entries of some origins begin in the log; {@link Long#MAX_VALUE} if they have none. */
    long firstSequence(Set<PeerId> origins) {
        return origins.stream()
                .mapToLong(origin -> firstSequences.getOrDefault(origin, Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Call it once the entries of these origins before a sequence number are final or reverted. */
    void settledBefore(Set<PeerId> origins, long sequence) {
        origins.forEach(origin -> firstSequences.replace(origin, sequence));
    }

    /** Call it once the removal of all marks of these origins is written. */
    void forget(Set<PeerId> settled) {
        settled.forEach(firstSequences::remove);
    }

    /** The origin of the current version of a record; null if it is final. */
    @Nullable
    PeerId originOf(byte[] name) {
        Mark mark = find(name);
        return mark == null ? null : mark.origin();
    }

    @Nullable
    Mark find(byte[] name) {
        try {
            byte[] row = firstSequences.isEmpty() ? null : MARKS.get(store, name);
            return row == null ? null : decode(name, row);
        } catch (CorruptDataException reportedByTheStore) {
            return null;
        }
    }

    /** {@code sequence} is that of the marked version. */
    void stage(WriteBatch batch, Mark mark, long sequence) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        LogEntry.writeOrigin(mark.origin(), row);
        if (mark.replaced() != null) {
            row.writeBytes(mark.replaced().encode());
        }
        batch.put(MARKS, mark.name(), row.toByteArray());
        firstSequences.merge(mark.origin(), sequence, Math::min);
    }

    void stageRemoval(WriteBatch batch, byte[] name) {
        batch.delete(MARKS, name);
    }

    private static Mark decode(byte[] name, byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        PeerId origin = Objects.requireNonNull(LogEntry.readOrigin(in));
        return new Mark(name, origin, in.hasRemaining() ? RecordChange.decode(in) : null);
    }
}
