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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;

/**
 * A message between a relay and the peer that is to be reached.
 *
 * @param type one of the constants
 * @param peer who wants to connect; null unless told
 * @param limit of the connection; null when there is none
 * @param status outcome; 0 when absent
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
record StopMessage(
        int type, @Nullable RelayPeer peer, @Nullable RelayLimit limit, int status) {
    static final int CONNECT = 0;
    static final int STATUS = 1;

    static StopMessage status(int status) {
        return new StopMessage(STATUS, null, null, status);
    }

    byte[] encode() {
        return Proto.write(out -> {
            out.writeEnum(1, type);
            if (peer != null) {
                out.writeByteArray(2, peer.encode());
            }
            if (limit != null) {
                out.writeByteArray(3, limit.encode());
            }
            if (status != 0) {
                out.writeEnum(4, status);
            }
        });
    }

    /**
     * Reads a message; unknown fields are skipped.
     *
     * @throws IOException if it is malformed or has no type
     */
    static StopMessage decode(byte[] message) throws IOException {
        ProtoMessage fields = ProtoMessage.of(message);
        int type = (int) fields.number(1, -1);
        if (type < 0) {
            throw new IOException("relay message without a type");
        }
        return new StopMessage(type, fields.message(2, RelayPeer::decode), fields.message(3, RelayLimit::decode), (int)
                fields.number(4, 0));
    }
}
