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
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Marks the records whose current version came from a peer that may have been removed, and keeps their last final version. Confined to the
 * lane of the {@link RecordLog}. A corrupt mark has lost its origin and that version, so its record counts as final.
 *
 * <pre>
 * consensus/crdt/records/provisional/ name = varint n | the origin's peer ID (n bytes) | the final change, if there is one
 * </pre>
 */
final class ProvisionalRecords {
    private static final byte[] PREFIX = "consensus/crdt/records/provisional/".getBytes(StandardCharsets.US_ASCII);

    private final Datastore store;

    /** Includes the origins of all marks. */
    private final Set<PeerId> origins = new HashSet<>();

    /** {@code replaced} is null if the record had neither a final version nor a tombstone. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Mark(byte[] name, PeerId origin, @Nullable RecordChange replaced) {}

    ProvisionalRecords(Datastore store) {
        this.store = store;
        all().forEach(mark -> origins.add(mark.origin()));
    }

    Set<PeerId> origins() {
        return Collections.unmodifiableSet(origins);
    }

    /** Call it once the removal of all marks of these origins is written. */
    void forget(Set<PeerId> settled) {
        origins.removeAll(settled);
    }

    @Nullable
    Mark find(byte[] name) {
        try {
            byte[] row = origins.isEmpty() ? null : store.get(Space.META, key(name));
            return row == null ? null : decode(name, row);
        } catch (CorruptDataException reportedByTheStore) {
            return null;
        }
    }

    Cursor<Mark> all() {
        return CorruptDataException.skipIn(CrdtRows.scan(store, Space.META, PREFIX))
                .map(row -> decode(CrdtRows.suffix(row.key(), PREFIX), row.value()));
    }

    void stage(WriteBatch batch, Mark mark) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        RecordProtocol.writeOrigin(mark.origin(), row);
        if (mark.replaced() != null) {
            row.writeBytes(mark.replaced().encode());
        }
        batch.put(Space.META, key(mark.name()), row.toByteArray());
        origins.add(mark.origin());
    }

    void stageRemoval(WriteBatch batch, byte[] name) {
        batch.delete(Space.META, key(name));
    }

    private static Mark decode(byte[] name, byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        PeerId origin = Objects.requireNonNull(RecordProtocol.readOrigin(in));
        return new Mark(name, origin, in.hasRemaining() ? RecordChange.decode(in) : null);
    }

    private static byte[] key(byte[] name) {
        return CrdtRows.join(PREFIX, name);
    }
}
