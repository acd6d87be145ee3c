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
package org.pinion.common.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeaderRulesTest {
    private static HeaderRules read(String text) throws IOException {
        return HeaderRules.read(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "/*,/,true",
        "/a/*,/a,true",
        "/a/*,/ab,false",
        "/*.js,/a/b.js,true",
        "/*.js,/a.json,false",
        "/:lang/x,/de/x,true",
        "/:lang/x,/a/b/x,false",
        "/a,/a/,true",
        "/a%20b,/a b,true",
        "/a:b,/a:c,false",
        "/docs/*,/Docs/x.html,true",
        "/Docs,/docs,true",
        "/a/*/t.html,/a/t.html,true",
        "/a/*/t.html,/a/b/c/t.html,true",
        "/a/*/t.html,/ab/t.html,false",
        "/a/*/t.html,/at.html,false",
        "/a/:b/t.html,/a/t.html,false",
        "/a//b,/a/b,true",
        "/cafe\u0301,/caf\u00e9,true"
    })
    void pathsHaveWildcardsAndPlaceholders(String rule, String path, boolean matches) throws IOException {
        assertThat(read(rule + "\n  A: 1").of(path).containsKey("a")).isEqualTo(matches);
    }

    @Test
    void valuesOfOneRuleAreJoinedAndALaterRuleReplacesThem() throws IOException {
        HeaderRules rules = read(
                "\ufeff/*\r\n\tA: 1\r\n  # note\r\n  a : 2\r\n  Set-Cookie: x\r\n  Content-Length: 1\r\n/b\r\nA: 3");

        assertThat(rules.faults()).isEmpty();
        assertThat(rules.of("/")).isEqualTo(Map.of("A", "1, 2"));
        assertThat(rules.of("/b")).isEqualTo(Map.of("A", "3"));
    }

    @Test
    void linesWithoutEffectAreFaults() throws IOException {
        HeaderRules rules = read("A: 1\n/*\n Basic-Auth: a:b\n no colon\nhttps://example.org/*\n B: 2");

        assertThat(rules.faults())
                .extracting(fault -> fault.split(": ", -1)[1])
                .containsExactly("line 1", "line 3", "line 4", "line 5");
        assertThat(rules.of("/")).isEmpty();
    }

    @Test
    @Timeout(10)
    void manyWildcardsDoNotBacktrack() throws IOException {
        assertThat(read("/" + "*a".repeat(100) + "b\n A: 1").of("/" + "a".repeat(4000)))
                .isEmpty();
    }
}
