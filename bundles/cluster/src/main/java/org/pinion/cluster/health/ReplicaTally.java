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
package org.pinion.cluster.health;

import java.util.Arrays;
import java.util.BitSet;
import org.pinion.ipld.multiformats.Cid;

/**
 * For each of many CIDs, how many copies are still to be reported. An entry takes eight bytes, 56 bits of a hash of the CID
 * and the number, so reports can arrive in any order. All CIDs are added before the first report. Not thread-safe.
 */
final class ReplicaTally {
    private static final int MAX_COPIES = 0xff;

    private final long seed;
    private long[] entries = new long[16];
    private int size;
    private int unsatisfied;
    private boolean sorted;

    /** Creates an empty tally. A different {@code seed} makes different CIDs collide. */
    ReplicaTally(long seed) {
        this.seed = seed;
    }

    /** A 64-bit hash in which all bits are well mixed. */
    static long hash(Cid cid, long seed) {
        long hash = seed;
        for (byte next : cid.bytes()) {
            hash = (hash ^ (next & 0xff)) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    /** Expects that many copies of a CID, at least one; more than 255 count as 255. */
    void expect(Cid cid, int copies) {
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, size + size / 2);
        }
        entries[size++] = key(cid) | Math.min(copies, MAX_COPIES);
        unsatisfied++;
        sorted = false;
    }

    /**
     * Counts one copy.
     *
     * @param reported the entries that this copy's holder has already reported; each counts once
     */
    void report(Cid cid, BitSet reported) {
        int index = indexOf(cid);
        if (index >= 0 && !reported.get(index) && (entries[index] & MAX_COPIES) > 0) {
            reported.set(index);
            entries[index]--;
            unsatisfied -= (entries[index] & MAX_COPIES) == 0 ? 1 : 0;
        }
    }

    /** How many of the expected copies were not reported; 0 for a CID of which none are expected. */
    int missing(Cid cid) {
        int index = indexOf(cid);
        return index < 0 ? 0 : (int) (entries[index] & MAX_COPIES);
    }

    /** The number of CIDs of which all expected copies were reported. */
    int satisfied() {
        return size - unsatisfied;
    }

    boolean isComplete() {
        return unsatisfied == 0;
    }

    private int indexOf(Cid cid) {
        if (!sorted) {
            Arrays.sort(entries, 0, size);
            sorted = true;
        }
        long key = key(cid);
        int found = Arrays.binarySearch(entries, 0, size, key);
        int index = found >= 0 ? found : -found - 1;
        return index < size && (entries[index] & ~MAX_COPIES) == key ? index : -1;
    }

    private long key(Cid cid) {
        return hash(cid, seed) & ~MAX_COPIES;
    }
}
