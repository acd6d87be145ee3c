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
package org.pinion.libp2p.host.identify;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * What a peer tells about itself.
 *
 * @param publicKey the marshalled identity key; empty when absent
 * @param listenAddresses where it listens; unreadable ones were skipped
 * @param protocols what it serves
 * @param observedAddress the address at which it sees us; null when absent or unreadable
 * @param protocolVersion free text; null when absent
 * @param agentVersion free text; null when absent
 * @param signedPeerRecord an envelope; empty when absent
 * @spec https://github.com/libp2p/specs/blob/master/identify/README.md
 */
@SuppressWarnings("ArrayRecordComponent")
public record IdentifyMessage(
        byte[] publicKey,
        List<Multiaddr> listenAddresses,
        List<String> protocols,
        @Nullable Multiaddr observedAddress,
        @Nullable String protocolVersion,
        @Nullable String agentVersion,
        byte[] signedPeerRecord) {
    /** Addresses taken from one peer. */
    static final int MAX_ADDRESSES = 128;
    /** Protocols taken from one peer. */
    static final int MAX_PROTOCOLS = 512;
    /** Longest protocol id that is taken, in characters. */
    static final int MAX_PROTOCOL_LENGTH = 256;

    public IdentifyMessage {
        listenAddresses = List.copyOf(listenAddresses);
        protocols = List.copyOf(protocols);
    }

    /** The protobuf message. */
    public byte[] encode() {
        return Proto.write(out -> {
            if (publicKey.length > 0) {
                out.writeByteArray(1, publicKey);
            }
            Proto.writeAddresses(out, 2, listenAddresses);
            for (String protocol : protocols) {
                out.writeString(3, protocol);
            }
            if (observedAddress != null) {
                out.writeByteArray(4, observedAddress.bytes());
            }
            if (protocolVersion != null) {
                out.writeString(5, protocolVersion);
            }
            if (agentVersion != null) {
                out.writeString(6, agentVersion);
            }
            if (signedPeerRecord.length > 0) {
                out.writeByteArray(8, signedPeerRecord);
            }
        });
    }

    /**
     * Reads a message; entries beyond the limits, unreadable addresses and unknown fields are skipped.
     *
     * @throws IOException if it is malformed
     */
    public static IdentifyMessage decode(byte[] message) throws IOException {
        ProtoMessage fields = ProtoMessage.of(message);
        List<String> protocols = fields.list(3, name -> new String(name, StandardCharsets.UTF_8));
        protocols.removeIf(protocol -> protocol.isEmpty() || protocol.length() > MAX_PROTOCOL_LENGTH);
        return new IdentifyMessage(
                fields.bytes(1),
                fields.addresses(2, MAX_ADDRESSES),
                protocols.subList(0, Math.min(MAX_PROTOCOLS, protocols.size())),
                ProtoMessage.address(fields.bytes(4)),
                fields.lenientText(5),
                fields.lenientText(6),
                fields.bytes(8));
    }

    /** This message completed by a later one: lists add up, single values of the later one win. */
    public IdentifyMessage merge(IdentifyMessage later) {
        return new IdentifyMessage(
                later.publicKey.length > 0 ? later.publicKey : publicKey,
                concat(listenAddresses, later.listenAddresses, MAX_ADDRESSES),
                concat(protocols, later.protocols, MAX_PROTOCOLS),
                later.observedAddress != null ? later.observedAddress : observedAddress,
                later.protocolVersion != null ? later.protocolVersion : protocolVersion,
                later.agentVersion != null ? later.agentVersion : agentVersion,
                later.signedPeerRecord.length > 0 ? later.signedPeerRecord : signedPeerRecord);
    }

    private static <T> List<T> concat(List<T> first, List<T> second, int limit) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all.subList(0, Math.min(limit, all.size()));
    }
}
