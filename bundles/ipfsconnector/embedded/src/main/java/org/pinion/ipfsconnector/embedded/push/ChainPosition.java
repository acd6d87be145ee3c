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
package org.pinion.ipfsconnector.embedded.push;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.spi.replication.PushTicket;

/**
 * The neighbours of a holder in the chain; the body of {@code ROUTE}.
 *
 * @param previous the node that forwards blocks to the holder; null if the sender sends them itself
 * @param next the node to which the holder forwards, with its forward key as the secret; null at the end of the chain
 */
record ChainPosition(@Nullable PeerId previous, @Nullable PushTicket next) {

    /** Longer addresses are left out, so that the message stays within its limit. */
    private static final int MAX_ADDRESS_BYTES = 400;

    PushMessage encode() {
        ByteBuffer out = ByteBuffer.allocate(PushMessage.MAX_BYTES);
        out.put(MessageWriter.frame(previous == null ? new byte[0] : previous.bytes()));
        if (next != null) {
            out.put(MessageWriter.frame(next.node().bytes()));
            out.put(MessageWriter.frame(next.secret().getBytes(StandardCharsets.UTF_8)));
            for (Multiaddr address : next.addresses()) {
                if (address.size() <= MAX_ADDRESS_BYTES) {
                    out.put(MessageWriter.frame(address.bytes()));
                }
            }
        }
        return new PushMessage(PushMessage.Type.ROUTE, out.flip());
    }

    /** Throws {@link IllegalArgumentException} for any other or a malformed message. */
    static ChainPosition decode(PushMessage message) {
        if (message.type() != PushMessage.Type.ROUTE) {
            throw message.unexpected();
        }
        ByteBuffer in = message.body().duplicate();
        byte[] first = field(in);
        PeerId previous = first.length == 0 ? null : PeerId.ofBytes(first);
        if (!in.hasRemaining()) {
            return new ChainPosition(previous, null);
        }
        PeerId node = PeerId.ofBytes(field(in));
        String key = new String(field(in), StandardCharsets.UTF_8);
        List<Multiaddr> addresses = new ArrayList<>();
        while (in.hasRemaining()) {
            addresses.add(Multiaddr.ofBytes(field(in)));
        }
        return new ChainPosition(previous, new PushTicket(node, addresses, key));
    }

    private static byte[] field(ByteBuffer in) {
        int length = Varint.readInt(in, PushMessage.MAX_BYTES);
        if (length > in.remaining()) {
            throw new IllegalArgumentException("the route of a push ends inside a field of " + length + " bytes");
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }
}
