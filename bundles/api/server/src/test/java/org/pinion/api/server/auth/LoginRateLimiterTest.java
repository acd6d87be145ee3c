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

import org.junit.jupiter.api.Test;

class LoginRateLimiterTest {
    private final LoginRateLimiter limiter = new LoginRateLimiter(() -> 0);

    private void exhaust(String address) {
        for (int i = 0; i < LoginRateLimiter.BURST; i++) {
            limiter.failed(address, "guess " + i);
        }
    }

    @Test
    void aNewPeerIdOrAMappedAddressIsTheSameClient() {
        exhaust("12D3KooWone");
        exhaust("192.0.2.1");

        assertThat(limiter.waitSeconds("12D3KooWtwo")).isPositive();
        assertThat(limiter.waitSeconds("::ffff:192.0.2.1")).isPositive();
        assertThat(limiter.waitSeconds("192.0.2.2")).isZero();
        assertThat(limiter.waitSeconds("")).isZero();
    }

    @Test
    void forgetsTheAddressThatWasSeenLongestAgo() {
        exhaust("192.0.2.1");
        exhaust("192.0.2.2");
        for (int i = 1; i < LoginRateLimiter.MAX_CLIENTS; i++) {
            limiter.failed("10.0." + i / 256 + "." + i % 256, "guess");
        }

        assertThat(limiter.waitSeconds("192.0.2.1")).isZero();
        assertThat(limiter.waitSeconds("192.0.2.2")).isPositive();
    }
}
