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
package org.pinion.api.content;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.DirectoryIterator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.content.ContentEntry;

/**
 * Writes the response of {@code /content/tree}: the next entries of a directory tree, depth first, with the content of small
 * files. Unlike a tar archive, it has every name as it is stored, and the CIDs with which a client continues. The client's
 * {@code ContentPage} describes the format. For one thread.
 */
final class TreePageWriter {
    static final int MAX_PAGE_BYTES = 2 << 20;
    private static final int MAX_ENTRIES = 2000;
    private static final int MAX_FILE_BYTES = 256 << 10;
    private static final int MAX_DEPTH = 32;

    /** Slow blocks end a page early, so that the client saves them and does not take the peer for unresponsive. */
    private static final Duration MAX_TIME = Duration.ofSeconds(2);

    private static final int FIXED_ENTRY_BYTES = 41;

    private final ContentRead read;
    private final DataOutputStream out;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private int entries;

    TreePageWriter(ContentRead read, OutputStream out, LongSupplier nanoTime) {
        this.read = read;
        this.out = new DataOutputStream(out);
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Writes the page that begins behind the entry of this name, or at the beginning for an empty one. */
    void write(String after) throws IOException {
        writeDirectory(read.cid(), after, read.target().path(), 0);
    }

    /** Returns whether the directory is complete; otherwise the page ends. */
    private boolean writeDirectory(Cid directory, String after, String path, int depth) throws IOException {
        boolean complete;
        try {
            complete = depth < MAX_DEPTH && !read.isBlocked(path) && writeEntries(directory, after, path, depth);
        } catch (IOException | RuntimeException failure) {
            if (entries == 0) {
                throw failure;
            }
            // The next page begins with the failure, and can report it with a status.
            complete = false;
        }
        out.write(complete ? '.' : '+');
        return complete;
    }

    private boolean writeEntries(Cid directory, String after, String path, int depth) throws IOException {
        DirectoryIterator links =
                after.isEmpty() ? read.files().entries(directory) : read.files().entriesAfter(directory, after);
        for (DirectoryEntry link = links.next(); link != null; link = links.next()) {
            if (entries > 0 && isFull()) {
                return false;
            }
            String below = path + "/" + link.name();
            NodeSummary node = read.summary(link);
            boolean included =
                    node.type() == NodeSummary.Type.FILE && node.size() <= MAX_FILE_BYTES && !read.isBlocked(below);
            writeEntry(node.toEntry(link.name()), included ? read.singleBlockContent(node) : null);
            if (node.type() == NodeSummary.Type.DIRECTORY && !writeDirectory(link.cid(), "", below, depth + 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean isFull() {
        return entries >= MAX_ENTRIES
                || out.size() >= MAX_PAGE_BYTES
                || nanoTime.getAsLong() - startNanos > MAX_TIME.toNanos();
    }

    private void writeEntry(ContentEntry entry, byte @Nullable [] content) throws IOException {
        byte[] name = entry.name().getBytes(StandardCharsets.UTF_8);
        byte[] cid = entry.cid().bytes();
        byte[] target = Objects.requireNonNullElse(entry.target(), "").getBytes(StandardCharsets.UTF_8);
        Instant mtime = entry.mtime();
        ByteBuffer head = ByteBuffer.allocate(FIXED_ENTRY_BYTES + name.length + cid.length + target.length);
        head.put((byte) entry.type().charAt(0));
        head.putInt(name.length).put(name);
        head.putInt(cid.length).put(cid);
        head.putInt(target.length).put(target);
        head.putLong(entry.size()).putInt(Objects.requireNonNullElse(entry.mode(), 0));
        head.putLong(mtime == null ? -1 : mtime.getEpochSecond()).putInt(mtime == null ? 0 : mtime.getNano());
        out.write(head.putInt(content == null ? 0 : content.length).array());
        if (content != null) {
            out.write(content);
        }
        entries++;
    }
}
