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
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/**
 * A peer in a message of the relay protocols.
 *
 * @param id who it is
 * @param addresses where it is; unreadable ones were skipped
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
record RelayPeer(PeerId id, List<Multiaddr> addresses) {
    /** Addresses that are taken from one message. */
    static final int MAX_ADDRESSES = 16;

    RelayPeer {
        addresses = List.copyOf(addresses);
    }

    byte[] encode() {
        return Proto.write(out -> {
            out.writeByteArray(1, id.bytes());
            Proto.writeAddresses(out, 2, addresses);
        });
    }

    static RelayPeer decode(ProtoMessage fields) throws IOException {
        try {
            return new RelayPeer(PeerId.ofBytes(fields.bytes(1)), fields.addresses(2, MAX_ADDRESSES));
        } catch (IllegalArgumentException e) {
            throw new IOException("malformed peer id in a relay message: " + e.getMessage(), e);
        }
    }
}
