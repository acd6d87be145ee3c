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
package org.pinion.maintenance.sizes;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;

/**
 * What a peer stores and tells others about the size of a pin: one byte for the scope, one that is 1 for an estimate, and the
 * bytes as a big-endian number of 64 bits.
 *
 * @param scope which blocks of the CID were counted, because it can be pinned again in another mode
 */
record SizeRow(int scope, long bytes, boolean estimated) {
    static final int LENGTH = 2 + Long.BYTES;
    private static final int ROOT = 0;
    private static final int DAG = 1;
    private static final int SHARD = 2;
    private static final int ALL_SHARDS = 3;

    static SizeRow exact(Pin pin, long bytes) {
        return new SizeRow(scopeOf(pin), Bytes.clamp(bytes), false);
    }

    static SizeRow estimate(Pin pin, long bytes) {
        return new SizeRow(scopeOf(pin), Bytes.clamp(bytes), true);
    }

    private static int scopeOf(Pin pin) {
        return switch (pin.type()) {
            case META -> ALL_SHARDS;
            case SHARD -> SHARD;
            default -> pin.maxDepth() == 0 ? ROOT : DAG;
        };
    }

    /** The better of two rows for a pin, or null if neither describes it. Of two equally good ones the later wins. */
    static @Nullable SizeRow best(Pin pin, @Nullable SizeRow earlier, @Nullable SizeRow later) {
        SizeRow kept = earlier != null && earlier.describes(pin) ? earlier : null;
        if (later == null || !later.describes(pin)) {
            return kept;
        }
        return kept != null && !kept.estimated && later.estimated ? kept : later;
    }

    /** Null for a value that is not a row. */
    static @Nullable SizeRow decode(byte @Nullable [] value) {
        if (value == null || value.length < LENGTH) {
            return null;
        }
        return new SizeRow(value[0], Bytes.clamp(ByteBuffer.wrap(value).getLong(2)), value[1] != 0);
    }

    boolean describes(Pin pin) {
        return scope == scopeOf(pin);
    }

    byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .put((byte) scope)
                .put((byte) (estimated ? 1 : 0))
                .putLong(bytes)
                .array();
    }
}
