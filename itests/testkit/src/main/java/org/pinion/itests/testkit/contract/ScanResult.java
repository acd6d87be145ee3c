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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * What a scan of a store with corrupt data returned.
 *
 * @param rows the keys of the readable rows, as numbers
 * @param corrupt the keys of the rows that were reported as corrupt
 * @param ranges how many unreadable ranges were reported
 */
public record ScanResult(List<Integer> rows, List<Integer> corrupt, int ranges) {
    private static final int MAX_REPORTS = 10_000;

    /** Scans a whole space whose keys come from {@link #key}. */
    public static ScanResult of(Datastore store, Space space) {
        List<Integer> rows = new ArrayList<>();
        List<Integer> corrupt = new ArrayList<>();
        int ranges = 0;
        try (Cursor<Row> cursor = store.scan(space, new byte[0], null)) {
            while (corrupt.size() + ranges < MAX_REPORTS) {
                try {
                    Row row = cursor.next();
                    if (row == null) {
                        return new ScanResult(rows, corrupt, ranges);
                    }
                    rows.add(ByteBuffer.wrap(row.key()).getInt());
                } catch (CorruptDataException e) {
                    byte[] key = e.key();
                    if (key == null) {
                        ranges++;
                    } else {
                        corrupt.add(ByteBuffer.wrap(key).getInt());
                    }
                }
            }
        }
        throw new AssertionError("the scan does not get past the corrupt data");
    }

    /** The numbers below {@code count} whose {@code get} reports corruption; checks the values of the others. */
    public static List<Integer> corruptOnGet(Datastore store, Space space, int count, int valueBytes) {
        List<Integer> corrupt = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            try {
                assertThat(store.get(space, key(i))).as("row %d", i).isEqualTo(value(i, valueBytes));
            } catch (CorruptDataException e) {
                assertThat(e.key()).isEqualTo(key(i));
                corrupt.add(i);
            }
        }
        return corrupt;
    }

    /** A key that sorts by its number. */
    public static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Incompressible bytes that depend on the number only. */
    public static byte[] value(int number, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }
}
