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
 * Where a block is in the packs.
 *
 * @param pack number of the file
 * @param offset of its first byte there
 * @param length its bytes
 * @param checksum their CRC-32C
 */
record Place(long pack, long offset, int length, int checksum) {
    private static final int BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    static Place decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new Place(in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(pack)
                .putLong(offset)
                .putInt(length)
                .putInt(checksum)
                .array();
    }

    static int checksumOf(byte[] block) {
        CRC32C sum = new CRC32C();
        sum.update(block);
        return (int) sum.getValue();
    }
}
