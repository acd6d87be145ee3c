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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.RecordChange;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;

/**
 * One change in a change log.
 *
 * <pre>
 * | flags: 1 grouped, 2 superseded | u64 epoch | varint sequence number | varint n | origin (n bytes) | {@link RecordChange} |
 * </pre>
 *
 * @param dot the position of its commit in the log of its author, which is the same on all peers; {@link LogPosition#START} if it has
 *     none, and then the peer that merges it counts as its author
 * @param grouped whether its commit has further changes. They are its neighbours with the same dot.
 * @param superseded whether this log has a later version of the record, and keeps this one only so that its commit stays whole
 * @param origin the peer that it came from while it is provisional; null once it is final
 */
record LogEntry(
        RecordChange change,
        LogPosition dot,
        boolean grouped,
        boolean superseded,
        @Nullable PeerId origin) {
    private static final int GROUPED = 1;
    private static final int SUPERSEDED = 2;
    private static final int MAX_ORIGIN_BYTES = 48;

    /** A change that is a commit by itself, and has no dot yet. */
    static LogEntry single(RecordChange change, @Nullable PeerId origin) {
        return new LogEntry(change, LogPosition.START, false, false, origin);
    }

    LogEntry withOrigin(@Nullable PeerId other) {
        return new LogEntry(change, dot, grouped, superseded, other);
    }

    LogEntry withDot(LogPosition other) {
        return new LogEntry(change, other, grouped, superseded, origin);
    }

    LogEntry asSuperseded(boolean isSuperseded) {
        return new LogEntry(change, dot, grouped, isSuperseded, origin);
    }

    /** This change as a commit by itself. */
    LogEntry ungrouped() {
        return new LogEntry(change, dot, false, superseded, origin);
    }

    boolean hasDot() {
        return !dot.equals(LogPosition.START);
    }

    boolean sharesCommitWith(LogEntry other) {
        return grouped && other.grouped && dot.equals(other.dot);
    }

    /** Splits consecutive entries into their commits. */
    static List<List<LogEntry>> commits(List<LogEntry> entries) {
        List<List<LogEntry>> commits = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= entries.size(); to++) {
            if (to == entries.size() || !entries.get(to).sharesCommitWith(entries.get(from))) {
                commits.add(entries.subList(from, to));
                from = to;
            }
        }
        return commits;
    }

    static List<RecordChange> changes(List<LogEntry> entries) {
        return entries.stream().map(LogEntry::change).toList();
    }

    void writeTo(ByteArrayOutputStream out) {
        writeHead(out);
        writeOrigin(origin, out);
        out.writeBytes(change.encode());
    }

    /** Writes the flags and the dot. */
    void writeHead(ByteArrayOutputStream out) {
        out.write((grouped ? GROUPED : 0) | (superseded ? SUPERSEDED : 0));
        dot.writeCompact(out);
    }

    /** Throws {@link IllegalArgumentException} if it is malformed. */
    static LogEntry read(ByteBuffer in) {
        int flags = in.get();
        LogPosition dot = LogPosition.readCompact(in);
        PeerId origin = readOrigin(in);
        return new LogEntry(RecordChange.decode(in), dot, isGrouped(flags), isSuperseded(flags), origin);
    }

    static byte[] encodeAll(List<LogEntry> entries) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        entries.forEach(entry -> entry.writeTo(out));
        return out.toByteArray();
    }

    /** Reads entries up to the end of a buffer. Throws {@link IllegalArgumentException} if one is malformed. */
    static List<LogEntry> decodeAll(ByteBuffer in) {
        List<LogEntry> entries = new ArrayList<>();
        while (in.hasRemaining()) {
            entries.add(read(in));
        }
        return entries;
    }

    static boolean isGrouped(int flags) {
        return (flags & GROUPED) != 0;
    }

    static boolean isSuperseded(int flags) {
        return (flags & SUPERSEDED) != 0;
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
}
