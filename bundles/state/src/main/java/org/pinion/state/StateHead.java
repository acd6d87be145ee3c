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
package org.pinion.state;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The one row that every change of the pin set updates: four numbers of 8 bytes, big endian.
 *
 * @param size the number of pins
 * @param epoch of the change log
 * @param first the sequence number of the log's oldest entry
 * @param end the sequence number of its next entry
 */
record StateHead(long size, long epoch, long first, long end) {
    static final int BYTES = 4 * Long.BYTES;

    /** Reads the row. One that is missing gives a new epoch. */
    static StateHead of(byte @Nullable [] row) {
        if (row == null) {
            return withoutLog(0);
        }
        ByteBuffer in = ByteBuffer.wrap(row);
        return new StateHead(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** A new epoch with an empty log. */
    static StateHead withoutLog(long size) {
        return new StateHead(size, 0, 0, 0).inNewEpoch();
    }

    StateHead inNewEpoch() {
        return new StateHead(size, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), first, end);
    }

    StateHead plusPins(int change) {
        return new StateHead(size + change, epoch, first, end);
    }

    /** Fills a row of {@link #BYTES}, and returns it. */
    byte[] writeTo(byte[] row) {
        return ByteBuffer.wrap(row)
                .putLong(size)
                .putLong(epoch)
                .putLong(first)
                .putLong(end)
                .array();
    }
}
