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

/**
 * The catalogue's entry for one file of blocks.
 *
 * @param disk the ID of its disk
 * @param length the size of the file in bytes
 * @param durable how many of its first bytes are fsynced
 * @param live the bytes of the blocks that are still in use; it selects segments for compaction, but never permits a deletion
 */
record Segment(long number, long disk, long length, long durable, long live, State state) {
    enum State {
        /** Blocks are being appended. A crash drops those beyond the durable length. */
        OPEN('o'),
        /** Nothing is appended again. A block beyond the durable length was lost by a failing disk. */
        SEALED('s'),
        /** Sealed, with bytes whose rows may have been lost. Only a garbage collection or a drain removes them. */
        UNINDEXED('u'),
        /** Sealed, and salvage has accepted that the file is missing or truncated. */
        LOSS_ACCEPTED('l');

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
            return UNINDEXED;
        }
    }

    static Segment decode(long number, byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new Segment(number, in.getLong(), in.getLong(), in.getLong(), in.getLong(), State.of(in.get()));
    }

    byte[] encode() {
        return ByteBuffer.allocate(4 * Long.BYTES + 1)
                .putLong(disk)
                .putLong(length)
                .putLong(durable)
                .putLong(live)
                .put(state.code)
                .array();
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    long garbage() {
        return length - live;
    }

    Segment withLength(long bytes) {
        return new Segment(number, disk, bytes, durable, live, state);
    }

    Segment withDurable(long bytes) {
        return new Segment(number, disk, length, bytes, live, state);
    }

    Segment withLive(long bytes) {
        return new Segment(number, disk, length, durable, bytes, state);
    }

    Segment withState(State next) {
        return new Segment(number, disk, length, durable, live, next);
    }
}
