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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.pinion.datastore.rocksdb.PackRows.Placed;
import org.pinion.datastore.rocksdb.SegmentFormat.Description;

/** Reads the intact blocks of a segment from their descriptions, in the order of the file, and finds the next one after damage. For one thread. */
final class SegmentReader {
    private static final int WINDOW_BYTES = 1 << 20;
    /** Enough for any hash. The size of a description that is cut off cannot be checked, and may be damaged. */
    private static final int MAX_CUT_DESCRIPTION_BYTES = 96;

    private final long segment;
    private final long end;
    private final Source source;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;
    private long position;
    private long unidentified;
    private boolean searching;

    /** Supplies the bytes of the file. */
    @FunctionalInterface
    interface Source {
        byte[] read(long offset, int length) throws IOException;
    }

    SegmentReader(long segment, long from, long end, Source source) {
        this.segment = segment;
        this.end = end;
        this.source = source;
        position = from;
    }

    long position() {
        return position;
    }

    /** The bytes that belonged to no intact block since the last call. */
    long takeUnidentified() {
        long bytes = unidentified;
        unidentified = 0;
        return bytes;
    }

    /** The next block that begins before {@code limit}; null if there is none. */
    @Nullable
    Placed next(long limit) throws IOException {
        while (position < Math.min(limit, end)) {
            Placed block = readBlock();
            if (block != null) {
                searching = false;
                position = block.place().end();
                return block;
            }

            if (!searching && isCutOff()) {
                position = end;
            } else {
                searching = true;
                skipToNextMagic();
            }
        }
        return null;
    }

    private @Nullable Placed readBlock() throws IOException {
        Description description = description();
        if (description == null) {
            return null;
        }

        Place place = description.placeAt(segment, position);
        return place.end() <= end && checksum(place) == place.checksum() ? new Placed(description.key(), place) : null;
    }

    private @Nullable Description description() throws IOException {
        int size = descriptionSize();
        return size == 0 || position + size > end ? null : Description.decode(bytes(position, size), position);
    }

    /** Returns 0 if no description begins here. */
    private int descriptionSize() throws IOException {
        if (position + SegmentFormat.DESCRIPTION_BYTES > end) {
            return 0;
        }

        ByteBuffer start = bytes(position, SegmentFormat.DESCRIPTION_BYTES);
        return start.getInt(0) == SegmentFormat.DESCRIPTION_MAGIC ? Description.sizeOf(start) : 0;
    }

    /** A compaction truncates a segment at any byte, and leaves the start of a block that has moved. */
    private boolean isCutOff() throws IOException {
        Description description = description();
        if (description != null) {
            return description.placeAt(segment, position).end() > end;
        }
        return end - position
                < Math.max(SegmentFormat.DESCRIPTION_BYTES, Math.min(descriptionSize(), MAX_CUT_DESCRIPTION_BYTES));
    }

    private void skipToNextMagic() throws IOException {
        bytes(position, 1);
        int next = (int) (position - windowStart) + 1;
        while (next + Integer.BYTES <= window.limit() && window.getInt(next) != SegmentFormat.DESCRIPTION_MAGIC) {
            next++;
        }
        unidentified += windowStart + next - position;
        position = windowStart + next;
    }

    private int checksum(Place place) throws IOException {
        CRC32C sum = new CRC32C();
        long at = place.offset();
        while (at < place.end()) {
            bytes(at, 1);
            int length = (int) (Math.min(place.end(), windowStart + window.limit()) - at);
            sum.update(bytes(at, length));
            at += length;
        }
        return (int) sum.getValue();
    }

    /** Moves the window unless it has the range. */
    private ByteBuffer bytes(long offset, int length) throws IOException {
        if (offset < windowStart || offset + length > windowStart + window.limit()) {
            window = ByteBuffer.wrap(source.read(offset, (int) Math.min(WINDOW_BYTES, end - offset)));
            windowStart = offset;
        }
        return window.slice((int) (offset - windowStart), length);
    }
}
