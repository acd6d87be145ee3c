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
import java.util.zip.CRC32C;

/**
 * Where a block is in a segment.
 *
 * @param file 2^48 plus the number of a segment
 * @param offset the position of the block's first byte
 * @param length the size of the block
 * @param checksum the block's CRC-32C
 * @param descriptionBytes the size of the description before the block; 0, or absent from the row, in a segment without a header
 */
record Place(long file, long offset, int length, int checksum, int descriptionBytes) {
    private static final long SEGMENTS = 1L << 48;
    private static final int BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    static Place inSegment(long segment, long offset, int length, int checksum, int descriptionBytes) {
        return new Place(SEGMENTS + segment, offset, length, checksum, descriptionBytes);
    }

    static Place decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new Place(in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.hasRemaining() ? in.getInt() : 0);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(file)
                .putLong(offset)
                .putInt(length)
                .putInt(checksum)
                .putInt(descriptionBytes)
                .array();
    }

    long segment() {
        return file - SEGMENTS;
    }

    long end() {
        return offset + length;
    }

    /** Without a description an empty block follows a byte of padding, so that no two blocks have the same end. */
    int occupiedBytes() {
        return Math.max(1, descriptionBytes + length);
    }

    static int checksumOf(byte[] block) {
        CRC32C sum = new CRC32C();
        sum.update(block);
        return (int) sum.getValue();
    }
}
