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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads the entries of a directory of either kind one by one, in the order of {@link UnixFsReader#forEachEntry}. It holds
 * one block for each level of a HAMT. For one thread; blocks as the source does.
 */
public final class DirectoryIterator {
    private final HamtReader hamt;
    private final Cid directory;
    private final Deque<Level> levels = new ArrayDeque<>();

    /** Bits of the hash that each level of a HAMT uses; 0 for a plain directory. */
    private final int bits;

    private record Level(NodeReader.Node node, Iterator<PbLink> links) {}

    DirectoryIterator(NodeReader nodes, Cid directory) throws IOException {
        NodeReader.Node root = nodes.node(directory);
        if (!root.message().isDirectory()) {
            throw new IOException(
                    directory + " is not a directory: " + root.message().type());
        }
        this.hamt = new HamtReader(nodes);
        this.directory = directory;
        this.bits = root.message().type() == UnixFsType.HAMT_SHARD ? HamtReader.bitsPerLevel(root) : 0;
        levels.push(new Level(root, root.links().iterator()));
    }

    /** Returns the next entry, or null after the last one. */
    public @Nullable DirectoryEntry next() throws IOException {
        while (!levels.isEmpty()) {
            Iterator<PbLink> links = levels.element().links();
            if (!links.hasNext()) {
                levels.pop();
                continue;
            }
            PbLink link = links.next();
            if (isEntry(link)) {
                return new DirectoryEntry(entryName(link), link.cid(), link.tsize());
            }
            enter(link);
        }
        return null;
    }

    /** Moves a new iterator behind an entry. In a HAMT, only the shards on the way to that entry are read. */
    void skipPast(String name) throws IOException {
        while (levels.element().links().hasNext()) {
            String prefix = bits == 0 ? "" : HamtReader.slotPrefix(name, bits, usedBits());
            PbLink link = levels.element().links().next();
            if (isEntry(link) && entryName(link).equals(name)) {
                return;
            }
            if (!isEntry(link) && link.name().equals(prefix)) {
                enter(link);
            }
        }
        throw new NoSuchEntryException(name, directory, false);
    }

    private boolean isEntry(PbLink link) {
        return bits == 0 || link.name().length() > HamtReader.prefixChars(bits);
    }

    private String entryName(PbLink link) {
        return link.name().substring(HamtReader.prefixChars(bits));
    }

    private int usedBits() {
        return (levels.size() - 1) * bits;
    }

    private void enter(PbLink link) throws IOException {
        NodeReader.Node shard = hamt.child(levels.element().node(), link, bits, usedBits());
        levels.push(new Level(shard, shard.links().iterator()));
    }
}
