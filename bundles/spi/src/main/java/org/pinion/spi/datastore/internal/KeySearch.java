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
package org.pinion.spi.datastore.internal;

import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of a key range by probing. A store uses it to continue a scan behind corrupt data, whose keys it cannot
 * read. Stateless.
 */
public final class KeySearch {
    private static final int MAX_KEY_BYTES = 256;
    private static final int BYTE_VALUES = 256;

    private KeySearch() {}

    /**
     * The smallest key behind a range, in unsigned byte order, exact for keys of up to 256 bytes. Probes keys close to
     * {@code start} first, so that a separate range further on is seldom mistaken for a part of this one.
     *
     * @param start the first key of the range
     * @param inside whether a key belongs to the range; called about 16 times per byte of the result
     * @return a key greater than {@code start}; null if the range has no end
     */
    public static byte @Nullable [] firstBehind(byte[] start, Predicate<byte[]> inside) {
        int shared = start.length;
        while (shared > 0) {
            byte[] outside = behindPrefix(Arrays.copyOf(start, shared));
            if (outside == null || !inside.test(outside)) {
                break;
            }
            shared--;
        }
        byte[] last = Arrays.copyOf(start, shared);
        while (last.length < Math.max(MAX_KEY_BYTES, start.length + 1)) {
            boolean alongStart = last.length < start.length && Arrays.mismatch(last, start) == last.length;
            if (!alongStart && !inside.test(successor(last))) {
                return successor(last);
            }
            last = append(last, lastByte(last, alongStart ? start[last.length] & 0xff : 0, inside));
        }
        return behindPrefix(last);
    }

    /** The smallest key that is greater than {@code key}. */
    public static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /**
     * The first key after all that begin with a prefix.
     *
     * @throws IllegalArgumentException if the prefix is empty or has only the byte 255
     */
    public static byte[] endOf(byte[] prefix) {
        byte[] end = behindPrefix(prefix);
        if (end == null) {
            throw new IllegalArgumentException("no key follows all keys with the prefix " + Arrays.toString(prefix));
        }
        return end;
    }

    /** The greatest byte from {@code known} on with which the prefix stays inside: exponential, then binary search. */
    private static int lastByte(byte[] prefix, int known, Predicate<byte[]> inside) {
        // A range that ends just before a key has an endless run of 0xff as its greatest member.
        if (prefix.length > 0 && prefix[prefix.length - 1] == -1 && inside.test(append(prefix, 0xff))) {
            return 0xff;
        }
        int low = known;
        int step = 1;
        while (low + step < BYTE_VALUES && inside.test(append(prefix, low + step))) {
            low += step;
            step *= 2;
        }
        int high = Math.min(BYTE_VALUES, low + step);
        while (high - low > 1) {
            int middle = (low + high) / 2;
            if (inside.test(append(prefix, middle))) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static byte @Nullable [] behindPrefix(byte[] prefix) {
        for (int i = prefix.length - 1; i >= 0; i--) {
            if (prefix[i] != -1) {
                return append(Arrays.copyOf(prefix, i), prefix[i] + 1);
            }
        }
        return null;
    }

    private static byte[] append(byte[] prefix, int value) {
        byte[] key = successor(prefix);
        key[prefix.length] = (byte) value;
        return key;
    }
}
