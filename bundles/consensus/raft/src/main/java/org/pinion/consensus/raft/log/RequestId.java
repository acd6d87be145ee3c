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
package org.pinion.consensus.raft.log;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Identifies a write request. The log stores it with the request's entry.
 *
 * @param client random for each start of a peer
 * @param number the client's sequence number
 */
public record RequestId(UUID client, long number) {
    private static final int BYTES = 3 * Long.BYTES;

    /** Reads the ID at the start of a forwarded request. */
    public static RequestId read(ByteBuffer request) {
        return new RequestId(new UUID(request.getLong(), request.getLong()), request.getLong());
    }

    /** Encodes the request that a follower forwards to the leader. */
    public byte[] prependTo(byte[] content) {
        return ByteBuffer.allocate(BYTES + content.length)
                .putLong(client.getMostSignificantBits())
                .putLong(client.getLeastSignificantBits())
                .putLong(number)
                .put(content)
                .array();
    }
}
