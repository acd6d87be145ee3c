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
package org.pinion.ipld.dag.tar;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.DirectoryIterator;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.multiformats.Cid;

/** Writes a file, or a directory with everything below it, as a tar archive. Any thread; blocks as the reader does. */
public final class UnixFsTar {
    private static final int MAX_DEPTH = 512;
    private static final int MAX_DIRECTORY_ENTRIES = 500_000;

    private final UnixFsReader reader;
    private final TarWriter tar;
    private final TarPaths paths;
    private final Deque<OpenDirectory> directories = new ArrayDeque<>();

    /** Writes the rest of the current file; null between files. */
    private @Nullable StepwiseTask file;

    private static final class OpenDirectory {
        final Cid cid;
        final String name;
        final DirectoryIterator entries;
        int count;

        OpenDirectory(Cid cid, String name, DirectoryIterator entries) {
            this.cid = cid;
            this.name = name;
            this.entries = entries;
        }
    }

    private UnixFsTar(UnixFsReader reader, TarWriter tar, TarPaths paths) {
        this.reader = reader;
        this.tar = tar;
        this.paths = paths;
    }

    /**
     * Checks the name of the first entry, so that a caller can refuse it before it starts a response.
     *
     * @throws UnsafeEntryException if it would be extracted outside the target directory
     */
    public static void checkRootName(String name, Cid root) throws UnsafeEntryException {
        TarPaths.checkRoot(name, root);
    }

    /**
     * Writes the archive, with a step for each entry and each block of a file, and leaves the stream open. After a failure the
     * archive ends in a way that tar readers reject. A step throws {@link UnsafeEntryException} if an entry leads outside the
     * root or through a symbolic link, or its path has more than 4,096 characters, and {@link IOException} for more than 512
     * levels, or more than 500,000 entries in a directory.
     *
     * @param name the name of the first entry; see {@link #checkRootName}
     * @param nowSeconds seconds since 1970, for entries without a modification time
     */
    public static StepwiseTask writeStepwise(
            UnixFsReader reader, Cid root, String name, OutputStream out, long nowSeconds) {
        TarWriter tar = new TarWriter(out, nowSeconds);
        UnixFsTar archive = new UnixFsTar(reader, tar, new TarPaths(name));
        return StepwiseTask.of(() -> archive.add(root, name))
                .andThen(() -> archive::step)
                .onFailure(tar::abort);
    }

    private boolean step() throws IOException {
        StepwiseTask current = file;
        if (current != null) {
            file = current.step() ? current : null;
            return true;
        }
        OpenDirectory directory = directories.peek();
        if (directory == null) {
            tar.finish();
            return false;
        }
        DirectoryEntry entry = directory.entries.next();
        if (entry == null) {
            directories.pop();
        } else if (++directory.count > MAX_DIRECTORY_ENTRIES) {
            throw new IOException(
                    "directory " + directory.cid + " has more than " + MAX_DIRECTORY_ENTRIES + " entries");
        } else {
            add(entry.cid(), paths.resolve(directory.name, entry.name()));
        }
        return true;
    }

    private void add(Cid cid, String name) throws IOException {
        if (directories.size() > MAX_DEPTH) {
            throw new IOException("directory " + name + " is deeper than " + MAX_DEPTH + " levels");
        }
        UnixFsStat stat = reader.stat(cid);
        switch (stat.type()) {
            case DIRECTORY, HAMT_SHARD -> {
                tar.directory(name, stat);
                directories.push(new OpenDirectory(cid, name, reader.entries(cid)));
            }
            case SYMLINK -> {
                tar.link(name, reader.symlinkTarget(cid), stat);
                paths.addLink(name);
            }
            case RAW, FILE, METADATA -> {
                tar.file(name, stat.fileBytes(), stat);
                file = reader.copyStepwise(cid, 0, stat.fileBytes(), tar.content())
                        .andThen(() -> StepwiseTask.of(() -> tar.endFile(stat.fileBytes())));
            }
        }
    }
}
