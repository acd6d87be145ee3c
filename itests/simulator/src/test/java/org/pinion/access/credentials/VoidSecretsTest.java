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

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.api.s3.SimulatedKeys;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.TrustTables;

/** The access keys and links whose secrets the machine of a removed peer could read. */
@Tag("slow")
class VoidSecretsTest {
    private static final List<Kind> SEALED = List.of(Kind.ACCESS_KEY, Kind.LINK);

    @AutoClose
    private CredentialCluster peers;

    private SimulatedClient operator;
    private String leaving;

    private void start(Mode mode, int members) {
        peers = new CredentialCluster(mode, members);
        operator = peers.peer(0).operator();
        leaving = peers.peer(2).id.toString();
    }

    private List<Kind.Issued> issue() {
        List<Kind.Issued> issued =
                SEALED.stream().map(kind -> kind.issue(peers.peer(0))).toList();
        peers.pause();
        return issued;
    }

    private List<String> use(List<Kind.Issued> issued) {
        return SEALED.stream()
                .map(kind -> kind.use(peers.peer(1), issued.get(SEALED.indexOf(kind))))
                .toList();
    }

    private String remove() {
        String notice = operator.forceRemoval(leaving).notice();
        peers.pause();
        return notice;
    }

    private List<Kind.Issued> renew(SimulatedClient client, List<Kind.Issued> issued) {
        String secret = client.column(
                        "secret", "AccessKeyRenew", "id=" + issued.get(0).id())
                .get(0);
        assertThat(SimulatedKeys.secret(peers.peer(1), issued.get(0).id())).isEqualTo(secret);
        String path =
                client.column("path", "ShareRenew", "id=" + issued.get(1).id()).get(0);
        peers.pause();
        return List.of(issued.get(0), new Kind.Issued(issued.get(1).id(), path.split("/", -1)[2]));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theyStopWorkingUntilTheyAreRenewedAndARepetitionVoidsNoLaterOnes(Mode mode) {
        start(mode, 3);
        List<Kind.Issued> known = issue();
        String key = known.get(0).id();
        String secret = SimulatedKeys.secret(peers.peer(1), key);
        Caller running = SimulatedKeys.authenticate(peers.peer(1), key);

        String notice = remove();

        assertThat(use(known)).allMatch(result -> result.startsWith("refused") && result.contains("void"));
        assertThat(notice).contains("access-keys renew", "share renew");
        assertThat(operator.column("note", "AccessKeyList")).containsExactly("needs \"access-keys renew\"");
        assertThat(operator.column("note", "ShareList")).containsExactly("needs \"share renew\"");

        List<Kind.Issued> renewed = renew(operator, known);
        List<Kind.Issued> later = issue();
        assertThat(remove()).doesNotContain("renew");

        assertThat(use(renewed)).containsOnly("served");
        assertThat(use(later)).containsOnly("served");
        assertThat(use(known).get(1)).startsWith("refused");
        assertThat(SimulatedKeys.secret(peers.peer(1), key)).isNotEqualTo(secret);
        assertThat(SimulatedKeys.authenticate(peers.peer(1), key).user()).isEqualTo("ada");
        assertThat(SimulatedKeys.isStillValid(peers.peer(1), running)).isFalse();
        assertThatThrownBy(() -> operator.call("AccessKeyRenew", "id=" + key)).hasMessageContaining("is not void");
    }

    @Test
    void anOfflineMemberDoesNotDelayThatAndRowsFromABackupStayVoid() {
        start(Mode.CRDT, 4);
        List<Kind.Issued> known = issue();
        ClusterRecords records = peers.peer(0).get(ClusterRecords.class);
        byte[] saved = records.get("access-keys", known.get(0).id()).orElseThrow();
        peers.peer(3).kill();
        peers.pause();

        assertThat(remove()).contains("Not replaced: the recovery secret");
        assertThat(use(known)).allMatch(result -> result.startsWith("refused"));

        renew(operator, known);
        SimulatedCluster.await(records.put("access-keys", known.get(0).id(), saved));
        peers.pause();
        assertThat(use(known)).allMatch(result -> result.startsWith("refused"));
    }

    @Test
    void keptSecretsWorkUntilAForcedRemovalVoidsThoseFromBeforeTheFirst() {
        start(Mode.CRDT, 3);
        List<Kind.Issued> known = issue();
        operator.removeKeepingSecrets(leaving, true);
        List<Kind.Issued> later = issue();
        assertThat(use(known)).containsOnly("served");

        remove();

        assertThat(use(known)).allMatch(result -> result.startsWith("refused"));
        assertThat(use(later)).containsOnly("served");
    }

    @Test
    void aPeerThatWasTrustedAgainKnowsTheLaterSecretsToo() {
        start(Mode.CRDT, 3);
        remove();
        new TrustTables(peers.peer(0).process().parts).liftRemovals(peers.peer(2).id);
        List<Kind.Issued> known = issue();

        remove();

        assertThat(use(known)).allMatch(result -> result.startsWith("refused"));
    }

    @Test
    void onlyTheirUserRenewsThemAndTheyThenEndWithThatToken() {
        start(Mode.CRDT, 3);
        List<Kind.Issued> known = issue();
        remove();
        operator.call("UserAdd", "name=bob");
        SimulatedClient bob = withToken("bob");
        assertThatThrownBy(() -> bob.call("AccessKeyRenew", "id=" + known.get(0).id()))
                .hasMessageContaining("there is no access key");
        assertThatThrownBy(() -> bob.call("ShareRenew", "id=" + known.get(1).id()))
                .hasMessageContaining("you have no link");

        List<Kind.Issued> renewed = renew(withToken("ada"), known);
        assertThat(use(renewed)).containsOnly("served");
        operator.call("TokenRevoke", "name=of-ada");
        peers.pause();

        assertThat(use(renewed)).allMatch(result -> result.startsWith("refused"));
    }

    private SimulatedClient withToken(String user) {
        String token = operator.column("token", "TokenCreate", "user=" + user, "role=own", "name=of-" + user)
                .get(0);
        return peers.peer(0).as(Kind.TOKEN.authenticate(peers.peer(0), new Kind.Issued("", token)));
    }
}
