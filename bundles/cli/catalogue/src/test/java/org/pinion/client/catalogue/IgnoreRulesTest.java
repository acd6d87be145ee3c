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
package org.pinion.client.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IgnoreRulesTest {
    private final IgnoreRules rules = new IgnoreRules();

    /** The results are those of Kubo 0.40. */
    @ParameterizedTest
    @CsvSource({
        "build,true",
        "/build,true",
        "**/build,true",
        "build/**,true",
        "b[u]i*,true",
        "uil,false",
        "build/,false",
        "build/*,false",
        "buil?,false",
        "/**,false",
        "[[:lower:]]uild,true",
        "[[:digit:]]uild,false"
    })
    void aRuleMatchesNamesAsInKubo(String rule, boolean ignores) {
        rules.add(rule);
        assertThat(rules.ignores("build")).isEqualTo(ignores);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileIsReadAsWindowsSavesIt(String charset, @TempDir Path folder) throws IOException {
        rules.read(Files.writeString(
                folder.resolve("rules"),
                "\ufeff*.log\r\n# x\r\n\r\n!keep.log \r\nbuild/\r\n",
                Charset.forName(charset)));

        assertThat(List.of("a.log", "keep.log", "# x"))
                .filteredOn(rules::ignores)
                .containsExactly("a.log");
        assertThat(rules.ineffective()).containsExactly("build/");
    }

    @Test
    void aRuleThatKuboReadsAsARegularExpressionIsReported() {
        List.of("*.(log|tmp)", "[!0-9].log", "c++", "[^0-9].log", "[[:digit:]].log", "\\#a", "*.log")
                .forEach(rules::add);

        assertThat(rules.unlikeKubo()).containsExactly("*.(log|tmp)", "[!0-9].log", "c++");
    }
}
