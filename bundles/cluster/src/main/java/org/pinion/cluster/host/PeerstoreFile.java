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
package org.pinion.cluster.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peerstore file, with one address a line. It is replaced atomically, so that a crash leaves either the old or the
 * new version, and it keeps its permissions. Not thread-safe.
 */
public final class PeerstoreFile {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final long MAX_BYTES = 16 << 20;

    private final Path file;
    private @Nullable String saved;

    PeerstoreFile(Path file) {
        this.file = file;
    }

    /** The valid addresses in a file. */
    public static List<Multiaddr> addresses(Path file) {
        return PeerAddressBook.parse(new PeerstoreFile(file).read());
    }

    /** Returns the lines; none if the file is missing or unreadable. An unreadable file is logged. */
    List<String> read() {
        try {
            long size = Files.size(file);
            if (size > MAX_BYTES) {
                LOG.error("peerstore {} has {} bytes, limit {}: its peers are not used", file, size, MAX_BYTES);
                return List.of();
            }
            String text = TextFile.read(file);
            saved = text;
            return text.lines().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.error("peerstore {} cannot be read, its peers are not used: {}", file, e.toString());
            return List.of();
        }
    }

    /** Writes these lines, unless they are empty or unchanged. A failure is logged. */
    void write(List<String> lines) {
        if (!lines.isEmpty()) {
            replace(lines);
        }
    }

    /** Like {@link #write}, but an empty list empties the file. */
    void replace(List<String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        String now = text.toString();
        if (now.equals(saved) || now.isEmpty() && saved == null) {
            return;
        }
        try {
            replace(now);
            saved = now;
        } catch (IOException e) {
            LOG.warn("peerstore {} cannot be written: {}", file, e.toString());
        }
    }

    private void replace(String text) throws IOException {
        try {
            DurableFiles.replace(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException e) {
            // A file that is a mount point, or whose folder is read-only, can only be written in place.
            if (!Files.isWritable(file)) {
                throw e;
            }
            Files.writeString(file, text, StandardCharsets.UTF_8);
        }
    }
}
