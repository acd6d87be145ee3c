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
package org.pinion.cluster.membership;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.internal.TrustTables;

class PeerRemoverTest {
    private static final PeerId B = peer(2);

    private final Fakes fakes = new Fakes();

    private final ThreadClock.Binding waits = fakes.executors.skipWaits();

    private final MemoryClusterRecords records = new MemoryClusterRecords().registerIn(fakes.services);
    private final MemberList members = new HeartbeatModule(fakes.peer).members();
    private final List<String> steps = new ArrayList<>();
    private final List<String> closedJobs = new ArrayList<>();
    private final PeerRemover remover = new PeerRemover(
            fakes.peer,
            new CrdtRemovals(fakes.peer, members, new RemovalNotices(fakes.peer, members)),
            new RaftRemovals(fakes.peer, members),
            new RemovalCatchUp(fakes.peer, fakes.writer),
            new RemovedSecrets(fakes.peer, new SelfRemovalJob(fakes.peer, () -> steps.add("stop"))),
            peer -> steps.add("forget"));
    private int drainPins = 1;
    private int lastPins = 1;
    private long lag;
    private Runnable confirmation;

    /** Moves one pin a step, which leaves it short of a copy. */
    private final class Pass implements PeerEvacuation.Job {
        private final String name;
        private final int pins;
        private int moved;

        Pass(String name, int pins) {
            this.name = name;
            this.pins = pins;
        }

        @Override
        public Duration advance() {
            assertThat(moved++).isLessThan(pins);
            fakes.executors.advance(Duration.ofMillis(250));
            if (isDone()) {
                steps.add(name);
            }
            return Duration.ofMinutes(1);
        }

        @Override
        public boolean isDone() {
            return moved == pins;
        }

        @Override
        public PeerRemoval.Progress progress() {
            return new PeerRemoval.Progress(moved, pins - moved, moved, false);
        }

        @Override
        public void close() {
            closedJobs.add(name);
        }
    }

    @BeforeEach
    void provideServices() {
        fakes.consensus.peers.add(B);
        fakes.rpc.answers.put(B, version -> null);
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        fakes.services.put(PeerEvacuation.class, new PeerEvacuation() {
            @Override
            public Job drain(PeerId peer, Runnable catchUp) {
                confirmation = catchUp;
                return new Pass("drain", drainPins);
            }

            @Override
            public Job checkOtherCopies(PeerId peer) {
                return new Pass("check", 1);
            }

            @Override
            public Job reallocate(PeerId peer, boolean gone, boolean drained) {
                assertThat(drained).isEqualTo(steps.contains("drain"));
                return new Pass(gone ? "drop" : "replace", lastPins);
            }
        });
        refuseRemovals();
        respondToQueries(false);
    }

    @AfterEach
    void useTheSystemClock() {
        waits.close();
    }

    private void refuseRemovals() {
        fakes.services.put(
                Membership.class,
                stub(
                        Membership.class,
                        Map.of(
                                "removePeer",
                                peer -> failedFuture(new ClusterException(ErrorCode.INTERNAL, "refused")))));
    }

    private void underRaft() {
        fakes.services.put(
                Quorum.class,
                () -> completedFuture(new QuorumState(
                        1,
                        B,
                        fakes.consensus.peers.stream()
                                .map(peer -> new QuorumState.Member(peer, 9, peer.equals(SELF) ? 9 - lag : 9, 0, 0, ""))
                                .toList())));
        fakes.services.put(
                Membership.class,
                stub(
                        Membership.class,
                        Map.of(
                                "removePeer",
                                peer -> CompletableFuture.runAsync(() -> steps.add("remove"), Runnable::run))));
    }

    private void underCrdt(MemberProfile other) {
        Pings.underCrdt(fakes);
        fakes.consensus.distrust(Fakes.STRANGER);
        Pings.give(fakes, B, other);
        members.received(fakes.monitor.latest("ping", B).orElseThrow());
    }

    private void holdsTheOnlyKeys() {
        fakes.services.put(
                Keyring.class,
                stub(Keyring.class, Map.of("lossOnRemoval", peer -> Optional.of("a key would be lost"))));
    }

    private List<PeerRemoval.Progress> remove(PeerId peer, boolean force) {
        return remover.start(peer, force).take(100);
    }

    @Test
    void aLivePeerIsDrainedBeforeItsRemovalAndProgressIsReportedEverySecond() {
        underRaft();
        drainPins = 3;
        long began = fakes.executors.nanoTime();

        assertThat(remove(B, false))
                .containsExactly(
                        new PeerRemoval.Progress(1, 2, 1, false),
                        new PeerRemoval.Progress(2, 1, 2, false),
                        new PeerRemoval.Progress(
                                4,
                                0,
                                4,
                                true,
                                "The peer has erased its configuration and the cluster's secrets, and stops"));
        assertThat(steps).containsExactly("drain", "remove", "forget", "drop");
        assertThat(closedJobs).containsExactly("drain", "drop");
        assertThat(Duration.ofNanos(fakes.executors.nanoTime() - began)).hasSeconds(3);
    }

    @Test
    void aForcedPeerIsNotDrained() {
        underRaft();
        remove(B, true);

        assertThat(steps).containsExactly("remove", "forget", "drop");
    }

    @Test
    void thePinsOfAnUnreachablePeerAreCheckedBeforeItsRemoval() {
        underRaft();
        fakes.rpc.answers.clear();

        remove(B, false);

        assertThat(steps).containsExactly("check", "remove", "forget", "drop");
    }

    @Test
    void aPeerThatRemovesItselfLeavesLast() {
        underRaft();
        remover.remove(SELF);
        assertThat(steps).containsExactly("drain", "drop", "remove");
    }

    @Test
    void theOnlyMemberIsNotRemoved() {
        underRaft();
        fakes.consensus.peers.remove(B);
        assertThatThrownBy(() -> remover.remove(SELF)).hasMessageContaining("it is the only member");
        assertThat(steps).isEmpty();
    }

    @Test
    void aPinSetThatIsBehindNeitherBeginsNorConfirmsADrain() {
        underRaft();
        remover.remove(B);
        lag = 1;

        assertThatThrownBy(confirmation::run).hasMessageContaining("still behind");
        assertThatThrownBy(() -> remover.remove(B)).hasMessageContaining("still behind");
    }

    @Test
    void noPinLosesAHolderThatRaftHasNotRemoved() {
        underRaft();
        refuseRemovals();
        assertThatThrownBy(() -> remove(B, true)).hasMessage("refused");
        assertThat(steps).isEmpty();
    }

    @Test
    void aPeerWithTheOnlyKeysIsRemovedOnlyByForce() {
        underCrdt(Pings.WRITER);
        holdsTheOnlyKeys();
        assertThatThrownBy(() -> remove(B, false)).hasMessageContaining("a key would be lost, or use --force");

        assertThat(remove(B, true).get(0).notice())
                .startsWith("removed and distrusted; a key would be lost. Stop its daemon now. ");
        assertThat(steps).containsExactly("forget", "drop");
    }

    @Test
    void aRemovalEndsTheAdmissionByTheSecretAndSaysSo() {
        underCrdt(Pings.WRITER);
        fakes.joining(new JoinSettings(true, true, false, true));
        assertThat(remove(B, true).get(0).notice()).contains("New peers need an invitation");
        assertThat(new TrustTables(fakes.peer.parts()).hasAdmissionEnded()).isTrue();

        assertThat(remove(B, false).get(0).notice()).doesNotContain("New peers");
        assertThat(steps).doesNotContain("drain");
    }

    @Test
    void aRemovalThatCannotBeRecordedFailsBeforeTheDrain() {
        underCrdt(Pings.WRITER);
        records.setUnavailable("no records");
        assertThatThrownBy(() -> remove(B, false)).hasMessageEndingWith("was not removed: no records");
        assertThat(steps).isEmpty();
    }

    @Test
    void aPeerOfIpfsClusterIsDrainedBeforeTheConsensusRefusesItsRemoval() {
        underCrdt(MemberProfile.UNKNOWN);
        try (Cursor<PeerRemoval.Progress> removal = remover.start(B, false)) {
            assertThat(removal.next()).isEqualTo(new PeerRemoval.Progress(2, 0, 2, false));
            assertThatThrownBy(removal::next).hasMessage("refused");
        }
        assertThat(steps).containsExactly("drain", "replace");
        assertThat(members.snapshot().removed()).isEmpty();
    }

    @Test
    void anUnreachablePeerOfIpfsClusterIsForgottenButKeepsItsTrust() {
        underCrdt(MemberProfile.UNKNOWN);
        fakes.rpc.answers.clear();
        assertThatThrownBy(() -> remove(B, true)).hasMessage("refused");

        assertThat(steps).containsExactly("forget", "drop");
        assertThat(members.snapshot().removed()).containsExactly(B);
        assertThat(new TrustTables(fakes.peer.parts()).of(B)).isEmpty();
    }

    @Test
    void aPeerThatCannotMoveItsPinsSaysSo() {
        Pings.give(fakes, B, MemberProfile.UNKNOWN);
        fakes.consensus.peers.remove(B);
        assertThatThrownBy(remover.start(SELF, false)::next).hasMessage("refused");
        fakes.consensus.logPin(Fakes.pin(0, 1, 1));
        assertThatThrownBy(() -> remover.remove(SELF)).hasMessageContaining("no other peer is online");
        fakes.settings(Fakes.settings(true, true));
        assertThatThrownBy(() -> remover.remove(SELF)).hasMessageContaining("follower mode");
    }

    @Test
    void aPeerLeavesOnShutdownOnlyIfItsDrainEndsInTime() {
        underCrdt(Pings.WRITER);
        drainPins = 3;
        assertThatThrownBy(() -> remover.leave(Duration.ofSeconds(2))).hasMessageContaining("is still a member");
        assertThat(members.snapshot().removed()).isEmpty();

        remover.leave(Duration.ofMillis(2750));

        assertThat(members.snapshot().removed()).containsExactly(SELF);
        assertThatThrownBy(() -> remover.remove(B)).hasMessageContaining("no member any more");
    }

    @Test
    void theLastPassEndsAlthoughTheClientHasLeft() {
        underRaft();
        lastPins = 10;
        assertThat(remover.start(B, true).take(1))
                .extracting(PeerRemoval.Progress::moved)
                .containsExactly(4L);

        assertThat(steps).endsWith("drop");
        assertThat(closedJobs).containsExactly("drop");
    }

    @Test
    void aShutdownEndsADrainWithoutARemoval() {
        underRaft();
        drainPins = 3;
        try (Cursor<PeerRemoval.Progress> removal = remover.start(B, false)) {
            removal.next();
            remover.close();
            assertThatThrownBy(removal::next).hasMessageContaining("is stopping");
        }
        assertThat(steps).isEmpty();
    }

    private List<String> respondToQueries(boolean able) {
        List<String> queries = new ArrayList<>();
        fakes.services.put(
                PeerQueries.class,
                stub(
                        PeerQueries.class,
                        Map.of(
                                "call",
                                query -> {
                                    queries.add((String) query[1]);
                                    return completedFuture(
                                            switch ((String) query[1]) {
                                                case "members.erase" ->
                                                    Map.of("kept_in", List.of(), "keeps_cluster_secret", false);
                                                case "members.standing" -> Map.of("writes", false);
                                                default -> Map.of("able", able);
                                            });
                                },
                                "stream",
                                query -> {
                                    queries.add((String) query[1]);
                                    return Cursor.empty();
                                })));
        return queries;
    }

    private List<Map<String, Object>> query(PeerId caller, String name) {
        return fakes.peer.parts().all(QueryHandler.class, () -> {}).stream()
                .filter(handler -> handler.name().equals(name))
                .findFirst()
                .orElseThrow()
                .answer(caller, Map.of("force", true))
                .take(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberHandsItsOwnRemovalToAnotherOneThatIsAble(boolean able) {
        underCrdt(Pings.WRITER);
        fakes.services.put(
                PeerNames.class,
                stub(
                        PeerNames.class,
                        Map.of(
                                "live",
                                none -> Stream.of(SELF, B)
                                        .map(peer -> new PeerNames.Member(peer, true, true, false, true))
                                        .toList())));
        List<String> queries = respondToQueries(able);

        remover.start(SELF, false).close();

        assertThat(queries)
                .isEqualTo(able ? List.of("members.can-remove", "members.leave") : List.of("members.can-remove"));
    }

    @Test
    void aWriterThatAsksIsRemovedAndToldSo() {
        underCrdt(Pings.WRITER);
        fakes.consensus.distrust(B);
        List<String> queries = respondToQueries(true);
        remover.answer();
        assertThat(query(peer(3), "members.can-remove")).containsExactly(Map.of("able", false));
        records.setUnavailable("no records");
        assertThat(query(B, "members.can-remove")).containsExactly(Map.of("able", false));
        records.setUnavailable(null);
        PeerEvacuation evacuation = fakes.services.part(PeerEvacuation.class).get();
        fakes.services.remove(PeerEvacuation.class);
        assertThat(query(B, "members.can-remove")).containsExactly(Map.of("able", false));
        fakes.services.put(PeerEvacuation.class, evacuation);
        assertThat(query(B, "members.can-remove")).containsExactly(Map.of("able", true));

        query(B, "members.leave");

        assertThat(members.snapshot().removed()).containsExactly(B);
        assertThat(queries).startsWith("members.removed").doesNotContain("members.erase");
    }

    @Test
    void aPeerThatIsRemovedDuringADrainDoesNotRemoveTheOtherOne() {
        underCrdt(Pings.WRITER);
        fakes.consensus.distrust(B);
        drainPins = 3;
        Cursor<PeerRemoval.Progress> removal = remover.start(B, false);
        removal.next();

        members.remove(SELF, true, true);

        assertThatThrownBy(() -> removal.take(10)).hasMessageContaining("no member any more");
        assertThat(members.snapshot().removed()).containsExactly(SELF);
    }

    @Test
    void aPeerThatCannotEndItsOwnMembershipStaysAllocatedUntilOthersHaveItsPins() {
        assertThatThrownBy(() -> remover.remove(SELF)).hasMessage("refused");
        assertThat(steps).containsExactly("drain", "replace");
    }

    @Test
    void aKeyThatThePeerCreatesDuringItsDrainStopsTheRemoval() {
        underRaft();
        drainPins = 3;
        Cursor<PeerRemoval.Progress> removal = remover.start(B, false);
        removal.next();

        holdsTheOnlyKeys();

        assertThatThrownBy(() -> removal.take(10)).hasMessageContaining("a key would be lost");
        assertThat(steps).containsExactly("drain");
    }
}
