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
package org.pinion.libp2p.host.autonat;

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The question whether a peer can be dialed.
 *
 * @param complete false if the part with the peer is missing
 * @param peer the peer id; empty when absent
 * @param addresses where it believes to listen; unreadable ones were skipped
 * @spec https://github.com/libp2p/specs/blob/master/autonat/autonat-v1.md
 */
@SuppressWarnings("ArrayRecordComponent")
record DialRequest(boolean complete, byte[] peer, List<Multiaddr> addresses) {
    private static final int TYPE_DIAL = 0;
    private static final int MAX_ADDRESSES = 64;

    DialRequest {
        addresses = List.copyOf(addresses);
    }

    /** The protobuf message. */
    static byte[] encode(PeerId peer, List<Multiaddr> addresses) {
        byte[] info = Proto.write(out -> {
            out.writeByteArray(1, peer.bytes());
            Proto.writeAddresses(out, 2, addresses);
        });
        byte[] dial = Proto.write(out -> out.writeByteArray(1, info));
        return Proto.write(out -> {
            out.writeEnum(1, TYPE_DIAL);
            out.writeByteArray(2, dial);
        });
    }

    /**
     * Reads a message.
     *
     * @throws IOException if it is malformed or no question
     */
    static DialRequest decode(byte[] message) throws IOException {
        ProtoMessage fields = ProtoMessage.of(message);
        int type = (int) fields.number(1, -1);
        if (type != TYPE_DIAL) {
            throw new IOException("autonat message of type " + type);
        }
        ProtoMessage dial = fields.message(2);
        ProtoMessage info = dial.message(1);
        return new DialRequest(dial.has(1), info.bytes(1), info.addresses(2, MAX_ADDRESSES));
    }
}
