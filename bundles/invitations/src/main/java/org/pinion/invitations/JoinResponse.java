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
package org.pinion.invitations;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The only message of the join protocol, which the inviting peer sends when a guest opens a stream.
 *
 * <pre>
 * | varint n | status (1) | text in UTF-8 (n - 1) |
 * </pre>
 *
 * @param text the member template if the guest is admitted, otherwise the reason
 * @spec bundles/invitations/README.md "The join protocol"
 */
record JoinResponse(Status status, String text) {
    static final String PROTOCOL = "/pinion/join/1.0.0";
    static final int MAX_BYTES = 1 << 20;

    /** The outcome, with its byte on the wire. */
    enum Status {
        ADMITTED(0),
        /** The invitation will never admit this guest. */
        REFUSED(1),
        /** Another attempt with the same identity may succeed. */
        FAILED(2);

        private final int code;

        Status(int code) {
            this.code = code;
        }
    }

    byte[] encode() {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + bytes.length)
                .put((byte) status.code)
                .put(bytes)
                .array();
    }

    static JoinResponse decode(byte[] message) {
        for (Status status : Status.values()) {
            if (message.length > 0 && message[0] == status.code) {
                return new JoinResponse(status, new String(message, 1, message.length - 1, StandardCharsets.UTF_8));
            }
        }
        return new JoinResponse(Status.FAILED, "its response is malformed");
    }

    /** Hides the cluster secret. */
    @Override
    public String toString() {
        return status.toString();
    }
}
