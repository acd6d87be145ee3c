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
package org.pinion.libp2p.host.dcutr;

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * A message of {@code /libp2p/dcutr}.
 *
 * @param type {@link #CONNECT} or {@link #SYNC}
 * @param addresses where the sender is seen; at most 16 are read
 * @spec https://github.com/libp2p/specs/blob/master/relay/DCUtR.md
 */
record PunchMessage(int type, List<Multiaddr> addresses) {
    /** Here I am seen. */
    static final int CONNECT = 100;
    /** Dial now. */
    static final int SYNC = 300;

    private static final int MAX_ADDRESSES = 16;

    PunchMessage {
        addresses = List.copyOf(addresses);
    }

    /** The protobuf message. */
    byte[] encode() {
        return Proto.write(out -> {
            out.writeEnum(1, type);
            Proto.writeAddresses(out, 2, addresses);
        });
    }

    /**
     * Reads a message; unreadable addresses are left out.
     *
     * @throws IOException if it is malformed or of another type than the wanted one
     */
    static PunchMessage decode(byte[] message, int wanted) throws IOException {
        ProtoMessage fields = ProtoMessage.of(message);
        int type = (int) fields.number(1, -1);
        if (type != wanted) {
            throw new IOException("hole punching message of type " + type + ", not " + wanted);
        }
        return new PunchMessage(type, fields.addresses(2, MAX_ADDRESSES));
    }
}
