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
package org.pinion.common.upload;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;

/**
 * One item of a file in an incremental upload: a block, or a reference to a DAG that the cluster has.
 *
 * @param bytes the length of the block's data, or the cumulative size of the referenced DAG
 * @param block null for a reference; it has not been verified
 * @spec bundles/adder/README.md "Incremental uploads"
 */
public record UploadRecord(Cid cid, long bytes, @Nullable Block block) {
    private static final int BLOCK = 1;
    private static final int REFERENCE = 2;
    private static final int MAX_CID_BYTES = 256;

    /** A record with data. */
    public static UploadRecord of(Block block) {
        return new UploadRecord(block.cid(), block.data().length, block);
    }

    /** A record without data. */
    public static UploadRecord reference(Cid cid, long cumulativeBytes) {
        return new UploadRecord(cid, cumulativeBytes, null);
    }

    /** The encoded record up to the block's data. */
    public byte[] header() {
        ByteBuffer out = ByteBuffer.allocate(1 + Varint.size(cid.size()) + cid.size() + Varint.size(bytes));
        out.put((byte) (block == null ? REFERENCE : BLOCK));
        Varint.write(cid.size(), out);
        cid.writeTo(out);
        Varint.write(bytes, out);
        return out.array();
    }

    /**
     * Reads the next record, or returns null at the end of the stream.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static @Nullable UploadRecord read(InputStream in) throws IOException {
        int type = in.read();
        if (type < 0) {
            return null;
        }
        if (type != BLOCK && type != REFERENCE) {
            throw new IllegalArgumentException("a record has the unknown type " + type);
        }
        Cid cid = Cid.ofBytes(field(in, MAX_CID_BYTES));
        return type == BLOCK ? of(new Block(cid, field(in, CarReader.MAX_SECTION_BYTES))) : reference(cid, length(in));
    }

    private static long length(InputStream in) throws IOException {
        long length = Varint.read(in);
        if (length < 0) {
            throw new IllegalArgumentException("a record is truncated");
        }
        return length;
    }

    private static byte[] field(InputStream in, int maxBytes) throws IOException {
        long length = length(in);
        if (length > maxBytes) {
            throw new IllegalArgumentException(
                    "a record has a field of " + length + " bytes, and the limit is " + maxBytes);
        }
        byte[] field = new byte[(int) length];
        if (in.readNBytes(field, 0, field.length) < length) {
            throw new IllegalArgumentException("a record is truncated");
        }
        return field;
    }
}
