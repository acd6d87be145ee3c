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
package org.pinion.common.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextFileTest {
    private static final String TEXT = "{\r\n \"name\": \"größe 日本 🚀\"\r\n}\r\n\r\n";

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theMarkSelectsTheEncoding(String charset) {
        Charset saved = Charset.forName(charset);
        assertThat(TextFile.decode(("\ufeff" + TEXT).getBytes(saved))).isEqualTo(TEXT);
    }

    @Test
    void aTextWithoutAMarkIsUtf8() {
        assertThat(TextFile.decode(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextFile.decode("{}".getBytes(StandardCharsets.UTF_16LE)))
                .withMessageContaining("line 1 is not UTF-8");
    }

    @Test
    void anotherEncodingIsNamedWithItsLine() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TextFile.decode("{\n\"name\": \"größe\"\n}".getBytes(StandardCharsets.ISO_8859_1)))
                .withMessageContainingAll("line 2 is not UTF-8", "save it as UTF-8");
    }

    @Test
    void emptyAndTinyFilesAreTexts() {
        assertThat(TextFile.decode(new byte[0])).isEmpty();
        assertThat(TextFile.decode(new byte[] {'a'})).isEqualTo("a");
        assertThat(TextFile.decode("\ufeff".getBytes(StandardCharsets.UTF_8))).isEmpty();
    }
}
