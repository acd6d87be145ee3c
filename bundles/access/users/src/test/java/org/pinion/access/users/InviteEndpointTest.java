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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.LocalAddresses;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.OwnAuthority;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.toolkit.internal.RemoteAccess;

@Tag("slow")
class InviteEndpointTest {
    private static final String IPV4 = "/ip4/0.0.0.0/tcp/9443";
    private static final String LISTEN = LocalAddresses.hasIpv6() ? IPV4 + ",/ip6/::/tcp/9443" : IPV4;

    private static final String AUTHORITY = """
            -----BEGIN CERTIFICATE-----
            MIIBbTCCAROgAwIBAgIUJRYiVrI5M/M3bgPnpMXX3QcYDhswCgYIKoZIzj0EAwIw
            DDEKMAgGA1UEAwwBYTAeFw0yNzAxMDUxMDU3MjhaFw0yNzAxMDYxMDU3MjhaMAwx
            CjAIBgNVBAMMAWEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAASqx2s7f6qbWBPO
            JlRr40tuqyL+9A7Fk81r2KxCFuZbtLzqM+uTIEBm13XlmXWs+A5OSsBncFuKZk0M
            12CIvbJxo1MwUTAdBgNVHQ4EFgQUA/SmoSRq4vw7Dz1qKGE0QQLbJvswHwYDVR0j
            BBgwFoAUA/SmoSRq4vw7Dz1qKGE0QQLbJvswDwYDVR0TAQH/BAUwAwEB/zAKBggq
            hkjOPQQDAgNIADBFAiEA0VbxNmKGIt3zvhtX8h5wrZeyWgaSvs2MI3g1WvuqxQsC
            IGDH8KYq/31spM1i+hx5WMGP0NlMX/CqJcXPoSO68M6h
            -----END CERTIFICATE-----
            """;

    /** From {@code openssl x509 -pubkey -noout | openssl pkey -pubin -outform der | sha256sum}. */
    private static final String AUTHORITY_KEY = "a6f08679d4ddb1d30cd4d58f7fcab4fce5b5a2729d0e8e5f5894a1890d2e7b79";

    private final UsersPeer peer = new UsersPeer();
    private final Map<String, String> lastValues = new HashMap<>();

    /** What happens before an operation on the configuration, by the operation and its value. */
    private final Map<String, Step> steps = new HashMap<>();

    private interface Step {
        void run() throws IOException;
    }

    @BeforeEach
    void provideAServer(@TempDir Path folder) throws Exception {
        Path certificate = HttpSettings.Tls.selfSigned(folder).certificate();
        Files.createDirectories(certificate.getParent());
        Files.copy(OwnAuthority.in(folder).file(), certificate);
        peer.services.put(PeerFolder.class, new TestFolder(folder));
        peer.services.put(LiveConfig.class, (LiveConfig) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LiveConfig.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "set", "save" -> configure(method.getName(), (String) arguments[1]);
                    default -> method.invoke(this, arguments);
                }));
    }

    private String configure(String operation, String value) throws IOException {
        if (operation.equals("save") && Thread.currentThread().isInterrupted()) {
            throw new ClosedByInterruptException();
        }
        Step step = steps.get(operation + " " + value);
        if (step != null) {
            step.run();
        }
        lastValues.put(operation, value);
        if (operation.equals("set") && value.equals(LISTEN)) {
            HttpListening state = new HttpListening("restapi.remote", List.of(Multiaddr.parse(IPV4)), Optional.empty());
            peer.services.add(HttpListening.class, () -> state, Map.of("pinion.api", state.api()));
        }
        return "";
    }

    @Test
    void aFailedInvitationClosesThePortThatItHasOpened() {
        peer.records.setUnavailable("no quorum");

        assertThatThrownBy(() -> invite("ada")).hasMessageContaining("no quorum");
        assertThat(lastValues).isEqualTo(Map.of("set", "null", "save", "null"));
    }

    @Test
    void aFailedInvitationLeavesThePortOpenForEarlierGuests() {
        String token = invite("ada");
        peer.records.setUnavailable("no quorum");

        assertThatThrownBy(() -> invite("bob")).hasMessageContaining("no quorum");
        assertThat(lastValues).isEqualTo(Map.of("set", LISTEN, "save", LISTEN));
        assertThat(peer.authenticate(token).user()).isEqualTo("ada");
    }

    @Test
    void aFullDiskLeavesNeitherAPortNorAToken() {
        steps.put("save " + LISTEN, () -> {
            throw new IOException("No space left on device");
        });

        assertThatThrownBy(() -> invite("ada")).hasMessageContaining("No space left");
        assertThat(lastValues).isEqualTo(Map.of("set", "null"));
        assertThat(peer.export()).isEmpty();
    }

    @Test
    void anInterruptedInvitationDoesNotReopenItsPortAtTheNextStart() {
        steps.put("save " + LISTEN, () -> Thread.currentThread().interrupt());
        peer.records.setUnavailable("no quorum");

        Throwable failure = catchThrowable(() -> invite("ada"));

        assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
        assertThat(failure).isNotNull();
        assertThat(lastValues).isEqualTo(Map.of("set", "null", "save", "null"));
    }

    @Test
    void aPortThatCannotBeClosedIsReportedAndDoesNotReopenAtTheNextStart() {
        steps.put("set null", () -> {
            throw new IllegalStateException("the configuration is stopping");
        });
        peer.records.setUnavailable("no quorum");

        assertThatThrownBy(() -> invite("ada"))
                .hasMessageContainingAll("no quorum", "remote_listen_multiaddress", "is stopping");
        assertThat(lastValues).containsEntry("save", "null");
    }

    @Test
    void aPortThatStaysInTheFileIsClosedAndReported() {
        steps.put("save null", () -> {
            throw new IOException("No space left on device");
        });
        peer.records.setUnavailable("no quorum");

        assertThatThrownBy(() -> invite("ada"))
                .hasMessageContainingAll("no quorum", "remote_listen_multiaddress", "No space left");
        assertThat(lastValues).containsEntry("set", "null");
    }

    @Test
    void openRemoteAccessGivesItsUrlAndAuthorityAndOpensNoOtherPort() {
        openRemoteAccess(Optional.of(AUTHORITY));

        Map<?, ?> invitation = inviteAda();

        assertThat(invitation.get("fingerprint")).isEqualTo(AUTHORITY_KEY);
        assertThat(invitation.get("hint").toString())
                .contains("login --fingerprint " + AUTHORITY_KEY + " 'https://192.0.2.7:9494'");
        assertThat(peer.authenticate(invitation.get("token").toString()).user()).isEqualTo("ada");
        assertThat(inviteAda("address=a.example.org").get("url")).isEqualTo("https://a.example.org:9494");
        assertThat(lastValues).isEmpty();
    }

    @Test
    void aCertificateFromElsewhereNeedsNoFingerprint() {
        openRemoteAccess(Optional.empty());

        assertThat(inviteAda().get("hint").toString()).contains("ipfs-cluster-ctl login 'https://192.0.2.7:9494'");
    }

    @Test
    void anAddressThatRemoteAccessDoesNotServeChangesNothing() {
        openRemoteAccess(Optional.of(AUTHORITY));

        for (String address : List.of("b.example.org", "a.example.org:9443")) {
            assertThatThrownBy(() -> inviteAda("address=" + address))
                    .hasMessageContainingAll("not at " + address, "remote address");
        }
        assertThat(lastValues).isEmpty();
        assertThat(peer.export()).isEmpty();
    }

    @Test
    void closedRemoteAccessNeedsAnAddressAndIsMentioned() {
        assertThatThrownBy(() -> inviteAda()).hasMessageContainingAll("remote open", "--address");
        assertThat(peer.export()).isEmpty();

        assertThat(inviteAda("address=192.0.2.7").get("hint").toString())
                .contains("'https://192.0.2.7:9443'", "\"remote open\"");
    }

    private void openRemoteAccess(Optional<String> authority) {
        peer.services.put(RemoteAccess.class, new RemoteAccess() {
            @Override
            public Optional<String> url(String api, String preferredHost) {
                return Optional.of(
                        "https://" + (preferredHost.equals("a.example.org") ? preferredHost : "192.0.2.7") + ":9494");
            }

            @Override
            public Optional<String> authority() {
                return authority;
            }
        });
    }

    private Map<?, ?> inviteAda(String... more) {
        List<String> parameters = new ArrayList<>(List.of("name=ada", "role=admin"));
        parameters.addAll(List.of(more));
        return peer.call(UsersPeer.SHELL, "UserInvite", parameters.toArray(String[]::new))
                .get(0);
    }

    private String invite(String user) {
        return peer.column("token", UsersPeer.SHELL, "UserInvite", "name=" + user, "role=admin", "address=192.0.2.7")
                .get(0);
    }
}
