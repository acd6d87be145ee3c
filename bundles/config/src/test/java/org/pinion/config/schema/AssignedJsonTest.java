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
package org.pinion.config.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.pinion.config.file.JsonTree;

class AssignedJsonTest {
    @Test
    void aTrailingCommaIsReportedWithItsPositionAndWithoutTheValues() {
        assertThatThrownBy(() -> AssignedValues.parse("api.greeter", "{\r\n\"word\": \"hidden\",\r\n}", null))
                .hasMessageContainingAll("api.greeter", "line 3, column 1", "comma")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void aByteOrderMarkIsIgnored() {
        assertThat(AssignedValues.parse("api.greeter", "\uFEFF{\"times\": 2}\r\n", null))
                .containsEntry("times", 2L);
    }

    @Test
    void columnsOfAListAreThoseOfTheGivenText() {
        assertThatThrownBy(() -> JsonTree.parseValue("[1,]")).hasMessageEndingWith("line 1, column 4");
    }
}
