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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The marks of a garbage collection, as a Bloom filter: its size is fixed and it writes nothing to a disk that may be
 * full. A false positive keeps a block of garbage until a later collection, which uses another seed. A store that is
 * too large for one filter, and whose pins are not indexed yet, is collected in passes, each for a share of the hashes. Thread-safe.
 */
public final class MarkFilter {
    /** 32 MiB, the limit in the default heap. */
    public static final long MAX_BITS = 1L << 28;

    private static final long DEFAULT_HEAP_BYTES = 256L << 20;
    /** 8 GiB, which one array can hold. */
    private static final long LARGEST_BITS = 1L << 36;

    private static final long MIN_BITS = 1L << 20;
    /** With {@link #PROBES} probes, about one false positive in 600 million. */
    private static final int BEST_BITS_PER_BLOCK = 64;
    /** About one false positive in 2,000. */
    private static final int LEAST_BITS_PER_BLOCK = 16;

    private static final int PROBES = 11;
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final AtomicLongArray words;
    private final long seed = ThreadLocalRandom.current().nextLong();
    private final int pass;
    private final int passes;

    /** Creates an empty filter for one pass, counted from 0, over the given number of blocks. */
    public MarkFilter(long blocks, long maxBits, int pass, int passes) {
        long wanted = Math.max(Math.min(MAX_BITS, blocks * BEST_BITS_PER_BLOCK), blocks * LEAST_BITS_PER_BLOCK);
        long bits = Math.min(maxBits, Math.max(MIN_BITS, wanted));
        words = new AtomicLongArray((int) (bits / Long.SIZE));
        this.pass = pass;
        this.passes = passes;
    }

    /** The limit for a heap. Every pass walks all pins, so a filter may also take half of what the heap has beyond the default. */
    public static long maxBits(long heapBytes) {
        long extraBytes = Math.max(0, heapBytes - DEFAULT_HEAP_BYTES) / 2;
        return MAX_BITS + Math.min(extraBytes, LARGEST_BITS / Byte.SIZE) * Byte.SIZE;
    }

    /** Whether so many blocks would cost a filter some of its precision: about four million. */
    public static boolean isLarge(long blocks, long maxBits) {
        return blocks * BEST_BITS_PER_BLOCK > Math.min(maxBits, MAX_BITS);
    }

    public static int passes(long blocks, long maxBits) {
        return (int) Math.max(1, (blocks * LEAST_BITS_PER_BLOCK + maxBits - 1) / maxBits);
    }

    /** The pass that is responsible for a block. */
    public static int passOf(Multihash hash, int passes) {
        return passes == 1 ? 0 : Math.floorMod(fingerprint(hash, 0), passes);
    }

    /** Whether a block belongs to the pass of this filter. */
    public boolean covers(Multihash hash) {
        return passOf(hash, passes) == pass;
    }

    public void add(Multihash hash) {
        if (!covers(hash)) {
            return;
        }
        long fingerprint = fingerprint(hash, seed);
        for (int probe = 0; probe < PROBES; probe++) {
            long bit = bit(fingerprint, probe);
            words.accumulateAndGet((int) (bit / Long.SIZE), 1L << (bit % Long.SIZE), (a, b) -> a | b);
        }
    }

    /** Whether a block must stay: it may be marked, or it belongs to another pass. */
    public boolean spares(Multihash hash) {
        if (!covers(hash)) {
            return true;
        }
        long fingerprint = fingerprint(hash, seed);
        for (int probe = 0; probe < PROBES; probe++) {
            long bit = bit(fingerprint, probe);
            if ((words.get((int) (bit / Long.SIZE)) & (1L << (bit % Long.SIZE))) == 0) {
                return false;
            }
        }
        return true;
    }

    private long bit(long fingerprint, int probe) {
        return Math.floorMod(mix(fingerprint + probe * GOLDEN_RATIO), (long) words.length() * Long.SIZE);
    }

    private static long fingerprint(Multihash hash, long seed) {
        ByteBuffer in = ByteBuffer.wrap(hash.bytes());
        long value = seed;
        while (in.hasRemaining()) {
            value = mix(value + GOLDEN_RATIO + (in.remaining() >= Long.BYTES ? in.getLong() : in.get()));
        }
        return value;
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
