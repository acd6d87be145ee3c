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
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;

/**
 * Consecutive entries of a directory, with the content of small files and the first pages of subdirectories. It is in
 * memory, and releases each entry that is taken. For one thread.
 *
 * <p>{@code GET /content/tree} sends it in this form. Numbers are big-endian, and {@code bytes} begin with an int32 length.
 *
 * <pre>
 * page  = entry* end            end is "." behind a directory's last entry, or "+" if more may follow
 * entry = type                  "f" file, "d" directory, "s" symbolic link, "o" other
 *         name:bytes cid:bytes link-target:bytes size:int64
 *         mode:int32            0 if none is stored
 *         seconds:int64 nanos:int32   the modification time; -1 seconds if none is stored
 *         content:bytes         the whole file, or nothing
 *         [page]                only for a directory
 * </pre>
 */
public final class ContentPage {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_DEPTH = 64;

    private final Deque<Item> items = new ArrayDeque<>();
    private boolean last;

    /**
     * An entry with what the page has of it.
     *
     * @param entry its description
     * @param content all bytes of a file; null if they have to be read separately
     * @param children the first page of a directory; null if it has to be requested
     */
    public record Item(
            ContentEntry entry,
            @Nullable ByteBuffer content,
            @Nullable ContentPage children) {}

    private ContentPage() {}

    /** A page of a plain listing. */
    public static ContentPage of(List<ContentEntry> entries, boolean last) {
        ContentPage page = new ContentPage();
        entries.forEach(entry -> page.items.add(new Item(entry, null, null)));
        page.last = last;
        return page;
    }

    /** Takes the next entry; null at the end of the page. */
    public @Nullable Item next() {
        return items.poll();
    }

    /** The name of the last entry that has not been taken, behind which the next page begins; empty if there is none. */
    public String lastName() {
        return items.isEmpty() ? "" : items.getLast().entry().name();
    }

    /** Whether the directory is known to end with this page. */
    public boolean isLast() {
        return last;
    }

    static ContentPage read(InputStream in) throws IOException {
        try {
            return read(ByteBuffer.wrap(in.readNBytes(MAX_BYTES)), 0);
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            throw new IOException("it is malformed, cut off or larger than " + MAX_BYTES + " bytes", malformed);
        }
    }

    private static ContentPage read(ByteBuffer in, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("it has more than " + MAX_DEPTH + " levels");
        }
        ContentPage page = new ContentPage();
        byte tag = in.get();
        for (; tag != '.' && tag != '+'; tag = in.get()) {
            ContentEntry entry = entry(tag, in);
            byte[] content = bytes(in);
            page.items.add(new Item(
                    entry,
                    tag == 'f' && content.length == entry.size() ? ByteBuffer.wrap(content) : null,
                    tag == 'd' ? read(in, depth + 1) : null));
        }
        page.last = tag == '.';
        return page;
    }

    private static ContentEntry entry(byte tag, ByteBuffer in) {
        ContentEntry.Type type = switch (tag) {
            case 'f' -> ContentEntry.Type.FILE;
            case 'd' -> ContentEntry.Type.DIRECTORY;
            case 's' -> ContentEntry.Type.SYMLINK;
            default -> ContentEntry.Type.OTHER;
        };
        String name = new String(bytes(in), StandardCharsets.UTF_8);
        Cid cid = Cid.ofBytes(bytes(in));
        String target = new String(bytes(in), StandardCharsets.UTF_8);
        long size = in.getLong();
        int mode = in.getInt();
        long seconds = in.getLong();
        int nanos = in.getInt();
        return new ContentEntry(
                name,
                cid,
                type,
                size,
                target,
                new FileAttributes(mode, seconds < 0 ? null : new UnixFsNode.Mtime(seconds, nanos)));
    }

    private static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
