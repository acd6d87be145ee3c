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
package org.pinion.api.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code Range} header. */
class ByteRangeTest {
    @ParameterizedTest
    @CsvSource({
        "bytes=1-2,1,2",
        "bytes=1-,1,9",
        "bytes=-3,7,3",
        "bytes=-30,0,10",
        "bytes=8-100,8,2",
        "'bytes=0-1,3-4',0,2",
        "bytes=10-,10,0"
    })
    void theFirstRangeIsClampedToTheContent(String header, long from, long length) {
        assertThat(ByteRange.parse(header, 10)).isEqualTo(new ByteRange(from, length));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bytes=-", "bytes=5-2", "items=1-2", "bytes=a-b", "bytes=99999999999999999999-"})
    void aMalformedHeaderSelectsTheWholeContent(String header) {
        assertThat(ByteRange.parse(header, 10)).isNull();
    }
}
