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
package org.pinion.consensus.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.compaction.DagCompactionTest;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;

/** A member that has returned merges the nodes of a peer that another member has removed. Nodes arrive from the heads down. */
class RemoteChangesTest {
    private static final PeerId REMOVER = TestPeer.newId();
    private static final PeerId REMOVED = TestPeer.newId();
    private static final Duration A_WHILE = Duration.ofSeconds(20);

    private final ManualExecutors executors = new ManualExecutors();
    private final TestReplica remover = new TestReplica();
    private final TestReplica removed = new TestReplica();
    private final TestReplica returned = new TestReplica();
    private final TrustedPeers trust = new TrustedPeers(
            TestPeer.newId(),
            TestPeer.settings(Map.of("trusted.peers", new String[0])).trust());
    private final Members members = new Members();
    private final List<PinChange> changes = new ArrayList<>();
    private RemoteChanges remote;

    private static final class Members implements MemberAgreement {
        boolean complete;
        boolean heard;
        boolean expectsRecords;
        String offered = "";
        int announcements;

        @Override
        public boolean expectsRecordsFrom(PeerId peer) {
            return expectsRecords;
        }

        @Override
        public boolean isComplete() {
            return complete;
        }

        @Override
        public List<PeerId> unheard() {
            return awaited();
        }

        @Override
        public List<PeerId> awaited() {
            return heard ? List.of() : List.of(REMOVER);
        }

        @Override
        public boolean allowsDeletion() {
            return heard;
        }

        @Override
        public String offeredBy(PeerId peer) {
            return offered;
        }

        @Override
        public void digestChanged() {
            announcements++;
        }
    }

    @BeforeEach
    void shareOnePin() {
        List.of(REMOVER, REMOVED).forEach(trust::trust);
        pin(remover, 0, "shared");
        removed.hear(remover);
        returned.hear(remover);
        restart();
    }

    private void restart() {
        returned.reopen();
        Replica replica = returned.replica;
        remote = new RemoteChanges(
                replica,
                new RemoteChanges.Context(
                        executors.lane("crdt", 64),
                        () -> replica == returned.replica,
                        trust,
                        () -> members,
                        changes::addAll,
                        written -> changes.addAll(written.changes())));
        executors.advance(Duration.ofSeconds(1));
    }

    private static void pin(TestReplica peer, int number, String name) {
        peer.replica.commit(List.of(TestReplica.put(ReplicaTest.pin(number, name))));
    }

    private static void unpin(TestReplica peer, int number) {
        peer.replica.commit(List.of(TestReplica.remove(ReplicaTest.pin(number, ""))));
    }

    private void receiveHeads(PeerId id, TestReplica source) {
        source.replica
                .heads()
                .cids()
                .forEach(head -> changes.addAll(remote.merge(DagNode.parse(head.multihash(), source.block(head)), id)));
    }

    private void receive(PeerId id, TestReplica source) {
        receiveHeads(id, source);
        while (!returned.replica.isComplete()) {
            Cid next = returned.replica.wanted(1, null, Set.of()).get(0);
            changes.addAll(remote.merge(DagNode.parse(next.multihash(), source.block(next)), null));
        }
    }

    /** The removal names the heads that the remover has now. */
    private void hearOfTheRemoval() {
        hearOfTheRemoval(remover.replica.heads().lastWritten());
    }

    private void hearOfTheRemoval(List<Cid> named) {
        WriteBatch batch = new WriteBatch();
        byte[] heads = Removals.encodeHeads(named).getBytes(StandardCharsets.UTF_8);
        RecordRows.stage(batch, new RecordChange(TrustRecord.REMOVALS_TABLE, REMOVED + " 1", heads, 0));
        returned.store.write(batch, Datastore.Durability.SYNC);
        trust.loadInvited(returned.store);
        remote.removalsChanged();
    }

    private void meetTheRemover() {
        hearOfTheRemoval();
        receive(REMOVER, remover);
        executors.advance(A_WHILE);
        members.heard = true;
        executors.advance(A_WHILE);
    }

    private List<String> names() {
        return returned.pinList().stream().map(pin -> pin.options().name()).toList();
    }

    private List<String> executedUnpins() {
        return changes.stream()
                .filter(change -> !change.pinned())
                .map(change -> change.pin().options().name())
                .toList();
    }

    @Test
    void itsUnpinsAndReplacementsAreUndoneAndItsNewPinsStay() {
        pin(remover, 1, "never listed here");
        pin(remover, 2, "strong");
        removed.hear(remover);
        unpin(removed, 0);
        unpin(removed, 1);
        pin(removed, 2, "weak");
        pin(removed, 3, "new");
        receive(REMOVED, removed);
        assertThat(names()).containsOnly("weak", "new");

        meetTheRemover();

        assertThat(names()).containsOnly("shared", "never listed here", "strong", "new");
        assertThat(executedUnpins()).isEmpty();
        remover.hear(returned);
        assertThat(remover.pinList()).isEqualTo(returned.pinList());
    }

    @Test
    void aLaterPinOfTheRemoverThatItBroughtAndUnpinnedIsRestored() {
        unpin(remover, 0);
        List<Cid> named = remover.replica.heads().lastWritten();
        pin(remover, 0, "pinned again");
        pin(remover, 1, "new");
        pin(remover, 2, "unpinned by both");
        removed.hear(remover);
        IntStream.rangeClosed(0, 2).forEach(number -> unpin(removed, number));
        receive(REMOVED, removed);
        unpin(remover, 2);

        hearOfTheRemoval(named);
        receive(REMOVER, remover);
        executors.advance(A_WHILE);

        assertThat(names()).containsOnly("pinned again", "new");
    }

    @Test
    void whatTheRemoverHadAcceptedAndWhatItDidLaterStands() {
        pin(remover, 1, "unpinned by both");
        pin(remover, 2, "old");
        removed.hear(remover);
        unpin(removed, 0);
        remover.hear(removed);
        unpin(removed, 2);
        unpin(removed, 1);
        receive(REMOVED, removed);
        hearOfTheRemoval();
        unpin(remover, 1);
        pin(remover, 2, "pinned again");

        receive(REMOVER, remover);
        members.heard = true;
        executors.advance(A_WHILE);

        assertThat(names()).containsOnly("pinned again");
        assertThat(executedUnpins()).containsOnly("shared");
        assertThat(remote.digest()).as("nothing was restored").doesNotContain(" ");
    }

    @Test
    @Tag("slow")
    void moreUnpinsThanOneStepTakesAreUndoneAfterARestart() {
        List<Pin> pins = IntStream.rangeClosed(1, 2_500)
                .mapToObj(number -> ReplicaTest.pin(number, "many"))
                .toList();
        for (int from = 0; from < pins.size(); from += 500) {
            remover.replica.commit(pins.subList(from, from + 500).stream()
                    .map(TestReplica::put)
                    .toList());
        }
        removed.hear(remover);
        for (int from = 0; from < pins.size(); from += 500) {
            removed.replica.commit(pins.subList(from, from + 500).stream()
                    .map(TestReplica::remove)
                    .toList());
        }
        receive(REMOVED, removed);

        hearOfTheRemoval();
        restart();
        executors.advance(A_WHILE);

        assertThat(returned.pinList()).containsAll(pins);
    }

    @Test
    void anUnpinThatCameInASnapshotIsUndoneFromTheSavedValue() {
        DagCompactionTest.compact(returned, 0);
        unpin(removed, 0);
        IntStream.rangeClosed(1, 5).forEach(number -> pin(removed, number, "new"));
        DagCompactionTest.compact(removed, 0);
        receiveHeads(REMOVED, removed);
        changes.addAll(remote.mergeSnapshot(REMOVED).merge(DagCompactionTest.rows(removed)));
        assertThat(names()).containsOnly("new");

        meetTheRemover();

        assertThat(names()).containsOnly("shared", "new");
        assertThat(executedUnpins()).isEmpty();
    }

    @Test
    void itWaitsForTheHistoryThatTheRemovalNamesButNotForEver() {
        pin(remover, 1, "lost with the remover");
        unpin(removed, 0);
        receive(REMOVED, removed);

        hearOfTheRemoval();
        members.heard = true;
        executors.advance(Duration.ofMinutes(9));
        assertThat(names()).isEmpty();
        assertThat(remote.digest()).isEqualTo(RemovalState.PENDING);
        assertThat(remote.agreesWith(RemovalState.PENDING)).isFalse();
        executors.advance(Duration.ofMinutes(2));

        assertThat(names()).containsOnly("shared");
        assertThat(executedUnpins()).isEmpty();
    }

    @Test
    void anUnpinIsWithheldUntilTheMembersAreHeardAndIsFinalOnceAllAgree() {
        unpin(removed, 0);
        receive(REMOVED, removed);
        executors.advance(Duration.ofHours(1));
        assertThat(executedUnpins()).isEmpty();
        assertThat(returned.replica.unpins().isWithholding()).isTrue();
        assertThat(returned.replica.unpins().isDeferring())
                .as("jobs wait for a catch-up")
                .isFalse();

        members.heard = true;
        members.complete = true;
        executors.advance(A_WHILE);
        assertThat(executedUnpins()).containsOnly("shared");
        assertThat(returned.replica.unpins().isWithholding()).isFalse();
        assertThat(returned.store.rows(Space.META).keySet())
                .noneMatch(row -> new String(row, StandardCharsets.ISO_8859_1).contains("provisional"));

        meetTheRemover();
        assertThat(names()).isEmpty();
    }

    @Test
    void anotherPeerAgreesOnlyOnceItHasTheRestoredPins() {
        String before = remote.digest();
        unpin(removed, 0);
        receive(REMOVED, removed);
        int announced = members.announcements;

        meetTheRemover();

        String[] digest = remote.digest().split(" ", -1);
        assertThat(members.announcements).isGreaterThan(announced);
        assertThat(returned.replica.heads().cids()).containsOnly(Cid.parse(digest[1]));
        assertThat(List.of(remote.digest(), digest[0])).allMatch(remote::agreesWith);
        assertThat(List.of(before, digest[0] + " " + TestReplica.SHARED, digest[0] + " ?"))
                .noneMatch(remote::agreesWith);
    }

    @Test
    void theHeadsOfAMemberThatLacksARemovalWait() {
        String before = remote.digest();
        members.offered = RemovalState.PENDING;
        assertThat(remote.admits(REMOVER)).as("before any removal").isTrue();

        meetTheRemover();

        for (String digest : List.of(before, RemovalState.PENDING, remote.digest(), "")) {
            members.offered = digest;
            assertThat(remote.admits(REMOVER)).as(digest).isEqualTo(digest.isEmpty() || digest.equals(remote.digest()));
        }
    }

    @Test
    void afterAStartTheRecordsOfAPeerComeBeforeItsHeads() {
        members.expectsRecords = true;
        assertThat(remote.admits(REMOVER)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnpinOfAMemberIsExecutedAtOnceIfAllWereHeardAndIsFinalIfAllAreOnline(boolean online) {
        members.heard = true;
        members.complete = online;
        unpin(remover, 0);

        receive(REMOVER, remover);

        assertThat(executedUnpins()).containsOnly("shared");
        assertThat(returned.replica.provisional().sources().isEmpty()).isEqualTo(online);
        members.complete = true;
        executors.advance(A_WHILE);
        assertThat(returned.replica.provisional().sources()).isEmpty();
    }

    @Test
    void whereEverybodyIsTrustedNoUnpinWaitsForTheMembers() {
        trust.configure(TestPeer.settings(Map.of()).trust());
        unpin(removed, 0);
        receive(REMOVED, removed);

        assertThat(executedUnpins()).containsOnly("shared");
    }

    @Test
    void anUnpinWaitsHalfAnHourForAMissingNodeAlsoAfterARestart() {
        members.heard = true;
        members.complete = true;
        pin(remover, 1, "missing");
        unpin(remover, 0);
        receiveHeads(REMOVER, remover);
        restart();
        executors.advance(Duration.ofMinutes(29));
        assertThat(executedUnpins()).isEmpty();
        assertThat(returned.replica.unpins().isDeferring()).isTrue();

        executors.advance(Duration.ofMinutes(1));
        assertThat(executedUnpins()).containsOnly("shared");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theUnpinOfAnotherSourceIsUndoneOnlyIfItsTrustEndsWithTheRemoval(boolean together) {
        PeerId admitted = TestPeer.newId();
        trust.trust(admitted);
        unpin(removed, 0);
        receive(admitted, removed);
        hearOfTheRemoval();
        if (!together) {
            executors.advance(A_WHILE);
        }

        trust.distrust(admitted);
        executors.advance(A_WHILE);

        assertThat(names()).hasSize(together ? 1 : 0);
    }

    @Test
    void aRestorationThatTheDiskRefusedIsRepeated() {
        unpin(removed, 0);
        receive(REMOVED, removed);
        hearOfTheRemoval();
        members.heard = true;
        returned.store.refused = batch -> true;
        executors.advance(A_WHILE);

        returned.store.refused = batch -> false;
        executors.advance(A_WHILE);

        assertThat(names()).containsOnly("shared");
        assertThat(executedUnpins()).isEmpty();
    }

    @Test
    void aRemovalThatNamesAllHeadsIsAcknowledgedAtOnce() {
        pin(removed, 1, "accepted");
        receive(REMOVED, removed);
        hearOfTheRemoval(returned.replica.heads().lastWritten());
        executors.advance(Duration.ZERO);

        assertThat(remote.digest()).isNotEqualTo(RemovalState.PENDING);
    }

    @Test
    void aMoveFromBeforeTheRemovalIsRestoredAndALaterCopyOfAVoidPinIsNot() {
        remover.write(PinWrite.Intent.OPERATOR, "pinned");
        remover.write(PinWrite.Intent.MOVE, "moved");
        removed.hear(remover);
        removed.write(PinWrite.Intent.OPERATOR, "weak");
        receive(REMOVED, removed);
        returned.write(PinWrite.Intent.MOVE, "weak and moved");

        meetTheRemover();

        // The copy may carry a member's claim, so it stays as a version that loses.
        assertThat(returned.names()).containsExactly("moved", "weak and moved");
        assertThat(changes)
                .last()
                .matches(change -> change.pin().options().name().equals("moved"));
    }

    @Test
    void itsMoveOfAPinThatTheRemoverHadUnpinnedDoesNotBringThatBack() {
        remover.write(PinWrite.Intent.OPERATOR, "pinned");
        removed.hear(remover);
        remover.write(PinWrite.Intent.REMOVE, "pinned");
        pin(removed, 1, "new");
        removed.write(PinWrite.Intent.MOVE, "moved");
        removed.write(PinWrite.Intent.REMOVE, "moved");
        receive(REMOVED, removed);

        meetTheRemover();

        assertThat(returned.names()).isEmpty();
    }

    @Test
    void moreWithheldUnpinsThanAPageAreExecutedOnceTheDiskTakesWrites() {
        List<Pin> pins = IntStream.rangeClosed(1, 1_001)
                .mapToObj(number -> ReplicaTest.pin(number, "many"))
                .toList();
        remover.replica.commit(pins.stream().map(TestReplica::put).toList());
        receive(REMOVER, remover);
        remover.replica.commit(pins.stream().map(TestReplica::remove).toList());
        receive(REMOVER, remover);
        members.heard = true;
        returned.store.refused = batch -> true;
        executors.advance(Duration.ofMillis(100));

        returned.store.refused = batch -> false;
        executors.advance(A_WHILE);

        assertThat(executedUnpins()).hasSameSizeAs(pins);
    }

    @Test
    void anUnpinThatWasUndoneIsNotReportedAsWithheld() {
        unpin(remover, 0);
        receive(REMOVER, remover);
        pin(remover, 0, "pinned again");
        receive(REMOVER, remover);
        executors.advance(A_WHILE);

        assertThat(returned.replica.unpins().isWithholding()).isFalse();
    }

    @Test
    void aLocalPinThatWaitsForItsBatchIsNotReplacedByTheRestoredOne() {
        unpin(removed, 0);
        receive(REMOVED, removed);
        returned.replica.append(List.of(TestReplica.put(ReplicaTest.pin(0, "local"))));

        meetTheRemover();

        remover.hear(returned);
        assertThat(remover.pinList()).isEqualTo(returned.pinList());
        assertThat(names()).containsOnly("local");
    }

    @Test
    void aReplacementThatCameInASnapshotIsUndone() {
        DagCompactionTest.compact(returned, 0);
        pin(removed, 0, "weak");
        IntStream.rangeClosed(1, 5).forEach(number -> pin(removed, number, "new"));
        DagCompactionTest.compact(removed, 0);
        receiveHeads(REMOVED, removed);
        changes.addAll(remote.mergeSnapshot(REMOVED).merge(DagCompactionTest.rows(removed)));
        assertThat(names()).containsOnly("weak", "new");

        meetTheRemover();

        assertThat(names()).containsOnly("shared", "new");
    }

    @Test
    void aCompactionThatDroppedTheReplacedVersionIsNotTakenForAnUnpin() {
        pin(removed, 0, "weak");
        receive(REMOVED, removed);
        DagCompactionTest.compact(returned, 100);

        meetTheRemover();

        assertThat(names()).containsOnly("shared");
    }
}
