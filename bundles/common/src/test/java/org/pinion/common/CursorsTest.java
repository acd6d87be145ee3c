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
package org.pinion.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.spi.flow.Cursor;

class CursorsTest {
    private final AtomicInteger read = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private final Cursor<Integer> numbers = Cursors.generate(read::incrementAndGet, closed::incrementAndGet);

    @Test
    void countsTheValuesAndClosesTheCursor() {
        AtomicBoolean closed = new AtomicBoolean();
        Cursor<String> three = Cursors.limit(Cursors.generate(() -> "value", () -> closed.set(true)), 3);

        assertThat(Cursors.count(three)).isEqualTo(3);
        assertThat(closed).isTrue();
    }

    @Test
    void aLimitedCursorReadsNoMoreAndIsFollowedByOneValue() {
        assertThat(Cursors.followedBy(Cursors.limit(numbers, 2), () -> 9).take(10))
                .containsExactly(1, 2, 9);
        assertThat(read).hasValue(2);
        assertThat(closed).hasValue(1);
    }

    @Test
    void aLookupSkipsRowsAndMissesKeysBetweenAndBehindThem() {
        try (SortedLookup<Integer, Integer> lookup = new SortedLookup<>(Cursors.limit(numbers, 3), row -> 10 * row)) {
            assertThat(Stream.of(5, 20, 20, 25, 30, 40, 50)
                            .map(key -> lookup.find(key).orElse(0)))
                    .containsExactly(0, 2, 2, 0, 3, 0, 0);
        }
        assertThat(closed).hasValue(1);
    }
}
