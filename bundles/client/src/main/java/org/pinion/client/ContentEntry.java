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
package org.pinion.client;

import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;

/**
 * A file, a directory or another node of a DAG.
 *
 * @param name as it is stored, so it may contain any character; check it before using it as a file name. Empty for a bare CID
 * @param cid the entry's own CID
 * @param type what it is
 * @param size bytes of a file, or of all blocks of a directory as its links claim
 * @param linkTarget where a symbolic link points; otherwise empty
 * @param attributes the mode and the modification time, as far as they were stored
 */
public record ContentEntry(String name, Cid cid, Type type, long size, String linkTarget, FileAttributes attributes) {
    /** The kinds of entry. */
    public enum Type {
        /** A UnixFS file or a raw block. */
        FILE,
        /** A UnixFS directory, sharded or not. */
        DIRECTORY,
        /** A symbolic link. */
        SYMLINK,
        /** Not UnixFS, such as a dag-cbor block. */
        OTHER;

        /** The value of the JSON field {@code type}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Checks the size. */
    public ContentEntry {
        if (size < 0) {
            throw new IllegalArgumentException("the size of " + cid + " is negative: " + size);
        }
    }

    private record Line(
            String name,
            Cid cid,
            String type,
            long size,
            String target,
            Optional<Long> mode,
            Optional<Instant> mtime) {}

    static ContentEntry read(JsonIn in) throws IOException {
        Line line = in.read(Line.class);
        Type type = Arrays.stream(Type.values())
                .filter(known -> known.text().equals(line.type))
                .findFirst()
                .orElse(Type.OTHER);
        UnixFsNode.Mtime modified = line.mtime
                .map(time -> new UnixFsNode.Mtime(time.getEpochSecond(), time.getNano()))
                .orElse(null);
        return new ContentEntry(
                line.name,
                line.cid,
                type,
                line.size,
                line.target,
                new FileAttributes(line.mode.orElse(UnixFsNode.ABSENT), modified));
    }
}
