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

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The leader's response to a group of conditional writes.
 *
 * <pre>
 * | index (8) | one bit per change, lowest bit first, without trailing zero bytes |
 * </pre>
 *
 * @param index the entry up to which a peer has to apply the log to see the accepted and the conflicting changes
 * @param accepted the positions of the accepted changes
 */
public record ConditionalResponse(long index, BitSet accepted) {
    public byte[] encode() {
        byte[] bits = accepted.toByteArray();
        return ByteBuffer.allocate(Long.BYTES + bits.length)
                .putLong(index)
                .put(bits)
                .array();
    }

    public static ConditionalResponse decode(byte[] response) {
        ByteBuffer in = ByteBuffer.wrap(response);
        return new ConditionalResponse(in.getLong(), BitSet.valueOf(in));
    }
}
