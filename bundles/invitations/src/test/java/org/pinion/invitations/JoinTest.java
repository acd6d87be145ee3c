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
package org.pinion.invitations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.PeerFiles;
import org.pinion.config.file.PendingJoin;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.SettingValues;
import org.pinion.config.view.ClusterWideSettings;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.json.model.invitations.NewInvitation;
import org.pinion.json.model.invitations.OpenInvitation;
import org.pinion.libp2p.host.NettyHostFactory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.InvitationRedeemer;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.toolkit.credential.Creator;

/** An invitation from its creation to the new peer's files, over real sockets. */
class JoinTest {
    private static final String EMBEDDED = "ipfs_connector.embedded";

    @TempDir
    Path root;

    private final List<InvitingPeer> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(InvitingPeer::close);
    }

    private InvitingPeer inviter(String consensus, String ipfs, Map<String, String> settings) throws IOException {
        InvitingPeer peer = new InvitingPeer(root.resolve("inviter"), consensus, ipfs, settings);
        started.add(peer);
        return peer;
    }

    private InvitingPeer inviter() throws IOException {
        return inviter("crdt", "embedded", Map.of());
    }

    private static InitOptions options(String ipfs, boolean force, Map<String, String> environment) {
        return new InitOptions("crdt", "pebble", ipfs, "", false, List.of(), force, environment);
    }

    private ConfigFiles.InitResult join(String name, String invitation, InitOptions options) throws IOException {
        return new PeerFiles().init(root.resolve(name), options, invitation, new JoinClient());
    }

    private PeerId join(String name, String invitation) throws IOException {
        return join(name, invitation, options("", false, Map.of())).peer();
    }

    private SettingValues values(String name, String section) {
        return InvitingPeer.load(root.resolve(name)).loaded().values(section);
    }

    private void assertRefused(String invitation, String reason) {
        assertThatThrownBy(() -> join("refused", invitation))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining(reason);
        assertThat(root.resolve("refused")).doesNotExist();
    }

    @Test
    void theNewPeerAgreesWithItsClusterAndStaysOffThePublicNetwork() throws IOException {
        InvitingPeer inviter = inviter(
                "crdt",
                "embedded",
                Map.of(
                        "CLUSTER_CRDT_CLUSTERNAME", "pictures",
                        "CLUSTER_REPLICATIONFACTORMIN", "2",
                        "CLUSTER_REPLICATIONFACTORMAX", "3",
                        "CLUSTER_BALANCED_ALLOCATEBY", "tag:region,freespace",
                        "CLUSTER_TAGS_TAGS", "region:hush",
                        "CLUSTER_RESTAPI_BASICAUTHCREDENTIALS", "me:hush",
                        "CLUSTER_EMBEDDED_ROUTING", "none"));
        String invitation = inviter.invite();
        join("new", invitation);

        ConfigRevision member = InvitingPeer.load(root.resolve("new"));
        Map<String, String> expected = ClusterWideSettings.of(inviter.config);
        expected.put("consensus.crdt.trusted_peers", "[\"" + inviter.host.id() + "\"]");
        assertThat(ClusterWideSettings.of(member))
                .isEqualTo(expected)
                .containsEntry("consensus.crdt.cluster_name", "\"pictures\"");
        assertThat(values("new", "cluster").text("secret")).isEqualTo(inviter.secret());
        assertThat(values("new", EMBEDDED).text("routing")).isEqualTo("none");
        assertThat(values("new", EMBEDDED).texts("routing_bootstrap")).isEmpty();
        assertThat(values("new", "informer.tags").get("tags"))
                .isEqualTo(Map.of("group", "default", "region", "default"));
        assertThat(root.resolve("new/service.json")).content().doesNotContain("hush");
        assertThat(root.resolve("new/peerstore"))
                .hasContent(inviter.host.addresses().get(0) + "/p2p/" + inviter.host.id());
        assertThat(HexFormat.of().formatHex(Multibase.base58(invitation.substring("pinion1_".length()))))
                .doesNotContain(inviter.secret());
    }

    @Test
    void aPeerBesideKuboIsClosedAndGetsTheIssuerOfItsCluster() throws IOException {
        InvitingPeer inviter = inviter(
                "crdt",
                "embedded",
                Map.of("CLUSTER_OIDC_ISSUER", "http://127.0.0.1:1", "CLUSTER_OIDC_AUDIENCE", "pinion"));
        Files.writeString(inviter.folder.resolve("pinion").resolve(ApiAuthentication.FILE), "oidc\n");

        join("new", inviter.invite(), options("kubo", false, Map.of()));

        assertThat(values("new", "access.oidc").text("audience")).isEqualTo("pinion");
        assertThat(values("new", "cluster").bool("closed_until_joined")).isTrue();
        assertThat(values("new", "consensus.crdt").bool("admit_by_secret")).isTrue();
        assertThat(root.resolve("new/pinion").toFile().list()).containsExactly(ApiAuthentication.FILE);
    }

    @Test
    void aPrivateDhtIsTakenOverAndAnEmbeddedNodeBesideKuboHasNoRouting() throws IOException {
        String own = "/ip4/10.0.0.1/tcp/4001/p2p/" + PeerId.of(PrivateKey.generate(KeyType.ED25519));
        InvitingPeer inviter = inviter(
                "crdt",
                "embedded",
                Map.of("CLUSTER_EMBEDDED_ROUTING", "dht", "CLUSTER_EMBEDDED_ROUTINGBOOTSTRAP", own));
        join("dht", inviter.invite());
        assertThat(values("dht", EMBEDDED).texts("routing_bootstrap")).containsExactly(own);

        try (InvitingPeer kubo = new InvitingPeer(root.resolve("kubo"), "crdt", "kubo", Map.of())) {
            join("same", kubo.invite());
            join("other", kubo.invite(), options("embedded", false, Map.of()));
            assertThat(InvitingPeer.load(root.resolve("same")).runs("ipfs_connector.ipfshttp"))
                    .isTrue();
            assertThat(values("other", EMBEDDED).text("routing")).isEqualTo("none");
            assertThat(ClusterWideSettings.of(InvitingPeer.load(root.resolve("other"))))
                    .isEqualTo(ClusterWideSettings.of(kubo.config));
        }
    }

    @Test
    void theEnvironmentCannotReplaceWhatMustAgreeButCanMakeTheNodePrivate() throws IOException {
        InvitingPeer inviter = inviter();
        Map<String, String> environment = Map.of("CLUSTER_SECRET", "ab".repeat(32), "CLUSTER_EMBEDDED_ROUTING", "none");

        assertThat(join("new", inviter.invite(), options("", false, environment))
                        .lines())
                .filteredOn(line -> line.startsWith("warning"))
                .singleElement()
                .asString()
                .contains("CLUSTER_SECRET differs");
        assertThat(values("new", "cluster").text("secret")).isEqualTo(inviter.secret());
        assertThat(values("new", EMBEDDED).text("routing")).isEqualTo("none");
    }

    @Test
    void anInvitationSaysThatTwoRaftMembersTolerateNoFailure() throws IOException {
        InvitingPeer inviter = inviter("raft", "embedded", Map.of());
        assertThat(inviter.invitations.create("1h", "", Creator.OPERATOR).hint())
                .contains("tolerate no failure");

        inviter.members.addAll(List.of(join("b", inviter.invite()), join("c", inviter.invite()), inviter.host.id()));

        assertThat(inviter.invitations.create("1h", "", Creator.OPERATOR).hint())
                .doesNotContain("tolerate");
    }

    @Test
    void aRaftPeerOfAnOpenNetworkJoinsAtItsFirstStartAndIsTrustedByARecord() throws IOException {
        InvitingPeer inviter = inviter("raft", "embedded", Map.of("CLUSTER_SECRET", ""));
        PeerId invited = join("new", inviter.invite());

        assertThat(InvitingPeer.load(root.resolve("new")).runs("consensus.raft"))
                .isTrue();
        assertThat(values("new", "consensus.raft").texts("init_peerset")).isEmpty();
        assertThat(values("new", "cluster").text("secret")).isEmpty();
        assertThat(PendingJoin.read(root.resolve("new"))).endsWith("/p2p/" + inviter.host.id());
        assertThat(values("new", "consensus.raft").texts("trusted_peers"))
                .containsExactly(inviter.host.id().toString());
        assertThat(values("new", "consensus.raft").bool("admit_by_secret")).isTrue();
        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .containsEntry(invited, true);
    }

    @Test
    void aPeerThatJoinsARaftClusterWhichTrustsEverybodyDoesSoToo() throws IOException {
        join("new", inviter("raft", "kubo", Map.of()).invite());

        assertThat(values("new", "consensus.raft").texts("trusted_peers")).containsExactly("*");
        assertThat(values("new", "consensus.raft").bool("admit_by_secret")).isFalse();
    }

    @Test
    void underRaftOnlyAPeerThatIsNoMemberCanBeDistrusted() throws IOException {
        InvitingPeer inviter = inviter("raft", "embedded", Map.of());
        PeerId invited = join("new", inviter.invite());
        inviter.members.add(invited);
        assertThatThrownBy(() -> inviter.invitations.distrust(invited.toString()))
                .hasMessageContaining("peers rm");

        inviter.members.clear();
        inviter.invitations.distrust(invited.toString());

        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .containsEntry(invited, false);
        assertThatThrownBy(() -> inviter.invitations.distrust(
                        PeerId.of(PrivateKey.generate(KeyType.ED25519)).toString()))
                .hasMessageContaining("consensus.raft.trusted_peers");
    }

    @Test
    void trustIsMutualUntilItIsWithdrawn() throws IOException {
        String listed = PeerId.of(PrivateKey.generate(KeyType.ED25519)).toString();
        InvitingPeer inviter = inviter("crdt", "embedded", Map.of("CLUSTER_CRDT_TRUSTEDPEERS", listed));
        String self = inviter.host.id().toString();
        String invitation = inviter.invite();
        PeerId first = join("first", invitation);
        PeerId second = join("second", inviter.invite());
        inviter.invitations.distrust(first.toString());
        PeerId third = join("third", inviter.invite());

        assertThat(values("second", "consensus.crdt").texts("trusted_peers"))
                .containsExactlyInAnyOrder(listed, self, first.toString());
        assertThat(values("third", "consensus.crdt").texts("trusted_peers"))
                .containsExactlyInAnyOrder(listed, self, second.toString());
        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .isEqualTo(Map.of(first, false, second, true, third, true));
        assertThatThrownBy(() -> join("first", invitation, options("", true, Map.of())))
                .hasMessageContaining("withdrawn its trust");
        assertThat(inviter.records.tables()).contains(TrustRecord.ADMISSION_TABLE);

        assertThatThrownBy(() -> inviter.invitations.trust("first")).hasMessageContaining("is not a peer ID");
        inviter.invitations.trust(first.toString());
        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .containsEntry(first, true);
    }

    @Test
    void aRotationVoidsOpenAndUsedInvitationsButNotThoseThatItPrecedes() throws IOException {
        InvitingPeer inviter = inviter("raft", "embedded", Map.of());
        String used = inviter.invite();
        String open = inviter.invite();
        join("removed", used);
        String next = "ab".repeat(32);

        inviter.secrets.rotate(new ClusterSecrets(inviter.secret(), next, ""));
        String later = inviter.invite();
        inviter.secrets.rotate(new ClusterSecrets(next, "", ""));
        inviter.restart();

        assertThatThrownBy(() -> join("removed", used, options("", true, Map.of())))
                .hasMessageContaining("secret was rotated");
        assertRefused(open, "secret was rotated");
        assertThat(inviter.invitations.list()).hasSize(1);
        join("new", later);
    }

    @Test
    void aPeerThatHasRunAsAMemberCannotUseItsInvitationAgain() throws IOException {
        InvitingPeer inviter = inviter("raft", "embedded", Map.of());
        String invitation = inviter.invite();
        join("member", invitation);

        inviter.connectFrom(root.resolve("member"));
        inviter.restart();

        assertThatThrownBy(() -> join("member", invitation, options("", true, Map.of())))
                .hasMessageContaining("has joined since");
    }

    @Test
    void anOpenInvitationDoesNotLiftARemovalAndStaysOpen() throws IOException {
        InvitingPeer inviter = inviter();
        String spare = inviter.invite();
        PeerId removed = join("removed", inviter.invite());
        inviter.invitations.distrust(removed.toString());

        assertThatThrownBy(() -> join("removed", spare, options("", true, Map.of())))
                .hasMessageContaining("peers trust " + removed);

        inviter.invitations.trust(removed.toString());
        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .containsEntry(removed, true);
        assertThat(join("removed", spare, options("", true, Map.of())).peer()).isEqualTo(removed);
    }

    @Test
    void invitationsOfTheLastReleaseStayOpenUntilARotation() throws IOException {
        InvitingPeer inviter = inviter();
        List<String> invitations = List.of(inviter.invite(), inviter.invite());
        join("earlier", invitations.get(0));
        Path file = inviter.folder.resolve("pinion/invitations");
        Files.writeString(file, Files.readString(file).replaceAll("(?m) \\S+ \\S+$", ""));
        inviter.restart();

        assertThatThrownBy(() -> join("earlier", invitations.get(0), options("", true, Map.of())))
                .hasMessageContaining("already used");
        assertThat(inviter.invitations.list()).hasSize(1);
        inviter.secrets.rotate(new ClusterSecrets("ab".repeat(32), "", ""));
        inviter.restart();
        assertRefused(invitations.get(1), "secret was rotated");
    }

    @Test
    void theNewPeerGetsTheDirectAddressesOfTrustedMembersAndLoopbackOnlyAsALastResort() throws IOException {
        InvitingPeer inviter = inviter();
        PeerId far = member(
                inviter,
                "/ip4/127.0.0.1/tcp/1",
                "/ip6/::1/tcp/2",
                "/ip4/192.0.2.1/tcp/3",
                "/dnsaddr/far.example",
                "/ip4/192.0.2.1/udp/4/quic-v1",
                "/ip4/192.0.2.2/tcp/5/p2p/" + inviter.host.id() + "/p2p-circuit");
        PeerId near = member(inviter, "/ip4/127.0.0.1/tcp/6");
        inviter.listedAsTrusted.remove(member(inviter, "/ip4/192.0.2.3/tcp/7"));
        inviter.members.add(inviter.host.id());

        join("new", inviter.invite());

        assertThat(Files.readAllLines(root.resolve("new/peerstore")))
                .containsExactlyInAnyOrder(
                        inviter.host.listenAddresses().get(0) + "/p2p/" + inviter.host.id(),
                        "/ip4/192.0.2.1/tcp/3/p2p/" + far,
                        "/dnsaddr/far.example/p2p/" + far,
                        "/ip4/127.0.0.1/tcp/6/p2p/" + near);
        assertThat(inviter.records.get(
                        TrustRecord.INVITERS_TABLE, inviter.host.id().toString()))
                .isPresent();
        assertThat(inviter.eventTypes).containsExactly("invitation.created", "invitation.used");
    }

    private static PeerId member(InvitingPeer inviter, String... addresses) {
        PeerId id = PeerId.of(PrivateKey.generate(KeyType.ED25519));
        inviter.members.add(id);
        inviter.listedAsTrusted.add(id);
        inviter.host
                .peerstore()
                .addAddresses(id, Stream.of(addresses).map(Multiaddr::parse).toList(), Duration.ofHours(1));
        return id;
    }

    @Test
    void aPeerThatCannotWriteRecordsInvitesNobody() throws IOException {
        InvitingPeer inviter = inviter();
        inviter.records.setUnavailable("it is not trusted");

        assertThatThrownBy(inviter::invite).hasMessage("this peer cannot invite: it is not trusted");
    }

    @Test
    void aPeerChangesOnlyTheTrustInOthersAndSaysIfAListOverridesIt() throws IOException {
        InvitingPeer inviter = inviter();
        String self = inviter.host.id().toString();
        PeerId listed = member(inviter);
        PeerId other = PeerId.of(PrivateKey.generate(KeyType.ED25519));
        Stream.of(listed, other).forEach(peer -> inviter.invitations.trust(peer.toString()));

        assertThatThrownBy(() -> inviter.invitations.trust(self)).hasMessageContaining("is this peer");
        assertThatThrownBy(() -> inviter.invitations.distrust(self)).hasMessageContaining("is this peer");
        assertThat(inviter.invitations.distrust(listed.toString()).message()).contains("still trusts everybody");
        assertThat(inviter.invitations.distrust(other.toString()).message()).contains("no longer trusted");
        assertThat(TrustRecord.readInForce(table -> inviter.records.scan(table, "")))
                .isEqualTo(Map.of(inviter.host.id(), true, listed, false, other, false));
    }

    @Test
    void aStoppedBundleAdmitsNobody() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        inviter.invitations.close();

        assertRefused(invitation, "does not accept this invitation");
    }

    @Test
    void ofSeveralPeersThatTryAtOnceOneIsAdmitted() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        CyclicBarrier connected = new CyclicBarrier(4);
        List<CompletableFuture<String>> attempts = IntStream.range(0, connected.getParties())
                .mapToObj(i -> CompletableFuture.supplyAsync(
                                () -> redeemTogether(invitation, connected), task -> new Thread(task).start())
                        .exceptionally(Throwable::getMessage))
                .toList();

        List<String> outcomes = attempts.stream().map(CompletableFuture::join).toList();
        assertThat(outcomes).filteredOn(text -> text.contains(inviter.secret())).hasSize(1);
        assertThat(outcomes).filteredOn(text -> text.contains("already used")).hasSize(3);
    }

    private static String redeemTogether(String invitation, CyclicBarrier connected) {
        try {
            return new JoinClient().redeem(invitation, PrivateKey.generate(KeyType.ED25519), () -> {
                try {
                    connected.await(20, TimeUnit.SECONDS);
                } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                    throw new IOException(e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void openAndUsedInvitationsSurviveARestart() throws IOException {
        InvitingPeer inviter = inviter();
        String used = inviter.invite();
        String open = inviter.invite();
        PeerId first = join("first", used);
        inviter.restart();

        assertThat(inviter.invitations.list()).hasSize(1);
        assertRefused(used, "already used by the peer " + first);
        join("second", open);
        assertThat(inviter.invitations.list()).isEmpty();
    }

    @Test
    void anInvitationSurvivesARestartOfTheHost() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        inviter.restartHost();
        inviter.invite(); // Returns once the keys are registered.

        join("new", invitation);
        assertThat(root.resolve("new/service.json")).exists();
    }

    @Test
    void afterAFailureHalfwayOnlyTheSameIdentityCanRetry() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        inviter.records.setUnavailable("the disk is full");
        assertThatThrownBy(() -> join("new", invitation)).hasMessageContainingAll("the disk is full", "identity.json");
        assertThat(root.resolve("new").toFile().list()).containsExactly("identity.json");
        inviter.records.setUnavailable(null);
        inviter.restart();

        assertRefused(invitation, "already used");
        assertThat(join("new", invitation)).isEqualTo(new PeerFiles().identity(root.resolve("new"), Map.of()));
    }

    @Test
    void aConnectionThatBreaksLeavesTheIdentityForARetry() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        InvitationRedeemer broken = (text, identity, beforeUse) -> new JoinClient().redeem(text, identity, () -> {
            beforeUse.run();
            inviter.restart();
        });
        assertThatThrownBy(() ->
                        new PeerFiles().init(root.resolve("new"), options("", false, Map.of()), invitation, broken))
                .hasMessageContainingAll("the connection broke", "run the command again");

        PeerId kept = new PeerFiles().identity(root.resolve("new"), Map.of());
        assertThat(join("new", invitation)).isEqualTo(kept);
    }

    @Test
    void anInvitationThatCannotBeMarkedAsUsedAdmitsNobody() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        Files.createDirectories(inviter.folder.resolve("pinion/invitations.part/in-the-way"));

        assertThatThrownBy(() -> join("new", invitation)).hasMessageContaining("cannot save");
        assertThat(inviter.records.tables()).isEmpty();
        assertThat(inviter.invitations.list()).hasSize(1);
    }

    @Test
    void anInvitationEndsWithItsCreatorAlsoAfterARestart() throws IOException {
        InvitingPeer inviter = inviter();
        Instant expires = Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS);
        NewInvitation ending =
                inviter.invitations.create("1h", "", new Creator("token a of b", List.of("token/1"), expires));
        NewInvitation other =
                inviter.invitations.create("1h", "", new Creator("token c of b", List.of("token/2"), null));
        assertThat(ending.expires()).isEqualTo(expires);
        inviter.restart();

        inviter.records
                .put(Users.REVOCATIONS_TABLE, "token/1", new byte[1])
                .toCompletableFuture()
                .join();

        assertRefused(ending.invitation(), "has ended with the credential that created it");
        assertThat(inviter.invitations.list()).map(OpenInvitation::id).containsExactly(other.id());
        join("new", other.invitation());
    }

    @Test
    @Tag("slow")
    void revokedAndExpiredInvitationsAndAStoppedInviterLeaveNoFiles() throws IOException {
        InvitingPeer inviter = inviter();
        NewInvitation revoked = inviter.invitations.create("1h", "", Creator.OPERATOR);
        String expiring = inviter.invitations.create("1s", "", Creator.OPERATOR).invitation();
        inviter.invitations.revoke(revoked.id());
        assertRefused(revoked.invitation(), "it was revoked");

        Await.until(
                "it expires",
                Duration.ofSeconds(10),
                () -> inviter.invitations.list().isEmpty() ? "" : "open",
                () -> "");
        assertRefused(expiring, "expired");
        JoinClient slowClock = new JoinClient(new NettyHostFactory(), InstantSource.fixed(Instant.EPOCH));
        assertThatThrownBy(() -> slowClock.redeem(expiring, PrivateKey.generate(KeyType.ED25519), () -> {}))
                .hasMessageContaining("expired");

        String open = inviter.invite();
        inviter.close();
        started.clear();
        assertRefused(open, "unreachable at /ip4/127.0.0.1/tcp/");
    }

    @Test
    void anExistingFolderOrAWrongOptionDoesNotUseTheInvitation() throws IOException {
        InvitingPeer inviter = inviter();
        String invitation = inviter.invite();
        PeerId existing = new PeerFiles()
                .init(root.resolve("old"), options("kubo", false, Map.of()))
                .peer();
        Files.createDirectories(root.resolve("started/pebble"));

        assertThatThrownBy(() -> join("old", invitation)).hasMessageContainingAll("service.json exists", "--force");
        assertThatThrownBy(() -> join("started", invitation, options("", true, Map.of())))
                .hasMessageContaining("has been started");
        assertThatThrownBy(() -> join("new", invitation, options("helia", false, Map.of())))
                .hasMessageContaining("choosing ipfs");
        assertThat(inviter.invitations.list()).hasSize(1);
        assertThat(join("old", invitation, options("", true, Map.of())).peer()).isEqualTo(existing);
        assertThat(root.resolve("old/service.json.old.0")).exists();
    }

    @Test
    void aFollowerCannotInvite() throws IOException {
        InvitingPeer follower = inviter("crdt", "embedded", Map.of("CLUSTER_FOLLOWERMODE", "true"));

        assertThatThrownBy(follower::invite).hasMessageContaining("follower mode");
    }

    @Test
    void theLifetimeAndTheNumberOfInvitationsAreBounded() throws IOException {
        InvitingPeer inviter = inviter();
        for (String lifetime : List.of("0s", "-1h", "721h", "soon")) {
            assertThatThrownBy(() -> inviter.invitations.create(lifetime, "", Creator.OPERATOR))
                    .hasMessageContaining(lifetime);
        }
        IntStream.range(0, InvitationStore.MAX_OPEN).forEach(i -> inviter.invite());

        assertThatThrownBy(inviter::invite).hasMessageContaining("100 open invitations");
    }

    @Test
    void aNewPeerInheritsPrivacyAndTheSwarmKeyAndCannotJoinBesideKubo() throws IOException {
        InvitingPeer inviter = inviter(
                "crdt", "embedded", Map.of("CLUSTER_PRIVATE", "true", "CLUSTER_EMBEDDED_SWARMKEY", "cd".repeat(32)));

        join("new", inviter.invite(), options("", false, Map.of("CLUSTER_PRIVATE", "false")));

        assertThat(values("new", "cluster").bool("private")).isTrue();
        assertThat(values("new", EMBEDDED).text("swarm_key")).isEqualTo("cd".repeat(32));
        assertThat(values("new", EMBEDDED).texts("routing_bootstrap")).isEmpty();
        assertThatThrownBy(() -> join("kubo", inviter.invite(), options("kubo", false, Map.of())))
                .hasMessageContaining("a private cluster needs --ipfs embedded");
    }

    @Test
    void aNewPeerKeepsTheOuterAddressOfItsInvitation() throws IOException {
        InvitingPeer inviter = inviter();
        String port = inviter.host.addresses().get(0).value("tcp").orElseThrow();

        join(
                "new",
                inviter.invitations.create("1h", "localhost", Creator.OPERATOR).invitation());

        assertThat(values("new", "cluster").texts("peer_addresses"))
                .containsExactly("/dns/localhost/tcp/" + port + "/p2p/" + inviter.host.id());
    }

    @Test
    void anOuterAddressIsAHostOrAMultiaddress() {
        assertThat(OuterAddresses.parse("203.0.113.7, [2001:db8::7]:1,a.example.org:2,/dns4/b/tcp/3/ws", "9096"))
                .map(Object::toString)
                .containsExactly(
                        "/ip4/203.0.113.7/tcp/9096",
                        "/ip6/2001:db8::7/tcp/1",
                        "/dns/a.example.org/tcp/2",
                        "/dns4/b/tcp/3/ws");
        for (String wrong : List.of("https://a.example.org", "a:70000", "1.2.3", "/ip4/1.2.3.4/udp/1", "a,")) {
            assertThatThrownBy(() -> OuterAddresses.parse(wrong, "9096")).hasMessageContaining("use a host such as");
        }
    }
}
