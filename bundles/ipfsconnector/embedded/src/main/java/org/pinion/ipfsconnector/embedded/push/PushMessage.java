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
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * A message of the block push protocol: one byte for the type, then the body.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Block push"
 */
record PushMessage(PushMessage.Type type, ByteBuffer body) {

    /** The limit of every message but the data of a block. */
    static final int MAX_BYTES = 16 << 10;

    private static final int MAX_REASON_CHARS = 1000;

    /** The types and their codes on the wire. */
    enum Type {
        TICKET(1),
        FORWARD_KEY(2),
        ROUTE(3),
        BLOCK(4),
        FORWARDED(5),
        END(6),
        ACCEPTED(16),
        RECEIVED(17),
        RESEND(18),
        STORED(19),
        FAILED(20),
        STORAGE_FAILED(21);

        private static final List<Type> ALL = List.of(values());

        private final byte code;

        Type(int code) {
            this.code = (byte) code;
        }
    }

    static PushMessage of(Type type) {
        return of(type, new byte[0]);
    }

    static PushMessage of(Type type, byte[] body) {
        return new PushMessage(type, ByteBuffer.wrap(body));
    }

    static PushMessage of(Type type, String text) {
        return of(type, text.getBytes(StandardCharsets.UTF_8));
    }

    static PushMessage of(Type type, long count) {
        return of(type, Varint.encode(count));
    }

    static PushMessage of(ClusterException failure) {
        String reason = failure.getMessage();
        return of(
                failure.code() == ErrorCode.STORAGE ? Type.STORAGE_FAILED : Type.FAILED,
                reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)));
    }

    /** Decodes a message without its length; throws {@link IllegalArgumentException} if its type is unknown. */
    static PushMessage decode(byte[] message) {
        if (message.length > 0) {
            for (Type type : Type.ALL) {
                if (type.code == message[0]) {
                    return new PushMessage(type, ByteBuffer.wrap(message, 1, message.length - 1));
                }
            }
        }
        throw new IllegalArgumentException("a push message of " + message.length + " bytes has no known type");
    }

    /** The message with its length before it. */
    ByteBuffer frame() {
        ByteBuffer out = ByteBuffer.allocate(frameBytes());
        writeTo(out);
        return out.flip();
    }

    int frameBytes() {
        return Varint.size(body.remaining() + 1L) + 1 + body.remaining();
    }

    void writeTo(ByteBuffer out) {
        Varint.write(body.remaining() + 1L, out);
        out.put(type.code).put(body.duplicate());
    }

    String text() {
        return StandardCharsets.UTF_8.decode(body.duplicate()).toString();
    }

    long count() {
        return Varint.read(body.duplicate());
    }

    Cid cid() {
        return Cid.read(body.duplicate());
    }

    /** The error for a message that the protocol does not allow at this point. */
    IllegalArgumentException unexpected() {
        return new IllegalArgumentException("unexpected push message " + type);
    }
}
