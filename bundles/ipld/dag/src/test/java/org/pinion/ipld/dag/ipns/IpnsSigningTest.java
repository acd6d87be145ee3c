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
package org.pinion.ipld.dag.ipns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

/** Creating records. That Kubo accepts them is tested with Kubo. */
class IpnsSigningTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant LATER = NOW.plusSeconds(3600);
    private static final String VALUE = "/ipfs/bafkqaaa/a";
    private static final PrivateKey KEY = PrivateKey.ofEd25519Seed(new byte[32]);

    @Test
    void aRecordOfEveryKeyTypeVerifiesWithAndWithoutLegacyFields() {
        for (KeyType type : KeyType.values()) {
            PrivateKey key = PrivateKey.generate(type);
            IpnsRecord full = IpnsRecord.create(key, VALUE, 3, LATER, Duration.ofSeconds(7));
            for (IpnsRecord made : List.of(full, full.withoutLegacyFields())) {
                IpnsRecord read = IpnsRecord.verify(PeerId.of(key), made.bytes(), NOW);
                assertThat(read.path()).hasToString(VALUE);
                assertThat(read.sequence()).isEqualTo(3);
                assertThat(read.ttl()).hasSeconds(7);
                assertThat(read.validUntil()).isEqualTo(LATER);
            }
            assertThat(IpnsContents.parse(full.bytes()).hasLegacyFields()).isTrue();
            assertThat(IpnsContents.parse(full.withoutLegacyFields().bytes()).hasLegacyFields())
                    .isFalse();
        }
    }

    @Test
    void theSequenceIsUnsigned() {
        IpnsRecord highest = IpnsRecord.create(KEY, VALUE, -1, LATER, Duration.ZERO);
        assertThat(IpnsRecord.verify(PeerId.of(KEY), highest.bytes(), NOW)
                        .isBetterThan(IpnsRecord.create(KEY, VALUE, Long.MAX_VALUE, LATER, Duration.ZERO)))
                .isTrue();
    }

    @Test
    void anOversizedRecordIsNotCreated() {
        assertThatThrownBy(() -> IpnsRecord.create(KEY, VALUE + "a".repeat(6000), 0, LATER, Duration.ZERO))
                .hasMessageContaining("limit 10240");
    }

    @Test
    void everyFormOfANameIsTheSameName() {
        PeerId name = PeerId.of(KEY);
        assertThat(IpnsNames.text(name)).startsWith("k51");
        for (String text : List.of(name.toString(), name.toCid().toString(), "/ipns/" + IpnsNames.text(name))) {
            assertThat(IpnsNames.parse(text)).contains(name);
        }
        for (String text : List.of("", "example.org", "bafkqaaa", "k51")) {
            assertThat(IpnsNames.parse(text)).isEmpty();
        }
    }
}
