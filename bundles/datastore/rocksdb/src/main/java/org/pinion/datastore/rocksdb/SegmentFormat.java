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

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.ColumnCodec;

/**
 * The bytes of a segment. Numbers are big-endian, and checksums are CRC-32C.
 *
 * <pre>
 * segment     = header (description block)*
 * header      = "PNS5" generation(8) committed(8) check(4)
 * description = "PNB5" keyLength(2) length(4) checksum(4) key check(4)
 * </pre>
 *
 * A check covers the fields before it and their offset in the file, so a segment that is stored as content is not taken for blocks.
 */
final class SegmentFormat {
    static final int HEADER_BYTES = 24;
    /** Of a description without its key. */
    static final int DESCRIPTION_BYTES = 18;

    static final int MAX_KEY_BYTES = 0xffff;
    static final int DESCRIPTION_MAGIC = 0x504e4235;

    private static final int HEADER_MAGIC = 0x504e5335;

    private SegmentFormat() {}

    /**
     * The start of a segment, which is rewritten before each fsync that a writer waits for.
     *
     * @param generation see {@link Segment}
     * @param committed no byte behind this position was ever acknowledged
     */
    record Header(long generation, long committed) {
        byte[] encode() {
            return withCheck(
                    ByteBuffer.allocate(HEADER_BYTES)
                            .putInt(HEADER_MAGIC)
                            .putLong(generation)
                            .putLong(committed),
                    0);
        }

        /** Returns null if the bytes are no intact header. */
        static @Nullable Header decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes).position(Integer.BYTES);
            Header header = new Header(in.getLong(), in.getLong());
            return Arrays.equals(header.encode(), bytes) ? header : null;
        }
    }

    /** What precedes a block. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Description(byte[] key, int length, int checksum) {
        /** The size of the description that begins with the {@link #DESCRIPTION_BYTES} of a buffer. */
        static int sizeOf(ByteBuffer start) {
            return DESCRIPTION_BYTES + start.getChar(Integer.BYTES);
        }

        /** Returns null unless the buffer is an intact description that was written at this offset. */
        static @Nullable Description decode(ByteBuffer bytes, long offset) {
            ByteBuffer in = bytes.duplicate().position(Integer.BYTES);
            Description read = new Description(new byte[in.getChar()], in.getInt(), in.getInt());
            in.get(read.key);
            return read.length >= 0 && ByteBuffer.wrap(read.encode(offset)).equals(bytes) ? read : null;
        }

        byte[] encode(long offset) {
            if (key.length > MAX_KEY_BYTES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "the key of a block has " + key.length + " bytes, and the limit is " + MAX_KEY_BYTES);
            }
            return withCheck(
                    ByteBuffer.allocate(size())
                            .putInt(DESCRIPTION_MAGIC)
                            .putChar((char) key.length)
                            .putInt(length)
                            .putInt(checksum)
                            .put(key),
                    offset);
        }

        int size() {
            return DESCRIPTION_BYTES + key.length;
        }

        /** The place of the block if this description is at an offset. */
        Place placeAt(long segment, long offset) {
            return Place.inSegment(segment, offset + size(), length, checksum, size());
        }
    }

    private static byte[] withCheck(ByteBuffer fields, long offset) {
        CRC32C check = new CRC32C();
        check.update(fields.array(), 0, fields.position());
        check.update(ColumnCodec.LONG.encode(offset));
        return fields.putInt((int) check.getValue()).array();
    }
}
