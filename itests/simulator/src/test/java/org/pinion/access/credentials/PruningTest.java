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
package org.pinion.access.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.access.credentials.Kind.Issued;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.state.SimulatedImport;

/** Expired credentials leave nothing behind, and nothing that could become valid again. */
class PruningTest {
    @AutoClose
    private final CredentialCluster peers = new CredentialCluster(SimulatedCluster.Mode.CRDT, 1);

    private final SimulatedPeer peer = peers.peer(0);

    private void skipTo(Duration offset) {
        peer.clockOffset = offset;
        peers.cluster.run(Duration.ofMinutes(61));
    }

    @Test
    void aRestoreOfPrunedCredentialsRevivesNone() throws IOException {
        Issued ticket = Kind.THIRD_PARTY.issue(peer);
        Issued key = Kind.ACCESS_KEY.issue(peer);
        String backup = SimulatedImport.export(peer);
        Kind.THIRD_PARTY.revoke(peer, ticket);
        Kind.ACCESS_KEY.revoke(peer, key);

        skipTo(Duration.ofDays(9));
        assertThat(peers.keys("tickets")).isEmpty();
        assertThat(peers.keys("ticket-revocations")).isEmpty();
        assertThat(peers.keys("access-keys")).isEmpty();
        SimulatedImport.restore(peer, backup, false);

        assertThat(Kind.THIRD_PARTY.use(peer, ticket)).startsWith("refused");
        assertThat(Kind.ACCESS_KEY.use(peer, key)).startsWith("refused");
        peers.pause();
        assertThat(peers.keys("tickets")).isEmpty();
    }

    @Test
    void expiredTokensGoWithTheirLastUseExceptTheOneThatKeepsAuthenticationOn() {
        Issued first = Kind.TOKEN.issue(peer);
        Kind.TOKEN.use(peer, first);
        peers.pause();
        Kind.TOKEN.revoke(peer, first);
        Issued last = Kind.TOKEN.issue(peer);
        peer.operator().call("UserRemove", "name=ada");
        assertThat(peers.keys("token-uses")).containsExactly(first.id());

        skipTo(Duration.ofDays(40));

        assertThat(peers.keys("tokens")).containsExactly(last.id());
        assertThat(peers.keys("token-uses")).isEmpty();
        assertThat(peers.keys("revocations")).containsExactly("user/ada/0");
    }

    @Test
    @Tag("slow")
    void noRowIsReadWhileNoneIsDue() {
        Kind.LINK.issue(peer);
        peers.pause();
        AtomicInteger read = new AtomicInteger();
        peer.onScannedRow = row -> {
            if (new String(row.key(), StandardCharsets.ISO_8859_1).contains("links")) {
                read.incrementAndGet();
            }
        };

        skipTo(Duration.ofDays(6));
        assertThat(read).hasValue(0);
        // The expiry ends the link's claim, and the row is due a day later.
        skipTo(Duration.ofDays(7));
        read.set(0);
        skipTo(Duration.ofDays(7).plusHours(20));
        assertThat(read).hasValue(0);
        assertThat(peers.keys("links")).hasSize(1);
        assertThat(read).hasValue(1);
    }
}
