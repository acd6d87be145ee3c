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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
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

    private final Datastore store;
    private final byte kind;
    private volatile boolean any;

    /** Opens the set that is stored under the row prefix {@code kind}. */
    public PrunedNodes(Datastore store, byte kind) {
        this.store = store;
        this.kind = kind;
        byte[] prefix = {kind};
        try (Cursor<Row> rows = CrdtRows.scan(store, Space.ELEMENTS, prefix)) {
            any = rows.next() != null;
        }
    }

    /** Returns false if the set is empty, so that lookups can be skipped. */
    public boolean any() {
        return any;
    }

    public boolean contains(Multihash block) {
        byte[] rests = any ? store.get(Space.ELEMENTS, bucket(block)) : null;
        return rests != null && find(rests, rest(block));
    }

    private byte[] bucket(Multihash block) {
        byte[] bytes = block.bytes();
        return new byte[] {kind, bytes[HASH_START], bytes[HASH_START + 1]};
    }

    private static byte[] rest(Multihash block) {
        int from = HASH_START + BUCKET_BYTES;
        return Arrays.copyOfRange(block.bytes(), from, from + REST_BYTES);
    }

    private static boolean find(byte[] rests, byte[] rest) {
        int low = 0;
        int high = rests.length / REST_BYTES - 1;
        while (low <= high) {
            int middle = low + high >>> 1;
            int at = middle * REST_BYTES;
            int order = Arrays.compareUnsigned(rests, at, at + REST_BYTES, rest, 0, REST_BYTES);
            if (order == 0) {
                return true;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return false;
    }

    /** Stages the addition of nodes. Call it at most once per batch. */
    public void add(WriteBatch batch, Collection<Multihash> blocks) {
        Map<byte[], List<byte[]>> buckets = new TreeMap<>(Arrays::compareUnsigned);
        for (Multihash block : blocks) {
            buckets.computeIfAbsent(bucket(block), bucket -> new ArrayList<>()).add(rest(block));
        }
        buckets.forEach((bucket, rests) -> add(batch, bucket, rests));
    }

    private void add(WriteBatch batch, byte[] bucket, List<byte[]> rests) {
        byte[] old = store.get(Space.ELEMENTS, bucket);
        if (old != null) {
            for (int at = 0; at < old.length; at += REST_BYTES) {
                rests.add(Arrays.copyOfRange(old, at, at + REST_BYTES));
            }
        }
        rests.sort(Arrays::compareUnsigned);
        byte[] all = new byte[rests.size() * REST_BYTES];
        int size = 0;
        for (byte[] rest : rests) {
            if (size == 0 || !Arrays.equals(all, size - REST_BYTES, size, rest, 0, REST_BYTES)) {
                System.arraycopy(rest, 0, all, size, REST_BYTES);
                size += REST_BYTES;
            }
        }
        batch.put(Space.ELEMENTS, bucket, Arrays.copyOf(all, size));
        any = true;
    }

    /**
     * Stages the entries of a row from another such set, either received from a peer or stored under another prefix.
     */
    public void addRow(WriteBatch batch, byte[] row, byte[] value) {
        if (row.length != 1 + BUCKET_BYTES || value.length % REST_BYTES != 0) {
            throw new IllegalArgumentException("bad list of nodes: " + row.length + " and " + value.length + " bytes");
        }
        List<byte[]> rests = new ArrayList<>();
        for (int at = 0; at < value.length; at += REST_BYTES) {
            rests.add(Arrays.copyOfRange(value, at, at + REST_BYTES));
        }
        add(batch, new byte[] {kind, row[1], row[2]}, rests);
    }

    /** Stages the removal of all entries. */
    public void clear(WriteBatch batch) {
        byte[] prefix = {kind};
        batch.deleteRange(Space.ELEMENTS, prefix, CrdtRows.endOf(prefix));
    }
}
