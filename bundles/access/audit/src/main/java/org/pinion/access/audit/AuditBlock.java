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
package org.pinion.access.audit;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.pinion.spi.datastore.CorruptDataException;

/** Consecutive encoded rows as one value: {@code (u32 length | row)*} in the zlib format. Neighbors share most of their texts. */
final class AuditBlock {
    /** A block ends before a number that is a multiple of this. The oldest one can have fewer rows. */
    static final int ROWS = 128;

    private AuditBlock() {}

    /** Returns the number that follows the last row of the block with this one. */
    static long end(long number) {
        return (number / ROWS + 1) * ROWS;
    }

    static byte[] encode(List<byte[]> rows) {
        ByteBuffer plain = ByteBuffer.allocate(
                rows.stream().mapToInt(row -> Integer.BYTES + row.length).sum());
        rows.forEach(row -> plain.putInt(row.length).put(row));
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(block)) {
            out.write(plain.array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return block.toByteArray();
    }

    static List<byte[]> decode(byte[] key, byte[] block) {
        ByteBuffer plain;
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(block))) {
            plain = ByteBuffer.wrap(in.readAllBytes());
        } catch (IOException e) {
            throw new CorruptDataException("a block of the audit log cannot be read: " + e.getMessage(), key, e);
        }
        List<byte[]> rows = new ArrayList<>();
        while (plain.hasRemaining()) {
            byte[] row = new byte[plain.getInt()];
            plain.get(row);
            rows.add(row);
        }
        return rows;
    }
}
