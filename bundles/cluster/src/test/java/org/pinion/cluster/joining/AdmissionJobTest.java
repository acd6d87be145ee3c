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
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.TrustTables;

class AdmissionJobTest extends JoiningFixture {
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final TrustTables tables = new TrustTables(fakes.peer.parts());
    private final MemberList members = new HeartbeatModule(fakes.peer).members();
    private final List<String> audited = new ArrayList<>();
    private final AdmissionJob admission = new AdmissionJob(
            fakes.peer,
            stub(
                    JoinState.class,
                    Map.of(
                            "joined",
                            none -> joined,
                            "waiting",
                            none -> Optional.of("joining").filter(reason -> !joined.isDone()))),
            files,
            adoption);
    private byte[] secret = new byte[32];

    @BeforeEach
    void provideSecret() {
        fakes.services.put(AuditLog.class, entry -> audited.add(entry.action()));
        fakes.services.put(
                Secrets.class, stub(Secrets.class, Map.of("clusterSecret", none -> Optional.ofNullable(secret))));
    }

    private void start() {
        joined.complete(null);
        admission.start();
        pass(6);
    }

    private void connect(PeerId peer, String agent) {
        host.reachable.add(peer);
        host.agents.put(peer, agent);
        host.connect(peer, List.of());
        affiliations.putIfAbsent(peer, NamedCluster.Affiliation.SAME);
        admission.peerIdentified();
    }

    private void connectWriter(PeerId peer) {
        sync.offering.add(peer);
        connect(peer, "pinion/0.2.0");
    }

    private void ping(PeerId peer, MemberProfile profile) {
        Pings.give(fakes, peer, profile);
        Metric ping = fakes.monitor.latest("ping", peer).orElseThrow();
        members.received(ping);
        admission.received(ping);
    }

    private void restartBeside(PeerId member, MemberProfile profile) {
        tables.admit(member, SELF);
        ping(member, profile);
        start();
    }

    @Test
    void writersOfThisClusterAreAdmittedAndRememberedUntilTheirRemoval() throws IOException {
        start();
        affiliations.put(peer(4), NamedCluster.Affiliation.OTHER);
        connectWriter(peer(4));
        connectWriter(B);
        pass(6);
        ping(C, Pings.WRITER);
        assertThat(files.trusted()).containsExactly(B, C);

        tables.distrust(B);

        assertThat(files.trusted()).containsExactly(C);
        assertThat(audited).containsExactly("PeerAdmitted", "PeerAdmitted");
    }

    @Test
    void aRequestToBeAddedAdmitsOnlyAPeerOfIpfsCluster() {
        start();
        connect(B, "go-libp2p");
        connect(C, "pinion/0.2.0");
        pass(6);
        assertThat(tables.peers()).isEmpty();

        admission.requested(C);
        admission.requested(B);

        assertThat(tables.peers()).containsOnlyKeys(SELF, B);
    }

    @ParameterizedTest
    @CsvSource({"4, true", "5, false"})
    void aNewConnectionIsPolledForFiveSeconds(int seconds, boolean admitted) {
        start();
        connect(B, "pinion/0.2.0");
        pass(seconds);
        sync.offering.add(B);
        pass(1);

        assertThat(tables.of(B).isPresent()).isEqualTo(admitted);
    }

    @Test
    void nobodyIsAdmittedWithoutASecretOrIfTheSettingsSaySo() {
        secret = null;
        start();
        connectWriter(B);
        fakes.joining(new JoinSettings(true, false, false, true));
        secret = new byte[32];
        connectWriter(C);

        assertThat(tables.peers()).isEmpty();
    }

    @Test
    void aPeerAdmitsOnlyOnceItHasJoined() {
        admission.start();
        connectWriter(B);
        pass(6);
        assertThat(tables.peers()).isEmpty();

        joined.complete(null);
        assertThat(tables.of(B)).contains(true);
    }

    @Test
    void aFollowerEndsTheAdmissionUnlessItWasAMember() {
        restartBeside(B, Pings.FOLLOWER);
        assertThat(tables.hasAdmissionEnded()).isFalse();

        ping(C, Pings.FOLLOWER);
        connectWriter(peer(4));

        assertThat(audited).containsExactly("AdmissionEnded");
        assertThat(tables.peers()).containsOnlyKeys(SELF, B);
    }

    @Test
    void aRestartedMemberAdmitsOnlyAfterItHasReadTheRecordsOfAnother() {
        restartBeside(B, Pings.WRITER);
        connectWriter(C);
        connectWriter(B);
        assertThat(tables.of(C)).isEmpty();

        sync.received = true;
        pass(1);
        assertThat(tables.of(C)).contains(true);
    }

    @Test
    void aRestartedMemberDoesNotWaitForOneThatHasNoRecords() {
        restartBeside(B, Pings.WRITER);
        connect(B, "pinion/0.1.0");
        connectWriter(C);

        assertThat(tables.of(C)).contains(true);
    }

    @Test
    void aFounderThatTheOthersRefuseTrustsThemWithoutARecord() {
        sync.refused = true;
        fakes.consensus.distrust(B);
        start();
        connectWriter(B);

        assertThat(fakes.consensus.distrusted).isEmpty();
        assertThat(sync.trustChanges).isPositive();
        assertThat(tables.peers()).isEmpty();
    }

    @Test
    void theAdmissionResumesWhenTheConsensusIsBack() {
        fakes.services.remove(RecordSync.class);
        start();
        connectWriter(B);
        fakes.services.put(RecordSync.class, sync);
        assertThat(tables.of(B)).contains(true);

        fakes.services.remove(NamedCluster.class);
        ping(C, Pings.WRITER);
        Pings.underCrdt(fakes);
        assertThat(tables.of(C)).contains(true);
    }

    @Test
    void afterTheAdmissionHasEndedANewPeerStillAsksItsContactsButCopiesNoGoPeersTrust() throws IOException {
        listInPeerstore(B, C);
        adoption.firstStart();
        tables.endAdmission("a template");
        tables.admit(C, SELF);
        connect(B, "go-libp2p");
        connectWriter(C);
        start();
        fakes.rpc.calls.clear();

        ping(C, Pings.WRITER);

        assertThat(fakes.rpc.calls).singleElement().asString().endsWith(C.toString());
    }

    @Test
    void aPeerThatAdmitsNobodyStillRemembersTheMembersForItsNextJoin() throws IOException {
        fakes.joining(new JoinSettings(true, false, false, true));
        restartBeside(B, Pings.WRITER);

        assertThat(files.trusted()).containsExactly(B);
    }
}
