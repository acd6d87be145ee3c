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

import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
    private static final List<List<String>> ROWS = List.of(List.of("longer", "a", ""), List.of("😀", "", "last"));

    @Test
    void everyCellButTheLastIsPaddedToTheCodePointsOfItsColumn() {
        assertThat(TextTable.align(ROWS, 1, 0)).containsExactly("longer a ", "😀        last");
        assertThat(TextTable.align(List.of(), 1, 0)).isEmpty();
    }

    @Test
    void theMinimumWidthIncludesTheGap() {
        assertThat(TextTable.align(ROWS, 2, 5)).containsExactly("longer  a    ", "😀" + " ".repeat(12) + "last");
    }
}
