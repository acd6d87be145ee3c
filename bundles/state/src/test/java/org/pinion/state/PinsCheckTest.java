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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.OfflineCheck.Finding;

class PinsCheckTest {
    private final MemoryStore store = new MemoryStore();
    private final PinsCheck check = new PinsCheck();

    @BeforeEach
    void twoPins() throws IOException {
        String lines = "{\"cid\":\"bafkqaaa\",\"type\":\"pin\",\"name\":\"a\"}"
                + "{\"cid\":\"bafkqaayaaaaa\",\"type\":\"pin\",\"name\":\"b\",\"metadata\":{\"k\":\"v\"}}";
        new JsonOfflineState()
                .importFrom(store, new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), privacy -> {});
    }

    @Test
    void whatIsWholeIsFine() {
        assertThat(check.check(store, true)).isEmpty();
        assertThat(check.check(new MemoryStore(), true)).isEmpty();
    }

    @Test
    void indexesAndTheNumberOfPinsAreMadeAgain() {
        Map<String, String> before = rows();
        byte[] name = store.rows(Space.INDEX).lastKey();
        store.write(
                new WriteBatch()
                        .delete(Space.INDEX, name)
                        .put(Space.INDEX, new byte[] {'n', 1}, new byte[0])
                        .put(StoredPins.SIZE, new byte[8]),
                Durability.SYNC);
        assertThat(check.check(store, false))
                .extracting(Finding::text)
                .containsExactly(
                        "the number of pins is 2, not 0; run this without --dry-run",
                        "1 rows of indexes are missing, 1 belong to no pin; run this without --dry-run");
        assertThat(check.check(store, true)).hasSize(2).allMatch(Finding::repaired);
        assertThat(rows()).isEqualTo(before);
        assertThat(check.check(store, true)).isEmpty();
    }

    @Test
    void aPinThatCannotBeReadIsTold() {
        store.write(
                new WriteBatch().put(Space.PINS, store.rows(Space.PINS).firstKey(), new byte[] {1}), Durability.SYNC);
        assertThat(check.check(store, true))
                .anySatisfy(finding -> assertThat(finding.text()).startsWith("1 pins cannot be read"));
    }

    /** Indexes of an earlier version are the one thing that is migrated; the pins stay as they are whatever happens. */
    @Test
    void aMigrationThatFailsLeavesThePinsUsable() {
        Map<String, String> before = rows();
        store.write(new WriteBatch().put(StoredPins.INDEXES, new byte[] {1}), Durability.SYNC);
        Datastore full = new ForwardingDatastore(store) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                // half of it is written when the power fails
                WriteBatch half = new WriteBatch();
                half.delete(StoredPins.INDEXES).deleteRange(Space.INDEX, new byte[0], StoredPins.END);
                super.write(half, durability);
                throw new ClusterException(ErrorCode.STORAGE, "disk full");
            }
        };
        assertThatThrownBy(() -> StoredPins.open(full, new ProtobufPinCodec())).hasMessageContaining("disk full");
        assertThat(StoredPins.open(store, new ProtobufPinCodec()).size()).isEqualTo(2);
        assertThat(rows()).isEqualTo(before);
    }

    private Map<String, String> rows() {
        Map<String, String> all = new TreeMap<>();
        for (Space space : List.of(Space.META, Space.PINS, Space.INDEX)) {
            store.rows(space)
                    .forEach((key, value) -> all.put(
                            space + new String(key, StandardCharsets.ISO_8859_1),
                            new String(value, StandardCharsets.ISO_8859_1)));
        }
        all.computeIfPresent("METAstate/size", (key, head) -> head.substring(0, Long.BYTES)); // without the epoch
        return all;
    }
}
