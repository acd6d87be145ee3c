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
package org.pinion.lists;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryTimeTest {
    @ParameterizedTest
    @CsvSource({
        "2031-03-04,2031-03-05T12:00:00Z",
        "2031-03-04 05:06,2031-03-04T17:06:00Z",
        "2031-03-04Z,2031-03-05T00:00:00Z",
        "2031-03-04T05:06:07+0000,2031-03-04T05:06:07Z",
        "2031-03-04 05:06:07.5+02,2031-03-04T03:06:07.500Z",
        "2031-03-04 05:06:07 -0500 EST,2031-03-04T10:06:07Z",
        "2031-03-04 05:06:07 UTC,2031-03-04T05:06:07Z",
        "2031-03-04t05:06:07z,2031-03-04T05:06:07Z"
    })
    void whatIsLeftOpenEndsAsLateAsItCan(String text, Instant expected) {
        assertThat(ExpiryTime.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"04/03/2031", "2031-02-30", "2031-03-04 05:06 CST", "2031-03-04T05:06+99"})
    void aTimeThatWouldBeAGuessIsRefused(String text) {
        assertThatThrownBy(() -> ExpiryTime.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(text);
    }
}
