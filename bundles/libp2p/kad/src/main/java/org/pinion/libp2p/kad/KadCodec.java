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
package org.pinion.libp2p.kad;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.kad.KadMessage.Kind;
import org.pinion.libp2p.kad.KadMessage.Link;
import org.pinion.libp2p.kad.KadMessage.Peer;
import org.pinion.libp2p.kad.KadMessage.Value;

/**
 * Messages of the DHT. Unknown fields are skipped; so are peers and addresses that cannot be read, as the reference does.
 * The caller bounds the size of a message; here the number of elements is bounded.
 *
 * <pre>
 * message: 1 kind, 2 key, 3 value { 1 key, 2 value, 5 received }, 8 closer, 9 providers, 10 level
 * peer:    1 id, 2 addresses, 3 link
 * </pre>
 */
final class KadCodec {
    /** Peers and addresses of a message together. */
    static final int MAX_ELEMENTS = 16_384;
    /** Longer ids are no peer ids. */
    static final int MAX_ID_BYTES = 128;
    /** Longer addresses are not looked at. */
    static final int MAX_ADDRESS_BYTES = 1024;

    private KadCodec() {}

    // ---- writing ----

    /** The bytes of a message, without its length. */
    static byte[] encode(KadMessage message) {
        return Proto.write(out -> {
            if (message.kind().ordinal() != 0) {
                out.writeEnum(1, message.kind().ordinal());
            }
            if (message.key().length > 0) {
                out.writeByteArray(2, message.key());
            }
            Value value = message.value();
            if (value != null) {
                out.writeByteArray(3, value(value));
            }
            for (Peer peer : message.closer()) {
                out.writeByteArray(8, peer(peer));
            }
            for (Peer peer : message.providers()) {
                out.writeByteArray(9, peer(peer));
            }
            if (message.level() != 0) {
                out.writeInt32(10, message.level());
            }
        });
    }

    private static byte[] value(Value value) {
        return Proto.write(out -> {
            if (value.key().length > 0) {
                out.writeByteArray(1, value.key());
            }
            if (value.value().length > 0) {
                out.writeByteArray(2, value.value());
            }
            if (!value.received().isEmpty()) {
                out.writeString(5, value.received());
            }
        });
    }

    private static byte[] peer(Peer peer) {
        return Proto.write(out -> {
            out.writeByteArray(1, peer.id().bytes());
            Proto.writeAddresses(out, 2, peer.addresses());
            if (peer.link() != Link.NOT_CONNECTED) {
                out.writeEnum(3, peer.link().ordinal());
            }
        });
    }

    // ---- reading ----

    /**
     * Reads a message.
     *
     * @throws ProtocolException if it is malformed, of an unknown kind or over a limit; the stream must be reset
     */
    static KadMessage decode(byte[] message) {
        try {
            ProtoMessage fields = ProtoMessage.bounded(message, MAX_ELEMENTS);
            int kind = (int) fields.number(1, 0);
            if (kind < 0 || kind >= Kind.values().length) {
                throw new IOException("unknown kind " + kind);
            }
            return new KadMessage(
                    Kind.values()[kind],
                    fields.bytes(2),
                    fields.message(3, KadCodec::readValue),
                    fields.messages(8, KadCodec::readPeer),
                    fields.messages(9, KadCodec::readPeer),
                    (int) fields.number(10, 0));
        } catch (IOException e) {
            throw ProtocolException.resetStream(
                    "malformed DHT message of " + message.length + " bytes: " + e.getMessage());
        }
    }

    private static Value readValue(ProtoMessage fields) throws IOException {
        return new Value(fields.bytes(1), fields.bytes(2), new String(fields.bytes(5), StandardCharsets.UTF_8));
    }

    private static @Nullable Peer readPeer(ProtoMessage fields) throws IOException {
        PeerId peer = peerId(fields.bytes(1));
        List<Multiaddr> addresses =
                fields.list(2, bytes -> bytes.length > MAX_ADDRESS_BYTES ? null : ProtoMessage.address(bytes));
        int link = (int) fields.number(3, 0);
        boolean known = link >= 0 && link < Link.values().length;
        return peer == null ? null : new Peer(peer, addresses, known ? Link.values()[link] : Link.NOT_CONNECTED);
    }

    /** The peer that the bytes name, or null if they name none. */
    static @Nullable PeerId peerId(byte[] bytes) {
        if (bytes.length == 0 || bytes.length > MAX_ID_BYTES) {
            return null;
        }
        try {
            return PeerId.ofBytes(bytes);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
