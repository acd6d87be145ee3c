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
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * The set of nodes that were merged and then pruned, stored as 8 bytes of each hash. With a million entries, the
 * probability that a new node is mistaken for a pruned one is about 1 in 10^13. Only lookups are thread-safe.
 */
public final class PrunedNodes {
    private static final int BUCKET_BYTES = 2;
    private static final int REST_BYTES = 6;
    /** The length of a multihash's prefix: the code of SHA2-256 and the digest length. */
    private static final int HASH_START = 2;

    private final Column<byte[], byte[]> column;
    private final BucketRows buckets;
    private volatile boolean any;

    /** Opens the set in {@link CrdtRows#PRUNED} or {@link CrdtRows#PRUNED_REMOTELY}. */
    public PrunedNodes(Datastore store, Column<byte[], byte[]> column) {
        this.column = column;
        buckets = new BucketRows(store, column, REST_BYTES, PrunedNodes::sorted);
        any = !column.isEmpty(store);
    }

    /** Returns false if the set is empty, so that lookups can be skipped. */
    public boolean any() {
        return any;
    }

    public boolean contains(Multihash block) {
        if (!any) {
            return false;
        }
        byte[] entry = entry(block);
        byte[] rests = buckets.get(ByteBuffer.wrap(entry).getShort());
        for (int at = 0; at < rests.length; at += REST_BYTES) {
            if (Arrays.equals(rests, at, at + REST_BYTES, entry, BUCKET_BYTES, entry.length)) {
                return true;
            }
        }
        return false;
    }

    private static byte[] entry(Multihash block) {
        return Arrays.copyOfRange(block.bytes(), HASH_START, HASH_START + BUCKET_BYTES + REST_BYTES);
    }

    /** Stages the addition of nodes, and the layout version that their rows need. Call it at most once per batch. */
    public void add(WriteBatch batch, Collection<Multihash> blocks) {
        batch.put(CrdtRows.VERSION, CrdtRows.COMPACTED_VERSION);
        buckets.add(batch, blocks.stream().map(PrunedNodes::entry).toList());
        any = any || !blocks.isEmpty();
    }

    /** Snapshots need the entries of a bucket sorted. */
    private static byte[] sorted(byte[] rests) {
        Set<byte[]> distinct = new TreeSet<>(Arrays::compareUnsigned);
        for (int at = 0; at < rests.length; at += REST_BYTES) {
            distinct.add(Arrays.copyOfRange(rests, at, at + REST_BYTES));
        }
        ByteBuffer row = ByteBuffer.allocate(distinct.size() * REST_BYTES);
        distinct.forEach(row::put);
        return row.array();
    }

    /** Opens a cursor over the set in the form of a snapshot: one sorted row for each bucket. */
    Cursor<Row> rows() {
        return buckets.scan();
    }

    /**
     * Stages the entries of a row from another such set, either received from a peer or stored under another prefix.
     */
    public void addRow(WriteBatch batch, byte[] row, byte[] value) {
        if (row.length != 1 + BUCKET_BYTES || value.length % REST_BYTES != 0) {
            throw new IllegalArgumentException("bad list of nodes: " + row.length + " and " + value.length + " bytes");
        }
        buckets.addToOwnRow(batch, column.key(column.keyOf(row)), value);
        any = true;
    }

    /** Stages the removal of all entries. */
    public void clear(WriteBatch batch) {
        batch.deleteAll(column);
    }
}
