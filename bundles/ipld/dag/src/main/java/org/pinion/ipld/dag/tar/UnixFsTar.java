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
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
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
     * Writes the archive and leaves the stream open. After a failure the archive ends in a way that tar readers reject.
     *
     * @param name the name of the first entry; see {@link #checkRootName}
     * @param nowSeconds seconds since 1970, for entries without a modification time
     * @throws UnsafeEntryException if an entry leads outside the root or through a symbolic link, or its path has more than
     *     4,096 characters
     * @throws IOException also for more than 512 levels, or more than 500,000 entries in a directory
     */
    public static void write(UnixFsReader reader, Cid root, String name, OutputStream out, long nowSeconds)
            throws IOException {
        try (TarWriter tar = new TarWriter(out, nowSeconds)) {
            new UnixFsTar(reader, tar, new TarPaths(name)).add(root, name, 0);
            tar.finish();
        }
    }

    private void add(Cid cid, String name, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("directory " + name + " is deeper than " + MAX_DEPTH + " levels");
        }
        UnixFsStat stat = reader.stat(cid);
        switch (stat.type()) {
            case DIRECTORY, HAMT_SHARD -> {
                tar.directory(name, stat);
                for (DirectoryEntry entry : reader.list(cid, MAX_DIRECTORY_ENTRIES)) {
                    add(entry.cid(), paths.resolve(name, entry.name()), depth + 1);
                }
            }
            case SYMLINK -> {
                tar.link(name, reader.symlinkTarget(cid), stat);
                paths.addLink(name);
            }
            case RAW, FILE, METADATA -> {
                tar.file(name, stat.fileBytes(), stat);
                reader.copy(cid, 0, stat.fileBytes(), tar.content());
                tar.endFile(stat.fileBytes());
            }
        }
    }
}
