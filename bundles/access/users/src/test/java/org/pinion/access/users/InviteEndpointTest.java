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
import org.pinion.spi.config.LiveConfig;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.http.HttpListening;
import org.pinion.spi.http.HttpSettings;

@Tag("slow")
class InviteEndpointTest {
    private static final String IPV4 = "/ip4/0.0.0.0/tcp/9443";
    private static final String LISTEN = LocalAddresses.hasIpv6() ? IPV4 + ",/ip6/::/tcp/9443" : IPV4;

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

    private String invite(String user) {
        return peer.column("token", UsersPeer.SHELL, "UserInvite", "name=" + user, "role=admin", "address=192.0.2.7")
                .get(0);
    }
}
