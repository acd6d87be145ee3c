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
package org.pinion.access.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.access.credentials.RootResolver;
import org.pinion.access.users.UsersComponent;
import org.pinion.api.restapi.urls.ApiLocator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.state.SimulatedImport;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.ShareLinks;

/** When a share link works at the peers of a cluster, and what ends it for good. */
class LinkLifetimeTest {
    private static final Duration A_WHILE = Duration.ofSeconds(30);
    private static final Caller ADA = Caller.user("ada", Role.OWN, "token ada");
    private static final Caller BOB = Caller.user("bob", Role.OWN, "token bob");
    private static final Cid REPORT = Cid.parse("bafkqaatine");

    @AutoClose
    private SimulatedCluster cluster;

    private record Issued(String id, String secret) {}

    private void start(SimulatedCluster.Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1).start(peers);
        for (SimulatedPeer peer : cluster.peers) {
            TestServices services = peer.process().services;
            UsersComponent users =
                    new UsersComponent(services.context(), peer.process().executors());
            services.put(Users.class, users);
            services.add(EndpointProvider.class, () -> users, Map.of());
            services.put(ContentResolver.class, new RootResolver());
            services.put(ApiUrls.class, new ApiLocator(services.context()));
            var unused = new LinksComponent(services.context(), peer.process().executors());
        }
        cluster.run(A_WHILE);
        cluster.peer(0).operator().call("UserAdd", "name=ada");
        cluster.peer(0)
                .as(ADA)
                .pin(Pin.of(
                        REPORT, PinOptions.NONE.toBuilder().name("report.txt").build()));
        cluster.run(A_WHILE);
    }

    private Issued share(int peer, Caller caller, String lifetime) {
        Map<?, ?> link = (Map<?, ?>)
                cluster.peer(peer).as(caller).call("ShareCreate", "path=" + REPORT, "expire-in=" + lifetime);
        return new Issued((String) link.get("id"), ((String) link.get("path")).split("/", -1)[2]);
    }

    /** The label, or the status and the text of the refusal. */
    private String open(int peer, String secret) {
        try {
            return cluster.peer(peer).get(ShareLinks.class).verify(secret).label();
        } catch (ClusterException e) {
            return e.httpStatus() + " " + e.getMessage();
        }
    }

    private void assertEverywhere(Issued link, String beginning) {
        cluster.run(A_WHILE);
        assertThat(cluster.peers)
                .allSatisfy(peer -> assertThat(open(peer.index, link.secret())).startsWith(beginning));
    }

    private List<String> listed(Caller caller) {
        return cluster.peer(0).as(caller).column("id", "ShareList");
    }

    private List<ClusterRecord> rows(String table) {
        return SimulatedCluster.drain(cluster.peer(0).get(ClusterRecords.class).scan(table, ""));
    }

    private void write(String table, String key, String value) {
        SimulatedCluster.await(
                cluster.peer(0).get(ClusterRecords.class).put(table, key, value.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void aLinkWorksAtEveryPeerUntilItIsRevokedAndNoRestoreRevivesIt(SimulatedCluster.Mode mode) throws IOException {
        start(mode, 2);
        Issued link = share(0, ADA, "7d");
        assertEverywhere(link, "report.txt");
        String backup = SimulatedImport.export(cluster.peer(0));

        cluster.peer(1).as(ADA).call("ShareRemove", "id=" + link.id());
        assertEverywhere(link, "410 this link has been revoked");

        SimulatedImport.restore(cluster.peer(0), backup, false);
        assertEverywhere(link, "410 this link has been revoked");
        assertThat(listed(ADA)).isEmpty();
        assertThat(new String(
                        rows("table-policies").stream()
                                .filter(row -> row.key().equals("link-revocations"))
                                .findFirst()
                                .orElseThrow()
                                .value(),
                        StandardCharsets.UTF_8))
                .as("so that an offline import keeps the revocations")
                .containsIgnoringCase("withdrawal");
    }

    @Test
    void neitherTheSecretNorTheRecordCanBeAltered() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Issued link = share(0, ADA, "1h");
        String secret = link.secret();
        for (int i = 0; i < secret.length(); i++) {
            String altered = secret.substring(0, i) + (secret.charAt(i) == '1' ? '2' : '1') + secret.substring(i + 1);
            assertThat(open(0, altered)).as(altered).startsWith("404 this link is not valid");
        }
        String row = new String(rows("links").get(0).value(), StandardCharsets.UTF_8);
        assertThat(row).doesNotContain(secret.substring(secret.length() - 20));

        write("links", link.id(), row.replace(REPORT.toString(), "bafkqaaa"));
        assertThat(open(0, secret)).startsWith("404");
        write("links", link.id(), "damaged");
        assertThat(open(0, secret)).startsWith("404");
    }

    @Test
    void aRecordUnderAnotherIdDoesNotEscapeItsRevocation() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Issued link = share(0, ADA, "1h");
        write("links", "0".repeat(16), new String(rows("links").get(0).value(), StandardCharsets.UTF_8));

        assertThatThrownBy(() -> cluster.peer(0).as(ADA).call("ShareRemove", "id=" + "0".repeat(16)))
                .hasMessageContaining("you have no link");
        assertThat(open(0, link.secret())).isEqualTo("report.txt");
    }

    @Test
    void aPeerThatIsStillJoiningServesNoLink() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Issued link = share(0, ADA, "1h");
        TestServices services = cluster.peer(0).process().services;
        services.remove(JoinState.class);
        services.put(JoinState.class, new JoinState() {
            @Override
            public Optional<String> waiting() {
                return Optional.of(JoinState.OPENING);
            }

            @Override
            public CompletionStage<Void> joined() {
                return new CompletableFuture<>();
            }
        });

        assertThat(open(0, link.secret())).startsWith("503 this peer does not have the records");
    }

    @Test
    void aMissingKeyOrTableOfUsersAllowsNothing() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Issued link = share(0, ADA, "1h");
        ClusterRecords records = cluster.peer(0).get(ClusterRecords.class);

        byte[] user = records.get("users", "ada/0").orElseThrow();
        SimulatedCluster.await(records.delete("users", "ada/0"));
        assertThat(open(0, link.secret())).startsWith("404");

        SimulatedCluster.await(records.put("users", "ada/0", user));
        SimulatedCluster.await(
                records.delete("link-keys", rows("link-keys").get(0).key()));
        assertThat(open(0, link.secret())).startsWith("503 this peer does not have the key");
    }

    @Test
    void aUserSharesAndSeesAndRevokesOnlyTheirOwn() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Caller manager = Caller.user("eve", Role.MANAGE, "token eve");
        Issued link = share(0, ADA, "1h");

        assertThatThrownBy(() -> share(0, BOB, "1h")).hasMessageContaining("is not one of the pins");
        assertThatThrownBy(() -> cluster.peer(0).as(BOB).call("ShareRemove", "id=" + link.id()))
                .hasMessageContaining("you have no link");
        assertThat(listed(BOB)).isEmpty();
        assertThat(listed(ADA)).isEqualTo(listed(manager)).containsExactly(link.id());

        cluster.peer(0).as(manager).call("ShareRemove", "id=" + link.id());
        assertEverywhere(link, "410");
    }

    @Test
    void seeingAllPinsDoesNotLetAUserShareThoseOfOthers() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Map<String, String> allPins = Map.of(Caller.ALL_PINS, "true");
        Caller auditor = new Caller(Caller.Kind.USER, "bob", Role.READ, "token audit", allPins);
        Caller owner = new Caller(Caller.Kind.USER, "ada", Role.READ, "token audit", allPins);

        assertThatThrownBy(() -> share(0, auditor, "1h"))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.httpStatus()).isEqualTo(403));
        assertEverywhere(share(0, owner, "1h"), "report.txt");
        assertEverywhere(share(0, Caller.user("eve", Role.MANAGE, "token eve"), "1h"), "report.txt");
    }

    @Test
    void aLinkEndsWithItsUserAlsoIfTheNameIsGivenOutAgain() {
        start(SimulatedCluster.Mode.CRDT, 2);
        Issued link = share(0, ADA, "7d");

        cluster.peer(1).operator().call("UserRemove", "name=ada", "force=true");
        assertEverywhere(link, "410");
        assertThatThrownBy(() -> share(0, ADA, "1h")).hasMessageContaining("was removed");

        cluster.peer(1).operator().call("UserAdd", "name=ada", "reuse-name=true");
        assertEverywhere(link, "410");
        assertThat(listed(ADA)).isEmpty();
        assertEverywhere(share(0, ADA, "1h"), "report.txt");
    }

    @Test
    void oneWrongClockNeitherEndsNorExtendsALinkAlsoAtAPeerThatIsCutOff() {
        start(SimulatedCluster.Mode.CRDT, 3);
        Issued link = share(0, ADA, "5m");
        cluster.peer(2).clockOffset = Duration.ofHours(2);
        cluster.run(A_WHILE);
        assertEverywhere(link, "report.txt");

        cluster.peer(2).clockOffset = Duration.ofHours(-2);
        cluster.run(Duration.ofMinutes(4));
        assertEverywhere(link, "410 this link expired");

        cluster.partition(2);
        cluster.run(A_WHILE);
        assertThat(open(2, link.secret())).startsWith("410 this link expired");

        cluster.peer(2).clockOffset = Duration.ofHours(-4);
        cluster.run(A_WHILE);
        assertThat(open(2, link.secret())).startsWith("503 this peer has heard no other member");
    }

    @Test
    void theLastOfTwoPeersServesLinks() {
        start(SimulatedCluster.Mode.CRDT, 2);
        Issued link = share(0, ADA, "1h");
        cluster.run(A_WHILE);

        cluster.partition(1);
        cluster.run(Duration.ofMinutes(5));

        assertThat(open(1, link.secret())).isEqualTo("report.txt");
    }

    @Test
    @Tag("slow")
    void keysThatWereCreatedConcurrentlySurviveARotationWhichReplacesThem() {
        start(SimulatedCluster.Mode.CRDT, 2);
        cluster.partition(0);
        List<Issued> links = List.of(share(0, ADA, "1h"), share(1, ADA, "1h"));
        cluster.partition();
        cluster.run(A_WHILE);
        List<ClusterRecord> before = rows("link-keys");
        assertThat(before).hasSize(2);

        cluster.peer(1).operator().call("SecretRecoveryRotate");

        links.forEach(link -> assertEverywhere(link, "report.txt"));
        assertThat(rows("link-keys"))
                .noneMatch(row -> before.stream().anyMatch(old -> Arrays.equals(old.value(), row.value())));
        Issued later = share(0, ADA, "1h");
        byte[] row = cluster.peer(0)
                .get(ClusterRecords.class)
                .get("links", later.id())
                .orElseThrow();
        assertThat(Documents.fromJson(row, LinkRow.class).key())
                .isNotIn(before.stream().map(ClusterRecord::key).toList());
        assertEverywhere(later, "report.txt");
    }

    @Test
    void rowsArePrunedADayAfterTheExpiryAndTheLinkStillSaysThatItHasExpired() {
        start(SimulatedCluster.Mode.CRDT, 1);
        Issued brief = share(0, ADA, "1h");
        Issued lasting = share(0, ADA, "7d");
        Stream.of(brief, lasting).forEach(link -> cluster.peer(0).as(ADA).call("ShareRemove", "id=" + link.id()));

        cluster.peer(0).clockOffset = Duration.ofDays(2);
        cluster.run(Duration.ofMinutes(61));

        assertThat(rows("links")).map(ClusterRecord::key).containsExactly(lasting.id());
        assertThat(rows("link-revocations")).map(ClusterRecord::key).containsExactly(lasting.id());
        assertThat(open(0, brief.secret())).startsWith("410 this link expired");
    }
}
