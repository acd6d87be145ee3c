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
package org.pinion.consensus.crdt.dag;

import org.pinion.ipld.multiformats.Multihash;

/**
 * A bounded set of 8-byte fingerprints of hashes. A collision makes a new hash look as if it were already in the
 * set.
 */
public final class HashFingerprints {
    private final int limit;
    private long[] slots = new long[1024];
    private int size;

    public HashFingerprints(int limit) {
        this.limit = limit;
    }

    /** Returns false if the hash was already present or the set is full. */
    public boolean add(Multihash hash) {
        long print = print(hash);
        if (size >= limit || !put(slots, print)) {
            return false;
        }
        if (++size > slots.length / 2) {
            long[] larger = new long[2 * slots.length];
            for (long slot : slots) {
                if (slot != 0) {
                    put(larger, slot);
                }
            }
            slots = larger;
        }
        return true;
    }

    public boolean has(Multihash hash) {
        long print = print(hash);
        int i = slot(slots, print);
        return slots[i] == print;
    }

    private static boolean put(long[] slots, long print) {
        int i = slot(slots, print);
        if (slots[i] == print) {
            return false;
        }
        slots[i] = print;
        return true;
    }

    /** Returns the slot that holds a fingerprint, or the free slot where it belongs. */
    private static int slot(long[] slots, long print) {
        int i = Long.hashCode(print * 0x9e3779b97f4a7c15L) & slots.length - 1;
        while (slots[i] != 0 && slots[i] != print) {
            i = i + 1 & slots.length - 1;
        }
        return i;
    }

    static long print(Multihash hash) {
        byte[] bytes = hash.bytes();
        long print = 1;
        for (int i = bytes.length - 1; i >= Math.max(0, bytes.length - Long.BYTES); i--) {
            print = print << 8 | bytes[i] & 0xff;
        }
        return print == 0 ? 1 : print;
    }
}
