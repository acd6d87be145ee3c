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
package org.pinion.consensus.raft.writes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.records.ClusterRecords;

/**
 * A request to add a record on a condition. The log gets only the change.
 *
 * <pre>
 * | varint n | prefix (n bytes) | varint m | expected key (m bytes) | {@link RecordChange} |
 * </pre>
 *
 * @param expectedKey the first key under the prefix; empty for none
 */
public record ConditionalRecord(RecordChange change, String prefix, String expectedKey) {
    public byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String text : List.of(prefix, expectedKey)) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            out.writeBytes(Varint.encode(bytes.length));
            out.writeBytes(bytes);
        }
        out.writeBytes(change.encode());
        return out.toByteArray();
    }

    /** Throws an unchecked exception if the request is malformed. */
    public static ConditionalRecord decode(ByteBuffer in) {
        String prefix = readText(in);
        String expectedKey = readText(in);
        return new ConditionalRecord(RecordChange.decode(in), prefix, expectedKey);
    }

    private static String readText(ByteBuffer in) {
        byte[] bytes = new byte[Varint.readInt(in, ClusterRecords.MAX_KEY_BYTES)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
