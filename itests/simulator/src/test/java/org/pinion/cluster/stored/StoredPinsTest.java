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
package org.pinion.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.Members;

class StoredPinsTest {
    private static final Cid CID = TrackerFakes.cid(1);
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private SimulatedCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(Mode mode, int members, int followers) {
        cluster = new SimulatedCluster(mode, 1);
        for (int i = 0; i < members + followers; i++) {
            SimulatedPeer peer = cluster.addPeer();
            peer.features.clear();
            peer.follower = i >= members;
            peer.trusts = other -> cluster.peers.stream().anyMatch(one -> one.id.equals(other) && !one.follower);
        }
        cluster.peers.forEach(SimulatedPeer::start);
        cluster.run(Duration.ofSeconds(11));
    }

    private SimulatedPeer peer(int index) {
        return cluster.peer(index);
    }

    private static Pin pin(int min, int max) {
        return Pin.of(CID, PinOptions.builder().replication(min, max).build());
    }

    private Pin on(int min, int... holders) {
        return pin(min, holders.length)
                .withAllocations(
                        IntStream.of(holders).mapToObj(index -> peer(index).id).toList())
                .withTimestamp(cluster.in(Duration.ZERO));
    }

    private CompletableFuture<StorageStatus> stored() {
        return peer(0).get(PinStorage.class)
                .whenStored(CID, OwnTerms.SHARED, LIMIT)
                .toCompletableFuture();
    }

    private StorageStatus storedWithin(int seconds) {
        return await(peer(0).get(PinStorage.class).whenStored(CID, OwnTerms.SHARED, Duration.ofSeconds(seconds)));
    }

    private CompletableFuture<StorageStatus> stillWaitingAfter(int seconds) {
        CompletableFuture<StorageStatus> wait = stored();
        cluster.run(Duration.ofSeconds(seconds));
        assertThat(wait).isNotDone();
        return wait;
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theLastHolderWakesTheWaitWithoutPolling(Mode mode) {
        start(mode, 3, 0);
        peer(2).node.fetchTime = Duration.ofSeconds(7);
        peer(0).operator().pin(pin(-1, -1));
        var wait = stillWaitingAfter(2);
        long calls = peer(0).calls;
        cluster.run(Duration.ofMillis(4900));
        assertThat(peer(0).calls).isEqualTo(calls);
        assertThat(wait).isNotDone();

        cluster.run(Duration.ofMillis(400));

        assertThat(wait.getNow(null)).hasToString("3 of 3 required copies");
    }

    @Test
    void aHolderWithoutTheQueryIsPolled() {
        start(Mode.CRDT, 2, 0);
        peer(1).process()
                .all(QueryHandler.class)
                .removeIf(handler -> handler.name().equals("pins.watch"));
        peer(1).node.fetchTime = Duration.ofSeconds(4);
        peer(0).write(on(1, 1));

        assertThat(storedWithin(7).complete()).isOne();
    }

    @Test
    void followersNeitherDelayNorFailAWait() {
        start(Mode.CRDT, 2, 2);
        peer(2).node.capacityBytes = 1;
        peer(3).ignoresCalls = true;
        peer(0).operator().pin(pin(-1, -1));
        assertThat(storedWithin(1)).hasToString("2 of 2 required copies");

        peer(0).write(on(2, 0, 1, 2, 3));
        assertThat(storedWithin(1)).hasToString("2 of 2 required copies");
    }

    @Test
    void aFollowersCopyDoesNotReplaceThatOfAnAllocatedMember() {
        start(Mode.CRDT, 2, 2);
        peer(1).node.fetchTime = LIMIT;
        peer(0).write(on(2, 1, 2, 3));

        assertThatThrownBy(() -> storedWithin(5))
                .hasMessageContaining("is not stored after 5s: 1 of 2 required copies; waiting for peer1 (fetching);");
    }

    @Test
    void aPinThatOnlyFollowersHoldIsStoredByThoseThatSucceed() {
        start(Mode.CRDT, 1, 3);
        peer(1).node.capacityBytes = 1;
        peer(3).node.fetchTime = Duration.ofSeconds(4);
        peer(0).write(on(2, 1, 2, 3));

        storedWithin(7);

        assertThat(cluster.content.holders(CID)).containsExactly(2, 3);
    }

    @Test
    void theMinimumLandsOnMembersThoughFollowersHaveMoreSpace() {
        start(Mode.CRDT, 2, 2);
        peer(2).node.capacityBytes *= 3;
        peer(3).node.capacityBytes *= 2;
        peer(2).node.failure = "unplugged";
        cluster.settle();

        Pin pin = peer(0).operator().pin(pin(2, 3));

        assertThat(pin.allocations()).containsExactlyInAnyOrder(peer(0).id, peer(1).id, peer(2).id);
        assertThat(storedWithin(1)).hasToString("2 of 2 required copies");
        PlacementView view = peer(0).get(Placement.class).view();
        assertThat(view.choose(pin, List.of(peer(0).id), Set.of(), 1, 0)).containsExactly(peer(1).id);
        assertThat(view.permitsMove(pin, peer(0).id, peer(3).id)).isFalse();
        assertThat(view.permitsMove(pin, peer(2).id, peer(3).id)).isTrue();
        PinOptions chosen = pin(1, 1).options().toBuilder()
                .userAllocations(List.of(peer(3).id))
                .build();
        assertThat(peer(0).operator().pin(Pin.of(TrackerFakes.cid(2), chosen)).allocations())
                .containsExactly(peer(3).id);
    }

    @Test
    void aHolderThatStaysOfflineFailsTheWaitInTheEnd() {
        start(Mode.CRDT, 2, 0);
        peer(1).kill();
        peer(0).write(on(1, 1));

        assertThatThrownBy(() -> storedWithin(600)).hasMessageContainingAll("after 600s", "peer1 (offline)");
        assertThatThrownBy(() -> storedWithin(600)).hasMessageContainingAll("is not stored: ", "peer1 (offline)");
    }

    @Test
    void everywhereExcusesMembersThatAreFullOfflineOrWithoutTheirNode() {
        start(Mode.CRDT, 5, 0);
        peer(1).node.capacityBytes = 1;
        peer(2).node.up = false;
        peer(3).kill();
        cluster.settle();
        peer(0).operator().pin(pin(-1, -1));

        assertThat(storedWithin(2)).hasToString("2 of 3 copies (offline: peer3)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withTheOtherMembersOfflineAWaitFailsAtOnceAndSaysHowToAcceptOneCopy(boolean restarts) {
        start(Mode.CRDT, 3, 1);
        peer(1).kill();
        peer(2).kill();
        if (restarts) {
            peer(0).start();
        }
        cluster.settle();
        peer(0).operator().pin(pin(-1, -1));

        assertThatThrownBy(() -> storedWithin(2))
                .hasMessageContainingAll(
                        "is not stored: ",
                        "of 2 required",
                        "peer1 (offline)",
                        "start another member",
                        "--min-copies 1 --max-copies 3 to \"add\"");

        peer(0).operator().pin(pin(1, 3));
        assertThat(storedWithin(2).isStored()).isTrue();
    }

    @Test
    void aWaitForTwoCopiesOutlastsALatePing() {
        start(Mode.CRDT, 2, 0);
        cluster.partition(0);
        cluster.runUntil(
                Duration.ofMinutes(1),
                () -> !peer(0).get(Members.class).snapshot().of(peer(1).id).online());
        peer(0).operator().pin(pin(-1, -1));

        CompletableFuture<StorageStatus> wait = stillWaitingAfter(2);
        cluster.partition();

        assertThat(await(wait)).hasToString("2 of 2 required copies");
    }

    @Test
    void aFullSecondMemberFailsTheWait() {
        start(Mode.RAFT, 2, 0);
        peer(1).node.capacityBytes = 1;
        peer(0).operator().pin(pin(-1, -1));

        assertThatThrownBy(() -> storedWithin(2)).hasMessageContainingAll("is not stored: ", "peer1 (no space");
    }

    @Test
    void theOnlyMemberStoresWithOneCopy() {
        start(Mode.CRDT, 1, 1);
        peer(0).operator().pin(pin(-1, -1));

        assertThat(storedWithin(2)).hasToString("1 of 1 required copies");
    }

    @Test
    void everywhereFailsIfAllMembersAreFull() {
        start(Mode.CRDT, 2, 1);
        peer(0).node.capacityBytes = 1;
        peer(1).node.capacityBytes = 1;
        peer(0).operator().pin(pin(-1, -1));

        assertThatThrownBy(() -> storedWithin(2)).hasMessageContaining("is not stored: 0 of 2 required copies");
    }

    @Test
    void aFailedHolderDoesNotFailAWaitThatOthersCanSatisfy() {
        start(Mode.CRDT, 3, 0);
        peer(1).node.failure = "bad cable";
        peer(2).node.fetchTime = Duration.ofSeconds(8);
        peer(0).write(on(2, 0, 1, 2));

        assertThat(storedWithin(9).complete()).isEqualTo(2);
    }

    @Test
    void anErrorFromBeforeTheRequestDoesNotFailIt() {
        start(Mode.CRDT, 2, 0);
        peer(1).node.failure = PinErrors.TOO_LARGE;
        Pin pin = on(1, 1);
        peer(0).write(pin);
        cluster.settle();
        peer(1).node.failure = "";
        var wait = stillWaitingAfter(60);

        peer(0).write(pin.withOptions(pin.options().toBuilder().name("again").build()));

        assertThat(await(wait).isStored()).isTrue();
    }

    @Test
    void anErrorThatNoAttemptFollowsFailsTheWait() {
        start(Mode.CRDT, 2, 0);
        peer(1).node.failure = PinErrors.TOO_LARGE;
        peer(0).write(on(1, 1));
        cluster.run(Duration.ofSeconds(1));

        assertThatThrownBy(() -> storedWithin(4))
                .hasMessageContainingAll("is not stored: ", "peer1 (failed: pin too large)");
        assertThatThrownBy(() -> storedWithin(100)).hasMessageContaining("is not stored: ");
    }

    @Test
    void aWaitFollowsAPinThatArrivesLateAndMoves() {
        start(Mode.CRDT, 3, 0);
        peer(1).node.fetchTime = LIMIT;
        var wait = stillWaitingAfter(60);
        peer(1).write(on(1, 1));
        cluster.run(Duration.ofSeconds(1));
        assertThat(wait).isNotDone();

        peer(1).write(on(1, 2));
        cluster.run(Duration.ofSeconds(1));

        assertThat(wait).isCompleted();
    }

    @Test
    void aPinThatIsRemovedOrNeverArrivesFailsTheWait() {
        start(Mode.CRDT, 2, 0);
        assertThatThrownBy(() -> storedWithin(100)).hasMessageContainingAll("is not stored: ", "not in the pin set");
        peer(1).node.fetchTime = LIMIT;
        peer(0).write(on(1, 1));
        var wait = stillWaitingAfter(1);

        peer(1).operator().unpin(CID);

        cluster.runUntil(Duration.ofSeconds(1), wait::isDone);
        assertThatThrownBy(() -> await(wait)).hasMessageContaining("the pin was removed");
    }

    @Test
    void aDirectCopyDoesNotCountForARecursivePinOfTheSameSecond() {
        start(Mode.CRDT, 2, 0);
        Pin recursive = on(1, 1);
        peer(0).write(new Pin(
                CID,
                PinType.DATA,
                recursive.allocations(),
                0,
                null,
                recursive.timestamp(),
                recursive.options().toBuilder().mode(PinMode.DIRECT).build()));
        storedWithin(1);
        cluster.pinLog.hold();
        peer(0).write(recursive);
        var wait = stillWaitingAfter(5);

        cluster.pinLog.release();

        await(wait);
        assertThat(cluster.content.holders(CID)).containsExactly(1);
    }

    @Test
    void aCopyWhoseHolderHasDiedMeanwhileDoesNotCount() {
        start(Mode.CRDT, 3, 0);
        peer(2).node.fetchTime = Duration.ofSeconds(3);
        peer(0).write(on(2, 1, 2));
        var wait = stillWaitingAfter(2);

        peer(1).kill();
        cluster.settle();
        assertThat(wait).isNotDone();

        peer(1).start();
        assertThat(await(wait).complete()).isEqualTo(2);
    }

    @Test
    void aRestartedPeerWaitsForTheMembersThatItHasNotHeardYet() {
        start(Mode.CRDT, 3, 0);
        peer(2).node.fetchTime = Duration.ofSeconds(3);
        peer(0).node.copies.add(CID);
        peer(0).start();
        peer(0).write(pin(-1, -1));

        assertThat(storedWithin(5)).hasToString("3 of 3 required copies");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shardedContentIsStoredWhenEveryShardIs(boolean twoLevels) {
        start(Mode.CRDT, 2, 0);
        List<Cid> shards = List.of(TrackerFakes.cid(2), TrackerFakes.cid(3), TrackerFakes.cid(4));
        Cid dag = node(twoLevels ? List.of(node(shards.subList(0, 1)), node(shards.subList(1, 3))) : shards);
        Consumer<Cid> pinShard = shard -> peer(0).write(new Pin(
                shard,
                PinType.SHARD,
                List.of(peer(1).id),
                1,
                null,
                null,
                pin(1, 1).options()));
        pinShard.accept(shards.get(0));
        pinShard.accept(shards.get(2));
        peer(0).write(new Pin(
                dag, PinType.CLUSTER_DAG, List.of(), 0, CID, null, pin(-1, -1).options()));
        peer(0).write(new Pin(
                CID, PinType.META, List.of(), 0, dag, null, pin(1, 1).options()));
        assertThatThrownBy(() -> storedWithin(3))
                .hasMessageContaining("its part " + shards.get(1) + " is not in the pin set");

        pinShard.accept(shards.get(1));
        storedWithin(2);

        assertThat(peer(1).node.copies).containsAll(shards);
    }

    private Cid node(List<Cid> links) {
        byte[] block = DagCbor.encodeLinks(links);
        Cid cid = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(block));
        cluster.content.blocks.put(cid, block);
        return cid;
    }

    @Test
    void waitsAreBoundedAndLeaveNoListenerBehind() {
        start(Mode.CRDT, 2, 0);
        List<Integer> idle = listeners();
        peer(0).write(on(1, 1));
        storedWithin(1);
        assertThat(listeners()).isNotEqualTo(idle);
        var waits =
                Stream.generate(this::stored).limit(StorageWatcher.MAX_WATCHES).toList();
        assertThatThrownBy(() -> storedWithin(1)).hasMessageContaining("4096 waits open");

        waits.forEach(wait -> wait.cancel(false));
        await(stored());
        cluster.run(Duration.ofSeconds(61));

        assertThat(listeners()).isEqualTo(idle);
    }

    private List<Integer> listeners() {
        return cluster.peers.stream()
                .map(peer -> peer.process().all(StatusListener.class).size()
                        + peer.process().all(PinsetListener.class).size())
                .toList();
    }
}
