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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** How every datastore reads and writes rows, also one that has no files and no life cycle. */
public abstract class DatastoreRowsContract {
    /** For an implementation's test. */
    protected DatastoreRowsContract() {}

    /** The store under test, which is empty when a test begins. */
    protected abstract Datastore rowStore();

    @Test
    void aValueIsReadBackInItsSpaceOnly() {
        rowStore().write(new WriteBatch().put(Space.PINS, key(1, 2), key(7)), Durability.SYNC);

        assertThat(rowStore().get(Space.PINS, key(1, 2))).containsExactly(7);
        assertThat(rowStore().contains(Space.PINS, key(1, 2))).isTrue();
        assertThat(rowStore().get(Space.META, key(1, 2))).isNull();
        assertThat(rowStore().contains(Space.META, key(1, 2))).isFalse();
        assertThat(rowStore().get(Space.PINS, key(1))).isNull();
    }

    @Test
    void emptyKeysAndValuesAreValues() {
        rowStore().write(new WriteBatch().put(Space.META, key(), key()), Durability.LATER);

        assertThat(rowStore().get(Space.META, key())).isEmpty();
        assertThat(rowStore().contains(Space.META, key())).isTrue();
        assertThat(keys(rowStore().scan(Space.META, key(), null))).containsExactly("");
    }

    @Test
    void changesOfABatchApplyInOrder() {
        rowStore().write(new WriteBatch().put(Space.META, key(1), key(1)), Durability.SYNC);
        WriteBatch batch = new WriteBatch()
                .delete(Space.META, key(1))
                .put(Space.META, key(2), key(2))
                .put(Space.META, key(2), key(3))
                .put(Space.DAG, key(5), key(5))
                .delete(Space.DAG, key(5))
                .put(Space.INDEX, key(5), key(5))
                .deleteRange(Space.INDEX, key(), key(9))
                .put(Space.INDEX, key(6), key(6));

        rowStore().write(batch, Durability.SYNC);

        assertThat(rowStore().get(Space.META, key(1))).isNull();
        assertThat(rowStore().get(Space.META, key(2))).containsExactly(3);
        assertThat(rowStore().contains(Space.DAG, key(5))).isFalse();
        assertThat(keys(rowStore().scan(Space.INDEX, key(), null))).containsExactly("06");
    }

    @Test
    void scansAreOrderedByUnsignedBytesAndEndBeforeTheirBound() {
        WriteBatch batch = new WriteBatch();
        for (int[] key : new int[][] {{0x7f}, {0x80}, {0xff, 1}, {0xff}, {0}, {0, 0}, {1, 0xff}}) {
            batch.put(Space.ELEMENTS, key(key), key());
        }
        rowStore().write(batch, Durability.LATER);

        assertThat(keys(rowStore().scan(Space.ELEMENTS, key(), null)))
                .containsExactly("00", "0000", "01ff", "7f", "80", "ff", "ff01");
        assertThat(keys(rowStore().scan(Space.ELEMENTS, key(0, 0), key(0x80)))).containsExactly("0000", "01ff", "7f");
        assertThat(keys(rowStore().scan(Space.ELEMENTS, key(0x80), key(0x80)))).isEmpty();
    }

    @Test
    void aScanShowsTheRowsOfItsCallWhateverIsWrittenMeanwhile() {
        rowStore()
                .write(
                        new WriteBatch()
                                .put(Space.PINS, key(1), key(1))
                                .put(Space.PINS, key(2), key(2))
                                .put(Space.PINS, key(3), key(3)),
                        Durability.SYNC);
        try (Cursor<Row> cursor = rowStore().scan(Space.PINS, key(), null)) {
            rowStore()
                    .write(
                            new WriteBatch()
                                    .put(Space.PINS, key(1), key(9))
                                    .delete(Space.PINS, key(2))
                                    .put(Space.PINS, key(4), key(4)),
                            Durability.SYNC);

            List<String> seen = new ArrayList<>();
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                seen.add(hex(row.key()) + "=" + hex(row.value()));
            }
            assertThat(seen).containsExactly("01=01", "02=02", "03=03");
        }
    }

    @Test
    void aNarrowRangeOfLongKeysIsScannedWhole() {
        byte[] prefix = "0123456789abcdef".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 100; i++) {
            byte[] key = Arrays.copyOf(prefix, prefix.length + 1);
            key[prefix.length] = (byte) i;
            batch.put(Space.ELEMENTS, key, key());
        }
        rowStore().write(batch, Durability.SYNC);
        byte[] end = prefix.clone();
        end[end.length - 1]++;

        assertThat(keys(rowStore().scan(Space.ELEMENTS, prefix, end))).hasSize(100);
    }

    /** The bytes with these values. */
    protected static byte[] key(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    /** The keys that are left, in hexadecimal digits. */
    protected static List<String> keys(Cursor<Row> cursor) {
        List<String> keys = new ArrayList<>();
        try (cursor) {
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                keys.add(hex(row.key()));
            }
        }
        return keys;
    }

    /** Hexadecimal digits. */
    protected static String hex(byte[] bytes) {
        return java.util.HexFormat.of().formatHex(bytes);
    }
}
