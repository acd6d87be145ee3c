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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.toolkit.internal.BlockSample;

/**
 * Samples local DAGs from their upper blocks, whose links give the sizes of what lies below. It never fetches, and works beside Kubo as
 * with the embedded node. For one thread; blocks.
 */
final class DagSampler {
    /** A chunk of the default size with its framing. Anything larger probably has links. */
    private static final long MAX_LEAF_BYTES = 264 << 10;

    private static final long MIN_FOLDER_BYTES = 4 << 10;
    private static final int MAX_REMEMBERED = 32_768;

    /**
     * The sample of a DAG as it is sent.
     *
     * @param pieces in the order of their ranks; empty if the DAG could not be sampled
     * @param complete whether the DAG has no other pieces
     * @param total the bytes of all its pieces, as their links claim them
     */
    record Sampled(List<BlockSample.Piece> pieces, boolean complete, long total) {
        static final Sampled NONE = new Sampled(List.of(), false, 0);

        BlockSample sample() {
            return new BlockSample(pieces, complete);
        }
    }

    private final Function<Cid, byte @Nullable []> blocks;

    /** {@code blocks} returns null for a block that is missing, and for all blocks once the time is up. */
    DagSampler(Function<Cid, byte @Nullable []> blocks) {
        this.blocks = blocks;
    }

    Sampled sample(Cid root, int maxPieces) {
        LowestRanks lowest = new LowestRanks(maxPieces);
        boolean walked = walk(root, (cid, data) -> {
            lowest.add(cid, data.length);
            if (cid.codec() != Cid.DAG_PB) {
                return DagLinks.of(cid, data);
            }
            List<Cid> below = new ArrayList<>();
            for (PbLink link : DagPb.decode(data).links()) {
                if (isWorthReading(link)) {
                    below.add(link.cid());
                } else {
                    lowest.add(link.cid(), Bytes.clamp(link.tsize()));
                }
            }
            return below;
        });
        return walked ? new Sampled(List.copyOf(lowest.pieces.values()), lowest.complete, lowest.total) : Sampled.NONE;
    }

    /** It depends on the link alone, so that all versions are cut alike. A folder that is taken for a file only hides what is shared in it. */
    private static boolean isWorthReading(PbLink link) {
        boolean folder = !link.name().isEmpty() && !link.name().contains(".");
        return link.cid().codec() != Cid.RAW
                && (link.tsize() <= 0 || link.tsize() > (folder ? MIN_FOLDER_BYTES : MAX_LEAF_BYTES));
    }

    /** Whether all of a piece is stored here. An interrupted fetch can leave its root without the rest. */
    boolean has(BlockSample.Piece piece) {
        return walk(piece.cid(), (cid, data) -> data.length >= piece.bytes() ? List.of() : DagLinks.of(cid, data));
    }

    /** Returns whether every block that the visitor led to could be read. */
    private boolean walk(Cid root, BiFunction<Cid, byte[], List<Cid>> visitor) {
        Set<Cid> visited = BoundedMap.newSet(MAX_REMEMBERED);
        Deque<Cid> open = new ArrayDeque<>(List.of(root));
        while (!open.isEmpty()) {
            Cid cid = open.pop();
            if (visited.add(cid)) {
                byte[] data = blocks.apply(cid);
                if (data == null || open.size() > MAX_REMEMBERED) {
                    return false;
                }
                try {
                    visitor.apply(cid, data).forEach(open::push);
                } catch (IllegalArgumentException undecodable) {
                    return false;
                }
            }
        }
        return true;
    }

    private static final class LowestRanks {
        final NavigableMap<Double, BlockSample.Piece> pieces = new TreeMap<>();
        final int max;
        boolean complete = true;
        long total;

        LowestRanks(int max) {
            this.max = max;
        }

        void add(Cid cid, long bytes) {
            // Such a CID holds its own content, and can be too long to send.
            if (cid.multihash().code() == Multihash.IDENTITY) {
                return;
            }
            BlockSample.Piece piece = new BlockSample.Piece(cid, bytes);
            total = Bytes.clamp(total + bytes);
            pieces.put(piece.rank(), piece);
            if (pieces.size() > max) {
                pieces.pollLastEntry();
                complete = false;
            }
        }
    }
}
