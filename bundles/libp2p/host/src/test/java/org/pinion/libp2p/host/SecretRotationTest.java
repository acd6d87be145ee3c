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
package org.pinion.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkSecret;

/** Hosts that accept several network secrets. */
class SecretRotationTest {
    private static final NetworkSecret OLD = NetworkSecret.ofHex("11".repeat(32));
    private static final NetworkSecret NEW = NetworkSecret.ofHex("22".repeat(32));
    private static final NetworkSecret OTHER = NetworkSecret.ofHex("33".repeat(32));

    private final List<Host> hosts = new ArrayList<>();

    @AfterEach
    void close() {
        hosts.forEach(Host::close);
    }

    private Host open(@Nullable NetworkSecret secret, String transport) throws IOException {
        Host host = new NettyHostFactory()
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withSecret(secret)
                        .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0" + transport))));
        hosts.add(host);
        return host;
    }

    private static Connection connect(Host dialer, Host listener) throws Exception {
        return dialer.connect(listener.id(), listener.addresses())
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    private static void assertRefused(Host dialer, Host listener) {
        assertThatThrownBy(() -> connect(dialer, listener)).cause().isInstanceOf(NetworkException.class);
        assertThat(listener.connections())
                .noneMatch(connection -> connection.remotePeer().equals(dialer.id()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/ws"})
    void aListenerAnswersEachDialerUnderItsOwnSecret(String transport) throws Exception {
        Host listener = open(OLD, transport);
        listener.useSecrets(NEW, List.of(OLD));

        assertThat(connect(open(OLD, ""), listener).remotePeer()).isEqualTo(listener.id());
        assertThat(connect(open(NEW, ""), listener).remotePeer()).isEqualTo(listener.id());
        assertRefused(open(OTHER, ""), listener);
        assertRefused(open(null, ""), listener);
    }

    @Test
    void aHostDialsWithItsPrimarySecretAndRefusesARemovedOne() throws Exception {
        Host host = open(OLD, "");
        Connection earlier = connect(host, open(OLD, ""));
        host.useSecrets(NEW, List.of());

        assertThat(connect(host, open(NEW, "")).isOpen()).isTrue();
        assertRefused(open(OLD, ""), host);
        assertThat(earlier.isOpen()).isTrue();
    }

    @Test
    void guestsAreAdmittedDuringARotation() throws Exception {
        Host host = open(OLD, "");
        host.useSecrets(OLD, List.of(NEW));
        host.guests().orElseThrow().admit(OTHER, "/test/guests", stream -> stream.close());

        Connection visit = open(null, "")
                .guests()
                .orElseThrow()
                .visit(host.id(), host.addresses(), OTHER)
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);

        assertThat(visit.remotePeer()).isEqualTo(host.id());
        assertThat(host.connections()).isEmpty();
    }

    @Test
    void aHostOfThePublicNetworkCannotGetASecret() throws Exception {
        Host host = open(null, "");
        assertThatThrownBy(() -> host.useSecrets(NEW, List.of())).isInstanceOf(UnsupportedOperationException.class);
    }
}
