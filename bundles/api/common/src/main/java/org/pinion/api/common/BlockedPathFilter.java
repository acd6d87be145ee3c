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
package org.pinion.api.common;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.denylist.Denylist;

/**
 * Applies a denylist's rules for paths to an archive, whose writer asks for blocks only. It notes the path of every entry of the
 * directories that pass, and refuses to read an entry whose path is blocked. For one thread.
 */
public final class BlockedPathFilter implements BlockSource {
    /** The most entries that were listed but not read yet; a tar archive allows as many in one directory. */
    private static final int MAX_PENDING = 500_000;

    private final BlockSource source;
    private final Denylist denylist;
    private final List<IpfsPath> roots;

    /** The path below the roots of each block that may be a directory or one of its shards. */
    private final Map<Cid, String> pending = new HashMap<>();

    private final Map<Cid, IpfsPath> blocked = new HashMap<>();

    private BlockedPathFilter(BlockSource source, Denylist denylist, List<IpfsPath> roots, Cid target) {
        this.source = source;
        this.denylist = denylist;
        this.roots = List.copyOf(roots);
        pending.put(target, "");
    }

    /**
     * Returns a source that fails with status 410 for a blocked entry below a target.
     *
     * @param paths the paths under which the target was requested, such as a name and the path that it resolves to
     */
    public static BlockSource of(BlockSource source, Denylist denylist, List<IpfsPath> paths, Cid target) {
        return denylist.isEmpty() ? source : new BlockedPathFilter(source, denylist, paths, target);
    }

    @Override
    public byte[] get(Cid cid) throws IOException {
        IpfsPath refused = blocked.get(cid);
        if (refused != null) {
            denylist.check(refused);
        }
        byte[] data = source.get(cid);
        String path = pending.remove(cid);
        if (path != null && cid.codec() == Cid.DAG_PB && !BlockFetcher.isDagPbLeaf(data)) {
            noteEntries(path, data);
        }
        return data;
    }

    private void noteEntries(String directory, byte[] data) throws IOException {
        PbNode node;
        UnixFsNode message;
        try {
            node = DagPb.decode(data);
            byte[] encoded = node.data();
            message = encoded == null ? UnixFsNode.directory() : UnixFsNode.decode(encoded);
        } catch (IllegalArgumentException malformed) {
            return; // the archive's writer reports it
        }
        if (message.isFile()) {
            return;
        }
        // In a shard, a link's name begins with its slot, and a link to another shard has nothing else.
        int slotChars = message.type() == UnixFsType.HAMT_SHARD
                ? Long.toHexString(message.fanout() - 1).length()
                : 0;
        for (PbLink link : node.links()) {
            boolean isEntry = link.name().length() > slotChars;
            note(link.cid(), isEntry ? directory + "/" + link.name().substring(slotChars) : directory);
        }
        if (pending.size() + blocked.size() > MAX_PENDING) {
            throw new IOException(
                    "more than " + MAX_PENDING + " entries cannot be checked against the denylist at once");
        }
    }

    private void note(Cid entry, String path) {
        for (IpfsPath root : roots) {
            IpfsPath whole = IpfsPath.parse(root + path);
            if (denylist.blocks(whole)) {
                blocked.put(entry, whole);
            }
        }
        if (entry.codec() == Cid.DAG_PB) {
            pending.put(entry, path);
        }
    }
}
