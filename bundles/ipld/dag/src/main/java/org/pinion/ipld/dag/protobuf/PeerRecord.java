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
package org.pinion.ipld.dag.protobuf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PublicKey;
import org.pinion.ipld.multiformats.Varint;

/**
 * The addresses of a peer, signed by it.
 *
 * @param peer whose addresses they are
 * @param seq grows with every new record; Unix nanoseconds
 * @param addresses without {@code /p2p}
 * @spec https://github.com/libp2p/specs/blob/master/RFC/0003-routing-records.md libp2p RFC 0003, peer routing records
 */
public record PeerRecord(PeerId peer, long seq, List<Multiaddr> addresses) {
    private static final byte[] DOMAIN = "libp2p-peer-record".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PAYLOAD_TYPE = {0x03, 0x01};
    private static final int MAX_ADDRESSES = 128;

    public PeerRecord {
        addresses = List.copyOf(addresses);
    }

    /** Returns the envelope, signed by {@code signer} with the private half of {@code key}. */
    public byte[] seal(PublicKey key, UnaryOperator<byte[]> signer) {
        byte[] payload = encode();
        byte[] signature = signer.apply(signed(PAYLOAD_TYPE, payload));
        return Proto.write(out -> {
            out.writeByteArray(1, key.marshal());
            out.writeByteArray(2, PAYLOAD_TYPE);
            out.writeByteArray(3, payload);
            out.writeByteArray(5, signature);
        });
    }

    /**
     * Opens an envelope and checks its signature.
     *
     * @throws IOException if the envelope is malformed, is no peer record, or its signature is bad, or was made with
     *     another key than that of the peer in it
     */
    public static PeerRecord open(byte[] envelope) throws IOException {
        ProtoMessage fields = ProtoMessage.of(envelope);
        byte[] type = fields.bytes(2);
        byte[] payload = fields.bytes(3);
        if (!Arrays.equals(type, PAYLOAD_TYPE)) {
            throw new IOException("the envelope holds no peer record");
        }
        PublicKey key;
        boolean good;
        try {
            key = PublicKey.unmarshal(fields.bytes(1));
            good = key.verify(signed(type, payload), fields.bytes(5));
        } catch (IllegalArgumentException e) {
            throw new IOException("the envelope's key is unusable: " + e.getMessage(), e);
        }
        if (!good) {
            throw new IOException("the signature of the peer record is bad");
        }
        PeerRecord peerRecord = decode(payload);
        if (!peerRecord.peer().equals(PeerId.of(key))) {
            throw new IOException("the record of " + peerRecord.peer() + " is signed by another peer");
        }
        return peerRecord;
    }

    private byte[] encode() {
        return Proto.write(out -> {
            out.writeByteArray(1, peer.bytes());
            out.writeUInt64(2, seq);
            for (Multiaddr address : addresses) {
                out.writeByteArray(3, Proto.write(inner -> inner.writeByteArray(1, address.bytes())));
            }
        });
    }

    private static PeerRecord decode(byte[] payload) throws IOException {
        ProtoMessage fields = ProtoMessage.of(payload);
        List<Multiaddr> addresses = fields.messages(3, info -> ProtoMessage.address(info.bytes(1)));
        try {
            return new PeerRecord(
                    PeerId.ofBytes(fields.bytes(1)),
                    fields.number(2, 0),
                    addresses.stream().limit(MAX_ADDRESSES).toList());
        } catch (IllegalArgumentException e) {
            throw new IOException("malformed peer record: " + e.getMessage(), e);
        }
    }

    private static byte[] signed(byte[] type, byte[] payload) {
        ByteBuffer out = ByteBuffer.allocate(DOMAIN.length + type.length + payload.length + 16);
        for (byte[] part : List.of(DOMAIN, type, payload)) {
            Varint.write(part.length, out);
            out.put(part);
        }
        return Arrays.copyOf(out.array(), out.position());
    }
}
