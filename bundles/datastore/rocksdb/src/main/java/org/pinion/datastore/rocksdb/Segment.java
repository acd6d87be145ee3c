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
package org.pinion.datastore.rocksdb;

import java.nio.ByteBuffer;
import org.pinion.common.migration.SegmentEntries;

/**
 * The catalogue's entry for one file of blocks.
 *
 * @param disk the ID of its disk
 * @param generation a random number that the file's header has too; 0 if it has no header. A restored index can give a number out again, and this tells the two files apart
 * @param length the size of the file in bytes
 * @param durable how many of its first bytes are fsynced
 * @param indexed how many of its first bytes the index has accounted for. Only among those, a byte without a block is garbage
 * @param live the bytes of the blocks that are still in use; it selects segments for compaction, but never permits a deletion
 * @param setAside the indexed bytes in which no block could be identified; the file stays whole while there are any
 */
record Segment(
        long number,
        long disk,
        long generation,
        long length,
        long durable,
        long indexed,
        long live,
        long setAside,
        State state) {
    private static final int BYTES = 7 * Long.BYTES + 1;

    enum State {
        /** Blocks are being appended. A crash drops those beyond the durable length. */
        OPEN('o'),
        /** Nothing is appended again. A block beyond the durable length was lost by a failing disk. */
        SEALED('s'),
        /** Sealed, and salvage has accepted that the file is missing or truncated. */
        LOSS_ACCEPTED('l'),
        /** Drained from a disk that cannot be written. The entry counts for nothing, but keeps the file from being recovered. */
        DRAINED('d');

        private final byte code;

        State(char code) {
            this.code = (byte) code;
        }

        private static State of(byte code) {
            for (State state : values()) {
                if (state.code == code) {
                    return state;
                }
            }
            return SEALED;
        }
    }

    /** An entry that accounts for no byte yet. */
    static Segment empty(long number, long disk, long generation, State state) {
        return new Segment(number, disk, generation, 0, 0, 0, 0, 0, state);
    }

    static Segment decode(long number, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value.length < BYTES ? SegmentEntries.upgrade(value) : value);
        long disk = in.getLong();
        long length = in.getLong();
        long durable = in.getLong();
        long live = in.getLong();
        State state = State.of(in.get());
        return new Segment(number, disk, in.getLong(), length, durable, in.getLong(), live, in.getLong(), state);
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(disk)
                .putLong(length)
                .putLong(durable)
                .putLong(live)
                .put(state.code)
                .putLong(generation)
                .putLong(indexed)
                .putLong(setAside)
                .array();
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    /** Whether the file has a header, and a description before each block. */
    boolean isDescribed() {
        return generation != 0;
    }

    int headerBytes() {
        return isDescribed() ? SegmentFormat.HEADER_BYTES : 0;
    }

    long garbage() {
        return live == 0 ? length : Math.max(0, length - live - headerBytes());
    }

    /** The entry of a file that now has this size. */
    Segment resized(long bytes) {
        return withLength(bytes).withDurable(Math.min(bytes, durable)).withIndexed(Math.min(bytes, indexed));
    }

    Segment withLength(long bytes) {
        return new Segment(number, disk, generation, bytes, durable, indexed, live, setAside, state);
    }

    Segment withDurable(long bytes) {
        return new Segment(number, disk, generation, length, bytes, indexed, live, setAside, state);
    }

    Segment withIndexed(long bytes) {
        return new Segment(number, disk, generation, length, durable, bytes, live, setAside, state);
    }

    Segment withLive(long bytes) {
        return new Segment(number, disk, generation, length, durable, indexed, bytes, setAside, state);
    }

    Segment withSetAside(long bytes) {
        return new Segment(number, disk, generation, length, durable, indexed, live, bytes, state);
    }

    Segment withState(State next) {
        return new Segment(number, disk, generation, length, durable, indexed, live, setAside, next);
    }
}
