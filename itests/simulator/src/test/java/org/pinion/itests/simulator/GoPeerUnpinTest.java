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
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.RemovedSharedPins;

/** A peer of IPFS Cluster replaces a user's pin, and removes it before a Pinion peer has restored its marks. */
class GoPeerUnpinTest {
    private static final Cid CID = TrackerFakes.cid(1);
    private static final PinOptions EVERYWHERE =
            PinOptions.builder().replication(-1, -1).build();
    private static final Duration MONTH = Duration.ofDays(30);

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    @BeforeEach
    void aUserPins() {
        cluster.start(3);
        cluster.peer(0).as(Caller.user("alice", Role.OWN, "")).pin(Pin.of(CID, EVERYWHERE));
        cluster.settle();
    }

    private void pinAndRemoveAtAGoPeer(Instant expiry) {
        pinAndRemoveAtAGoPeer(expiry, () -> {});
    }

    private void pinAndRemoveAtAGoPeer(Instant expiry, Runnable afterwards) {
        SimulatedPeer peer = cluster.peer(0);
        Pin plain = Pin.of(CID, EVERYWHERE.toBuilder().expireAt(expiry).build());
        await(peer.get(Consensus.class).logPin(plain.withTimestamp(cluster.now())));
        cluster.run(Duration.ofMillis(1_100));
        ((SimulatedCrdt) peer.process().consensus).unpinAtGoPeer(CID);
        cluster.run(Duration.ofMillis(100));
        afterwards.run();
        cluster.run(Duration.ofMinutes(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnpinEndsTheRequest(boolean withExpiry) {
        pinAndRemoveAtAGoPeer(withExpiry ? cluster.in(MONTH) : null);

        assertEnded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnpinEndsTheRequestAlthoughAllPeersRestart(boolean withExpiry) {
        pinAndRemoveAtAGoPeer(withExpiry ? cluster.in(MONTH) : null, this::restartAll);

        assertEnded();
    }

    @Test
    void anExpiryEndsNoRequestAlthoughAllPeersRestart() {
        pinAndRemoveAtAGoPeer(cluster.in(Duration.ofSeconds(1)), this::restartAll);

        assertPinnedForGood();
    }

    @Test
    void aPeerThatHearsNoOtherClockWaitsForOne() {
        stopAllButTheFirst();
        pinAndRemoveAtAGoPeer(cluster.in(MONTH));
        cluster.peers.subList(1, 3).forEach(SimulatedPeer::start);
        cluster.settle();

        assertEnded();
    }

    @Test
    void aPeerThatNeverHearsAnotherClockKeepsTheRequest() {
        stopAllButTheFirst();
        pinAndRemoveAtAGoPeer(cluster.in(MONTH));
        cluster.run(Duration.ofMinutes(3));

        assertThat(cluster.peer(0).pin(CID)).isPresent();
    }

    @Test
    void anUnpinEndsTheRequestOnceItsBundleRuns() {
        cluster.peers.forEach(peer -> peer.process().stop(Feature.REQUESTS));
        pinAndRemoveAtAGoPeer(null);
        cluster.peers.forEach(peer -> peer.process().start(Feature.REQUESTS));
        cluster.run(Duration.ofMinutes(3));

        assertEnded();
    }

    @Test
    void anUnpinThatIsWithheldWithoutAMajorityIsNotUndone() {
        cluster.start(1).settle();
        cluster.peers.subList(2, 4).forEach(SimulatedPeer::kill);
        cluster.peer(1).start();
        cluster.settle();
        pinAndRemoveAtAGoPeer(null, cluster.peer(0)::start);
        assertThat(cluster.peer(1).node.copies).contains(CID);
        restartAll();
        cluster.run(Duration.ofMinutes(3));

        assertEnded();
    }

    @Test
    void anUnpinEndsTheRequestsOfAllConcurrentVersions() {
        cluster.pinLog.hold();
        cluster.recordLog.hold();
        cluster.peer(1).as(Caller.user("bob", Role.OWN, "")).pin(Pin.of(CID, EVERYWHERE));
        cluster.peer(2).as(Caller.user("carol", Role.OWN, "")).pin(Pin.of(CID, EVERYWHERE));
        cluster.pinLog.release();
        cluster.recordLog.release();
        cluster.run(Duration.ofMillis(200));
        ((SimulatedCrdt) cluster.peer(0).process().consensus).unpinAtGoPeer(CID);
        cluster.run(Duration.ofMinutes(3));

        assertEnded();
    }

    @Test
    void aRestartedPeerEndsNoRequestWhosePinWasRestoredMeanwhile() {
        List<Pin> backup = cluster.peer(0).operator().list();
        pinAndRemoveAtAGoPeer(null, () -> {
            cluster.peer(2).kill();
            cluster.peer(0).operator().importPins(backup, false);
        });
        cluster.partition(2);
        cluster.peer(2).start();
        cluster.run(Duration.ofMinutes(3));
        cluster.partition();
        cluster.settle();

        assertPinnedForGood();
    }

    @Test
    void aRemovalIsForgottenOnceItsOwnersHaveEnded() {
        pinAndRemoveAtAGoPeer(null, () -> assertThat(cluster.peers).allMatch(GoPeerUnpinTest::remembersRemoval));

        assertThat(cluster.peers).noneMatch(GoPeerUnpinTest::remembersRemoval);
    }

    @Test
    @Tag("slow")
    void aRemovalIsForgottenAfterAnHourWithoutTheBundleOfItsOwners() {
        stopAllButTheFirst();
        cluster.peer(0).process().stop(Feature.REQUESTS);
        pinAndRemoveAtAGoPeer(null);
        assertThat(cluster.peer(0)).matches(GoPeerUnpinTest::remembersRemoval);
        cluster.run(Duration.ofHours(1));

        assertThat(remembersRemoval(cluster.peer(0))).isFalse();
    }

    private static boolean remembersRemoval(SimulatedPeer peer) {
        return RemovedSharedPins.get(peer.disk, peer.get(PinCodec.class), CID).isPresent();
    }

    private void restartAll() {
        cluster.peers.forEach(SimulatedPeer::start);
    }

    private void stopAllButTheFirst() {
        cluster.peers.subList(1, 3).forEach(SimulatedPeer::kill);
        cluster.settle();
    }

    private void assertEnded() {
        assertThat(cluster.peers).allMatch(peer -> peer.pin(CID).isEmpty());
        assertThat(cluster.peers)
                .allMatch(peer -> peer.get(OwnerLookup.class)
                        .ownersOf(CID)
                        .equals(new OwnerLookup.Owners(false, List.of(), List.of())));
    }

    @Test
    void anExpiryEndsNoRequest() {
        pinAndRemoveAtAGoPeer(cluster.in(Duration.ofSeconds(1)));

        assertPinnedForGood();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anEarlyExpiryByOneClockThatIsAheadEndsNoRequest(int wrong) {
        cluster.peer(wrong).clockOffset = MONTH.plusDays(10);
        cluster.run(Duration.ofMinutes(3));

        pinAndRemoveAtAGoPeer(cluster.in(MONTH));

        assertPinnedForGood();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aClockThatIsBehindDoesNotTakeAnExpiryForAnUnpin(int wrong) {
        cluster.peer(wrong).clockOffset = MONTH.negated();
        cluster.run(Duration.ofMinutes(3));

        pinAndRemoveAtAGoPeer(cluster.in(Duration.ofSeconds(1)));

        assertPinnedForGood();
    }

    private void assertPinnedForGood() {
        assertThat(cluster.peers)
                .allMatch(peer -> peer.pin(CID)
                        .filter(pin -> pin.options().expireAt() == null)
                        .isPresent());
    }
}
