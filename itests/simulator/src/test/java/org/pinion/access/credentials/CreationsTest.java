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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.http.Exchange;

/** Whatever a credential has created ends with it, through any number of tokens. */
class CreationsTest {
    private static final Exchange.Request REQUEST =
            new Exchange.Request("GET", "/", Map.of(), Map.of(), Map.of(), "/", "127.0.0.1");

    @AutoClose
    private CredentialCluster peers;

    private SimulatedClient operator;
    private SimulatedClient first;
    private SimulatedClient second;
    private final Map<Kind.Issued, Kind> created = new LinkedHashMap<>();

    private static Map<?, ?> make(SimulatedClient client, String endpoint, String... parameters) {
        return (Map<?, ?>) client.call(endpoint, parameters);
    }

    private static String message(SimulatedClient client, String endpoint, String... parameters) {
        return (String) make(client, endpoint, parameters).get("message");
    }

    private SimulatedClient signIn(Map<?, ?> token) {
        SimulatedPeer peer = peers.peer(0);
        return peer.as(peer.get(Authenticator.class)
                .authenticate((String) token.get("token"), REQUEST)
                .orElseThrow());
    }

    /** The operator creates the token of root, which creates that of deputy, which creates one credential of each kind. */
    private void start(SimulatedCluster.Mode mode, String lifetime) {
        peers = new CredentialCluster(mode, 3);
        operator = peers.peer(0).operator();
        operator.call("UserAdd", "name=root");
        operator.call("UserAdd", "name=deputy");
        first = signIn(make(operator, "TokenCreate", "user=root", "role=admin", "name=first", "expire-in=" + lifetime));
        second = signIn(make(first, "TokenCreate", "user=deputy", "role=admin", "name=second"));
        createOneOfEach(second);
    }

    private void createOneOfEach(SimulatedClient client) {
        created.clear();
        Map<?, ?> token = make(
                client,
                "TokenCreate",
                "user=ada",
                "role=own",
                "name=t" + peers.cluster.now().toEpochMilli(),
                "expire-in=9000h");
        created.put(new Kind.Issued("", (String) token.get("token")), Kind.TOKEN);
        String key = (String) make(client, "AccessKeyCreate", "user=ada").get("id");
        created.put(new Kind.Issued(key, key), Kind.ACCESS_KEY);
        String path = (String) make(client, "ShareCreate", "path=" + CredentialCluster.REPORT, "expire-in=7d")
                .get("path");
        created.put(new Kind.Issued("", path.split("/", -1)[2]), Kind.LINK);
        assertAll("served");
    }

    private void assertAll(String outcome) {
        peers.pause();
        created.forEach((issued, kind) ->
                assertThat(kind.use(peers.peer(1), issued)).as("%s", kind).startsWith(outcome));
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    @Tag("slow")
    void aRevocationEndsAndNamesThemAndLeavesTheOperatorsCreations(SimulatedCluster.Mode mode) {
        start(mode, "9999h");
        Kind.Issued operators = Kind.TOKEN.issue(peers.peer(0));

        assertThatThrownBy(() -> operator.call("TokenRevoke", "name=first", "ask=true"))
                .hasMessageContainingAll("token second of deputy", "--keep-created");
        assertAll("served");
        assertThat(message(operator, "TokenRevoke", "name=first"))
                .contains("token second of deputy", " of ada\n", "access key PK", "share link ");

        assertAll("refused");
        assertThat(Kind.TOKEN.use(peers.peer(1), operators)).isEqualTo("served");
    }

    @Test
    @Tag("slow")
    void theyExpireWithTheFirstToken() {
        start(SimulatedCluster.Mode.CRDT, "2m");

        peers.cluster.run(Duration.ofMinutes(3));

        assertAll("refused");
    }

    @Test
    void theyEndWithAUserWhoseTokenHasCreatedTheirCreator() {
        start(SimulatedCluster.Mode.CRDT, "9999h");

        assertThat(message(operator, "UserRemove", "name=root")).contains("token second of deputy", "access key PK");

        assertAll("refused");
    }

    @Test
    @Tag("slow")
    void theLastAdministratorIsNotLockedOutButCanRevokeOnlyTheCreator() {
        start(SimulatedCluster.Mode.CRDT, "9999h");

        assertThatThrownBy(() -> second.call("TokenRevoke", "name=first"))
                .hasMessageContainingAll("last token with the role admin", "--keep-created");
        assertThatThrownBy(() -> second.call("UserRemove", "name=root"))
                .hasMessageContaining("last token with the role admin");
        assertThat(message(second, "TokenRevoke", "name=first", "keep-created=true"))
                .contains("stays valid", "token second of deputy");

        assertAll("served");
        assertThat(operator.column("name", "TokenList")).contains("second").doesNotContain("first");

        assertThat(message(operator, "TokenRevoke", "name=first"))
                .contains("already revoked", "token second of deputy");
        assertAll("refused");
    }

    @Test
    @Tag("slow")
    void whatASessionOfAnotherIssuerCreatesEndsWithItsUser() {
        start(SimulatedCluster.Mode.CRDT, "9999h");
        createOneOfEach(peers.peer(0).as(Caller.user("oidc:eve", Role.ADMIN, "oidc")));

        operator.call("UserAdd", "name=oidc:eve");
        operator.call("UserRemove", "name=oidc:eve");

        assertAll("refused");
    }
}
