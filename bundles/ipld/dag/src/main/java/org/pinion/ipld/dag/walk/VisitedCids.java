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
package org.pinion.ipld.dag.walk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The CIDs that a walk has visited, as 128-bit keys, so collisions are negligible. Version and codec are part of the
 * key, because the same bytes have other links under another codec. At most 32 MiB, or 40 MiB with depths; beyond that raw blocks are
 * visited as often as they occur, and other blocks end the walk. For one thread.
 */
public final class VisitedCids {
    private static final int MAX_ENTRIES = 1_000_000;

    private long[] table = new long[2048];
    /** For each slot of the table, the least depth given to {@link #isShallowest}; 0 = none. Empty until then. */
    private int[] depths = {};

    private int size;
    private final LongConsumer beforeGrowth;

    /** An empty set, which takes 16 KiB. */
    public VisitedCids() {
        this(bytes -> {});
    }

    /** An empty set that reports the bytes by which it is about to grow. {@link #add} throws what the listener throws. */
    public VisitedCids(LongConsumer beforeGrowth) {
        this.beforeGrowth = beforeGrowth;
    }

    /**
     * Adds a CID and returns whether it is new.
     *
     * @throws DagWalkException if the set has 1,000,000 entries and the block is not raw
     */
    public boolean add(Cid cid) {
        if (size >= MAX_ENTRIES) {
            if (contains(cid)) {
                return false;
            }
            if (cid.codec() == Cid.RAW) {
                return true;
            }
            throw new DagWalkException("the DAG has more than " + MAX_ENTRIES
                    + " different blocks, which is more than one request may keep in memory; ask for its parts");
        }
        if (size * 4 >= table.length) {
            grow();
        }
        long[] key = key(cid);
        int at = find(table, key[0], key[1]);
        if (table[at] != 0 || table[at + 1] != 0) {
            return false;
        }
        table[at] = key[0];
        table[at + 1] = key[1];
        size++;
        return true;
    }

    /**
     * Records a depth for a block that was added; returns whether it is less than every depth recorded before.
     *
     * @param depth at least 1
     */
    public boolean isShallowest(Cid cid, int depth) {
        if (depths.length == 0) {
            depths = new int[table.length / 2];
        }
        long[] key = key(cid);
        int slot = find(table, key[0], key[1]) / 2;
        if (depths[slot] != 0 && depths[slot] <= depth) {
            return false;
        }
        depths[slot] = depth;
        return true;
    }

    /** Whether a block was added. */
    public boolean contains(Cid cid) {
        long[] key = key(cid);
        int at = find(table, key[0], key[1]);
        return table[at] != 0 || table[at + 1] != 0;
    }

    /** The number of CIDs that are remembered. */
    public int size() {
        return size;
    }

    private static long[] key(Cid cid) {
        Multihash hash = cid.multihash();
        byte[] digest = hash.digestSize() >= 16 && hash.code() != Multihash.IDENTITY
                ? hash.digest()
                : Multihash.sha256(hash.bytes()).digest();
        ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(digest, 16));
        long high = bytes.getLong();
        long low = bytes.getLong() ^ (cid.codec() << 1 | cid.version());
        return new long[] {high, high == 0 && low == 0 ? 1 : low};
    }

    private static int find(long[] table, long high, long low) {
        int mask = table.length - 1;
        int at = ((int) (high ^ (high >>> 32)) << 1) & mask;
        while ((table[at] != 0 || table[at + 1] != 0) && (table[at] != high || table[at + 1] != low)) {
            at = (at + 2) & mask;
        }
        return at;
    }

    private void grow() {
        beforeGrowth.accept((long) table.length * Long.BYTES + (long) depths.length * Integer.BYTES);
        long[] larger = new long[table.length * 2];
        int[] moved = depths.length == 0 ? depths : new int[table.length];
        for (int i = 0; i < table.length; i += 2) {
            if (table[i] != 0 || table[i + 1] != 0) {
                int at = find(larger, table[i], table[i + 1]);
                larger[at] = table[i];
                larger[at + 1] = table[i + 1];
                if (moved.length > 0) {
                    moved[at / 2] = depths[i / 2];
                }
            }
        }
        depths = moved;
        table = larger;
    }
}
