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
package org.pinion.common.migration;

import java.nio.ByteBuffer;

/**
 * Converts the entries in RocksDB's catalogue of segments without a header, which end with their state. The store reads them before any step
 * can run, and the inspection and the salvage change nothing.
 */
public final class SegmentEntries {
    private static final int DURABLE_AT = 2 * Long.BYTES;
    private static final int STATE_AT = 4 * Long.BYTES;

    /** A sealed segment whose rows may have been lost. */
    private static final byte UNINDEXED = 'u';

    private SegmentEntries() {}

    /** Returns an entry with a generation of 0, its indexed length, and no bytes that are set aside. */
    public static byte[] upgrade(byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry);
        byte state = entry[STATE_AT];
        long indexed = state == UNINDEXED ? 0 : in.getLong(state == 'o' ? DURABLE_AT : Long.BYTES);
        return ByteBuffer.allocate(7 * Long.BYTES + 1)
                .put(entry, 0, STATE_AT)
                .put(state == UNINDEXED ? (byte) 's' : state)
                .putLong(0)
                .putLong(indexed)
                .array();
    }
}
