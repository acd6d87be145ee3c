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
package org.pinion.ipld.dag.unixfs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DataModel;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;

/**
 * Follows paths through directories, the links of dag-pb nodes, and the maps and lists of other codecs. Symbolic links are
 * not followed, and the last block is read only if the path ends inside it. Stateless; any thread; blocks as the source
 * does.
 */
public final class PathResolver {
    private final NodeReader nodes;
    private final Decoder decoder;

    /** Decodes the blocks in which a path selects values. */
    @FunctionalInterface
    public interface Decoder {
        /** Returns a value of the {@link DataModel}; an exception ends the resolution. */
        @Nullable
        Object decode(Cid cid, byte[] block) throws IOException;
    }

    /** Decodes with the {@link CodecRegistry}; a block that cannot be decoded is an {@link IOException}. */
    public PathResolver(BlockSource source) {
        this(source, PathResolver::decode);
    }

    /** For an API that reports undecodable blocks in its own way. */
    public PathResolver(BlockSource source, Decoder decoder) {
        this.nodes = new NodeReader(source);
        this.decoder = decoder;
    }

    /**
     * Resolves a path that may end at a value inside a block.
     *
     * @throws NoSuchEntryException if a name does not exist
     * @throws IllegalStateException for an {@code /ipns/} path
     */
    public ResolvedPath resolve(IpfsPath path) throws IOException {
        return resolve(path.root(), path.names(), path.namespace() == IpfsPath.Namespace.IPFS);
    }

    /**
     * Resolves a path that must end at a link, and returns its target.
     *
     * @throws NoSuchEntryException if a name does not exist
     * @throws IOException also if the path ends inside a block
     * @throws IllegalStateException for an {@code /ipns/} path
     */
    public Cid resolveLink(IpfsPath path) throws IOException {
        return linkTarget(resolve(path));
    }

    static Cid linkTarget(ResolvedPath resolved) throws IOException {
        if (!resolved.remainder().isEmpty()) {
            throw new IOException("the path ends inside the block " + resolved.target() + ", not at a link");
        }
        return resolved.target();
    }

    ResolvedPath resolve(Cid root, List<String> names, boolean unixFs) throws IOException {
        List<Cid> blocks = new ArrayList<>(List.of(root));
        Cid at = root;
        int next = 0;
        while (next < names.size()) {
            boolean dagPb = at.codec() == Cid.DAG_PB;
            if (at.codec() == Cid.RAW) {
                throw new NoSuchEntryException(names.get(next), at, false);
            } else if (dagPb && unixFs) {
                at = child(at, names.get(next++));
            } else {
                int first = next;
                Object value = decoder.decode(at, nodes.bytes(at));
                while (!(value instanceof Cid) && next < names.size()) {
                    String name = names.get(next++);
                    if (!DataModel.has(value, name)) {
                        boolean lastKey = next == names.size() && !(dagPb && value instanceof Map);
                        throw new NoSuchEntryException(name, at, lastKey);
                    }
                    value = DataModel.get(value, name);
                }
                if (!(value instanceof Cid link)) {
                    return new ResolvedPath(blocks, names.subList(first, next));
                }
                at = link;
            }
            blocks.add(at);
        }
        return new ResolvedPath(blocks, List.of());
    }

    private Cid child(Cid parent, String name) throws IOException {
        byte[] encoded = nodes.bytes(parent);
        PbNode node = NodeReader.dagPb(parent, encoded);
        UnixFsNode message = NodeReader.messageOf(node);
        if (message != null && message.type() == UnixFsType.HAMT_SHARD) {
            NodeReader.Node shard = new NodeReader.Node(parent, message, node.links(), encoded.length);
            return new HamtReader(nodes)
                    .find(shard, name)
                    .orElseThrow(() -> new NoSuchEntryException(name, parent, false));
        }
        for (PbLink link : node.links()) {
            if (link.name().equals(name)) {
                return link.cid();
            }
        }
        throw new NoSuchEntryException(name, parent, false);
    }

    private static @Nullable Object decode(Cid cid, byte[] block) throws IOException {
        try {
            return CodecRegistry.require(cid.codec()).decode(block);
        } catch (IllegalArgumentException e) {
            throw new IOException("block " + cid + ": " + e.getMessage(), e);
        }
    }
}
