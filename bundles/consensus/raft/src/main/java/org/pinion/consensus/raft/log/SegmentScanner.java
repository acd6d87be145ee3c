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
package org.pinion.consensus.raft.log;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Distinguishes a torn write after a power loss from other damage in a log segment. Ratis appends into preallocated zeros, and a
 * disk may persist the sectors of an unsynced write in any order. An interrupted write therefore leaves an entry that is cut short
 * or has a zeroed sector, perhaps followed by intact entries of the same write. Pure.
 *
 * <pre>
 * | "RaftLog1" | varint n | n bytes | CRC-32C of varint and bytes, u32 | ... | zeros |
 * </pre>
 */
public final class SegmentScanner {

    /** The most entries that Ratis writes between two fsyncs. */
    public static final int MAX_UNSYNCED_ENTRIES = 128;

    private static final byte[] HEAD = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 4;
    private static final int SECTOR_BYTES = 512;

    /** Every entry starts with its term, which is field 1 of the protobuf message. */
    private static final byte TERM_TAG = 0x08;

    private SegmentScanner() {}

    /** What follows the intact entries at the start of a segment. */
    public enum Tail {
        /** Nothing but zeros. */
        CLEAN,
        /** What an interrupted write can leave. */
        TORN,
        /** Anything else. */
        DAMAGED
    }

    /**
     * The state of a segment.
     *
     * @param entries how many intact entries it starts with
     * @param end the offset after them
     * @param tail what is found there
     */
    public record Scan(int entries, int end, Tail tail) {}

    public static Scan scan(byte[] bytes) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        int head = Math.min(used, HEAD.length);
        if (!Arrays.equals(bytes, 0, head, HEAD, 0, head)) {
            return new Scan(0, 0, Tail.DAMAGED);
        }
        int entries = 0;
        int at = head;
        while (at < used) {
            int end = intactEnd(bytes, at);
            if (end < 0) {
                return new Scan(entries, at, isTorn(bytes, at, used) ? Tail.TORN : Tail.DAMAGED);
            }
            at = end;
            entries++;
        }
        return new Scan(entries, at, Tail.CLEAN);
    }

    private static boolean isTorn(byte[] bytes, int begin, int used) {
        int firstIntact = -1;
        int intact = 0;
        for (int at = begin + 1; at < used; ) {
            int end = intactEnd(bytes, at);
            if (end >= 0 && intact++ == 0) {
                firstIntact = at;
            }
            at = end < 0 ? at + 1 : end;
        }
        long end = claimedEnd(bytes, begin);
        if (intact == 0) {
            return end > bytes.length || used <= end - CHECKSUM_BYTES || hasZeroedSector(bytes, begin, end);
        }
        return intact < MAX_UNSYNCED_ENTRIES && hasZeroedSector(bytes, begin, Math.min(end, firstIntact));
    }

    /** The first sector counts from {@code begin} on, since it also holds what was written before. */
    private static boolean hasZeroedSector(byte[] bytes, int begin, long end) {
        for (int from = begin; from < end; ) {
            int to = Math.min(bytes.length, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
            while (from < to && bytes[from] == 0) {
                from++;
            }
            if (from == to) {
                return true;
            }
            from = to;
        }
        return false;
    }

    /** The offset after the entry at {@code begin} if its checksum is right, else -1. */
    private static int intactEnd(byte[] bytes, int begin) {
        int content = contentStart(bytes, begin);
        long end = claimedEnd(bytes, begin);
        if (end > bytes.length || content >= end - CHECKSUM_BYTES || bytes[content] != TERM_TAG) {
            return -1;
        }
        int checked = (int) end - CHECKSUM_BYTES;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, begin, checked - begin);
        return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(checked) ? (int) end : -1;
    }

    /** The offset after the entry at {@code begin} according to its length, which may be damaged. */
    private static long claimedEnd(byte[] bytes, int begin) {
        int content = contentStart(bytes, begin);
        long length = 0;
        for (int at = Math.min(content, bytes.length) - 1; at >= begin; at--) {
            length = length << 7 | (bytes[at] & 0x7f);
        }
        return content + length + CHECKSUM_BYTES;
    }

    /** The offset after the varint at {@code begin}, which has five bytes at most. */
    private static int contentStart(byte[] bytes, int begin) {
        int at = begin;
        while (at < bytes.length && at < begin + 4 && bytes[at] < 0) {
            at++;
        }
        return at + 1;
    }
}
