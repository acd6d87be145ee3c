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
package org.pinion.ipld.dag.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContentReferencesTest {
    @ParameterizedTest
    @CsvSource({
        "bafkqaaa/a%20b, /ipfs/bafkqaaa/a%20b",
        "bafkqaaa/ipns/index.html, /ipfs/bafkqaaa/ipns/index.html",
        "/ipfs/bafkqaaa/ipns/a, /ipfs/bafkqaaa/ipns/a",
        "IPFS://bafkqaaa/a%20b+c?x#y, /ipfs/bafkqaaa/a b+c",
        "https://gateway.ipfs.example/ipfs/bafkqaaa, /ipfs/bafkqaaa",
        "https://bafkqaaa.ipfs.example.org/docs/ipfs/a, /ipfs/bafkqaaa/docs/ipfs/a",
        "http://my--site-example-org.ipns.localhost:8080/a, /ipns/my-site.example.org/a"
    })
    void listsAndArgumentsAgree(String text, String path) {
        assertThat(ContentReferences.parse(text)).hasToString(path);
        assertThat(ContentReferences.parseExplicit(text).orElseThrow()).hasToString(path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Icon\r", "a=", "name ", "'quoted'"})
    void anArgumentKeepsTheEndOfAFileName(String name) {
        assertThat(ContentReferences.parseExplicit("/ipfs/bafkqaaa/" + name)
                        .orElseThrow()
                        .names())
                .containsExactly(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"notes", "/home/notes", "example.org/ipns/a.html", "https://docs.ipfs.example/a"})
    void otherArgumentsMayBeNames(String text) {
        assertThat(ContentReferences.parseExplicit(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ipfs/notes", "ipns://", "ipfs://bafkqaaa/%zz"})
    void aMalformedPathIsNoName(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> ContentReferences.parseExplicit(text));
    }
}
