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
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.toolkit.internal.TrustTables;

/** A peer is removed from a CRDT cluster while one member is away. */
class RemovalStandsTest {
    private static final Cid CID = TrackerFakes.cid(1);
    private static final String TABLE = "notes";

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer remover;
    private SimulatedPeer away;
    private SimulatedPeer removed;

    /** The remover, and a fourth member if there is one, which is switched off and on with it. */
    private final List<SimulatedPeer> aware = new ArrayList<>();

    @BeforeEach
    void startTwoMembers() {
        cluster.joining = true;
        cluster.checksHealth = true;
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(2).settle();
        remover = cluster.peer(0);
        away = cluster.peer(1);
        aware.add(remover);
        remover.operator()
                .pin(Pin.of(CID, PinOptions.builder().replication(-1, -1).build()));
        cluster.settle();
    }

    private void joinAndRemove() {
        removed = join(remover);
        remover.operator().forceRemoval(removed.id.toString());
    }

    private SimulatedPeer join(SimulatedPeer contact) {
        SimulatedPeer peer = cluster.addPeer();
        peer.bootstrap.add(contact);
        peer.start();
        cluster.settle();
        return peer;
    }

    private static boolean trusts(SimulatedPeer member, SimulatedPeer other) {
        return member.get(TrustPolicy.class).isTrusted(other.id);
    }

    private static TrustTables tables(SimulatedPeer peer) {
        return new TrustTables(peer.process().parts);
    }

    @Test
    @Tag("slow")
    void aMemberThatWasOffDoesNotAdmitItAndKeepsItsContent() {
        away.kill();
        joinAndRemove();
        cluster.peers.forEach(SimulatedPeer::kill);
        away.start();
        removed.start();
        cluster.run(Duration.ofMinutes(5));

        removed.operator().unpin(CID);
        cluster.settle();
        remover.start();
        cluster.settle();

        assertThat(List.of(remover, away))
                .noneMatch(member -> trusts(member, removed))
                .allMatch(member -> member.pin(CID).isPresent());
        assertThat(cluster.content.holders(CID)).contains(remover.index, away.index);
    }

    /** The third peer is a member when it is switched off together with the second, and is then removed as lost. */
    private void removeWhileBothAreOff() {
        away.kill();
        removed.kill();
        cluster.settle();
        if (aware.size() == 1) {
            remover.operator().forceRemoval(removed.id.toString());
        } else {
            remover.operator().removePeer(removed.id.toString());
        }
    }

    private void returnWithoutTheRemover() {
        aware.forEach(SimulatedPeer::kill);
        away.start();
        removed.start();
        cluster.settle();
    }

    private void awaitTheRemover() {
        aware.forEach(SimulatedPeer::start);
        cluster.settle();
    }

    private static void write(SimulatedPeer peer, String key, String value) {
        await(peer.get(ClusterRecords.class).put(TABLE, key, value.getBytes(StandardCharsets.UTF_8)));
    }

    private static Map<String, String> records(SimulatedPeer peer) {
        Map<String, String> all = new TreeMap<>();
        peer.get(ClusterRecords.class)
                .scan(TABLE, "")
                .forEach(row -> all.put(row.key(), new String(row.value(), StandardCharsets.UTF_8)));
        return all;
    }

    private static Pin everywhere(Cid cid) {
        return Pin.of(cid, PinOptions.builder().replication(-1, -1).build());
    }

    private List<Cid> watchDeletions() {
        List<Cid> deleted = new ArrayList<>();
        cluster.content.onDeletion = cid -> {
            if (!cluster.content.holders(cid).containsAll(List.of(remover.index, away.index))) {
                deleted.add(cid);
            }
        };
        return deleted;
    }

    @Test
    @Tag("slow")
    void itsUnpinAtAMemberThatWasOffDeletesNothingAndIsUndone() {
        aware.add(join(remover));
        removed = join(remover);
        removeWhileBothAreOff();
        List<Cid> deleted = watchDeletions();
        returnWithoutTheRemover();

        removed.operator().unpin(CID);
        cluster.run(Duration.ofHours(1));
        assertThat(away.pin(CID)).isEmpty();
        assertThat(away.get(ClusterHealth.class).problems())
                .anyMatch(problem -> problem.code().equals("unpins-withheld")
                        && problem.text().contains(remover.id.toString()));
        away.start();
        awaitTheRemover();

        assertThat(List.of(remover, away)).allMatch(member -> member.pin(CID).isPresent());
        assertThat(deleted).isEmpty();
    }

    @Test
    @Tag("slow")
    void itsUnpinDoesNotReachAMemberThatKnowsThroughOneThatIsLostBeforeItHears() {
        removed = join(remover);
        removeWhileBothAreOff();
        returnWithoutTheRemover();
        removed.operator().unpin(CID);
        cluster.recordLog.hold(away);
        awaitTheRemover();

        away.kill();
        cluster.settle();
        remover.operator().removePeer(away.id.toString());
        cluster.settle();

        assertThat(remover.pin(CID)).isPresent();
        assertThat(remover.node.copies).contains(CID);
    }

    /** The two cannot tell this from an outage of the third, after which they have to free their disks. */
    @Test
    void afterAForcedRemovalAnUnawareMajorityExecutesItsUnpinAndThePinIsRestoredFromTheOthers() {
        removed = join(remover);
        removeWhileBothAreOff();
        returnWithoutTheRemover();
        cluster.content.withdrawn.add(CID);

        removed.operator().unpin(CID);
        cluster.settle();
        assertThat(away.node.copies).isEmpty();
        awaitTheRemover();

        assertThat(List.of(remover, away)).allMatch(member -> member.node.copies.contains(CID));
    }

    /** The unaware member cannot tell the removed peer's own pin from a member's that it passes on. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void theOperatorsClaimOnAUsersPinStays(boolean isUnpinnedAfterwards) {
        Cid shared = TrackerFakes.cid(2);
        Caller ada = Caller.user("ada", Role.OWN, "token ada");
        remover.as(ada).pin(everywhere(shared));
        removed = join(remover);
        removeWhileBothAreOff();
        returnWithoutTheRemover();

        removed.operator().pin(everywhere(shared));
        if (isUnpinnedAfterwards) {
            await(removed.get(Consensus.class).logUnpin(removed.pin(shared).orElseThrow()));
        }
        cluster.settle();
        awaitTheRemover();
        remover.as(ada).unpin(shared);
        cluster.settle();

        assertThat(List.of(remover, away)).allMatch(member -> member.node.copies.contains(shared));
    }

    @Test
    void itsRecordsNeverReachAMemberThatKnowsAndAreRevertedOnTheOthers() {
        removed = join(remover);
        write(remover, "changed", "before");
        write(remover, "deleted", "before");
        cluster.settle();
        removeWhileBothAreOff();
        returnWithoutTheRemover();

        write(away, "contested", "by a member");
        cluster.settle();
        List.of("added", "changed", "contested").forEach(key -> write(removed, key, "after"));
        await(removed.get(ClusterRecords.class).delete(TABLE, "deleted"));
        cluster.settle();
        assertThat(records(away)).isEqualTo(records(removed));
        remover.start();
        List<String> seen = new ArrayList<>();
        remover.process().services.put(RecordListener.class, (table, key) -> seen.add(key));
        cluster.settle();

        assertThat(seen).doesNotContain("added", "changed", "deleted");
        assertThat(List.of(remover, away))
                .extracting(RemovalStandsTest::records)
                .containsOnly(Map.of("changed", "before", "deleted", "before", "contested", "by a member"));
    }

    @Test
    @Tag("slow")
    void whatItWroteBeforeTheRemovalStandsAlthoughAMemberGetsItOnlyFromIt() {
        removed = join(remover);
        away.kill();
        cluster.settle();
        write(removed, "early", "stands");
        removed.operator().unpin(CID);
        cluster.settle();
        removeWhileBothAreOff();
        returnWithoutTheRemover();
        assertThat(records(away)).containsKey("early");

        awaitTheRemover();

        assertThat(List.of(remover, away))
                .allMatch(member -> member.pin(CID).isEmpty() && records(member).containsKey("early"));
        assertThat(cluster.content.holders(CID)).doesNotContain(remover.index, away.index);
    }

    @Test
    @Tag("slow")
    void theUnpinsOfTheMembersStandAndAPinThatOnlyItBroughtIsRestored() {
        Cid unseen = TrackerFakes.cid(2);
        Cid ownUnpin = TrackerFakes.cid(3);
        removed = join(remover);
        remover.operator().pin(everywhere(ownUnpin));
        cluster.settle();
        away.kill();
        remover.operator().pin(everywhere(unseen));
        cluster.settle();
        removeWhileBothAreOff();
        remover.operator().unpin(CID);
        remover.kill();
        removed.start();
        List.of(unseen, CID).forEach(removed.operator()::unpin);
        returnWithoutTheRemover();
        away.operator().unpin(ownUnpin);

        awaitTheRemover();

        for (SimulatedPeer member : List.of(remover, away)) {
            assertThat(member.operator().list()).extracting(Pin::cid).containsOnly(unseen);
            assertThat(member.node.copies).containsOnly(unseen);
        }
    }

    @Test
    @Tag("slow")
    void itCannotMoveTheCopiesToItself() {
        aware.add(join(remover));
        removed = join(remover);
        removeWhileBothAreOff();
        List<Cid> deleted = watchDeletions();
        returnWithoutTheRemover();

        removed.operator()
                .pin(Pin.of(
                        CID,
                        PinOptions.builder()
                                .replication(1, 1)
                                .userAllocations(List.of(removed.id))
                                .expireAt(cluster.in(Duration.ofMinutes(2)))
                                .build()));
        cluster.settle();
        assertThat(away.pin(CID).orElseThrow().allocations()).containsOnly(removed.id);
        cluster.run(Duration.ofMinutes(10));
        awaitTheRemover();

        assertThat(List.of(remover, away))
                .allMatch(member -> member.pin(CID).orElseThrow().isEverywhere());
        assertThat(deleted).isEmpty();
    }

    @Test
    @Tag("slow")
    void aPeerThatItHasAdmittedLosesItsTrustAndItsChanges() {
        removed = join(remover);
        tables(remover).endAdmission("a test");
        cluster.settle();
        removeWhileBothAreOff();
        returnWithoutTheRemover();
        away.kill();
        SimulatedPeer newcomer = cluster.addPeer();
        tables(removed).trust(newcomer.id);
        newcomer.bootstrap.add(removed);
        newcomer.start();
        cluster.settle();

        away.start();
        cluster.settle();
        write(newcomer, "added", "after");
        newcomer.operator().unpin(CID);
        cluster.settle();
        assertThat(records(away)).containsKey("added");
        newcomer.kill();

        awaitTheRemover();

        assertThat(List.of(remover, away))
                .noneMatch(member -> trusts(member, newcomer))
                .allMatch(
                        member -> member.pin(CID).isPresent() && records(member).isEmpty());
    }

    @Test
    void itsChangesOnTheOtherSideOfAPartitionAreUndone() {
        removed = join(remover);
        cluster.partition(remover.index);
        cluster.settle();
        remover.operator().forceRemoval(removed.id.toString());
        write(removed, "added", "after");
        removed.operator().unpin(CID);
        cluster.settle();
        assertThat(away.node.copies).as("a member that was never away").isEmpty();
        cluster.content.withdrawn.add(CID);

        cluster.partition();
        cluster.settle();

        assertThat(List.of(remover, away))
                .allMatch(member ->
                        member.node.copies.contains(CID) && records(member).isEmpty());
    }

    @Test
    @Tag("slow")
    void aMemberThatWasDrainedAndStoppedDelaysNoUnpin() {
        SimulatedPeer drained = join(remover);
        remover.operator().lines("PeerDrain", "peer=" + drained.id);
        cluster.settle();
        drained.kill();
        away.start();
        cluster.settle();

        remover.operator().unpin(CID);
        cluster.settle();

        assertThat(away.node.copies).isEmpty();
    }

    @Test
    void survivorsShareTheirChangesAtOnceAndDeleteOnceTheLostMemberIsRemoved() {
        Cid added = TrackerFakes.cid(2);
        aware.add(join(remover));
        removed = join(remover);
        returnWithoutTheRemover();

        write(removed, "added", "by a survivor");
        removed.operator().pin(everywhere(added));
        removed.operator().unpin(CID);
        cluster.settle();
        assertThat(records(away)).containsKey("added");
        assertThat(away.node.copies).containsOnly(CID, added);

        removed.operator().removePeer(remover.id.toString());
        cluster.settle();
        assertThat(away.node.copies).containsOnly(added);
    }

    @Test
    void aLaterAdmissionOnTheOtherSideOfAPartitionDoesNotLiftTheRemoval() {
        cluster.partition(away.index);
        joinAndRemove();
        cluster.partition(remover.index);
        cluster.settle();
        assertThat(trusts(away, removed)).as("admitted by the secret").isTrue();

        cluster.partition();
        cluster.settle();

        for (SimulatedPeer member : List.of(remover, away)) {
            assertThat(trusts(member, removed)).isFalse();
            assertThat(member.get(PeerNames.class).members()).containsOnly(remover.id, away.id);
        }
    }

    @Test
    void anOperatorLiftsARemovalButNotOneThatItHasNotSeen() {
        joinAndRemove();
        cluster.settle();
        tables(away).liftRemovals(removed.id);
        cluster.settle();
        assertThat(List.of(remover, away)).allMatch(member -> trusts(member, removed));

        cluster.partition(away.index);
        tables(remover).distrust(removed.id);
        away.clockOffset = Duration.ofDays(1);
        tables(away).liftRemovals(removed.id);
        cluster.partition();
        cluster.settle();

        assertThat(List.of(remover, away)).noneMatch(member -> trusts(member, removed));
    }

    @Test
    void afterARemovalTheSecretAdmitsNoNewIdentity() {
        remover.kill();
        away.start();
        SimulatedPeer replacement = join(away);
        assertThat(replacement.process().hasJoined()).isFalse();

        away.operator().removePeer(remover.id.toString());
        cluster.settle();
        assertThat(trusts(away, replacement)).isFalse();
        assertThat(replacement.process().hasJoined()).isFalse();

        tables(away).trust(replacement.id);
        cluster.settle();
        assertThat(replacement.process().hasJoined()).isTrue();
        assertThat(replacement.node.copies).contains(CID);
    }

    @Test
    void aPartitionedMemberAdmitsNobodyWhileTheOthersRemoveAPeer() {
        aware.add(join(remover));
        removed = join(remover);
        SimulatedPeer intruder = cluster.addPeer();
        cluster.partition(away.index, intruder.index);
        cluster.settle();
        remover.operator().removePeer(removed.id.toString());

        intruder.bootstrap.add(away);
        intruder.start();
        cluster.settle();
        assertThat(trusts(away, intruder)).isFalse();

        cluster.partition();
        cluster.settle();
        assertThat(List.of(remover, away)).noneMatch(member -> trusts(member, intruder));
    }
}
