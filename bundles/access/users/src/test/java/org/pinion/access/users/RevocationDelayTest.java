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
package org.pinion.access.users;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;

/**
 * The manual promises that a revocation reaches connected peers within two seconds. On a simulated clock, a peer gets one of them to
 * refuse the token. The other is for ending its running requests, which {@code CredentialWatchTest} of the API server checks.
 */
final class RevocationDelayTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final Duration LATENCY = Duration.ofMillis(200);

    private final UsersPeer revoking = new UsersPeer();
    private final List<UsersPeer> others = List.of(new UsersPeer(), new UsersPeer());
    private final Map<PeerId, UsersPeer> connected = new HashMap<>();
    private final String token;

    RevocationDelayTest() {
        revoking.addUser("alice");
        token = revoking.createToken("alice", "own", "laptop");
        for (UsersPeer other : others) {
            other.receive(revoking.export());
            // From now on the peer answers from its cache.
            other.authenticate(token);
        }
        revoking.services.put(PeerNames.class, new Members());
        revoking.services.put(PeerQueries.class, new Network());
    }

    @ParameterizedTest
    @CsvSource({"TokenRevoke, laptop", "UserRemove, alice"})
    void connectedPeersRefuseTheTokenInTimeHoweverLongTheRecordTakes(String endpoint, String name) {
        others.forEach(other -> connected.put(PeerId.of(PrivateKey.generate(KeyType.ED25519)), other));

        revoking.call(UsersPeer.SHELL, endpoint, "name=" + name);

        assertAllRefuseInTime();
    }

    @ParameterizedTest
    @CsvSource({"TokenRevoke, laptop", "UserRemove, alice"})
    void aPeerThatMissedTheNoticeRefusesTheTokenInTimeOnceItHasTheRecord(String endpoint, String name) {
        revoking.call(UsersPeer.SHELL, endpoint, "name=" + name);

        // Only the new record arrives, because that of a token would empty the cache as well.
        for (UsersPeer other : others) {
            other.receive(revoking.export().stream()
                    .filter(record -> !record.table().equals("tokens"))
                    .toList());
        }

        assertAllRefuseInTime();
    }

    private void assertAllRefuseInTime() {
        revoking.time.advance(LIMIT);
        for (UsersPeer other : others) {
            other.time.advance(LIMIT.minus(LATENCY));
            assertThatThrownBy(() -> other.authenticate(token)).hasMessageContaining("has been revoked");
        }
    }

    /** Delivers each query after {@link #LATENCY}. No response ever returns, so a sender must not wait for one. */
    private final class Network implements PeerQueries {
        private final Lane wire = revoking.time.lane("network", 100);

        @Override
        public CompletableFuture<Map<String, Object>> call(
                PeerId peer, String name, Map<String, ?> request, Duration timeout) {
            UsersPeer receiver = Objects.requireNonNull(connected.get(peer));
            wire.schedule(
                    LATENCY,
                    () -> new Parts(receiver.services.context())
                            .all(QueryHandler.class, () -> {}).stream()
                                    .filter(handler -> handler.name().equals(name))
                                    .forEach(handler -> handler.answer(peer, new HashMap<>(request))
                                            .close()));
            return new CompletableFuture<>();
        }

        @Override
        public Cursor<Map<String, Object>> stream(
                PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
            throw new UnsupportedOperationException(name);
        }
    }

    private final class Members implements PeerNames {
        @Override
        public List<PeerId> members() {
            return List.copyOf(connected.keySet());
        }

        @Override
        public List<Member> live() {
            return members().stream()
                    .map(peer -> new Member(peer, true, true, false, true))
                    .toList();
        }

        @Override
        public boolean isAlive(PeerId peer) {
            return connected.containsKey(peer);
        }

        @Override
        public String name(PeerId peer) {
            return peer.toString();
        }

        @Override
        public PeerId resolve(String idOrName) {
            return PeerId.parse(idOrName);
        }
    }
}
