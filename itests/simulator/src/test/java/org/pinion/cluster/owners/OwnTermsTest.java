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

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.api.common.pins.StorageWaits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;

/** Another owner of a CID can add copies, but never lowers a minimum or delays a write. */
@Tag("slow")
class OwnTermsTest extends OwnersFixture {
    private static final Duration PROMPTLY = Duration.ofSeconds(2);

    private static Pin copies(int min, int max) {
        return pin(X, options -> options.replication(min, max));
    }

    private static Pin copiesOn(SimulatedPeer... holders) {
        List<PeerId> peers = Stream.of(holders).map(peer -> peer.id).toList();
        return pin(X, options -> options.replication(peers.size(), peers.size()).userAllocations(peers));
    }

    /** As {@code --wait}; returns the last status. */
    private StorageStatus awaitStored(SimulatedClient client) {
        SimulatedProcess process = client.peer().process();
        List<StorageStatus> reports = new ArrayList<>();
        try (var waits = new StorageWaits("waits", process.parts, process.executors())) {
            await(waits.follow(client.caller(), X, PROMPTLY, stop -> {}, status -> {
                reports.add(status);
                return CompletableFuture.completedFuture(null);
            }));
        }
        return reports.get(reports.size() - 1);
    }

    private void kill(SimulatedPeer peer) {
        cluster.settle();
        peer.kill();
        cluster.settle();
    }

    @Test
    void everyPeerDoesNotAcknowledgeAWriteBelowItsMinimum() {
        a.as(BOB).pin(copies(-1, -1));
        kill(c);
        a.as(ALICE).pin(copies(3, 3));

        assertThatThrownBy(() -> awaitStored(a.as(ALICE)))
                .hasMessageContainingAll("2 of 3 required copies", "peer2 (offline)");
        assertThat(awaitStored(a.as(BOB))).hasToString("2 of 3 copies (offline: peer2)");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 3})
    void noWriteWaitsForTheCopiesOfAnotherOwner(int copies) {
        c.node.fetchTime = Duration.ofHours(1);
        a.as(BOB).pin(copies(copies, copies));

        a.as(ALICE).pin(copies(2, 2));
        assertThat(awaitStored(a.as(ALICE))).hasToString("2 of 2 required copies");
        a.operator().pin(copies(2, 2));
        assertThat(awaitStored(a.operator())).hasToString("2 of 2 required copies");
        assertThat(a.as(ALICE)
                        .replace(pin(X, options -> options.name("nightly").replication(2, 2)), 1)
                        .switched())
                .isTrue();
        assertThat(a.operator()
                        .column(
                                "switched",
                                "NamePublish",
                                "name=site",
                                "cid=" + X,
                                "replication-min=2",
                                "replication-max=2",
                                "wait-timeout=5s"))
                .last()
                .isEqualTo("true");
        assertThatThrownBy(() -> awaitStored(a.as(BOB))).hasMessageContaining("peer2 (fetching)");
    }

    @Test
    void aMinimumOfAnotherOwnerThatTooFewPeersCanMeetRefusesNoWrite() {
        a.as(BOB).pin(copies(3, 3));
        kill(c);

        a.as(ALICE).pin(copies(2, 4));
        a.operator().pin(copies(1, 1));

        assertThat(awaitStored(a.as(ALICE)).isStored()).isTrue();
        assertThat(a.pin(X).orElseThrow().allocations()).hasSize(3);
        assertThatThrownBy(() -> a.as(ALICE).pin(copies(3, 5))).hasMessageContaining("not enough peers");
    }

    @Test
    void aNewOwnerGetsALiveHolderInPlaceOfAnOfflineOne() {
        cluster.peers.forEach(peer -> peer.process().stop(Feature.REPAIR));
        a.as(BOB).pin(copiesOn(b, c));
        kill(c);

        a.as(ALICE).pin(copies(2, 2));

        assertThat(awaitStored(a.as(ALICE)).isStored()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddKeepsItsBlocksWhereTheyAreIfAHolderHasJustStoppedResponding(boolean isOperator) {
        SimulatedClient client = isOperator ? a.operator() : a.as(ALICE);
        client.pin(copiesOn(b, c));
        cluster.settle();
        c.ignoresCalls = true;
        Instant began = cluster.now();

        client.add(new SimulatedUpload(copiesOn(a, b), false));

        assertThat(awaitStored(client).isStored()).isTrue();
        assertThat(cluster.now()).isBefore(began.plus(PROMPTLY));
        c.ignoresCalls = false;
        cluster.settle();
        assertThat(cluster.content.holders(X)).hasSize(2);
    }

    @Test
    void anAddMovesNoCompleteCopies() {
        a.as(BOB).pin(copiesOn(b, c));
        cluster.settle();

        a.as(ALICE).add(new SimulatedUpload(copiesOn(a, b), false));

        assertThat(a.pin(X).orElseThrow().allocations()).containsExactlyInAnyOrder(b.id, c.id);
    }

    private void operatorRequires(int copies, SimulatedPeer... allowed) {
        rulesAllowOnly(allowed);
        a.operator()
                .pin(pin(
                        X,
                        options -> options.replication(copies, copies)
                                .metadata(Map.of(PlacementRules.METADATA_PREFIX + "require", "zone=z"))));
        cluster.settle();
    }

    @Test
    void anAddHasItsMinimumAlthoughTheRulesOfAnotherOwnerAllowFewerPeers() {
        operatorRequires(1, c);
        assertThatThrownBy(() -> a.as(BOB).pin(copies(2, 2))).hasMessageContaining("not enough peers");

        a.as(ALICE).add(new SimulatedUpload(copiesOn(a, b), false));

        assertThat(awaitStored(a.as(ALICE)).isStored()).isTrue();
        assertOwners(X, "operator", "request alice");
        assertThat(a.pin(X).orElseThrow().allocations()).hasSize(2).contains(c.id);
        long writes = cluster.pinLog.size();
        cluster.run(Duration.ofMinutes(10));
        assertThat(cluster.pinLog.size()).isEqualTo(writes);
        a.as(ALICE).unpin(X);
        assertOwners(X, "operator");
        assertThat(a.pin(X).orElseThrow().allocations()).containsExactly(c.id);
    }

    @Test
    void anAddKeepsToTheRulesOfAnotherOwnerIfTheyAllowEnoughPeers() {
        operatorRequires(1, b, c);

        a.as(ALICE).add(new SimulatedUpload(copiesOn(a, b), false));

        assertThat(a.pin(X).orElseThrow().allocations()).containsExactlyInAnyOrder(b.id, c.id);
    }

    @Test
    void anAddDoesNotWaitForTheOfflinePeerThatARuleRequires() {
        operatorRequires(1, c);
        kill(c);

        a.as(ALICE).add(new SimulatedUpload(copiesOn(a), false));

        assertThat(awaitStored(a.as(ALICE)).isStored()).isTrue();
        c.start();
        rulesAllowOnly(c);
        assertOwners(X, "operator", "request alice");
        assertThat(cluster.content.holders(X)).containsExactly(c.index);
    }

    @Test
    void theDirectPinOfAnotherOwnerDoesNotEndTheWaitForTheWholeContent() {
        a.as(BOB).pin(pin(X, options -> options.mode(PinMode.DIRECT)));
        cluster.settle();
        var stored = b.get(PinStorage.class)
                .whenStored(X, OwnTerms.of(pin(X).options()), Duration.ofMinutes(1))
                .toCompletableFuture();
        cluster.run(PROMPTLY);
        assertThat(stored).isNotDone();

        a.as(ALICE).pin(pin(X));

        await(stored);
        assertThat(cluster.content.holders(X)).hasSize(1);
    }

    @Test
    void aDirectPinDoesNotWaitForTheRecursiveCopyOfAnotherOwner() {
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofHours(1));
        a.as(BOB).pin(pin(X));
        a.as(ALICE).pin(pin(X, options -> options.mode(PinMode.DIRECT)));

        assertThat(awaitStored(a.as(ALICE))).hasToString("1 of 1 required copies");
        assertThatThrownBy(() -> awaitStored(a.as(BOB))).hasMessageContaining("(fetching)");

        SimulatedPeer holder = cluster.peer(a.pin(X).orElseThrow().allocations().get(0));
        cluster.run(Duration.ofMinutes(30));
        assertThat(holder.node.receipts.list()).hasSize(1);
        assertThat(holder.problems()).doesNotContain("receipts-stuck");
        cluster.run(Duration.ofMinutes(32));
        assertThat(holder.node.receipts.list()).isEmpty();
    }

    @Test
    void aDirectPinWhoseRootNobodyHasIsNotStored() {
        cluster.content.withdrawn.add(X);
        a.as(BOB).pin(pin(X));
        a.as(ALICE).pin(pin(X, options -> options.mode(PinMode.DIRECT)));

        assertThatThrownBy(() -> awaitStored(a.as(ALICE))).hasMessageContaining("0 of 1 required copies");
    }

    @Test
    void aWriteOutlivesTheExpiryOfAnotherOwnerDuringItsWait() {
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofSeconds(40));
        a.operator().pin(pin(X, options -> options.replication(3, 3).expireAt(cluster.in(Duration.ofSeconds(5)))));
        a.as(ALICE).pin(pin(X));

        await(a.get(PinStorage.class).whenStored(X, OwnTerms.of(pin(X).options()), Duration.ofMinutes(2)));

        assertOwners(X, "request alice");
    }

    @Test
    void aDrainKeepsTheMinimumOfAPinThatAnotherOwnerWantsEverywhere() {
        c.node.capacityBytes = 1;
        a.as(BOB).pin(copies(-1, -1));
        a.as(ALICE).pin(copies(2, 2));
        cluster.settle();

        assertThatThrownBy(() -> a.operator().removePeer(b.id.toString()))
                .hasMessageContaining("1 pin would have fewer complete copies");
    }
}
