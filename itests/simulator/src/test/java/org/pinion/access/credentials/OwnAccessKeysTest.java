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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.api.s3.SimulatedKeys;
import org.pinion.buckets.api.Buckets;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.http.Exchange;
import org.pinion.toolkit.internal.SelfService;

/** Users who are not administrators manage their own access keys, within the rights and the life of their token. */
@Tag("slow")
class OwnAccessKeysTest {
    private static final Exchange.Request REQUEST =
            new Exchange.Request("GET", "/", Map.of(), Map.of(), Map.of(), "/", "127.0.0.1");

    @AutoClose
    private final CredentialCluster peers = new CredentialCluster(SimulatedCluster.Mode.CRDT, 2);

    private final SimulatedClient operator = peers.peer(0).operator();

    private Caller token(String user, String role, String name, String... more) {
        String[] parameters = Stream.concat(Stream.of("user=" + user, "role=" + role, "name=" + name), Stream.of(more))
                .toArray(String[]::new);
        return authenticate(operator.call("TokenCreate", parameters));
    }

    private Caller authenticate(Object created) {
        return peers.peer(0)
                .get(Authenticator.class)
                .authenticate((String) ((Map<?, ?>) created).get("token"), REQUEST)
                .orElseThrow();
    }

    private SimulatedClient as(Caller caller) {
        return peers.peer(0).as(caller);
    }

    private static String create(SimulatedClient client, String... parameters) {
        return (String) ((Map<?, ?>) client.call("AccessKeyCreate", parameters)).get("id");
    }

    private String use(String key) {
        return Kind.ACCESS_KEY.use(peers.peer(1), new Kind.Issued(key, key));
    }

    @Test
    void aKeyHasAtMostTheRoleOfItsTokenAndOnlyItsUser() {
        operator.call("UserAdd", "name=bob");
        SimulatedClient adding = as(token("ada", "add", "ci"));

        assertThatThrownBy(() -> create(adding, "role=own")).hasMessageContaining("your token has the role add");
        assertThatThrownBy(() -> create(adding, "role=add", "user=bob")).hasMessageContaining("only administrators");
        SimulatedClient managing = as(token("ada", "manage", "desk"));
        assertThatThrownBy(() -> create(managing, "role=read", "user=bob")).hasMessageContaining("only administrators");

        Caller key = SimulatedKeys.authenticate(peers.peer(1), create(adding, "role=add"));
        assertThat(key.user()).isEqualTo("ada");
        assertThat(key.role()).isEqualTo(Role.ADD);
    }

    private String limitOf(String key) {
        return SimulatedKeys.authenticate(peers.peer(0), key).attributes().get(Buckets.ONLY);
    }

    @Test
    void thePrefixOfAKeyIsAFolderUnlessAnAsteriskFollowsIt() {
        Map.of("laptop", "laptop/", "laptop/", "laptop/", "laptop/*", "laptop/", "laptop*", "laptop")
                .forEach((typed, keys) -> assertThat(limitOf(create(operator, "bucket=photos", "prefix=" + typed)))
                        .isEqualTo("photos/" + keys));
        assertThat(operator.column("buckets", "AccessKeyList")).containsOnly("[photos/laptop/]", "[photos/laptop*]");
        assertThatThrownBy(() -> create(operator, "bucket=photos", "prefix=*")).hasMessageContaining("--prefix");

        assertThat(limitOf(SimulatedKeys.storeUpgraded(peers.peer(0), "photos/laptop", "dumps/db-", "music")))
                .isEqualTo("photos/laptop/,dumps/db-,music");
    }

    @Test
    void aKeyEndsWithTheRevocationOfItsTokenAndTheOperatorsKeyDoesNot() {
        String own = create(as(token("ada", "own", "laptop")));
        String given = create(operator, "user=ada");
        Caller running = SimulatedKeys.authenticate(peers.peer(1), own);

        operator.call("TokenRevoke", "name=laptop");
        peers.pause();

        assertThat(use(own)).startsWith("refused");
        assertThat(SimulatedKeys.isStillValid(peers.peer(1), running)).isFalse();
        assertThat(use(given)).isEqualTo("served");
        assertThat(operator.column("id", "AccessKeyList")).containsExactly(given);
    }

    @Test
    void aKeyExpiresWithItsToken() {
        String key = create(as(token("ada", "own", "visit", "expire-in=2m")));
        assertThat(use(key)).isEqualTo("served");

        peers.cluster.run(Duration.ofMinutes(3));

        assertThat(use(key)).startsWith("refused").contains("expired");
        assertThat(operator.column("id", "AccessKeyList")).isEmpty();
    }

    @Test
    void aDerivedTokenSeesOnlyItsOwnKeysWhichEndWithItsParent() {
        peers.peer(0).process().services.put(SelfService.class, new SelfService(true, false, 0));
        SimulatedClient parent = as(token("ada", "own", "laptop"));
        SimulatedClient derived = as(authenticate(parent.call("TokenCreate", "role=own", "name=ci")));
        String parents = create(parent);
        String key = create(derived);

        assertThat(derived.column("id", "AccessKeyList")).containsExactly(key);
        assertThatThrownBy(() -> derived.call("AccessKeyRemove", "id=" + parents))
                .hasMessageContaining("there is no access key");

        operator.call("TokenRevoke", "name=laptop");
        peers.pause();
        assertThat(use(key)).startsWith("refused");
    }

    @Test
    void aUserSeesAndRevokesOnlyOwnKeysThatPermitNoMoreThanTheToken() {
        operator.call("UserAdd", "name=bob");
        String bobs = create(operator, "user=bob");
        String operators = create(operator);
        String managing = create(operator, "user=ada", "role=manage");
        String adding = create(operator, "user=ada", "role=add");
        SimulatedClient owner = as(token("ada", "own", "laptop"));
        SimulatedClient backup = as(token("ada", "add", "backup"));

        assertThat(owner.column("id", "AccessKeyList")).containsExactly(adding);
        for (String hidden : List.of(bobs, operators, managing)) {
            assertThatThrownBy(() -> owner.call("AccessKeyRemove", "id=" + hidden))
                    .hasMessageContaining("there is no access key");
        }
        assertThatThrownBy(() -> backup.call("AccessKeyRemove", "id=" + adding))
                .hasMessageContaining("only the keys that it has created");
        backup.call("AccessKeyRemove", "id=" + create(backup, "role=add"));
        owner.call("AccessKeyRemove", "id=" + adding);

        assertThat(operator.column("id", "AccessKeyList")).containsExactlyInAnyOrder(bobs, operators, managing);
    }

    @Test
    void seeingAllPinsOrManagingThemGivesNoAccessToTheKeysOfOthers() {
        operator.call("UserAdd", "name=bob");
        List<String> others = List.of(create(operator, "user=bob", "role=read"), create(operator, "role=read"));

        for (Caller caller :
                List.of(token("ada", "read", "monitor", "all-pins=true"), token("ada", "manage", "desk"))) {
            assertThat(as(caller).column("id", "AccessKeyList")).isEmpty();
            others.forEach(key -> assertThatThrownBy(() -> as(caller).call("AccessKeyRemove", "id=" + key))
                    .hasMessageContaining("there is no access key"));
        }
    }

    @Test
    void aCredentialThatIsLimitedToABucketManagesNoKeys() {
        String key = create(operator, "user=ada");
        Caller token = token("ada", "own", "laptop");
        Map<String, String> attributes = new HashMap<>(token.attributes());
        attributes.put(Buckets.ONLY, "photos");
        SimulatedClient limited = as(new Caller(Caller.Kind.USER, "ada", Role.OWN, "plugin", attributes));

        assertThat(limited.column("id", "AccessKeyList")).isEmpty();
        assertThatThrownBy(() -> limited.call("AccessKeyRemove", "id=" + key))
                .hasMessageContaining("there is no access key");
        assertThatThrownBy(() -> create(limited)).hasMessageContaining("only a token of this cluster");
    }

    @Test
    void aNewKeySaysWithWhichTokenItEnds() {
        Map<?, ?> own = (Map<?, ?>) as(token("ada", "own", "laptop")).call("AccessKeyCreate");
        Map<?, ?> given = (Map<?, ?>) operator.call("AccessKeyCreate", "user=ada");

        assertThat(own.get("hint")).asString().contains("ends with the token laptop of ada");
        assertThat(given.get("hint")).isNull();
    }

    @Test
    void aCredentialWhoseEndTheClusterCannotSeeCreatesNoKey() {
        assertThatThrownBy(() -> create(as(Caller.user("ada", Role.OWN, "issuer example"))))
                .hasMessageContaining("only a token of this cluster");
    }

    @Test
    void oneUserCannotTakeAllKeysOfTheCluster() {
        SimulatedClient ada = as(token("ada", "own", "laptop"));
        IntStream.range(0, 100).forEach(number -> create(ada));

        assertThatThrownBy(() -> create(ada)).hasMessageContaining("you have 100 access keys");
    }
}
