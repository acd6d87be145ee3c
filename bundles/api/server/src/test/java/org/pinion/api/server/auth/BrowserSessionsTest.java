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
package org.pinion.api.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrowserSessionsTest {
    private static final String HEADER = "Bearer the-token";

    private Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private final BrowserSessions sessions = peer("secret");

    private BrowserSessions peer(String secret) {
        return new BrowserSessions(() -> now, () -> secret);
    }

    private void assertRefused(String code) {
        assertThatThrownBy(() -> sessions.redeem(code)).hasMessageContaining("has been used or has expired");
    }

    @Test
    void aCodeWorksOnceWithinFiveMinutesAndUntilTheNextOne() {
        String replaced = sessions.createCode(HEADER);
        String used = sessions.createCode(HEADER);
        String late = sessions.createCode("Bearer another");
        assertRefused(replaced);
        assertRefused("");
        now = now.plusSeconds(299);

        assertThat(sessions.redeem(used)).startsWith("session_");

        assertRefused(used);
        now = now.plusSeconds(1);
        assertRefused(late);
    }

    @Test
    void aSessionOutlastsARestartButNeitherTwelveHoursNorTheSecretOfItsPeer() {
        String session = "Bearer " + sessions.redeem(sessions.createCode(HEADER));

        assertThat(peer("secret").resolve(session).header()).isEqualTo(HEADER);
        assertThat(peer("other").resolve(session).header()).isEqualTo(session);
        for (String damaged : List.of(session + "A", session.substring(0, 30), "Bearer session_", "Bearer session_%")) {
            assertThat(sessions.resolve(damaged).header()).isEqualTo(damaged);
        }
        assertThatThrownBy(() -> sessions.createCode(session)).hasMessageContaining("only a token or a password");
        now = now.plus(Duration.ofHours(12));
        assertThat(sessions.resolve(session).header()).isEqualTo(session);
    }

    @Test
    void theUnusedCodesAreBounded() {
        for (int i = 0; i < 1000; i++) {
            sessions.createCode(HEADER + i);
        }
        assertThatThrownBy(() -> sessions.createCode(HEADER)).hasMessageContaining("1000 sign-in links are unused");

        now = now.plus(Duration.ofMinutes(5));

        assertThat(sessions.createCode(HEADER)).isNotEmpty();
    }
}
