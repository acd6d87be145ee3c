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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Reads the sizes that dag-pb blocks declare. They count a repeated block each time, and their author may have got them wrong. */
final class DeclaredSizes {
    /** Sums of sizes up to this one cannot overflow. */
    private static final long MAX_BYTES = 1L << 60;

    /** The most that dag-pb and UnixFS add to a chunk. A node with a link adds more. */
    private static final int MAX_FRAME_BYTES = 32;

    private DeclaredSizes() {}

    /** The bytes of a block and all below it; 0 if the block does not declare them. */
    static long ofDag(Block root) {
        if (root.cid().codec() != Cid.DAG_PB) {
            return 0;
        }
        try {
            long bytes = root.data().length;
            for (PbLink link : DagPb.decode(root.data()).links()) {
                if (link.tsize() < 0 || link.tsize() > MAX_BYTES - bytes) {
                    return 0;
                }
                bytes += link.tsize();
            }
            return bytes;
        } catch (IllegalArgumentException reportedByTheWalk) {
            return 0;
        }
    }

    /** The sizes of those children of a well-formed block that are declared to have no links: raw blocks, and the chunks of a file. */
    static Map<Cid, Long> ofLeaves(Block parent) {
        Map<Cid, Long> leaves = new HashMap<>();
        if (parent.cid().codec() != Cid.DAG_PB) {
            return leaves;
        }
        PbNode node = DagPb.decode(parent.data());
        List<Long> chunks = chunkSizes(node);
        for (int i = 0; i < node.links().size(); i++) {
            PbLink link = node.links().get(i);
            long frame = i < chunks.size() ? link.tsize() - chunks.get(i) : 0;
            boolean isLeaf = link.cid().codec() == Cid.RAW || (frame > 0 && frame <= MAX_FRAME_BYTES);
            if (isLeaf
                    && link.tsize() > 0
                    && link.tsize() <= Blockstore.MAX_BLOCK_BYTES
                    && link.cid().multihash().code() != Multihash.IDENTITY) {
                leaves.put(link.cid(), link.tsize());
            }
        }
        return leaves;
    }

    private static List<Long> chunkSizes(PbNode node) {
        byte[] data = node.data();
        try {
            return data == null ? List.of() : UnixFsNode.decode(data).blockSizes();
        } catch (IllegalArgumentException notUnixFs) {
            return List.of();
        }
    }
}
