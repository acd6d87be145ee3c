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
package org.pinion.consensus.raft.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * One varint-prefixed message on a stream. The kind of a request is the number of its {@link RequestType}. The kind of a
 * response is 0, or 255 for a failure, whose content is a text.
 *
 * <pre>
 * | kind u8 | request ID u64 | content |
 * </pre>
 *
 * A failure is an error code and a message. No Java serialization is used.
 */
public record RaftFrame(byte kind, long id, ByteBuffer content) {
    static final String PROTOCOL = "/pinion/raft/2.0.0";
    public static final int MAX_BYTES = 8 << 20;
    static final byte DONE = 0;
    static final byte FAILED = (byte) 255;

    private static final int HEAD_BYTES = 1 + Long.BYTES;
    private static final int MAX_TEXT_BYTES = 1024;

    static byte[] encode(byte kind, long id, byte[] content) {
        return ByteBuffer.allocate(HEAD_BYTES + content.length)
                .put(kind)
                .putLong(id)
                .put(content)
                .array();
    }

    static byte[] failure(long id, ClusterException failure) {
        byte[] text = (failure.code() + " " + failure.getMessage()).getBytes(StandardCharsets.UTF_8);
        return encode(FAILED, id, text.length <= MAX_TEXT_BYTES ? text : Arrays.copyOf(text, MAX_TEXT_BYTES));
    }

    static RaftFrame decode(byte[] message) {
        if (message.length < HEAD_BYTES) {
            throw ProtocolException.resetStream("message of " + message.length + " bytes on " + PROTOCOL + ", at least "
                    + HEAD_BYTES + " expected");
        }
        ByteBuffer bytes = ByteBuffer.wrap(message);
        return new RaftFrame(bytes.get(), bytes.getLong(), bytes.slice());
    }

    byte[] bytes() {
        byte[] bytes = new byte[content.remaining()];
        content.duplicate().get(bytes);
        return bytes;
    }

    /** Decodes the failure in an error response. */
    ClusterException failure() {
        String text = new String(bytes(), StandardCharsets.UTF_8);
        int end = text.indexOf(' ');
        try {
            return new ClusterException(
                    ErrorCode.valueOf(text.substring(0, Math.max(0, end))), text.substring(end + 1));
        } catch (IllegalArgumentException unknown) {
            return new ClusterException(ErrorCode.INTERNAL, text);
        }
    }
}
