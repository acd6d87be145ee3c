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
package org.pinion.common.upload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.pinion.common.FolderMemory;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.unixfs.DirectoryTree;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.spi.adder.AddAttributes;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddSource.Entry;
import org.pinion.spi.adder.AddSource.Kind;

/**
 * Builds UnixFS from the files, links and folders of an add. Every entry at the top is a root, unless all are wrapped in one folder.
 * Subclasses report and pin the results as their API requires. For one add, on one thread.
 */
public abstract class EntryImporter {
    private final ImportOptions options;
    private final AddAttributes attributes;
    private final boolean wrap;
    private final FolderMemory memory;
    private @Nullable DirectoryTree openTree;
    private String openName = "";

    /** With {@code wrap}, all entries go into one folder, whose name is empty. */
    protected EntryImporter(ImportOptions options, AddAttributes attributes, boolean wrap, FolderMemory memory) {
        this.options = options;
        this.attributes = attributes;
        this.wrap = wrap;
        this.memory = memory;
    }

    /**
     * Imports all entries.
     *
     * @param sink gets the blocks of links and folders
     * @throws IllegalArgumentException if the paths do not form a tree
     */
    protected final void importAll(AddSource source, BlockSink sink) throws IOException {
        openTree = wrap ? openFolder("") : null;
        for (Entry entry = source.next(); entry != null; entry = source.next()) {
            String[] split =
                    wrap ? new String[] {"", entry.path()} : entry.path().split("/", 2);
            String top = split[0];
            String path = split.length == 1 ? "" : split[1];
            if (!top.equals(openName)) {
                closeFolder(sink);
            }
            if (split.length == 1 && entry.kind() != Kind.FOLDER) {
                memory.add(entry.path());
                beginEntry(entry, null, path);
                rootFileBuilt(entry, build(entry, path, sink));
            } else {
                beginEntry(entry, top, path);
                putInFolder(entry, top, path, sink);
            }
        }
        closeFolder(sink);
    }

    private void putInFolder(Entry entry, String folder, String path, BlockSink sink) throws IOException {
        DirectoryTree tree = openTree == null ? openFolder(folder) : openTree;
        openTree = tree;
        openName = folder;
        memory.add(path);
        if (entry.kind() == Kind.FOLDER) {
            tree.putDirectory(path, attributes.of(entry.attributes()));
            return;
        }
        DagRoot file = build(entry, path, sink);
        // Content without a name is found under its CID.
        innerFileBuilt(entry, file, () -> tree.put(path.isEmpty() ? file.cid().toString() : path, file));
    }

    private DagRoot build(Entry entry, String path, BlockSink sink) throws IOException {
        FileAttributes kept = attributes.of(entry.attributes());
        if (entry.kind() != Kind.LINK) {
            return buildFile(entry, path, kept);
        }
        String target = new String(entry.content().readAllBytes(), StandardCharsets.UTF_8);
        return FileImporter.addSymlink(target, kept, options, sink);
    }

    private void closeFolder(BlockSink sink) throws IOException {
        DirectoryTree tree = openTree;
        if (tree != null) {
            openTree = null;
            completeFolder(tree);
            rootFolderBuilt(openName, tree.build(sink, (path, folder) -> added(join(openName, path), folder)));
        }
    }

    private static String join(String folder, String path) {
        return folder.isEmpty() || path.isEmpty() ? folder + path : folder + "/" + path;
    }

    /** Returns the tree for a folder at the top. It is called again if the folder's entries were interrupted by others. */
    protected abstract DirectoryTree openFolder(String name);

    /** Announces an entry at {@code path} below a folder at the top; {@code folder} is null for a file or link that is a root. */
    protected abstract void beginEntry(Entry entry, @Nullable String folder, String path) throws IOException;

    /** Reads a regular file and stores its blocks; {@code path} is as for {@link #beginEntry}. */
    protected abstract DagRoot buildFile(Entry entry, String path, FileAttributes kept) throws IOException;

    /** Takes a file or link that is a root. */
    protected abstract void rootFileBuilt(Entry entry, DagRoot file) throws IOException;

    /** Takes a file or link in a folder. It must run {@code link}, which enters it there and fails if its path is taken. */
    protected abstract void innerFileBuilt(Entry entry, DagRoot file, Runnable link) throws IOException;

    /** Runs after the last entry of a folder at the top, and before its nodes are built. */
    protected void completeFolder(DirectoryTree tree) throws IOException {}

    /** Reports a result under its whole path. The importer calls it for each folder, children before parents. */
    protected abstract void added(String path, DagRoot root) throws IOException;

    /** Takes a folder that is a root, after it has been reported. */
    protected abstract void rootFolderBuilt(String name, DagRoot folder) throws IOException;
}
