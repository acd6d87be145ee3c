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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.zip.Deflater;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.multiformats.Cid;

/** {@code get}: files and folders as an archive. */
final class GetCommand {
    private static final int MAX_DEPTH = 512;

    private final Node node;

    GetCommand(Node node) {
        this.node = node;
    }

    /** Answers the command. */
    void get(KuboCall call) throws IOException {
        boolean compress = call.flag("compress", false);
        int level = call.integer("compression-level", Deflater.DEFAULT_COMPRESSION);
        if (level < -1 || level > 9) {
            throw new KuboException("compression level must be between 1 and 9");
        }
        ContentPath path = ContentPath.parse(call.arg("ipfs-path"));
        try (Fetcher blocks = new Fetcher(node, call)) {
            Cid cid = path.resolve(blocks);
            UnixFsReader reader = new UnixFsReader(blocks);
            UnixFsStat stat = reader.stat(cid);
            boolean folder = stat.isDirectory();
            if (compress && folder && !call.flag("archive", false)) {
                throw new KuboException("file is not regular: compress needs archive for a directory");
            }
            List<String> names = path.names();
            String name = names.isEmpty() ? path.root().toString() : names.get(names.size() - 1);
            if (!compress || call.flag("archive", false)) {
                TarPaths.checkRoot(name, cid);
            }
            long size = folder ? stat.cumulativeBytes() : stat.fileBytes();
            try (OutputStream out = Reply.bytes(call, compress ? "application/gzip" : "application/x-tar", size)) {
                long now = call.deadline().epochSeconds();
                if (!compress) {
                    archive(reader, cid, name, out, now);
                    return;
                }
                try (GzipOutput zip = new GzipOutput(out, level)) {
                    if (call.flag("archive", false)) {
                        archive(reader, cid, name, zip, now);
                    } else {
                        FileCommands.copy(reader, cid, 0, FileCommands.fileBytes(stat), zip);
                    }
                    zip.finish();
                }
            }
        }
    }

    /**
     * Writes a file, or a folder and everything below it, as a tar archive.
     *
     * @param now seconds since 1970, for entries without a time
     */
    static void archive(UnixFsReader reader, Cid cid, String name, OutputStream out, long now) throws IOException {
        try (Tar tar = new Tar(out, now)) {
            tree(reader, cid, name, new Archive(tar, new TarPaths(name)), 0);
            tar.finish();
        }
    }

    private record Archive(Tar tar, TarPaths paths) {}

    private static void tree(UnixFsReader reader, Cid cid, String name, Archive archive, int depth) throws IOException {
        Tar tar = archive.tar();
        if (depth > MAX_DEPTH) {
            throw new KuboException("directory " + name + " is deeper than " + MAX_DEPTH + " levels");
        }
        UnixFsStat stat = reader.stat(cid);
        switch (stat.type()) {
            case DIRECTORY, HAMT_SHARD -> {
                tar.directory(name, stat);
                for (DirectoryEntry entry : reader.list(cid, FileCommands.MAX_ROWS)) {
                    tree(reader, entry.cid(), archive.paths().resolve(name, entry.name()), archive, depth + 1);
                }
            }
            case SYMLINK -> {
                tar.link(name, reader.symlinkTarget(cid), stat);
                archive.paths().addLink(name);
            }
            case RAW, FILE, METADATA -> {
                tar.file(name, stat.fileBytes(), stat);
                FileCommands.copy(reader, cid, 0, stat.fileBytes(), tar.content());
                tar.endFile(stat.fileBytes());
            }
        }
    }
}
