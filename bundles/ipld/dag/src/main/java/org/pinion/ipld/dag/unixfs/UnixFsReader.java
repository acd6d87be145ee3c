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
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads files and directories out of blocks. Stateless; any thread; blocks as the source does. Malformed nodes are
 * {@link IOException}s that name the block. It trusts the source for the hashes of blocks.
 */
public final class UnixFsReader {
    private final NodeReader nodes;

    public UnixFsReader(BlockSource source) {
        this.nodes = new NodeReader(source);
    }

    /** Takes the entries of a directory one by one. */
    @FunctionalInterface
    public interface EntryVisitor {
        /** Called on the reading thread; an exception ends the reading. */
        void entry(DirectoryEntry entry) throws IOException;
    }

    /** Tells what a root is; gets that one block only. */
    public UnixFsStat stat(Cid root) throws IOException {
        NodeReader.Node node = nodes.node(root);
        UnixFsNode message = node.message();
        byte[] data = message.data();
        long dataBytes = data == null ? 0 : data.length;
        long fileBytes = message.isDirectory() ? 0 : Math.max(message.fileSize(), 0);
        if (message.type() == UnixFsType.SYMLINK || (message.isFile() && message.fileSize() < 0)) {
            fileBytes = dataBytes;
        }
        long cumulativeBytes = node.encodedBytes();
        for (PbLink link : node.links()) {
            cumulativeBytes += link.tsize();
        }
        return new UnixFsStat(
                message.type(), fileBytes, cumulativeBytes, node.links().size(), message.mode(), message.mtime());
    }

    /** Opens a file at its beginning. */
    public InputStream open(Cid file) throws IOException {
        return open(file, 0);
    }

    /**
     * Opens a file at an offset; beyond its end there is nothing to read. Blocks before the offset are not got. The stream
     * holds one node for each level of the DAG and belongs to one thread at a time.
     *
     * @throws IOException if the root cannot be had or is not a file
     */
    public InputStream open(Cid file, long offsetBytes) throws IOException {
        return stream(file, offsetBytes);
    }

    private FileStream stream(Cid file, long offsetBytes) throws IOException {
        if (offsetBytes < 0) {
            throw new IllegalArgumentException("offset must not be negative: " + offsetBytes);
        }
        return new FileStream(nodes, nodes.node(file), offsetBytes);
    }

    /**
     * Copies a range of a file to a stream, which stays open, with a step for each block. The stream gets the blocks' own
     * arrays, which never change. A step fails if the file ends before the range does.
     */
    public StepwiseTask copyStepwise(Cid file, long offsetBytes, long lengthBytes, OutputStream out)
            throws IOException {
        if (lengthBytes <= 0) {
            return StepwiseTask.NONE;
        }
        FileStream content = stream(file, offsetBytes);
        return new StepwiseTask() {
            private long left = lengthBytes;

            @Override
            public boolean step() throws IOException {
                int count = content.writeBlock(out, left);
                if (count == 0) {
                    throw new IOException("file " + file + " ends " + left + " bytes too early");
                }
                left -= count;
                return left > 0;
            }
        };
    }

    /** Returns the target of a symbolic link as it is stored, which need not be UTF-8 and may be empty. */
    public byte[] symlinkBytes(Cid link) throws IOException {
        UnixFsNode message = nodes.node(link).message();
        if (message.type() != UnixFsType.SYMLINK) {
            throw new IOException(link + " is not a symbolic link: " + message.type());
        }
        byte[] target = message.data();
        return target == null ? new byte[0] : target;
    }

    /** Returns the target of a symbolic link. */
    public String symlinkTarget(Cid link) throws IOException {
        UnixFsNode message = nodes.node(link).message();
        byte[] data = message.data();
        if (message.type() != UnixFsType.SYMLINK || data == null) {
            throw new IOException(link + " is not a symbolic link: " + message.type());
        }
        return new String(data, StandardCharsets.UTF_8);
    }

    /** Visits the entries of a directory of either kind; those of a HAMT come in the order of their hashes. */
    public void forEachEntry(Cid directory, EntryVisitor visitor) throws IOException {
        DirectoryIterator entries = entries(directory);
        for (DirectoryEntry entry = entries.next(); entry != null; entry = entries.next()) {
            visitor.entry(entry);
        }
    }

    /** Opens a directory of either kind at its first entry. */
    public DirectoryIterator entries(Cid directory) throws IOException {
        return new DirectoryIterator(nodes, directory);
    }

    /**
     * Opens a directory behind one of its entries, for reading it in pages.
     *
     * @throws NoSuchEntryException if it has no entry of that name
     */
    public DirectoryIterator entriesAfter(Cid directory, String name) throws IOException {
        DirectoryIterator entries = entries(directory);
        entries.skipPast(name);
        return entries;
    }

    /**
     * Returns the entries of a directory.
     *
     * @param maxEntries most entries that the caller wants in memory
     * @throws IOException also if there are more
     */
    public List<DirectoryEntry> list(Cid directory, int maxEntries) throws IOException {
        List<DirectoryEntry> entries = new ArrayList<>();
        forEachEntry(directory, entry -> {
            if (entries.size() >= maxEntries) {
                throw new IOException("directory " + directory + " has more than " + maxEntries + " entries");
            }
            entries.add(entry);
        });
        return entries;
    }

    /**
     * Follows a path from a root through directories, links of dag-pb nodes, and the maps and lists of other codecs.
     * Symbolic links are not followed.
     *
     * @param path names with slashes between them; empty names count for nothing, so an empty path is the root
     * @throws NoSuchEntryException if a name is not there
     */
    public Cid resolve(Cid root, String path) throws IOException {
        return PathResolver.linkTarget(new PathResolver(nodes::bytes).resolve(root, IpfsPath.split(path), true));
    }
}
