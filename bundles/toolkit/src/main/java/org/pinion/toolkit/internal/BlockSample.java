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
package org.pinion.toolkit.internal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;

/**
 * A priority sample of the pieces of a pin, which are blocks or small sub-DAGs. A piece's rank depends only on its hash and size, so the
 * samples of two pins agree on what the pins share. Immutable.
 */
public final class BlockSample {
    /**
     * A block, or a small sub-DAG.
     *
     * @param cid its root
     * @param bytes its size; at least 1
     */
    public record Piece(Cid cid, long bytes) {
        /** Raises the size to 1. */
        public Piece {
            bytes = Math.max(1, bytes);
        }

        /** A sample has the pieces with the lowest ranks. */
        public double rank() {
            return BlockSample.rank(keyOf(cid), bytes);
        }
    }

    private final long[] keys;
    private final long[] sizes;

    /** Every piece with a lower rank is in the sample. */
    private final double threshold;

    /**
     * Creates a sample.
     *
     * @param pieces those with the lowest ranks, in that order
     * @param complete whether the pin has no others
     */
    public BlockSample(List<Piece> pieces, boolean complete) {
        keys = pieces.stream().mapToLong(piece -> keyOf(piece.cid())).toArray();
        sizes = pieces.stream().mapToLong(Piece::bytes).toArray();
        threshold = complete || pieces.isEmpty()
                ? Double.POSITIVE_INFINITY
                : pieces.get(pieces.size() - 1).rank();
    }

    /** Whether a pin is a whole DAG that can have several blocks. */
    public static boolean appliesTo(Pin pin) {
        return pin.type() == PinType.DATA && pin.maxDepth() < 0 && pin.cid().codec() != Cid.RAW;
    }

    private static long keyOf(Cid cid) {
        return ByteBuffer.wrap(Multihash.sha256(cid.multihash().bytes()).digest())
                .getLong();
    }

    private static double rank(long key, long bytes) {
        return Math.scalb((double) ((key >>> 11) + 1), -53) / (double) bytes;
    }

    /** The keys of the first pieces. Two pins that share most of their bytes very likely have one of them in common. */
    public long[] firstKeys(int count) {
        return Arrays.copyOf(keys, Math.min(count, keys.length));
    }

    /** The bytes that some pieces, given by their positions, stand for in the whole pin, plus three standard errors. */
    public long upperBound(BitSet pieces) {
        double bytes = pieces.stream()
                .mapToDouble(i -> Math.max((double) sizes[i], 1 / threshold))
                .sum();
        return (long) (bytes + 3 * (Math.sqrt(pieces.cardinality()) + 1) / threshold);
    }

    /** The distinct bytes of some pins as a fraction of the sum of their sizes; 1 if they share nothing. */
    public static double distinctFraction(Collection<BlockSample> samples) {
        double common =
                samples.stream().mapToDouble(sample -> sample.threshold).min().orElse(1);
        Set<Long> seen = new HashSet<>();
        double all = 0;
        double distinct = 0;
        for (BlockSample sample : samples) {
            for (int i = 0; i < sample.keys.length && rank(sample.keys[i], sample.sizes[i]) < common; i++) {
                double weight = Math.max((double) sample.sizes[i], 1 / common);
                all += weight;
                distinct += seen.add(sample.keys[i]) ? weight : 0;
            }
        }
        return all == 0 ? 1 : distinct / all;
    }
}
