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
package org.pinion.cluster.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.ServiceRegistration;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedContent;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.records.ClusterRecords;

/** No owner's command weakens or removes what another owner has. */
@Tag("slow")
class SharedPinsTest extends OwnersFixture {
    @Test
    void anOperatorsPinOutlivesARequestAndAVersionFromTheSameInstant() {
        for (int number = 10; number < 20; number++) {
            Cid cid = cid(number);
            CompletableFuture<?> requested = b.process().call(() -> b.as(ALICE).pin(pin(cid)));
            CompletableFuture<?> published = c.process().call(() -> {
                publish(c, cid);
                return true;
            });
            cluster.run(Duration.ofMillis(number - 10));
            a.operator().pin(pin(cid, options -> options.name("kept")));
            await(CompletableFuture.allOf(requested, published));
            cluster.content.withdrawn.add(cid);
            b.as(ALICE).unpin(cid);
            c.operator().call("NameRemove", "name=site");

            assertOwners(cid, "operator");
            assertThat(a.pin(cid).orElseThrow().options())
                    .isEqualTo(pin(cid, options -> options.name("kept")).options());
        }
    }

    @Test
    void aPeerThatStartsWithItsClockAheadExpiresNothingWhetherOrNotItHearsOthers() {
        a.as(ALICE).pin(expiring(X, Duration.ofDays(30)));
        a.operator().pin(expiring(Y, Duration.ofDays(30)));
        store(X);
        cluster.partition(c.index);
        c.clockOffset = Duration.ofDays(40);
        c.start();
        cluster.settle();
        cluster.partition();
        assertOwners(X, "request alice");

        c.clockOffset = Duration.ofDays(4_000);
        c.start();
        assertOwners(X, "request alice");
        assertOwners(Y, "operator");
    }

    @Test
    void theLastPeerTrustsItsOwnClockOnceTheOthersAreRetiredAndNotWhileTheyDrain() {
        Duration life = Duration.ofMinutes(30);
        a.operator().pin(expiring(X, life));
        for (SimulatedPeer other : List.of(b, c)) {
            a.operator().call("PeerDrain", "peer=" + other.id);
        }
        cluster.partition(a.index);
        cluster.run(life.multipliedBy(2));
        assertThat(a.pin(X)).isPresent();

        // Under Raft one peer of three has no quorum.
        if (mode == SimulatedCluster.Mode.CRDT) {
            List.of(b, c).forEach(other -> a.operator().call("PeerRetire", "peer=" + other.id));
            cluster.run(life);
            assertThat(a.pin(X)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 10, 20, 40, 80, 1_000})
    void aRequestOutlivesAVersionThatAllPeersWereReleasingWhenTheyDied(int millisAfterThePublish) {
        b.as(BOB).pin(pin(X));
        publish(b, X);
        store(X);

        publish(b, Y);
        cluster.run(Duration.ofMillis(millisAfterThePublish));
        cluster.peers.forEach(SimulatedPeer::kill);
        cluster.peers.forEach(SimulatedPeer::start);

        assertOwners(X, "request bob");
        assertOwners(Y, "name site");
    }

    @Test
    void aListMakesTheOperatorAnOwnerOfAVersion() {
        publish(a, X);
        store(X);
        b.operator().pinFromList(Pin.of(X, PinOptions.NONE));
        publish(a, Y);
        assertOwners(X, "operator");
    }

    @Test
    void theOperatorDoesNotInheritTheExpiryOfAUser() {
        a.as(ALICE).pin(expiring(X, Duration.ofSeconds(20)));
        a.as(ALICE).pin(expiring(Y, Duration.ofSeconds(20)));
        a.operator().pinFromList(Pin.of(X, PinOptions.NONE));
        a.operator().add(new SimulatedUpload(pin(Y), false));
        a.operator().pin(pin(cid(3), options -> options.pinUpdate(X)));
        List.of(X, Y, cid(3)).forEach(cid -> assertOwners(cid, "operator"));
    }

    @Test
    void everyUnpinAtAPeerThatIsBeingDrainedStands() {
        List<Cid> cids = IntStream.range(10, 70).mapToObj(TrackerFakes::cid).toList();
        cids.forEach(cid -> c.operator().pin(pin(cid).withAllocations(List.of(c.id))));
        cluster.settle();
        long writes = a.pinWrites;
        a.operator().call("PeerDrain", "peer=" + c.id);
        while (a.pinWrites == writes) {
            cluster.run(Duration.ofNanos(100_000));
        }
        cids.stream().map(c.get(Pinset.class)::unpin).toList().forEach(SimulatedCluster::await);
        cluster.settle();
        assertThat(cluster.peers).allMatch(peer -> peer.operator().list().isEmpty());
    }

    @Test
    void aMoveUndoesNeitherAnUnpinNorAChangeThatItHasNotSeen() {
        List.of(X, Y)
                .forEach(cid ->
                        c.operator().pin(expiring(cid, Duration.ofHours(1)).withAllocations(List.of(c.id))));
        cluster.settle();
        cluster.pinLog.hold(a);
        c.operator().pin(pin(X));
        c.operator().unpin(Y);
        var moves = Stream.of(Y, X)
                .map(cid -> a.get(ReplicaMover.class).replace(a.pin(cid).orElseThrow(), List.of(b.id)))
                .toList();
        // CRDT has written them after this time. Raft has rejected them, and waits for the entries that this peer
        // lacks.
        cluster.run(Duration.ofSeconds(5));
        cluster.pinLog.release();
        moves.forEach(SimulatedCluster::await);

        assertGone(Y);
        assertThat(a.pin(X).orElseThrow().options().expireAt()).isNull();
    }

    @Test
    void aVersionKeepsItsCopiesBesideAWeakerPinOfTheOperator() {
        publish(a, X);
        a.operator().pin(pin(X));
        assertOwners(X, "operator", "name site");
        assertThat(cluster.content.holders(X)).hasSize(2);
    }

    @Test
    void theOperatorsCopyStaysWhereItWasAfterAUserHasComeAndGone() {
        for (SimulatedPeer holder : cluster.peers) {
            for (int copies : List.of(-1, 2)) {
                Cid cid = cid(20 + 10 * holder.index + copies);
                a.operator().pin(pin(cid, options -> options.userAllocations(List.of(holder.id))));
                a.as(ALICE).add(new SimulatedUpload(pin(cid, options -> options.replication(copies, copies)), false));
                store(cid);
                a.as(ALICE).unpin(cid);
                assertOwners(cid, "operator");
                assertThat(cluster.content.holders(cid)).containsExactly(holder.index);
            }
        }
    }

    @Test
    void aUsersFurtherCopyGoesToThePeerThatTheyPrefer() {
        for (int number = 60; number < 68; number++) {
            Cid cid = cid(number);
            SimulatedPeer preferred = cluster.peers.get(1 + number % 2);
            (number < 64 ? a.operator() : a.as(ALICE)).pin(pin(cid, options -> options.userAllocations(List.of(a.id))));

            a.as(ALICE).pin(pin(cid, options -> options.replication(2, 2).userAllocations(List.of(preferred.id))));

            assertThat(a.pin(cid).orElseThrow().allocations()).containsExactlyInAnyOrder(a.id, preferred.id);
        }
    }

    @Test
    void aPinThatAnAdministratorRenamesStaysTheUsers() {
        a.as(ALICE).pin(pin(X));
        await(a.as(ADMIN).service(PinMerger.class).edit(pin(X, options -> options.name("report")), PinMerge.KEEP));
        assertOwners(X, "request alice");
        assertThat(b.pin(X).orElseThrow().options().name()).isEqualTo("report");
        assertThatThrownBy(() -> await(a.as(BOB).service(PinMerger.class).edit(pin(X), PinMerge.KEEP)))
                .hasMessage("pin is not part of the pinset");
    }

    @Test
    void aVersionCannotBeUnpinnedWhileItsBundleIsStopped() {
        a.operator().pin(pin(X));
        publish(a, X);
        store(X);
        c.process().stop(Feature.NAMES);
        assertThatThrownBy(() -> c.operator().unpin(X)).hasMessageContaining("bundle is not running");
        assertOwners(X, "operator", "name site");
    }

    @Test
    void theRoleAddCannotReleaseTheVersionsOfOthers() {
        a.as(ADMIN).lines("NamePublish", "name=site", "cid=" + X);
        SimulatedClient ci =
                a.as(new Caller(Caller.Kind.USER, "ci", Role.ADD, "", Map.of(Caller.PUBLISH_NAME, "site")));
        assertThatThrownBy(() -> ci.lines("NamePublish", "name=site", "cid=" + Y, "keep=1"))
                .hasMessageContaining("needs the role own");
        assertThatThrownBy(() ->
                        ci.lines("NamePublish", "name=site", "cid=" + X, "replication-min=1", "replication-max=1"))
                .hasMessageContaining("needs the role own");
        ci.lines("NamePublish", "name=site", "cid=" + Y);
        assertOwners(X, "name site");
    }

    @Test
    void anArchiveIsAcknowledgedOnlyOnceTheQuotaHasAdmittedIt() {
        a.operator().call("SetQuota", "user=alice", "bytes=1500");
        cluster.settle();
        List<CompletableFuture<Cid>> adds = cluster.peers.stream()
                .map(peer -> peer.process().call(() -> {
                    peer.as(ALICE).add(new SimulatedUpload(pin(cid(peer.index)), true));
                    return cid(peer.index);
                }))
                .toList();
        cluster.settle();

        assertThat(adds)
                .allMatch(CompletableFuture::isDone)
                .filteredOn(add -> !add.isCompletedExceptionally())
                .singleElement()
                .satisfies(add -> assertThat(a.operator().list()).map(Pin::cid).containsExactly(add.join()));
    }

    @Test
    void aRequestIsNotReportedAsPinnedBeforeTheQuotaHasAdmittedIt() {
        a.operator().pin(pin(X));
        a.operator().call("SetQuota", "user=alice", "bytes=500");
        cluster.settle();
        a.as(ALICE).pin(pin(X));
        cluster.runUntil(Duration.ofMinutes(1), () -> {
            List<TrackerStatus> states =
                    await(a.as(ALICE).service(PinStatuses.class).status(X)).peers().values().stream()
                            .map(PeerPinStatus::status)
                            .toList();
            assertThat(states).doesNotContain(TrackerStatus.PINNED);
            return states.contains(TrackerStatus.PIN_ERROR);
        });
    }

    @Test
    void aRefusedRecursiveRequestLeavesOnlyTheRootOfADirectOne() {
        a.operator().call("SetQuota", "user=alice", "bytes=500");
        a.as(ALICE).pin(pin(X, options -> options.mode(PinMode.DIRECT)));
        cluster.settle();
        await(a.get(PinRequests.class).create(ALICE, pin(X)));

        assertOwners(X, "request alice");
        assertThat(cluster.content.holders(X)).isEmpty();
        assertThat(a.operator().column("bytes", "Quota", "user=alice"))
                .containsExactly("" + SimulatedContent.ROOT_BYTES);
    }

    @Test
    void everyAutomaticUnpinIsAuditedWithItsReason() {
        a.operator().pin(expiring(cid(3), Duration.ofSeconds(5)));
        publish(a, X);
        publish(a, Y);
        assertGone(X);
        assertThat(cluster.peers)
                .flatMap(peer -> peer.audited)
                .map(entry -> entry.target() + " " + entry.message())
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).startsWith(cid(3) + " it expired at"),
                        line -> assertThat(line).startsWith(X + " all its owners have ended: [name:site/"));
    }

    @Test
    void aBundleAddsAKindOfOwnerWhosePinOutlivesTheBundleUntilItIsAdopted() {
        PinOwner hold = new PinOwner(new OwnerId("hold", "1"), "case 17", pin(X).options(), "on legal hold");
        ServiceRegistration<?> bundle = b.process()
                .services
                .add(
                        OwnerSource.class,
                        () -> stub(
                                OwnerSource.class,
                                Map.of(
                                        "kind",
                                        none -> "hold",
                                        "mayOwn",
                                        cid -> true,
                                        "owners",
                                        cid -> List.of(hold),
                                        "hasEnded",
                                        id -> false,
                                        "expire",
                                        now -> null)),
                        Map.of());
        await(b.get(PinOwners.class).claim(new PinOwners.Claim(hold.id(), pin(X), List.of(), List.of())));
        assertOwners(X, "hold case 17");
        assertThatThrownBy(() -> b.operator().unpin(X)).hasMessageContaining("it is on legal hold");

        bundle.unregister();
        a.as(ALICE).pin(pin(X));
        a.as(ALICE).unpin(X);
        assertOwners(X, "hold (no record)");
        a.operator().call("AdoptPin", "cid=" + X);
        assertOwners(X, "operator");
    }

    @Test
    void anOperatorsPinIsOneWriteAndASettledClusterWritesNothing() {
        cluster.settle();
        int entries = cluster.pinLog.size();
        List<String> tables = List.copyOf(a.get(ClusterRecords.class).tables());
        assertThat(tables).isSubsetOf("members", "invited-peers");

        a.operator().pin(pin(X));
        cluster.settle();
        assertThat(cluster.pinLog.size()).isEqualTo(entries + 1);
        assertThat(a.get(ClusterRecords.class).tables()).hasSameElementsAs(tables);

        b.operator().lines("NamePublish", "name=site", "cid=" + X);
        c.as(ALICE).pin(pin(X));
        a.process().stop(Feature.NAMES);
        cluster.settle();
        long writes = a.pinWrites + b.pinWrites + c.pinWrites;
        cluster.run(Duration.ofMinutes(3));
        assertThat(a.pinWrites + b.pinWrites + c.pinWrites).isEqualTo(writes);
    }

    @Test
    void aReplacementReportsOnlyTheCallersOwnOptions() {
        a.as(ALICE).pin(pin(X, options -> options.name("hers")));
        a.operator().pin(pin(X, options -> options.name("ours")));
        assertThat(replaced(a.as(BOB))).isEmpty();
        assertThat(replaced(a.as(BOB))).isEmpty();
        assertThat(replaced(a.as(ALICE))).isEqualTo(Map.of("name", "hers"));
        assertThat(replaced(a.operator())).isEqualTo(Map.of("name", "ours"));
    }

    private static Map<String, String> replaced(SimulatedClient client) {
        return await(((PinReplacer) client.service(Pinset.class)).replace(pin(X)))
                .replaced();
    }

    @Test
    void anAdministratorsEditsKeepWorkingAfterOneThatOnlyTheOperatorCanMake() {
        Pin before = a.as(ADMIN).pin(expiring(X, Duration.ofDays(1)));
        PinMerger editor = a.as(ADMIN).service(PinMerger.class);
        await(editor.edit(pin(X, options -> options.metadata(Map.of("pinion.note", "a"))), PinMerge.KEEP));
        Pin after = await(editor.edit(
                        pin(X, options -> options.name("report")), new PinMerge(Set.of("meta-pinion.note"), true)))
                .pin();
        assertThat(a.pin(X)).contains(after);
        assertThat(after.options().name()).isEqualTo("report");
        assertThat(after.options().expireAt()).isEqualTo(before.options().expireAt());
        assertThat(after.options().metadata()).doesNotContainKey("pinion.note");
    }

    @Test
    void anAdministratorChangesRulesAndReplicationInOneEdit() {
        rulesAllowOnly(c);
        a.as(ADMIN).pin(pin(X, options -> options.replication(2, 2)));
        PinMerger editor = a.as(ADMIN).service(PinMerger.class);
        await(editor.edit(
                pin(X, options -> options.metadata(Map.of(PlacementRules.METADATA_PREFIX + "require", "peer=c"))),
                PinMerge.KEEP));
        cluster.settle();
        assertThat(b.pin(X).orElseThrow().allocations()).containsExactly(c.id);

        await(editor.edit(pin(X, options -> options.replication(3, 0)), new PinMerge(Set.of("require"), true)));
        assertThat(a.pin(X).orElseThrow().allocations()).hasSize(3);
    }

    @Test
    void theRulesOfANameOutlastOtherOwnersAndApplyToItsNextVersion() {
        rulesAllowOnly(c);
        a.operator().lines("NamePublish", "name=a", "cid=" + X);
        a.operator().lines("NamePublish", "name=site", "cid=" + X, "replication-min=1", "require=peer=c");
        a.operator().lines("NamePublish", "name=z", "cid=" + X);
        a.operator().lines("NamePublish", "name=site", "cid=" + Y);
        cluster.settle();
        assertThat(b.pin(X).orElseThrow().allocations()).containsExactly(c.id);
        assertThat(b.pin(Y).orElseThrow().allocations()).containsExactly(c.id);
    }
}
