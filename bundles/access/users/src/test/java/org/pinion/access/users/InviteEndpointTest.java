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

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.OwnAuthority;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.config.LiveConfig;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.http.HttpListening;
import org.pinion.spi.http.HttpSettings;

class InviteEndpointTest {
    private static final String LISTEN = "/ip4/0.0.0.0/tcp/9443";

    private final UsersPeer peer = new UsersPeer();
    private final Map<String, String> lastValues = new HashMap<>();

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

    private String configure(String operation, String value) {
        lastValues.put(operation, value);
        if (operation.equals("set") && value.equals(LISTEN)) {
            HttpListening state =
                    new HttpListening("restapi.remote", List.of(Multiaddr.parse(value)), Optional.empty());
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

    private String invite(String user) {
        return peer.column("token", UsersPeer.SHELL, "UserInvite", "name=" + user, "role=admin", "address=192.0.2.7")
                .get(0);
    }
}
