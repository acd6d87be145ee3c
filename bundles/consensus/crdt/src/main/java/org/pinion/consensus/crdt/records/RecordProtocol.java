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
import java.util.List;
import org.pinion.ipld.multiformats.Varint;

/**
 * The messages with which a peer follows the change log of another, each with a varint length. The reader sends one request, and then an
 * {@link Acknowledgement} for each page that asks for it. A page is sent at once, and then when there are changes or after {@link #HEARTBEAT}.
 *
 * @spec bundles/state/cluster-records.md "Wire format"
 */
final class RecordProtocol {
    static final String ID = "/pinion/crdt-records/1.3.0";

    static final Duration HEARTBEAT = Duration.ofSeconds(30);

    /** A page ends with the commit that reaches this size. */
    static final int PAGE_BYTES = 128 * 1024;

    /** An entry is less than five times as long as the smallest change counts for, and the largest commit takes less than 300 KiB. */
    static final int MAX_MESSAGE_BYTES = 8 * PAGE_BYTES;

    static final byte UNTRUSTED = 1;
    static final byte OTHER_CLUSTER = 2;
    private static final byte PAGE = 4;
    private static final int LAST = 1;
    private static final int SKIPS_DELETIONS = 2;
    private static final int WANTS_ACKNOWLEDGEMENT = 4;
    private static final int FLAGS_OFFSET = 1 + LogPosition.BYTES;

    private RecordProtocol() {}

    /** Marks an encoded page. */
    static void askForAcknowledgement(byte[] page) {
        page[FLAGS_OFFSET] |= WANTS_ACKNOWLEDGEMENT;
    }

    static boolean wantsAcknowledgement(byte[] page) {
        return (page[FLAGS_OFFSET] & WANTS_ACKNOWLEDGEMENT) != 0;
    }

    /** What a reader has done with a page. The codes are in the order of the constants. */
    enum PageState {
        /** It is merged, but does not reach the end of the log. */
        READ(0),
        /** The log up to its end is fsynced, and no change of the sender is provisional. */
        FINAL(1),
        /** It is refused or provisional, so a writer has to ask by a query. */
        UNSETTLED(2);

        private final byte code;

        PageState(int code) {
            this.code = (byte) code;
        }
    }

    /** The response to a page: its position, and a byte with its state. */
    record Acknowledgement(LogPosition position, PageState state) {

        byte[] encode() {
            return ByteBuffer.allocate(LogPosition.BYTES + 1)
                    .put(position.encode())
                    .put(state.code)
                    .array();
        }

        /** Throws {@link IllegalArgumentException} if it is malformed. */
        static Acknowledgement decode(byte[] message) {
            ByteBuffer in = ByteBuffer.wrap(message);
            LogPosition position = LogPosition.decode(in);
            PageState[] states = PageState.values();
            return new Acknowledgement(position, states[Varint.readInt(in, states.length - 1)]);
        }
    }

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

    /**
     * Some whole commits, and the position after them.
     *
     * @param isLast whether the page reaches the end of the log
     * @param skipsDeletions whether the reader may have records whose tombstones the log no longer has
     */
    record Page(LogPosition position, List<LogEntry> entries, boolean isLast, boolean skipsDeletions) {
        byte[] encode() {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            out.write(PAGE);
            out.writeBytes(position.encode());
            out.write((isLast ? LAST : 0) | (skipsDeletions ? SKIPS_DELETIONS : 0));
            entries.forEach(entry -> entry.writeTo(out));
            return out.toByteArray();
        }

        /** Throws {@link IllegalArgumentException} if it is malformed. */
        static Page decode(byte[] message) {
            ByteBuffer in = ByteBuffer.wrap(message);
            if (!in.hasRemaining() || in.get() != PAGE) {
                throw new IllegalArgumentException("the response is empty or of an unknown kind");
            }
            LogPosition position = LogPosition.decode(in);
            int flags = Varint.readInt(in, Byte.MAX_VALUE);
            return new Page(position, LogEntry.decodeAll(in), (flags & LAST) != 0, (flags & SKIPS_DELETIONS) != 0);
        }
    }
}
