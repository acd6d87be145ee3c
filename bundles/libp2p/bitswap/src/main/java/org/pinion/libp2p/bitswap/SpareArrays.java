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
package org.pinion.libp2p.bitswap;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Arrays of messages that were worked off, for the next ones: the blocks of a file have one length, and to clear a new array takes
 * longer than to fill one that the processor has at hand. Any thread.
 */
final class SpareArrays {
    private static final int MIN_BYTES = 64 << 10;
    private static final int MAX_KEPT_BYTES = 4 << 20;

    /** All of one length, the last used first. */
    private final Deque<byte[]> spare = new ArrayDeque<>();

    /** An array of that length, with anything in it. */
    byte[] take(int length) {
        synchronized (spare) {
            if (has(length)) {
                return spare.pop();
            }
        }
        return new byte[length];
    }

    /** Nobody reads or writes the array any more. */
    void give(byte[] array) {
        if (array.length < MIN_BYTES) {
            return;
        }
        synchronized (spare) {
            if (!has(array.length)) {
                spare.clear();
            }
            if (spare.size() < MAX_KEPT_BYTES / array.length) {
                spare.push(array);
            }
        }
    }

    private boolean has(int length) {
        return !spare.isEmpty() && spare.getFirst().length == length;
    }
}
