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
package org.pinion.spi.config.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sizes in the spellings that Kubo accepts. */
class ByteSizeTest {
    @ParameterizedTest
    @CsvSource({
        "100kB, 100000",
        "100KB, 100000",
        "1.5gb, 1500000000",
        "2 kib, 2048",
        "1MIB, 1048576",
        "7b, 7",
        "1EB, 1000000000000000000"
    })
    void theCaseOfTheUnitDoesNotMatter(String text, long bytes) {
        assertThat(ByteSize.parse(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "kB", "-1kB", "1kk", "1e3", "1xB"})
    void otherTextsAreNotSizes(String text) {
        assertThat(ByteSize.isOne(text)).isFalse();
    }
}
