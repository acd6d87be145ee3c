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
package org.pinion.libp2p.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value store in which a DHT server keeps the provider records and values of other peers. The routing
 * defines the rows, bounds their size and deletes them when they expire. Keys are ordered as unsigned bytes.
 *
 * <p>The routing calls one method at a time, on a thread that may block. A method throws an unchecked exception when the
 * store is unavailable or full. Arrays are not changed after they have been passed in either direction.
 */
public interface RecordStore {
    /** Returns the value of a key, or null if it has none. */
    byte @Nullable [] get(byte[] key);

    /**
     * Returns the first rows of a range, in order.
     *
     * @param from the first key, inclusive
     * @param to the end of the range, exclusive
     * @param limit the maximum number of rows; fewer are returned only at the end of the range
     */
    List<Row> scan(byte[] from, byte[] to, int limit);

    /** Deletes keys and then stores rows, atomically. No fsync is needed, because peers republish their records. */
    void write(List<byte[]> deleted, List<Row> stored);

    /**
     * A key and its value. Rows are equal only if they hold the same arrays.
     *
     * @param key the key
     * @param value the value
     */
    record Row(byte[] key, byte[] value) {}
}
