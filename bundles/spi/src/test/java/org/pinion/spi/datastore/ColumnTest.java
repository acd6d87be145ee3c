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
package org.pinion.spi.datastore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.spi.datastore.internal.KeySearch;

class ColumnTest {
    private static final Column<String, Long> VISITS =
            Column.source(Space.META, "visits/{site}/", ColumnCodec.TEXT, ColumnCodec.LONG, "a test");

    @Test
    void aRowIsItsNameAndItsEncodedKey() {
        WriteBatch.Change change =
                new WriteBatch().put(VISITS.with("blog"), "é", 258L).changes().get(0);

        assertThat(new String(change.key(), UTF_8)).isEqualTo("visits/blog/é");
        assertThat(HexFormat.of().formatHex(change.value())).isEqualTo("0000000000000102");
        assertThat(VISITS.with("blog").decode(new Datastore.Row(change.key(), change.value())))
                .isEqualTo(new Column.Entry<>("é", 258L));
    }

    @Test
    void aColumnWithAnOpenPlaceholderHasNoKeys() {
        assertThatThrownBy(() -> VISITS.key("a")).hasMessage("the placeholder in visits/{site}/ has not been filled");
        assertThatThrownBy(() -> VISITS.with("blog").with("shop")).hasMessage("visits/blog/ has no open placeholder");
    }

    @Test
    void aColumnWhoseKeysAreNeverEmptyLeavesItsNameToASingleRow() {
        Column<Long, Long> numbered = Column.derived(Space.TRACKER, "s", ColumnCodec.LONG, ColumnCodec.LONG, "a test");

        WriteBatch.Change deletion =
                new WriteBatch().deleteAll(numbered).changes().get(0);

        assertThat(deletion.key()).containsExactly('s', 0);
        assertThat(deletion.rangeEnd()).containsExactly('t');
        assertThat(VISITS.with("blog").start()).isEqualTo(VISITS.with("blog").key(""));
    }

    @Test
    void theEndOfAPrefixCarriesOverTheHighestByte() {
        assertThat(VISITS.with("").within(new byte[] {-1, -1}, ColumnCodec.TEXT).end())
                .asString(UTF_8)
                .isEqualTo("visits/0");
        assertThatThrownBy(() -> KeySearch.endOf(new byte[] {-1})).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void onlyTheLastFieldOfAPairMayTakeTheRemainingBytes() {
        var codec = ColumnCodec.pair(ColumnCodec.INT, ColumnCodec.TEXT);

        assertThat(codec.encode(Map.entry(1, "a"))).containsExactly(0, 0, 0, 1, 'a');
        assertThat(codec.decode(new byte[] {0, 0, 0, 1, 'a'})).isEqualTo(Map.entry(1, "a"));
        assertThatThrownBy(() -> ColumnCodec.pair(ColumnCodec.TEXT, ColumnCodec.INT))
                .hasMessageContaining("no fixed end");
    }
}
