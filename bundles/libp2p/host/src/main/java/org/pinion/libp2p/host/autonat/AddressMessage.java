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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.host.exchange.Exchange;

/**
 * A message of {@code /libp2p/autonat/2/dial-request}: a question about addresses, and what belongs to it.
 *
 * @spec https://github.com/libp2p/specs/blob/master/autonat/autonat-v2.md
 */
sealed interface AddressMessage {
    /** Data of one message: what the specification allows. */
    int MAX_DATA_BYTES = 4096;

    /** The protobuf message. */
    byte[] encode();

    /**
     * Dial the first of these that you can, and say this number there.
     *
     * @param addresses null where one cannot be read, as answers count them
     * @param nonce any number
     */
    record Question(List<@Nullable Multiaddr> addresses, long nonce) implements AddressMessage {
        private static final int MAX_ADDRESSES = 50;

        @Override
        public byte[] encode() {
            return inside(1, Proto.write(out -> {
                for (Multiaddr address : addresses) {
                    out.writeByteArray(1, address == null ? new byte[0] : address.bytes());
                }
                out.writeFixed64(2, nonce);
            }));
        }

        static Question decode(ProtoMessage fields) throws IOException {
            // An unreadable address keeps its place, because the answer names an index.
            List<@Nullable Multiaddr> addresses = new ArrayList<>();
            fields.list(1, bytes -> bytes).stream()
                    .limit(MAX_ADDRESSES)
                    .forEach(bytes -> addresses.add(ProtoMessage.address(bytes)));
            return new Question(addresses, fields.fixed64(2));
        }
    }

    /**
     * How it went.
     *
     * @param status whether the question was worked on
     * @param index which address was dialed, from 0
     * @param dialStatus how that went
     */
    record Answer(int status, int index, int dialStatus) implements AddressMessage {
        static final int REJECTED = 100;
        static final int REFUSED = 101;
        static final int OK = 200;
        static final int DIAL_ERROR = 100;
        static final int DIAL_BACK_ERROR = 101;

        @Override
        public byte[] encode() {
            return inside(2, numbers(status, index, dialStatus));
        }
    }

    /**
     * Pay first: the address is not the one from which the question came.
     *
     * @param index of the address, from 0
     * @param bytes of data
     */
    record Price(int index, long bytes) implements AddressMessage {
        @Override
        public byte[] encode() {
            return inside(3, numbers(index, bytes));
        }
    }

    /**
     * A part of the price.
     *
     * @param bytes how many; what they are does not matter
     */
    record Payment(int bytes) implements AddressMessage {
        @Override
        public byte[] encode() {
            return inside(4, Proto.write(out -> out.writeByteArray(1, new byte[bytes])));
        }
    }

    /**
     * Reads a message.
     *
     * @throws IOException if it is malformed or none of these
     */
    static AddressMessage decode(byte[] message) throws IOException {
        ProtoMessage fields = ProtoMessage.of(message);
        if (fields.has(1)) {
            return Question.decode(fields.message(1));
        } else if (fields.has(2)) {
            ProtoMessage answer = fields.message(2);
            return new Answer((int) answer.number(1, 0), (int) answer.number(2, 0), (int) answer.number(3, 0));
        } else if (fields.has(3)) {
            ProtoMessage price = fields.message(3);
            return new Price((int) price.number(1, 0), price.number(2, 0));
        } else if (fields.has(4)) {
            return new Payment(fields.message(4).bytes(1).length);
        }
        throw new IOException("autonat message of an unknown kind, " + message.length + " bytes");
    }

    /** As {@link #decode}, as a step of a chain of futures. */
    static CompletableFuture<AddressMessage> understand(byte[] message) {
        return Exchange.decode(message, AddressMessage::decode);
    }

    private static byte[] inside(int field, byte[] message) {
        return Proto.write(out -> out.writeByteArray(field, message));
    }

    private static byte[] numbers(long... fields) {
        return Proto.write(out -> {
            for (int i = 0; i < fields.length; i++) {
                if (fields[i] != 0) {
                    out.writeUInt64(i + 1, fields[i]);
                }
            }
        });
    }
}
