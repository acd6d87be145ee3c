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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.RemoteAccess;

class InviteEndpointTest {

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

    @Test
    void openRemoteAccessGivesItsUrlAndAuthority() {
        openRemoteAccess(Optional.of(AUTHORITY));

        Map<?, ?> invitation = inviteAda();

        assertThat(invitation.get("fingerprint")).isEqualTo(AUTHORITY_KEY);
        assertThat(invitation.get("hint").toString())
                .contains("login --fingerprint " + AUTHORITY_KEY + " 'https://192.0.2.7:9494'");
        assertThat(peer.authenticate(invitation.get("token").toString()).user()).isEqualTo("ada");
        assertThat(inviteAda("address=a.example.org").get("url")).isEqualTo("https://a.example.org:9494");
        assertThat(inviteAda("address=a.example.org:9494").get("url")).isEqualTo("https://a.example.org:9494");
    }

    @Test
    void aCertificateFromElsewhereNeedsNoFingerprint() {
        openRemoteAccess(Optional.empty());

        assertThat(inviteAda().get("hint").toString()).contains("ipfs-cluster-ctl login 'https://192.0.2.7:9494'");
    }

    @Test
    void anAddressThatRemoteAccessDoesNotServeChangesNothing() {
        openRemoteAccess(Optional.of(AUTHORITY));

        for (String address : List.of("b.example.org", "a.example.org:9495", "a.example.org/path")) {
            assertThatThrownBy(() -> inviteAda("address=" + address))
                    .hasMessageContainingAll("not at " + address, "remote address");
        }
        assertThat(peer.export()).isEmpty();
    }

    @Test
    void withoutTlsForOtherMachinesTheErrorNamesRemoteOpenAndNothingChanges() {
        for (String url : List.of("", "https://127.0.0.1:9094", "http://192.0.2.7:9094")) {
            listenAt(url);
            assertThatThrownBy(() -> inviteAda("address=192.0.2.7")).hasMessageContaining("run \"remote open\"");
        }
        assertThat(peer.export()).isEmpty();
    }

    @Test
    void aListenerWithTlsServesWhileRemoteAccessIsClosed() {
        listenAt("https://a.example.org");

        assertThat(inviteAda("address=a.example.org:443").get("hint").toString())
                .contains("ipfs-cluster-ctl login 'https://a.example.org'");
    }

    private void listenAt(String url) {
        peer.services.put(ApiUrls.class, (ApiUrls) (api, from) -> new ApiUrls.Location(url, ""));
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
}
