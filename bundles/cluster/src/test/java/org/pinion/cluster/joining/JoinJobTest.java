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
package org.pinion.cluster.joining;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.start.internal.StartProgress;
import org.pinion.toolkit.internal.ClusterPrivacy;

class JoinJobTest extends JoiningFixture {
    private final JoinJob join =
            new JoinJob(fakes.peer, files, named, adoption, new AuthenticationRecordJob(fakes.peer));

    private interface Raft extends Consensus, Quorum {}

    private void mark(String row) {
        store.write(
                new WriteBatch().put(Space.META, row.getBytes(StandardCharsets.US_ASCII), new byte[0]),
                Datastore.Durability.SYNC);
    }

    private Path allowFounding() throws IOException {
        return Files.createFile(
                Files.createDirectories(new TestFolder(folder).own()).resolve(JoinSettings.FOUNDER_FILE));
    }

    @Test
    void aFounderOpensOnceItHasADatastoreAndCannotFoundASecondCluster() throws IOException {
        Path permission = allowFounding();
        listInPeerstore(B);
        fakes.services.remove(Datastore.class);
        join.start();
        assertThat(join.waiting()).contains(JoinState.OPENING);

        fakes.services.put(Datastore.class, store);
        fakes.services.put(ClusterPrivacy.class, stub(ClusterPrivacy.class, Map.of("catchUp", none -> null)));

        assertThat(join.joined().toCompletableFuture()).isCompleted();
        assertThat(permission).doesNotExist();
        assertThat(store.contains(Space.META, JoinState.JOINED_ROW.getBytes(StandardCharsets.US_ASCII)))
                .isTrue();
        assertThat(adoption.check(Set.of(B), false))
                .as("the peer of its first peerstore has answered")
                .isFalse();
    }

    private interface Crdt extends Consensus, NamedCluster {}

    private Path afterPlainInit() throws IOException {
        fakes.services.put(
                Consensus.class,
                stub(
                        Crdt.class,
                        Map.of("ready", none -> CompletableFuture.completedFuture(null), "peers", none -> List.of())));
        fakes.joining(new JoinSettings(false, false, true, true));
        fakes.services.put(ClusterPrivacy.class, stub(ClusterPrivacy.class, Map.of("catchUp", none -> null)));
        return Files.createFile(
                Files.createDirectories(new TestFolder(folder).own()).resolve(JoinSettings.AWAITS_MEMBER_FILE));
    }

    @Test
    void aNewPeerThatNamesNobodyAwaitsNoMember() throws IOException {
        Path marker = afterPlainInit();
        listInPeerstore(SELF);

        join.start();

        assertThat(marker).doesNotExist();
    }

    @Test
    void aNewPeerThatNamesOthersRunsButAwaitsTheRecordsOfAMember() throws IOException {
        Path marker = afterPlainInit();
        listInPeerstore(B);
        join.start();
        pass(60);
        assertThat(join.waiting()).isEmpty();
        assertThat(marker).exists();

        sync.received = true;
        pass(3);

        assertThat(marker).doesNotExist();
    }

    @Test
    void thePermissionToFoundStaysUntilTheConsensusRuns() throws IOException {
        Path permission = allowFounding();
        fakes.services.remove(Consensus.class);
        join.start();
        pass(1);
        assertThat(permission).exists();

        fakes.services.put(Consensus.class, fakes.consensus);
        fakes.executors.advance(Duration.ofMillis(200));

        assertThat(permission).doesNotExist();
    }

    @Test
    void anEmptyPeerTrustsItsFormerMembersAndSaysWhyItWaits() throws IOException {
        fakes.consensus.distrusted.addAll(List.of(B, C));
        files.saveTrusted(Set.of(B));
        join.start();
        assertThat(fakes.consensus.distrusted).containsExactly(C);
        assertThat(join.problems()).isEmpty();

        pass(10);
        assertThat(join.problems()).singleElement().asString().contains("has not reached a member");
        sync.refused = true;
        pass(2);
        assertThat(join.waiting().orElseThrow()).contains("peers trust " + SELF);
    }

    @Test
    void itAsksLessOftenUntilAnotherPeerConnects() {
        join.start();
        pass(120);
        sync.trustChanges = 0;
        pass(10);
        assertThat(sync.trustChanges).isEqualTo(5);

        sync.trustChanges = 0;
        join.peerIdentified();
        fakes.executors.advance(Duration.ofMillis(100));
        assertThat(sync.trustChanges).isEqualTo(3);
    }

    @Test
    void itOpensOnlyAfterAllBundlesHaveStartedAndThePolicyIsInForce() {
        List<String> starting = new ArrayList<>(List.of("users"));
        List<String> steps = new ArrayList<>();
        fakes.services.put(StartProgress.class, stub(StartProgress.class, Map.of("pending", none -> starting)));
        fakes.services.put(
                ApiAuthentication.class,
                stub(ApiAuthentication.class, Map.of("require", none -> steps.add("authentication"))));
        fakes.services.put(
                ClusterPolicy.class, stub(ClusterPolicy.class, Map.of("catchUp", none -> steps.add("policy"))));
        fakes.services.put(
                ClusterPrivacy.class, stub(ClusterPrivacy.class, Map.of("catchUp", none -> steps.add("privacy"))));
        records.put(ClusterPolicy.TABLE, ClusterPolicy.OIDC_ROW, new byte[0]);
        mark(JoinState.IMPORTED_ROW);
        join.joined().thenRun(() -> steps.add("open"));
        join.start();
        join.problems();
        pass(11);
        assertThat(join.problems()).isEmpty();
        assertThat(steps).isEmpty();

        starting.clear();
        fakes.executors.advance(Duration.ofMillis(50));

        assertThat(steps).containsExactly("authentication", "privacy", "policy", "open");
    }

    @Test
    void aMemberOpensAloneButReportsThatTheOthersRefuseIt() {
        mark(JoinState.JOINED_ROW);
        join.start();
        assertThat(join.waiting()).isEmpty();

        sync.refused = true;
        join.problems();
        pass(10);
        assertThat(join.problems()).singleElement().asString().contains("has not admitted this peer");
        sync.refused = false;
        assertThat(join.problems()).isEmpty();
    }

    @Test
    void aPeerWhoseBootstrapPeerHasAnotherClusterNameSaysSoAndDoesNotAdviseFounding() {
        ClusterConfig config = fakes.peer.part(ClusterConfig.class).get();
        ClusterSettings usual = config.settings();
        ClusterSettings withBootstrap = new ClusterSettings(
                usual.peername(),
                usual.leaveOnShutdown(),
                usual.listen(),
                usual.announce(),
                usual.noAnnounce(),
                usual.connections(),
                usual.resources(),
                usual.pubsub(),
                usual.dialPeerTimeout(),
                usual.stateSyncInterval(),
                usual.pinRecoverInterval(),
                usual.replicationMin(),
                usual.replicationMax(),
                usual.monitorPingInterval(),
                usual.peerWatchInterval(),
                usual.mdnsInterval(),
                usual.pinOnly(),
                usual.disableRepinning(),
                usual.followerMode(),
                List.of(),
                usual.peerstoreFile(),
                List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1/p2p/" + B)));
        fakes.services.put(
                ClusterConfig.class,
                stub(
                        ClusterConfig.class,
                        Map.of("settings", none -> withBootstrap, "joining", none -> config.joining())));
        affiliations.put(B, NamedCluster.Affiliation.OTHER);
        sync.refused = true;

        join.start();
        pass(2);

        assertThat(join.waiting().orElseThrow())
                .contains(B + " has another consensus.crdt.cluster_name")
                .doesNotContain("founder");
    }
}
