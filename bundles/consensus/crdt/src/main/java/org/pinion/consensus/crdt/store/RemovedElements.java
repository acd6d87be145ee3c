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
package org.pinion.consensus.crdt.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * The fingerprints of the elements that this peer has removed. A removal writes a row for its key. Compaction packs
 * those rows into buckets with 8 bytes per element, because an amendment can arrive arbitrarily late. Confined to the
 * replica's thread.
 *
 * @spec bundles/consensus/crdt/README.md "Unpins and amendments"
 */
public final class RemovedElements {
    /** With 65,536 buckets, a peer remembers about 67 million elements. */
    private static final int MAX_PER_BUCKET = 1024;

    private static final int ROWS_AT_ONCE = 512;

    private final Datastore store;
    private final BucketRows buckets;

    public RemovedElements(Datastore store) {
        this.store = store;
        buckets = new BucketRows(
                store, CrdtRows.PACKED_REMOVALS, Long.BYTES, entries -> encode(decode(entries), MAX_PER_BUCKET));
    }

    /** A key's bucket, and the mask that tells its entries from those of other keys in the same node. */
    private record Slot(short bucket, long mask) {
        static Slot of(byte[] removalRow) {
            ByteBuffer hash = ByteBuffer.wrap(Multihash.sha256(removalRow).digest());
            return new Slot(hash.getShort(), hash.getLong());
        }

        byte[] entry(long fingerprint) {
            return ByteBuffer.allocate(Short.BYTES + Long.BYTES)
                    .putShort(bucket)
                    .putLong(fingerprint ^ mask)
                    .array();
        }
    }

    /** Stages the addition of tombstones, oldest first, to a key's row. A full row drops its oldest entries. */
    public void add(WriteBatch batch, SetKey key, List<Delta.Element> tombstones) {
        if (tombstones.isEmpty()) {
            return;
        }
        Set<Long> removed = read(key);
        tombstones.forEach(one -> removed.add(Lineage.fingerprint(Objects.requireNonNull(one.block()))));
        batch.put(CrdtRows.REMOVALS, key, encode(removed, Lineage.MAX_SEEN));
    }

    /** Returns a mutable set of a key's fingerprints. Other keys of its bucket add random values that match no element. */
    public Set<Long> of(SetKey key) {
        Set<Long> removed = read(key);
        Slot slot = Slot.of(CrdtRows.REMOVALS.key(key));
        decode(buckets.get(slot.bucket)).forEach(entry -> removed.add(entry ^ slot.mask));
        return removed;
    }

    /** Stages the move of one page of rows into buckets. Returns the key to resume at, or null after the last page. */
    public byte @Nullable [] pack(byte[] from, WriteBatch batch) {
        List<byte[]> entries = new ArrayList<>();
        try (Cursor<Datastore.Row> rows = store.scan(Space.META, from, CrdtRows.REMOVALS.end())) {
            Datastore.Row row = rows.next();
            for (int i = 0; i < ROWS_AT_ONCE && row != null; i++, row = rows.next()) {
                Slot slot = Slot.of(row.key());
                decode(row.value()).forEach(fingerprint -> entries.add(slot.entry(fingerprint)));
                batch.delete(Space.META, row.key());
            }
            buckets.add(batch, entries);
            return row == null ? null : row.key();
        }
    }

    private Set<Long> read(SetKey key) {
        return decode(CrdtRows.REMOVALS.getOr(store, key, CrdtRows.NOTHING));
    }

    private static Set<Long> decode(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        Set<Long> entries = new LinkedHashSet<>();
        while (in.remaining() >= Long.BYTES) {
            entries.add(in.getLong());
        }
        return entries;
    }

    private static byte[] encode(Set<Long> entries, int limit) {
        int dropped = Math.max(0, entries.size() - limit);
        ByteBuffer row = ByteBuffer.allocate((entries.size() - dropped) * Long.BYTES);
        entries.stream().skip(dropped).forEachOrdered(row::putLong);
        return row.array();
    }
}
