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
package org.pinion.libp2p.host.relay;

import java.io.IOException;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;

/**
 * What a relay allows a connection.
 *
 * @param seconds its life; 0 = any
 * @param bytes in each direction; 0 = any
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
record RelayLimit(long seconds, long bytes) {
    byte[] encode() {
        return Proto.write(out -> {
            out.writeUInt32(1, (int) seconds);
            out.writeUInt64(2, bytes);
        });
    }

    static RelayLimit decode(ProtoMessage fields) throws IOException {
        return new RelayLimit(Integer.toUnsignedLong((int) fields.number(1, 0)), fields.number(2, 0));
    }
}
