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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.nio.ByteBuffer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The nodes that a walk visited most recently, as 128-bit hashes in at most 16 MiB. Forgetting a node only makes the walk
 * repeat it. For one thread.
 */
public final class VisitedNodes {
    private static final int MAX_PER_GENERATION = 1 << 18;
    private static final int FIRST_LONGS = 64;

    private long[] young = new long[FIRST_LONGS];
    private long[] old = new long[FIRST_LONGS];
    private int size;
    private int generations = 1;

    /** Returns whether a block was not visited before with that codec and that depth below it. */
    public boolean add(Cid cid, int depth) {
        ByteBuffer name = ByteBuffer.allocate(
                        Long.BYTES + Integer.BYTES + cid.multihash().size())
                .putLong(cid.codec())
                .putInt(depth);
        cid.multihash().writeTo(name);
        ByteBuffer digest = ByteBuffer.wrap(Multihash.sha256(name.array()).digest());
        // zero marks a free slot
        long high = digest.getLong() | 1;
        long low = digest.getLong();
        if (young[slot(young, high, low)] != 0) {
            return false;
        }
        boolean isNew = old[slot(old, high, low)] == 0;
        if (size == MAX_PER_GENERATION) {
            generations++;
            old = young;
            young = new long[FIRST_LONGS];
            size = 0;
        } else if (size * 4 >= young.length) {
            grow();
        }
        put(young, high, low);
        size++;
        return isNew;
    }

    /** Whether {@link #add} may have stopped being exact. */
    public boolean mayHaveForgotten() {
        return generations > 2;
    }

    private void grow() {
        long[] larger = new long[young.length * 2];
        for (int i = 0; i < young.length; i += 2) {
            if (young[i] != 0) {
                put(larger, young[i], young[i + 1]);
            }
        }
        young = larger;
    }

    private static void put(long[] table, long high, long low) {
        int at = slot(table, high, low);
        table[at] = high;
        table[at + 1] = low;
    }

    private static int slot(long[] table, long high, long low) {
        int mask = table.length - 1;
        int at = ((int) low << 1) & mask;
        while (table[at] != 0 && (table[at] != high || table[at + 1] != low)) {
            at = (at + 2) & mask;
        }
        return at;
    }
}
