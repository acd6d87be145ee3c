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
package org.pinion.consensus.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

class RecordCacheTest {
    private final Datastore disk = new TrackerFakes.Store();
    private int reads;
    private Runnable afterRead = () -> {};

    private final Datastore counted = new ForwardingDatastore(disk) {
        @Override
        public byte[] get(Space space, byte[] key) {
            reads++;
            byte[] value = super.get(space, key);
            Runnable once = afterRead;
            afterRead = () -> {};
            once.run();
            return value;
        }

        @Override
        public Cursor<Row> scan(Space space, byte[] from, byte[] to) {
            reads++;
            return super.scan(space, from, to);
        }
    };
    private final RecordCache cache = new RecordCache(counted);

    private void put(String table, String key, int value) {
        put(table, key, value, () -> {});
    }

    private void put(String table, String key, int value, Runnable beforeAndAfter) {
        RecordChange change = new RecordChange(table, key, new byte[] {(byte) value}, 0);
        WriteBatch batch = new WriteBatch();
        RecordRows.stagePlain(batch, change);
        cache.write(List.of(change), () -> {
            beforeAndAfter.run();
            disk.write(batch, Datastore.Durability.LATER);
            beforeAndAfter.run();
        });
    }

    private int value(String table, String key) {
        return cache.get(table, key).map(bytes -> (int) bytes[0]).orElse(0);
    }

    private List<String> keys(String table) {
        return cache.scan(table, "", "").map(ClusterRecord::key).take(100);
    }

    @Test
    void aRowAnAbsenceAndAShortScanAreReadOnceWhileOtherTablesChange() {
        put("keys", "a", 1);

        for (int i = 0; i < 3; i++) {
            assertThat(value("keys", "a")).isEqualTo(1);
            assertThat(value("keys", "b")).isZero();
            assertThat(keys("keys")).containsExactly("a");
            put("objects", "a", i);
        }

        assertThat(reads).isEqualTo(3);
    }

    @Test
    void aChangeShowsAsSoonAsTheDatastoreHasIt() {
        List<Object> seen = new ArrayList<>(List.of(value("revocations", "a"), keys("revocations")));

        put("revocations", "a", 1, () -> seen.addAll(List.of(value("revocations", "a"), keys("revocations"))));

        assertThat(seen).containsExactly(0, List.of(), 0, List.of(), 1, List.of("a"));
        assertThat(value("revocations", "a")).isEqualTo(1);
    }

    @Test
    void aReadThatAChangeOvertakesIsNotRemembered() {
        afterRead = () -> put("revocations", "a", 1);
        assertThat(value("revocations", "a")).isZero();
        assertThat(value("revocations", "a")).isEqualTo(1);

        try (Cursor<ClusterRecord> slow = cache.scan("revocations", "", "")) {
            assertThat(slow.next().key()).isEqualTo("a");
            put("revocations", "0", 1);
            assertThat(slow.next()).isNull();
        }
        assertThat(keys("revocations")).containsExactly("0", "a");
    }

    @Test
    void aScanThatWasCutShortOrBeganLaterIsNotTakenForTheWhole() {
        List.of("a", "b", "c").forEach(key -> put("keys", key, 1));

        assertThat(cache.scan("keys", "", "").take(1)).hasSize(1);
        assertThat(cache.scan("keys", "", "c").take(10)).hasSize(1);

        assertThat(keys("keys")).containsExactly("a", "b", "c");
        assertThat(cache.scan("keys", "", "b").take(10)).hasSize(2);
    }

    @Test
    void aCallerCannotChangeWhatOthersRead() {
        put("keys", "a", 1);

        cache.get("keys", "a").orElseThrow()[0] = 2;

        assertThat(value("keys", "a")).isEqualTo(1);
    }

    @Test
    void itForgetsAtItsLimit() {
        IntStream.range(0, 10_000).forEach(key -> value("keys", "key " + key));
        reads = 0;

        value("keys", "key 0");

        assertThat(reads).isOne();
    }
}
