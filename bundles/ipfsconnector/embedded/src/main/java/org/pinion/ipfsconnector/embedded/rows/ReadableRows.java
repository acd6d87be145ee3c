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
package org.pinion.ipfsconnector.embedded.rows;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;

/** Scans the node's rows of one kind and continues past corrupt ones. For one thread. */
public final class ReadableRows<T> implements Cursor<T> {
    private final Cursor<Row> rows;
    private final Function<Row, T> decoder;
    private final Runnable onSkip;

    /**
     * Starts a scan.
     *
     * @param from the first key; the scan ends with the last key that has the same first byte
     * @param onSkip runs for each row, or range of rows, that cannot be read or decoded
     */
    public ReadableRows(Datastore datastore, byte[] from, Function<Row, T> decoder, Runnable onSkip) {
        this(datastore.scan(Space.NODE, from, KeySearch.endOf(new byte[] {from[0]})), decoder, onSkip);
    }

    /** Reads a scan that the caller has started. */
    public ReadableRows(Cursor<Row> rows, Function<Row, T> decoder, Runnable onSkip) {
        this.rows = CorruptDataException.skipIn(rows, onSkip);
        this.decoder = decoder;
        this.onSkip = onSkip;
    }

    /** Starts a scan that skips corrupt rows silently. */
    public static <T> Cursor<T> of(Datastore datastore, byte[] from, Function<Row, T> decoder) {
        return new ReadableRows<>(datastore, from, decoder, () -> {});
    }

    @Override
    public @Nullable T next() {
        while (true) {
            Row row = rows.next();
            try {
                return row == null ? null : decoder.apply(row);
            } catch (IllegalArgumentException malformed) {
                onSkip.run();
            }
        }
    }

    @Override
    public void close() {
        rows.close();
    }
}
