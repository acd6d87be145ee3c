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
package org.pinion.maintenance.sizes;

/** Arithmetic on byte counts that other peers report, and that may therefore be absurd. */
final class Bytes {
    /** About 9 PB. It is exact in JSON, and a thousand such values can be added without overflow. */
    static final long MAX = (1L << 53) - 1;

    private Bytes() {}

    /** Limits an unsigned number to {@link #MAX}. */
    static long clamp(long unsigned) {
        return unsigned < 0 || unsigned > MAX ? MAX : unsigned;
    }

    /** The sum of two numbers that are not negative, or the largest {@code long}. */
    static long sum(long left, long right) {
        long sum = left + right;
        return sum < 0 ? Long.MAX_VALUE : sum;
    }

    /** The product of two numbers that are not negative, or the largest {@code long}. */
    static long times(long bytes, int count) {
        return count != 0 && bytes > Long.MAX_VALUE / count ? Long.MAX_VALUE : bytes * count;
    }
}
