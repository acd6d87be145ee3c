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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;

@Tag("slow")
class QuotasTest extends RequestsFixture {
    private static final long ANY = Quota.UNLIMITED;

    private void setQuota(String user, long bytes, long pins, long unfinished) {
        now(a.machine()
                .get(ClusterRecords.class)
                .put(Quotas.TABLE.name(), user, new Quota(bytes, pins, unfinished).encode()));
    }

    /** Adds blocks of 100 bytes, and runs something before it pins. */
    private void add(Caller caller, int number, int blocks, Runnable meanwhile) {
        cluster.content.sizes.put(cid(number), blocks * 100L);
        a.machine().as(caller).add(new SimulatedUpload(pin(number), false, meanwhile));
        deliver();
    }

    private Cursor<?> beginPublish(SimulatedPeer peer, long bytes) {
        cluster.content.sizes.put(cid(9), bytes);
        Caller token = new Caller(Caller.Kind.USER, "alice", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        return (Cursor<?>) peer.as(token).call("NamePublish", "name=blog", "cid=" + cid(9), "wait-timeout=2m");
    }

    /** A publish of Alice reserves bytes on a third peer, which dies. The reservation lasts until its lease expires. */
    private void reserve(SimulatedPeer third, long bytes) {
        Cursor<?> publish = beginPublish(third, bytes);
        publish.next();
        crash(third, third.afterRecordWrite, () -> drain(publish));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFolderThatWasSavedDuringAWriteDoesNotEndTheAcknowledgedRequest(boolean hasRequest) {
        setQuota("alice", ANY, 1, ANY);
        AtomicReference<PeerImage> saved = new AtomicReference<>();
        (hasRequest ? a.machine().beforePinWrite : a.machine().beforeRecordWrite)
                .add(() -> saved.set(PeerImage.of(a.machine())));
        now(a.as(ALICE).pin(pin(1, o -> o.replication(2, 2))));
        cluster.settle();

        saved.get().restore();
        cluster.partition(0);
        a.machine().start();
        cluster.settle();
        cluster.partition();
        cluster.settle();

        assertThat(b.as(ALICE).get(cid(1))).isPresent();
        assertThat(cluster.content.holders(cid(1))).containsExactly(0, 1);
        assertThat(new RequestRows(a.machine().process().parts).openWrites()).isEmpty();
    }

    @Test
    void aRequestThatACrashInterruptedEndsIfItExceedsTheQuota() {
        setQuota("alice", ANY, 1, ANY);
        crash(a.machine(), a.machine().beforePinWrite, () -> a.as(ALICE).pin(pin(1)));
        b.stopBundle();
        cluster.settle();
        a.machine().features.remove(Feature.REQUESTS);
        a.machine().start();
        cluster.settle();
        setQuota("alice", ANY, 0, ANY);

        a.startBundle();
        cluster.settle();

        assertThat(a.usage("alice")).isEqualTo(Usage.NONE);
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void theNoteOfARequestThatWasNeverWrittenIsDropped() {
        setQuota("alice", ANY, 1, ANY);
        crash(a.machine(), a.machine().beforeRecordWrite, () -> a.as(ALICE).pin(pin(1)));
        a.machine().start();
        RequestRows rows = new RequestRows(a.machine().process().parts);
        cluster.settle();
        assertThat(rows.openWrites()).hasSize(1);

        cluster.runUntil(Duration.ofMinutes(10), () -> rows.openWrites().isEmpty());
    }

    @Test
    void theDefaultAppliesUnlessAUserHasTheirOwnLimit() {
        setQuota("*", ANY, 1, ANY);
        setQuota("bob", Quota.DEFAULT, 2, Quota.DEFAULT);
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(BOB).pin(pin(1)));
        now(a.as(BOB).pin(pin(2)));

        assertThatThrownBy(() -> now(b.as(ALICE).pin(pin(2))))
                .isInstanceOf(QuotaExceededException.class)
                .hasMessageContaining("1 of 1 allowed pins are used");
        now(b.as(ALICE).pin(pin(1, o -> o.name("a change needs no room"))));
        now(b.as(ALICE).unpin(cid(1)));
        PinRequest request = now(b.requests().create(ALICE, pin(2)));
        now(b.requests().replace(ALICE, request.id(), pin(3)));
    }

    @Test
    void unfinishedPinsAreLimitedUntilTheyAreComplete() {
        setQuota("alice", ANY, ANY, 1);
        now(a.as(ALICE).pin(pin(1)));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(2))))
                .hasMessageContaining("1 of 1 allowed pins are unfinished");

        cluster.settle();
        now(a.as(ALICE).pin(pin(2)));
    }

    @Test
    void aRequestThatComesBackInASnapshotIsCheckedAgainstAllOthers() {
        setQuota("alice", ANY, 1, ANY);
        cluster.recordLog.hold();
        now(b.as(ALICE).pin(pin(2)));
        a.machine()
                .beforeRecordWrite
                .add(() -> a.machine().process().all(RecordListener.class).forEach(RecordListener::installingSnapshot));
        a.machine().afterRecordWrite.add(this::releaseRecords);

        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).hasMessageContaining("1 of 1 allowed pins are used");
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void publishedVersionsCountAgainstTheQuotaOfRequests() {
        setQuota("alice", 1_000, ANY, ANY);
        drain(beginPublish(a.machine(), 700));

        assertThatThrownBy(() -> add(ALICE, 1, 4, () -> {})).hasMessageContaining("700 of 1000 allowed bytes are used");
        add(ALICE, 1, 3, () -> {});
        ByteQuotas quotas = a.machine().get(ByteQuotas.class);
        assertThat(quotas.allowance("alice")).contains(new ByteQuotas.Allowance(1_000, 1_000));
        assertThat(quotas.allowance("bob")).isEmpty();
    }

    @Test
    void anAddIsRefusedIfAPublishReservesTheBytesJustBeforeItsRequestIsWritten() {
        SimulatedPeer third = cluster.start(1).peer(2);
        setQuota("alice", 1_000, ANY, ANY);
        a.machine().beforeRecordWrite.add(() -> reserve(third, 700));

        assertThatThrownBy(() -> add(ALICE, 1, 4, () -> {})).hasMessageContaining("700 of 1000 allowed bytes are used");
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void aPinWaitsForAPublishThatReservesTheBytesWhileItsSizeIsWritten() {
        SimulatedPeer third = cluster.start(1).peer(2);
        setQuota("alice", 1_000, ANY, ANY);
        cluster.content.sizes.put(cid(1), 400L);
        now(a.as(ALICE).pin(pin(1)));
        cluster.peers.forEach(peer -> peer.beforeRecordWrite.add(() -> {
            cluster.peers.forEach(any -> any.beforeRecordWrite.clear());
            reserve(third, 700);
        }));
        cluster.settle();

        assertThat(b.machine().get(VersionReservations.class).reservedBytes("alice"))
                .isEqualTo(700);
        assertThat(b.usage("alice")).isEqualTo(new Usage(0, 0, 1, 1));
        assertThat(b.has(1)).isTrue();

        cluster.run(Duration.ofMinutes(3));

        assertThat(b.usage("alice")).isEqualTo(new Usage(400, 0, 1, 0));
    }

    @Test
    void uploadsInProgressCount() {
        setQuota("alice", 1_000, ANY, ANY);

        add(
                ALICE,
                1,
                6,
                () -> assertThatThrownBy(() -> add(ALICE, 2, 6, () -> {}))
                        .hasMessageContaining(
                                "600 of 1000 allowed bytes are used, and the content needs at least 500 more"));
        add(ALICE, 3, 4, () -> {});

        assertThat(b.usage("alice")).isEqualTo(new Usage(1_000, 0, 2, 0));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(4)))).hasMessageContaining("1000 of 1000 allowed bytes");
    }

    @Test
    void aPinThatTurnsOutTooLargeFailsOnlyForItsUser() {
        setQuota("alice", 1_000, ANY, ANY);
        cluster.content.sizes.putAll(Map.of(cid(1), 2_000L, cid(2), 700L, cid(3), 700L));
        now(a.as(BOB).pin(pin(1)));
        cluster.settle();
        PinRequest shared = now(a.requests().create(ALICE, pin(1)));
        now(a.requests().create(ALICE, pin(2)));
        now(a.requests().create(ALICE, pin(3)));
        assertThat(shared.size())
                .as("it does not reveal that the content is there")
                .isEqualTo(-1);

        cluster.settle();

        assertThat(b.requests().get(ALICE, shared.id()).orElseThrow().refusal()).contains("of 1000 allowed bytes");
        assertThat(b.has(1)).isTrue();
        assertThat(b.has(2) ^ b.has(3)).isTrue();
        assertThat(b.usage("alice").bytes()).isEqualTo(700);
    }

    @Test
    void aFetchIsStoppedOnceItExceedsTheQuota() {
        setQuota("alice", 1_000, ANY, ANY);
        cluster.content.withdrawn.add(cid(1));
        now(a.as(ALICE).pin(pin(1)));
        b.machine().node.fetching.replace(cid(1), 1_001L);

        cluster.settle();

        assertThat(a.has(1)).isFalse();
        assertThat(a.requests().of(ALICE, cid(1)).get(0).refusal()).contains("needs at least 1001 more");
    }

    @Test
    void aLowerQuotaRemovesNothing() {
        setQuota("alice", 1_000, ANY, ANY);
        now(a.as(ALICE).pin(pin(1)));
        cluster.content.sizes.put(cid(1), 900L);
        cluster.settle();

        setQuota("alice", 1, 0, 0);
        now(a.as(ALICE).pin(pin(1, o -> o.name("renamed"))));
        // A peer whose bundle starts late builds its index from the records.
        Peer late = new Peer(cluster.addPeer());
        late.machine().features.remove(Feature.REQUESTS);
        late.machine().start();
        deliver();
        late.startBundle();
        cluster.settle();

        assertThat(a.has(1)).isTrue();
        assertThat(late.usage("alice")).isEqualTo(new Usage(900, 0, 1, 0));
    }

    @Test
    void ofTwoConcurrentRequestsForTheLastPinTheOneThatIsOrderedFirstWins() {
        setQuota("alice", ANY, 1, ANY);
        a.machine().beforeRecordWrite.add(() -> now(b.as(ALICE).pin(pin(2))));

        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).isInstanceOf(QuotaExceededException.class);

        cluster.settle();
        assertThat(b.has(1)).isFalse();
        assertThat(a.has(2)).isTrue();
        assertThat(b.usage("alice").pins()).isEqualTo(1);
    }

    @Test
    void eachSideOfAPartitionCanUseWhatWasFreeAndNothingIsRemovedAfterwards() {
        setQuota("alice", ANY, 1, ANY);
        cluster.recordLog.hold();
        cluster.pinLog.hold();
        now(a.as(ALICE).pin(pin(1)));
        now(b.as(ALICE).pin(pin(2)));
        cluster.recordLog.release();
        cluster.pinLog.release();
        cluster.settle();

        assertThat(a.has(1) && a.has(2)).isTrue();
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(3)))).hasMessageContaining("2 of 1 allowed pins");
    }

    @Test
    void requestsAtPeersThatRunInTurnsAllCountAndKeepWhatAnotherUserUnpinned() {
        setQuota("bob", ANY, 2, ANY);
        now(a.as(ALICE).pin(pin(1, o -> o.name("hers"))));
        now(a.as(ALICE).pin(pin(2)));
        now(b.as(BOB).pin(pin(1, o -> o.name("his"))));
        cluster.settle();

        b.machine().kill();
        now(a.as(BOB).pin(pin(3)));
        now(a.as(ALICE).unpin(cid(2)));
        a.machine().kill();
        b.machine().start();
        cluster.run(SimulatedCluster.PING);
        now(b.as(BOB).pin(pin(2)));
        a.machine().start();
        cluster.settle();

        assertThat(a.usage("bob").pins()).isEqualTo(3);
        assertThat(a.has(2)).isTrue();
        assertThatThrownBy(() -> now(a.as(BOB).pin(pin(4)))).hasMessageContaining("3 of 2 allowed pins");
        SimulatedClient operator = a.machine().operator();
        assertThat(operator.column("message", "EndRequests", "user=bob")).containsExactly("ended 3 requests of bob");
        assertThat(operator.list()).map(pin -> pin.options().name()).containsExactly("hers");
    }

    @Test
    void anUnreadableQuotaAllowsNothing() {
        now(a.machine().get(ClusterRecords.class).put(Quotas.TABLE.name(), "alice", new byte[] {1}));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).hasMessageContaining("0 of 0 allowed pins");
    }

    @Test
    void aUserSeesTheUsageOnAFullDisk() {
        now(a.as(ALICE).pin(pin(1)));
        a.machine().diskFull = true;
        a.machine().override(PinSizes.class, "sizeAtDepth", pin -> OptionalLong.of(70));
        assertThat(a.machine().as(ALICE).column("bytes", "Quota", "user=alice")).containsExactly("70");
    }

    @ParameterizedTest
    @ValueSource(longs = {400, 4_000})
    void aRequestIsStoredOnlyOnceTheQuotaHasAdmittedIt(long bytes) {
        StorageStatus stored = new StorageStatus(2, 2, List.of(), List.of());
        setQuota("alice", 1_000, ANY, ANY);
        cluster.content.sizes.put(cid(1), bytes);
        SimulatedCluster.await(a.as(ALICE).pin(pin(1)));
        assertThat(a.requests().view(ALICE).visible(cid(1), stored))
                .hasToString("0 of 2 required copies; waiting for peer0 (checking the quota)");

        cluster.settle();

        StorageStatus decided = a.requests().view(ALICE).visible(cid(1), stored);
        assertThat(decided.isStored()).isEqualTo(bytes < 1_000).isNotEqualTo(decided.hasFailed());
        assertThatThrownBy(() -> a.requests().view(BOB).visible(cid(1), stored))
                .hasMessage("pin is not part of the pinset");
    }

    @Test
    void aCidThatAUserPinsAtTwoPeersAtOnceCountsOnce() {
        setQuota("alice", 1_000, 2, ANY);
        cluster.content.sizes.putAll(Map.of(cid(1), 700L, cid(2), 300L));
        cluster.recordLog.hold();
        now(a.as(ALICE).pin(pin(1, o -> o.replication(1, 1))));
        now(b.as(ALICE).pin(pin(1, o -> o.replication(2, 2))));
        releaseRecords();
        cluster.settle();

        assertThat(a.requests().of(ALICE, cid(1))).map(PinRequest::refusal).containsExactly("", "");
        assertThat(a.usage("alice")).isEqualTo(new Usage(700, 0, 1, 0));
        now(b.as(ALICE).pin(pin(2)));
        cluster.settle();
        assertThat(b.usage("alice")).isEqualTo(new Usage(1_000, 0, 2, 0));

        now(b.as(ALICE).pin(pin(1, o -> o.name("one again"))));
        cluster.settle();
        assertThat(a.usage("alice")).isEqualTo(new Usage(1_000, 0, 2, 0));
        now(a.as(ALICE).unpin(cid(1)));
        cluster.settle();
        assertThat(b.usage("alice")).isEqualTo(new Usage(300, 0, 1, 0));
    }

    @Test
    void twoConcurrentPinsOfOneCidShareTheLastPinOfTheQuota() {
        setQuota("alice", ANY, 1, ANY);
        a.machine().beforeRecordWrite.add(() -> now(b.as(ALICE).pin(pin(1))));

        now(a.as(ALICE).pin(pin(1)));

        cluster.settle();
        assertThat(b.usage("alice").pins()).isEqualTo(1);
    }

    @Test
    void aFetchForTwoConcurrentPinsOfOneCidCountsOnce() {
        setQuota("alice", 1_000, ANY, ANY);
        cluster.content.withdrawn.add(cid(1));
        a.machine().beforeRecordWrite.add(() -> now(b.as(ALICE).pin(pin(1))));
        now(a.as(ALICE).pin(pin(1)));

        b.machine().node.fetching.replace(cid(1), 700L);
        cluster.settle();

        assertThat(a.requests().of(ALICE, cid(1))).map(PinRequest::refusal).containsExactly("", "");
    }

    @Test
    void theClaimsThatTheLedgerStoresCountAndShowLikeRequests() {
        cluster.peers.forEach(peer -> peer.process()
                .services
                .add(
                        ClaimKind.class,
                        () -> (ClaimKind) () -> new ClaimKind.Traits("note", true, false, false),
                        Map.of()));
        Commit commit = new Commits(a.machine().process().parts).begin();
        PinOwner owner = new PinOwner(new OwnerId("note", "1"), "alice", PinOptions.NONE, "");
        a.machine()
                .get(Claims.class)
                .put(
                        commit,
                        new Claim(
                                owner, cid(9), Claim.Type.CONTENT, "", "alice", "note", "", 700, cluster.now(), null));
        now(commit.commitAsync(RecordCommit.Durability.LOCAL));
        assertThat(b.machine().operator().column("message", "Quotas"))
                .anyMatch(line -> line.startsWith("alice: size 700 B"));
        setQuota("alice", 1_000, ANY, ANY);

        assertThat(b.machine().get(ByteQuotas.class).allowance("alice")).contains(new ByteQuotas.Allowance(700, 1_000));
        assertThatThrownBy(() -> add(ALICE, 1, 4, () -> {})).hasMessageContaining("700 of 1000 allowed bytes are used");
        assertThatThrownBy(() -> drain(beginPublish(b.machine(), 400)))
                .hasMessageContaining("700 of 1000 allowed bytes are used");
        cluster.content.sizes.put(cid(2), 400L);
        now(b.as(ALICE).pin(pin(2)));
        cluster.settle();
        assertThat(a.requests().of(ALICE, cid(2)).get(0).refusal()).contains("700 of 1000 allowed bytes are used");
    }
}
