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
package org.pinion.consensus.crdt.records;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;

/**
 * The messages with which a peer follows the change log of another. Requests and responses alternate on one stream, each with
 * a varint length. The first request is answered at once, and a later one when there are changes or after {@link #HEARTBEAT}.
 *
 * <pre>
 * request  = u64 epoch | u64 sequence number | cluster name
 * response = 0 | u64 epoch | u64 sequence number | change*        or one byte that refuses the reader
 * </pre>
 *
 * On a stream of {@link #ID_WITH_ORIGINS}, a page with provisional changes begins with 3, and each of its changes follows its origin:
 * a varint length and a peer ID. The length is 0 for a final change.
 */
final class RecordProtocol {
    static final String ID = "/pinion/crdt-records/1.0.0";
    static final String ID_WITH_ORIGINS = "/pinion/crdt-records/1.1.0";
    static final Duration HEARTBEAT = Duration.ofSeconds(30);

    /** A page ends with the change that reaches this size. */
    static final int PAGE_BYTES = 128 * 1024;

    private static final int MAX_ORIGIN_BYTES = 48;

    /** An origin is less than three times as long as the smallest change counts for. */
    static final int MAX_MESSAGE_BYTES = 1 + LogPosition.BYTES + 4 * PAGE_BYTES + RecordChange.MAX_BYTES;

    static final byte PAGE = 0;
    static final byte UNTRUSTED = 1;
    static final byte OTHER_CLUSTER = 2;
    private static final byte PAGE_WITH_ORIGINS = 3;

    private RecordProtocol() {}

    /** Asks for the changes after a position. */
    record Request(LogPosition position, String cluster) {
        byte[] encode() {
            byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(LogPosition.BYTES + name.length)
                    .put(position.encode())
                    .put(name)
                    .array();
        }

        static Request decode(byte[] message) {
            ByteBuffer in = ByteBuffer.wrap(message);
            return new Request(
                    LogPosition.decode(in), StandardCharsets.UTF_8.decode(in).toString());
        }
    }

    static void writeOrigin(@Nullable PeerId origin, ByteArrayOutputStream out) {
        byte[] bytes = origin == null ? new byte[0] : origin.bytes();
        out.writeBytes(Varint.encode(bytes.length));
        out.writeBytes(bytes);
    }

    /** Throws {@link IllegalArgumentException} if it is malformed. */
    static @Nullable PeerId readOrigin(ByteBuffer in) {
        byte[] bytes = new byte[Varint.readInt(in, Math.min(MAX_ORIGIN_BYTES, Math.max(0, in.remaining() - 1)))];
        in.get(bytes);
        return bytes.length == 0 ? null : PeerId.ofBytes(bytes);
    }

    /** A change in a log. {@code origin} is the peer that it came from while it is provisional, and null once it is final. */
    record Entry(RecordChange change, @Nullable PeerId origin) {}

    /** Some changes, and the position after them. */
    record Page(LogPosition position, List<Entry> entries) {
        List<RecordChange> changes() {
            return entries.stream().map(Entry::change).toList();
        }

        /** Whether the page reaches the end of the log. */
        boolean isLast() {
            return changes().stream().mapToLong(RecordChange::bytes).sum() < PAGE_BYTES;
        }

        /** Encodes the page for a stream of one of the two protocols. */
        byte[] encode(String protocol) {
            boolean withOrigins =
                    protocol.equals(ID_WITH_ORIGINS) && entries.stream().anyMatch(entry -> entry.origin() != null);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.write(withOrigins ? PAGE_WITH_ORIGINS : PAGE);
            out.writeBytes(position.encode());
            for (Entry entry : entries) {
                if (withOrigins) {
                    writeOrigin(entry.origin(), out);
                }
                out.writeBytes(entry.change().encode());
            }
            return out.toByteArray();
        }

        static Page decode(byte[] message) {
            ByteBuffer in = ByteBuffer.wrap(message);
            int kind = in.hasRemaining() ? in.get() : -1;
            if (kind != PAGE && kind != PAGE_WITH_ORIGINS) {
                throw new IllegalArgumentException("the response is empty or of an unknown kind");
            }
            LogPosition position = LogPosition.decode(in);
            List<Entry> entries = new ArrayList<>();
            while (in.hasRemaining()) {
                PeerId origin = kind == PAGE ? null : readOrigin(in);
                entries.add(new Entry(RecordChange.decode(in), origin));
            }
            return new Page(position, entries);
        }
    }
}
