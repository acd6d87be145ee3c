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
package org.pinion.consensus.raft.reads;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.pinion.consensus.common.RecordRange;
import org.pinion.consensus.raft.support.Texts;
import org.pinion.ipld.multiformats.Varint;

/**
 * A request for records, which a member answers once it has applied the log up to an index.
 *
 * <pre>
 * request:  | index (8) | table, prefix, lowest key as {@link Texts} | varint limit |
 * response: | index (8) | next key as {@link Texts} | encoded records |
 * </pre>
 */
public record RangeRead(long index, RecordRange range) {
    /**
     * The response.
     *
     * @param index the page shows no entry after this one
     */
    public record Response(long index, RecordRange.Page page) {
        byte[] encode() {
            ByteArrayOutputStream out = beginning(index);
            Texts.write(out, page.nextKey());
            out.writeBytes(page.rows());
            return out.toByteArray();
        }

        static Response decode(ByteBuffer in) {
            long index = in.getLong();
            String nextKey = Texts.read(in);
            byte[] rows = new byte[in.remaining()];
            in.get(rows);
            return new Response(index, new RecordRange.Page(rows, nextKey));
        }
    }

    byte[] encode() {
        ByteArrayOutputStream out = beginning(index);
        Texts.write(out, range.table(), range.prefix(), range.fromKey());
        out.writeBytes(Varint.encode(range.limit()));
        return out.toByteArray();
    }

    static RangeRead decode(ByteBuffer in) {
        return new RangeRead(
                in.getLong(),
                new RecordRange(
                        Texts.read(in), Texts.read(in), Texts.read(in), Varint.readInt(in, RecordRange.MAX_ROWS)));
    }

    private static ByteArrayOutputStream beginning(long index) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
        return out;
    }
}
