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
package org.pinion.access.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.access.remote.RemoteCluster.address;

import java.io.IOException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.internal.SecretErasure;
import org.pinion.spi.http.AccessSettings;
import org.pinion.state.SimulatedImport;
import org.pinion.toolkit.internal.RemoteAccess;
import org.pinion.toolkit.internal.TrustTables;

/** How the members follow the decisions about remote access. */
@Tag("slow")
class RemoteMembersTest {
    @AutoClose
    private RemoteCluster remote;

    private SimulatedCluster cluster;

    private void start(Mode mode, int peers) {
        remote = new RemoteCluster(mode, peers);
        cluster = remote.cluster;
    }

    private String open(int peer, String... parameters) {
        return remote.call(peer, "RemoteOpen", parameters);
    }

    private boolean vouchesFor(int peer, int... members) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (int member : members) {
            hosts.addAll(remote.certificate(member).names());
        }
        return CertificateAuthority.isLimitedTo(remote.certificate(peer).authority(), hosts);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void everyMemberOpensAlsoALaterOneAndALaterApi(Mode mode) throws IOException {
        start(mode, 2);

        String message = open(0);

        assertThat(message)
                .contains("https://192.0.2.1:9494", "https://192.0.2.2:9494")
                .contains("login --fingerprint " + remote.fingerprint(1) + " 'https://192.0.2.1:9494'");
        assertThat(vouchesFor(0, 0, 1)).isTrue();
        assertThat(remote.certificate(1).names()).contains(address(1)).doesNotContain(address(0));

        remote.start(cluster.addPeer());
        RemoteCluster.addApi(cluster.peer(2), "s3");
        RemoteCluster.addApi(cluster.peer(2), "kuborpc");
        remote.pass();

        assertThat(remote.url(2, "s3")).contains("https://192.0.2.3:9498");
        assertThat(remote.listeners(2))
                .hasSize(2)
                .allMatch(api -> api.access().authentication() == AccessSettings.Authentication.REQUIRED);
        assertThat(remote.fingerprint(2)).isEqualTo(remote.fingerprint(0));
        assertThat(vouchesFor(0, 0, 1, 2)).isTrue();
        assertThat(remote.problems(0)).isEmpty();
    }

    @Test
    void nothingOpensWithoutAuthenticationOrWithOptionsThatCannotWork() {
        start(Mode.CRDT, 1);
        remote.authenticationIsOn = false;
        assertThatThrownBy(() -> open(0)).hasMessageContaining("remote open --user NAME");

        remote.authenticationIsOn = true;
        assertThatThrownBy(() -> open(0, "acme=true")).hasMessageContaining("api.acme");
        assertThatThrownBy(() -> open(0, "gateway-port=9494")).hasMessageContaining("a port of its own");
        assertThatThrownBy(() -> open(0, "acme=true", "own-files=true")).hasMessageContaining("only one");
        remote.pass();

        assertThat(remote.listeners(0)).isEmpty();
        assertThat(remote.call(0, "RemoteStatus")).isEqualTo("Remote access is closed.");
    }

    @Test
    void aPublicGatewayIsNamedAsSuch() {
        start(Mode.CRDT, 1);
        RemoteCluster.addApi(cluster.peer(0), "gateway");

        assertThat(open(0, "ask=true")).containsPattern("8443 +pinned content for anybody");
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aFollowerOpensNothingAndStaysOutOfTheAuthority(Mode mode) throws IOException {
        start(mode, 2);
        SimulatedPeer follower = cluster.addPeer();
        follower.follower = true;
        remote.start(follower);

        assertThat(open(0)).doesNotContain(address(2));
        remote.pass();

        assertThat(remote.listeners(2)).isEmpty();
        assertThat(vouchesFor(0, 0, 1)).isTrue();
        assertThat(remote.problems(0)).isEmpty();
        assertThat(remote.problems(2)).isEmpty();
        assertThatThrownBy(() -> remote.call(2, "RemoteClose")).hasMessageContaining("not a member");
    }

    @Test
    void anUntrustedPeerDecidesNothingAndStaysOutOfTheAuthority() throws IOException {
        start(Mode.CRDT, 3);
        for (int member : List.of(0, 1)) {
            cluster.peer(member).kill();
            cluster.peer(member).trusts = List.of(cluster.peer(0).id, cluster.peer(1).id)::contains;
            remote.start(cluster.peer(member));
        }
        assertThat(open(0)).contains("https://192.0.2.2:9494").doesNotContain(address(2));
        String fingerprint = remote.fingerprint(0);

        assertThatThrownBy(() -> open(2, "api-port=9000")).hasMessageContaining("not trusted");
        assertThatThrownBy(() -> remote.call(2, "RemoteAddress", "host=outsider.example.org"))
                .hasMessageContaining("not trusted");
        remote.pass();

        assertThat(remote.url(0, "restapi")).contains("https://192.0.2.1:9494");
        assertThat(remote.fingerprint(0)).isEqualTo(fingerprint);
        assertThat(remote.listeners(2)).isEmpty();
        assertThat(vouchesFor(0, 0, 1)).isTrue();
    }

    @Test
    void aPublicKeyThatDoesNotBelongToTheSealedKeyIsNeverServed() throws IOException {
        start(Mode.CRDT, 1);
        open(0);
        String fingerprint = remote.fingerprint(0);
        RemoteTables tables = new RemoteTables(cluster.peer(0).process().parts);
        RemoteTables.Authority row = tables.authorities.get(fingerprint).orElseThrow();
        String other = Base64.getEncoder()
                .encodeToString(CertificateAuthority.newKeys().getPublic().getEncoded());

        tables.authorities.put(
                fingerprint,
                new RemoteTables.Authority(row.generation(), row.created(), other, row.sealedKey(), row.members()));

        assertThat(open(0, "address=a.example.org")).contains("remote open --new-authority");
        assertThat(remote.fingerprint(0)).isEqualTo(fingerprint);
    }

    @Test
    void openingsOnBothSidesOfAPartitionEndWithTheOlderAuthority() throws IOException {
        start(Mode.CRDT, 2);
        cluster.partition(0);
        assertThat(open(1)).contains("is unreachable");
        open(0);
        String older = remote.fingerprint(1);
        assertThat(remote.fingerprint(0)).isNotEqualTo(older);

        cluster.partition();
        cluster.run(Duration.ofMinutes(2));

        assertThat(List.of(remote.fingerprint(0), remote.fingerprint(1))).containsOnly(older);
    }

    @Test
    void neitherAnImportNorAMemberThatWasOfflineReopensWhatWasClosed() throws IOException {
        start(Mode.CRDT, 3);
        open(0);
        String fingerprint = remote.fingerprint(0);
        String backup = SimulatedImport.export(cluster.peer(0));
        cluster.peer(2).kill();

        assertThat(remote.call(0, "RemoteClose")).contains("closed", "peer2 has not confirmed");
        SimulatedImport.restore(cluster.peer(0), backup, false);
        remote.start(cluster.peer(2));

        assertThat(List.of(0, 1, 2)).allMatch(peer -> remote.listeners(peer).isEmpty());
        assertThat(cluster.peer(0).get(RemoteAccess.class).authority()).isEmpty();
        assertThat(open(1)).contains(fingerprint);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aMemberThatHasNotErasedTheKeyOfTheAuthorityLosesItWithItsRemoval(Mode mode) throws IOException {
        start(mode, 3);
        open(0);
        String former = remote.fingerprint(0);
        SimulatedPeer removed = cluster.peer(2);

        String notice =
                cluster.peer(0).operator().removePeer(removed.id.toString()).notice();
        if (mode == Mode.CRDT) {
            cluster.run(Duration.ofSeconds(8));
            assertThat(remote.listeners(2))
                    .as("while the response of the removal may be on its way")
                    .isNotEmpty();
        }
        remote.pass();

        assertThat(!removed.isUp() || remote.listeners(2).isEmpty()).isTrue();
        if (mode == Mode.CRDT) {
            removed.kill();
            cluster.partition(2);
            remote.start(removed);
            assertThat(remote.listeners(2))
                    .as("after a restart without the members")
                    .isEmpty();
        }
        assertThat(vouchesFor(0, 0, 1)).isTrue();
        String replaced = remote.fingerprint(0);
        assertThat(remote.fingerprint(1)).isEqualTo(replaced).isNotEqualTo(former);
        assertThat(notice).contains("login --fingerprint " + replaced + " 'https://192.0.2.1:9494'");
        assertThat(remote.problems(1)).noneMatch(text -> text.startsWith("remote-"));

        cluster.peer(0).operator().forceRemoval(removed.id.toString());
        remote.pass();
        assertThat(remote.fingerprint(0)).as("after a repetition").isEqualTo(replaced);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theAuthorityStaysIfTheRemovedMemberHasErasedItsSecrets(Mode mode) throws IOException {
        start(mode, 3);
        open(0);
        String fingerprint = remote.fingerprint(0);
        SimulatedPeer removed = cluster.peer(2);
        removed.process().services.put(SecretErasure.class, () -> new SecretErasure.Remains(List.of(), false));

        cluster.peer(0).operator().removePeer(removed.id.toString());
        remote.pass();

        assertThat(remote.fingerprint(1)).isEqualTo(fingerprint);
        assertThat(remote.problems(1)).isEmpty();
    }

    @Test
    void aDistrustedMemberIsAProblemUntilTheAuthorityIsReplaced() throws IOException {
        start(Mode.CRDT, 3);
        open(0);
        String former = remote.fingerprint(0);

        new TrustTables(cluster.peer(0).process().parts).distrust(cluster.peer(2).id);
        remote.pass();
        assertThat(remote.problems(1))
                .singleElement()
                .asString()
                .contains("remote-authority-exposed", "remote open --new-authority");

        open(0, "new-authority=true");
        assertThat(remote.fingerprint(1)).isEqualTo(remote.fingerprint(0)).isNotEqualTo(former);
        assertThat(remote.problems(1)).isEmpty();
    }

    @Test
    void aChangedAddressIsFollowedAndReportedUntilTheNextOpening() throws IOException {
        start(Mode.CRDT, 2);
        open(0);

        remote.move(1, "198.51.100.9");
        remote.pass();

        assertThat(remote.url(1, "restapi")).contains("https://198.51.100.9:9494");
        assertThat(vouchesFor(0, 0, 1)).isTrue();
        assertThat(remote.problems(1))
                .singleElement()
                .asString()
                .contains("remote-address-changed", address(1), "remote open");
        open(0);
        assertThat(remote.problems(1)).isEmpty();
    }

    @Test
    void anAdditionalAddressStaysOutOfTheCertificateUntilAReset() throws IOException {
        start(Mode.CRDT, 1);
        open(0);

        cluster.peer(0).announced =
                List.of(cluster.peer(0).announced.get(0), Multiaddr.parse("/ip4/172.17.0.1/tcp/9096"));
        remote.pass();
        open(0);

        assertThat(remote.certificate(0).names()).doesNotContain("172.17.0.1");
        assertThat(remote.call(0, "RemoteAddress", "reset=true"))
                .contains("172.17.0.1", "the authority's new certificate");
    }

    @Test
    void anAdministratorSetsTheHostsOfAnotherMember() throws IOException {
        start(Mode.CRDT, 2);
        open(0);
        String peer = "peer=" + cluster.peer(1).id;

        assertThat(remote.call(0, "RemoteAddress", peer, "host=B.example.org"))
                .contains("https://b.example.org:9494", "the authority's new certificate");
        assertThat(vouchesFor(0, 0, 1)).isTrue();
        assertThat(cluster.peer(1).get(RemoteAccess.class).url("restapi", "evil.example"))
                .contains("https://b.example.org:9494");

        assertThat(remote.call(0, "RemoteAddress", peer, "reset=true")).contains("https://192.0.2.2:9494");
    }

    @Test
    void aPortInUseIsNamedWithTheCommandThatMovesIt() {
        start(Mode.CRDT, 2);
        remote.takenPorts.put(1, "9494");

        assertThat(open(0)).contains("already in use", "--api-port PORT");
        assertThat(remote.url(1, "restapi")).isEmpty();
        assertThat(remote.problems(1)).singleElement().asString().startsWith("remote-port-unavailable");
    }

    @Test
    void aCertificateRenewsItselfAndAFailureIsAProblemBeforeItExpires() throws IOException {
        start(Mode.CRDT, 1);
        SimulatedPeer peer = cluster.peer(0);
        open(0);
        ServedCertificate first = remote.certificate(0);

        peer.clockOffset = Duration.ofDays(3);
        remote.pass();
        assertThat(remote.certificate(0).expires()).isAfter(first.expires().plus(Duration.ofDays(2)));

        peer.override(Sealer.class, "open", any -> Optional.empty());
        peer.clockOffset = Duration.ofDays(6);
        remote.pass();
        assertThat(remote.problems(0))
                .singleElement()
                .asString()
                .contains("remote-certificate-failed", "sealing secret");
        assertThat(remote.url(0, "restapi")).isPresent();

        peer.clockOffset = Duration.ofDays(11);
        remote.pass();
        assertThat(remote.problems(0)).anyMatch(text -> text.startsWith("remote-certificate-expired"));
    }

    @Test
    void theKeyStillOpensAfterARotationOfTheRecoverySecret() throws IOException {
        start(Mode.CRDT, 2);
        open(0);
        String fingerprint = remote.fingerprint(0);

        cluster.peer(0).operator().call("SecretRecoveryRotate");

        assertThat(open(1, "address=b.example.org")).contains("https://b.example.org:9494");
        assertThat(remote.fingerprint(1)).isEqualTo(fingerprint);
    }

    @Test
    void theOwnersFilesGiveTheHostAndNeedNoFingerprint() throws Exception {
        start(Mode.CRDT, 2);
        KeyPair keys = CertificateAuthority.newKeys();
        byte[] certificate = new CertificateAuthority(CertificateAuthority.newKeys())
                .issue(keys.getPublic(), List.of("*.example.org", "a.example.org"), cluster.now())
                .getEncoded();
        Files.writeString(
                Files.createDirectories(cluster.peer(0).folder()).resolve("remote-cert.pem"),
                ServedCertificate.pem("CERTIFICATE", certificate));

        assertThat(open(0, "own-files=true"))
                .contains(
                        "login 'https://a.example.org:9494'",
                        "put a valid certificate and its key into remote-cert.pem");
        RemoteAccess access = cluster.peer(0).get(RemoteAccess.class);
        assertThat(access.url("restapi", "www.example.org")).contains("https://www.example.org:9494");
        assertThat(access.authority()).isEmpty();
        assertThat(remote.listeners(1)).isEmpty();
    }
}
