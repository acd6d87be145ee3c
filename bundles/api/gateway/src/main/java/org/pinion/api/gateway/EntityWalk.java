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
package org.pinion.api.gateway;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads the blocks of one UnixFS entity in depth-first order: a byte range of a file, or the shards of a directory. Unless
 * repeats are wanted, a subtree that occurs several times is read once, so the work depends on the number of distinct
 * blocks and not on the size that they unfold to. For one thread.
 *
 * @spec https://specs.ipfs.tech/http-gateways/trustless-gateway/ "dag-scope" and "entity-bytes"
 */
final class EntityWalk {
    /** The limit of the file reader; a sharded directory cannot be as deep. */
    private static final int MAX_DEPTH = 128;

    private final BlockSource blocks;
    private final Predicate<Cid> visits;

    /** {@code visits} decides, at each occurrence of a whole subtree, whether it is read. */
    EntityWalk(BlockSource blocks, Predicate<Cid> visits) {
        this.blocks = blocks;
        this.visits = visits;
    }

    private record Piece(UnixFsNode message, List<PbLink> links) {}

    /** Reads the root of a file and the blocks that hold the bytes from {@code from} up to, not including, {@code end}. */
    StepwiseTask file(Cid root, long from, long end) throws IOException {
        return children(root, read(root, 0), from, end, 0);
    }

    private StepwiseTask children(Cid cid, Piece piece, long from, long end, int depth) throws IOException {
        List<Long> sizes = piece.message().blockSizes();
        if (!piece.message().isFile() || sizes.size() != piece.links().size()) {
            throw new IOException(cid + " is not a valid piece of a file");
        }
        List<StepwiseTask.Factory> children = new ArrayList<>();
        long offset = ownBytes(piece);
        for (int i = 0; i < sizes.size() && Math.max(offset, from) < end; i++) {
            long size = sizes.get(i);
            if (size < 0 || offset + size < 0) {
                throw new IOException("file node " + cid + " claims more than " + Long.MAX_VALUE + " bytes");
            }
            long childFrom = Math.max(0, from - offset);
            long childEnd = Math.min(size, end - offset);
            Cid child = piece.links().get(i).cid();
            boolean whole = childFrom == 0 && childEnd == size;
            if (childFrom < childEnd) {
                children.add(() -> {
                    if (whole && !visits.test(child)) {
                        return StepwiseTask.NONE;
                    }
                    Piece below = read(child, depth + 1);
                    checkSize(child, below, size);
                    return children(child, below, childFrom, childEnd, depth + 1);
                });
            }
            offset += size;
        }
        return StepwiseTask.sequence(children.iterator());
    }

    private static void checkSize(Cid cid, Piece piece, long claimed) throws IOException {
        long size = ownBytes(piece);
        for (long part : piece.message().blockSizes()) {
            size += part;
        }
        if (size != claimed) {
            throw new IOException(
                    "file node " + cid + " does not have the " + claimed + " bytes of content that its parent claims");
        }
    }

    private static long ownBytes(Piece piece) {
        byte[] data = piece.message().data();
        return data == null ? 0 : data.length;
    }

    /** Reads the shards of a sharded directory, but not its entries. */
    StepwiseTask shards(Cid root) throws IOException {
        return shards(root, 0);
    }

    private StepwiseTask shards(Cid cid, int depth) throws IOException {
        Piece shard = read(cid, depth);
        if (shard.message().type() != UnixFsType.HAMT_SHARD) {
            throw new IOException(
                    cid + " is not a shard of a directory: " + shard.message().type());
        }
        // A link to another shard is named by its slot alone; an entry's name follows the slot.
        int slotChars = Long.toHexString(shard.message().fanout() - 1).length();
        return StepwiseTask.sequence(shard.links().stream()
                .filter(link -> link.name().length() <= slotChars)
                .<StepwiseTask.Factory>map(
                        link -> () -> visits.test(link.cid()) ? shards(link.cid(), depth + 1) : StepwiseTask.NONE)
                .iterator());
    }

    private Piece read(Cid cid, int depth) throws IOException {
        if (depth >= MAX_DEPTH) {
            throw new IOException("the entity is deeper than " + MAX_DEPTH + " levels at " + cid);
        }
        byte[] data = blocks.get(cid);
        if (cid.codec() == Cid.RAW) {
            long none = UnixFsNode.ABSENT;
            return new Piece(
                    new UnixFsNode(UnixFsType.FILE, data, data.length, List.of(), none, none, none, null), List.of());
        }
        try {
            PbNode node = cid.codec() == Cid.DAG_PB ? DagPb.decode(data) : null;
            byte[] message = node == null ? null : node.data();
            if (node == null || message == null) {
                throw new IOException(cid + " is not a UnixFS node");
            }
            return new Piece(UnixFsNode.decode(message), node.links());
        } catch (IllegalArgumentException e) {
            throw new IOException(cid + " is not a UnixFS node: " + e.getMessage(), e);
        }
    }
}
