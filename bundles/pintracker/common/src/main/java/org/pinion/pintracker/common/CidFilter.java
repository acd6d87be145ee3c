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
package org.pinion.pintracker.common;

import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.state.internal.PinGroups;

/**
 * A Bloom filter of CIDs, of 16 MiB at most. It wrongly contains a few CIDs in a million up to four million entries, and two in a
 * thousand at ten million; another seed makes it err about others. Not thread-safe.
 */
final class CidFilter {
    private static final long MIN_BITS = 1 << 19;
    private static final long MAX_BITS = 1 << 27;
    private static final int BITS_PER_CID = 64;
    private static final int MAX_PROBES = 10;

    private final BitSet bits;
    private final int probes;
    private final long seed;

    CidFilter(long expected, long seed) {
        bits = new BitSet((int) Math.max(MIN_BITS, Math.min(MAX_BITS, expected * BITS_PER_CID)));
        probes = (int) Math.max(1, Math.min(MAX_PROBES, Math.log(2) * bits.size() / Math.max(1, expected)));
        this.seed = seed;
    }

    void add(Cid cid) {
        positions(cid).forEach(bits::set);
    }

    boolean mayContain(Cid cid) {
        return positions(cid).allMatch(bits::get);
    }

    private IntStream positions(Cid cid) {
        return new SplittableRandom(PinGroups.hash(cid) ^ seed).ints(probes, 0, bits.size());
    }
}
