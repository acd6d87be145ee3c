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
package org.pinion.ipfsconnector.embedded.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

class PushTicketsTest {

    private final AtomicLong now = new AtomicLong();
    private final PushTickets tickets = new PushTickets(now::get);
    private final PeerId sender = PeerId.of(PrivateKey.generate(KeyType.ED25519));

    @Test
    void ticketExpires() {
        String early = tickets.issue(sender);
        String late = tickets.issue(sender);

        now.set(PushTickets.LIFETIME.toNanos());
        assertThat(tickets.redeem(early, sender)).isTrue();
        now.incrementAndGet();
        assertThat(tickets.redeem(late, sender)).isFalse();
    }

    @Test
    void unusedTicketsAreLimitedUntilTheyExpire() {
        for (int i = 0; i < PushTickets.MAX_UNUSED; i++) {
            tickets.issue(sender);
        }
        assertThatThrownBy(() -> tickets.issue(sender)).hasMessageContaining("1024 push tickets are unused");

        now.set(PushTickets.LIFETIME.toNanos() + 1);
        assertThat(tickets.redeem(tickets.issue(sender), sender)).isTrue();
    }
}
