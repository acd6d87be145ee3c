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
package org.pinion.access.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.RandomBytes;
import org.pinion.common.Redaction;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.toolkit.credential.CredentialOwner;

/** The rules of links that need no cluster. */
class LinkRulesTest {
    private static final byte[] KEY = new byte[32];

    private static LinkRow link(String user) {
        return new LinkRow(
                "00112233445566aa",
                new CredentialOwner(user, 1, true),
                Cid.parse("bafkqaaa"),
                "/ipfs/bafkqaaa",
                "a.txt",
                Instant.ofEpochSecond(1_800_000_000),
                Instant.ofEpochSecond(1_800_003_600),
                "ffeeddccbbaa9988",
                null);
    }

    /** The value was computed independently, from the description in the bundle's README. */
    @Test
    void theSecretHasItsDocumentedFormAndLogsHideIt() {
        String secret = LinkSecret.of(link("ada"), KEY);

        assertThat(secret).isEqualTo("pinionlink_00112233445566aa06b49e010Iic4sRyGO71ITdLyM0IX6hLQld-R0ZUorFBe8XHxDIw");
        assertThat(Redaction.redact("GET /share/" + secret + " 200")).isEqualTo("GET /share/*** 200");
    }

    @Test
    void idsAndKeysAreRandom() {
        assertThat(Stream.generate(LinkSecret::newId).limit(100))
                .doesNotHaveDuplicates()
                .allMatch(LinkSecret::isId);
        assertThat(RandomBytes.of(32)).isNotEqualTo(RandomBytes.of(32));
        assertThat(LinkSecret.isId(LinkSecret.of(link("ada"), KEY))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"7d, PT168H", "1d12h, PT36H", "90s, PT90S", "365d, PT8760H"})
    void aLifetimeMayHaveDays(String text, Duration lifetime) {
        assertThat(LinkLimits.lifetime(text)).isEqualTo(lifetime);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1h", "500ms", "365d1s", "7", "1d-1h", "99999999999d"})
    void anyOtherLifetimeIsRefusedWithTheLimits(String text) {
        assertThatThrownBy(() -> LinkLimits.lifetime(text)).hasMessageContaining("from 1s to 365d");
    }

    @Test
    void theLinksOfAUserAndOfTheClusterAreBounded() {
        LinkRow ada = link("ada");
        LinkLimits.checkRoom(Collections.nCopies(499, ada), "ada", any -> true);
        LinkLimits.checkRoom(Collections.nCopies(1_999, ada), "ada", any -> false);
        LinkLimits.checkRoom(Collections.nCopies(19_999, ada), "bob", any -> true);

        assertThatThrownBy(() -> LinkLimits.checkRoom(Collections.nCopies(500, ada), "ada", any -> true))
                .hasMessageContainingAll("ada has 500 valid links", "share rm");
        assertThatThrownBy(() -> LinkLimits.checkRoom(Collections.nCopies(2_000, ada), "ada", any -> false))
                .hasMessageContaining("ada has 2000 recorded links");
        assertThatThrownBy(() -> LinkLimits.checkRoom(Collections.nCopies(20_000, ada), "bob", any -> true))
                .hasMessageContaining("the cluster has 20000");
    }

    @Test
    void aLabelIsOneSegmentThatKeepsItsExtension() {
        assertThat(SharedContent.label("backups/a\nb.txt")).isEqualTo("a_b.txt");
        assertThat(Stream.of("", "..", "a/.", "a/").map(SharedContent::label)).containsOnly("shared");
        assertThat(SharedContent.label("x".repeat(200) + ".pdf")).hasSize(100).endsWith(".pdf");
    }
}
