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
package org.pinion.cluster.pinning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterSettings.PinOnly;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.monitor.Monitor;

class PinsetServiceTest {
    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final Instant now = fakes.executors.clock().instant();

    @BeforeEach
    void threePeers() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        for (int i = 1; i <= 3; i++) {
            fakes.consensus.peers.add(peer(i));
            fakes.monitor.give("freespace", peer(i), i);
            fakes.monitor.give("ping", peer(i), 0);
        }
    }

    @Test
    void pinWithoutWishesIsForEverywhere() {
        Pin pinned = Fakes.now(pinset.pin(pin(1, 0, 0)));
        assertThat(pinned.isEverywhere()).isTrue();
        assertThat(pinned.allocations()).isEmpty();
        assertThat(pinned.timestamp()).isEqualTo(now);
        assertThat(pinset.get(cid(1))).contains(pinned);
        assertThat(Fakes.drain(pinset.list(null))).containsExactly(pinned);
    }

    @Test
    void metricsThatComeInAfterTheMonitorWasReplacedAreWaitedFor() throws Exception {
        fakes.services.remove(Monitor.class);
        fakes.services.put(Monitor.class, fakes.monitor);
        assertFails(ErrorCode.UNAVAILABLE, "Monitor was just replaced", () -> pinset.allocateBlocks(pin(1, 4, 4)));
        CompletableFuture<Pin> pinning = pinset.pin(pin(1, 4, 4)).toCompletableFuture();
        assertThat(pinning).isNotDone();

        fakes.consensus.peers.add(peer(4));
        fakes.monitor.give("freespace", peer(4), 4);
        fakes.monitor.give("ping", peer(4), 0);
        assertThat(pinning.get(20, TimeUnit.SECONDS).allocations()).hasSize(4);

        fakes.executors.advance(Duration.ofMinutes(1));
        assertFails(ErrorCode.NOT_ENOUGH_PEERS, "not enough peers", () -> pinset.pin(pin(1, 5, 5)));
    }

    @Test
    void aPeerWithoutAValidPingStillTakesTheBlocksOfItsOwnAdds() {
        fakes.executors.advance(Duration.ofHours(2));
        assertThat(fakes.monitor.latest("ping")).isEmpty();

        assertThat(Fakes.now(pinset.allocateBlocks(pin(1, -1, -1)))).containsExactly(peer(1));
    }

    @Test
    void pinGetsAllocations() {
        assertThat(Fakes.now(pinset.pin(pin(1, 2, 2))).allocations()).containsExactly(peer(3), peer(2));
        assertThat(Fakes.now(pinset.allocateBlocks(pin(2, 1, 1)))).containsExactly(peer(3));
        assertThat(Fakes.now(pinset.allocateBlocks(pin(2, -1, -1)))).containsExactly(peer(1), peer(2), peer(3));
    }

    @Test
    void givenAllocationsAreKept() {
        Pin given = pin(1, 1, 1).withAllocations(List.of(peer(2)));
        assertThat(Fakes.now(pinset.pin(given)).allocations()).containsExactly(peer(2));
    }

    @Test
    void onlyTrustedOrOnlyUntrustedPeersAreTaken() {
        fakes.consensus.distrust(peer(3));
        fakes.settings(Fakes.settings(false, true, PinOnly.TRUSTED));
        assertThat(Fakes.now(pinset.pin(pin(1, 1, 1))).allocations()).containsExactly(peer(2));
        fakes.settings(Fakes.settings(false, true, PinOnly.UNTRUSTED));
        assertThat(Fakes.now(pinset.pin(pin(2, 1, 1))).allocations()).containsExactly(peer(3));
    }

    @Test
    void pinningAgainGathersTheCandidatesOnce() {
        Fakes.now(pinset.pin(pin(1, 1, 1)));
        int forNewPin = fakes.allocator.metricLookups;
        Fakes.now(pinset.pin(pin(1, 1, 1)));
        assertThat(fakes.allocator.metricLookups).isEqualTo(2 * forNewPin).isPositive();
    }

    @Test
    void samePinAgainKeepsItsPeersAndGetsANewTime() {
        Fakes.now(pinset.pin(pin(1, 1, 1)));
        fakes.monitor.give("freespace", peer(1), 100);
        fakes.executors.advance(java.time.Duration.ofSeconds(5));
        Pin again = Fakes.now(pinset.pin(pin(1, 1, 1)));
        assertThat(again.allocations()).containsExactly(peer(3));
        assertThat(again.timestamp()).isEqualTo(now.plusSeconds(5));
    }

    @Test
    void updateCopiesTheSourceButNameAndExpiry() {
        PinOptions source = PinOptions.builder()
                .name("old")
                .replication(2, 2)
                .metadata(Map.of("k", "v"))
                .build();
        Fakes.now(pinset.pin(Pin.of(cid(1), source)));
        PinOptions wishes = PinOptions.builder()
                .pinUpdate(cid(1))
                .name("new")
                .replication(1, 1)
                .userAllocations(List.of(peer(1)))
                .expireAt(now.plusSeconds(60))
                .build();

        Pin updated = Fakes.now(pinset.pin(Pin.of(cid(2), wishes)));

        assertThat(updated.allocations()).containsExactly(peer(3), peer(2));
        assertThat(updated.options().name()).isEqualTo("new");
        assertThat(updated.options().expireAt()).isEqualTo(now.plusSeconds(60));
        assertThat(updated.options().metadata()).containsEntry("k", "v");
        assertThat(updated.options().pinUpdate()).isEqualTo(cid(1));
        assertThat(fakes.state.pins).hasSize(2);
    }

    @Test
    void updateOfAnUnknownPinIsNotFound() {
        Pin update = Pin.of(cid(2), PinOptions.builder().pinUpdate(cid(1)).build());
        assertFails(ErrorCode.NOT_FOUND, "pin is not part of the pinset", () -> pinset.pin(update));
    }

    @Test
    void wrongWishesAreRefused() {
        assertFails(null, "larger", () -> pinset.pin(pin(1, 3, 2)));
        assertFails(null, "must be -1", () -> pinset.pin(pin(1, -1, 2)));
        PinOptions ended = PinOptions.builder().expireAt(now).build();
        assertFails(
                ErrorCode.INTERNAL, "pin.ExpireAt set before current time", () -> pinset.pin(Pin.of(cid(1), ended)));
        assertFails(ErrorCode.NOT_ENOUGH_PEERS, "not enough peers to allocate CID", () -> pinset.pin(pin(1, 4, 4)));
        assertThat(fakes.state.pins).isEmpty();
    }

    @Test
    void directMayBecomeRecursiveButNotTheReverse() {
        PinOptions direct = PinOptions.builder().mode(PinMode.DIRECT).build();
        assertThat(Fakes.now(pinset.pin(Pin.of(cid(1), direct))).maxDepth()).isZero();
        assertThat(Fakes.now(pinset.pin(pin(1, 0, 0))).maxDepth()).isEqualTo(-1);
        assertFails(
                ErrorCode.INTERNAL,
                "already pinned in recursive mode (new pin is pinned as direct). Unpin it first.",
                () -> pinset.pin(Pin.of(cid(1), direct)));
    }

    @Test
    void typeOfAPinCannotChange() {
        Fakes.now(pinset.pin(pin(1, 0, 0)));
        Pin shard = new Pin(cid(1), PinType.SHARD, List.of(), 1, null, null, PinOptions.NONE);
        assertFails(ErrorCode.INTERNAL, "New: shard-pin. Was: pin", () -> pinset.pin(shard));
    }

    @Test
    void followerRefusesWrites() {
        fakes.settings(Fakes.settings(true, true));
        String text = "this peer is configured to be in follower mode. Write operations are disabled";
        assertFails(ErrorCode.INTERNAL, text, () -> pinset.pin(pin(1, 0, 0)));
        assertFails(ErrorCode.INTERNAL, text, () -> pinset.unpin(cid(1)));
        assertFails(ErrorCode.INTERNAL, text, () -> pinset.allocateBlocks(pin(1, 0, 0)));
        assertFails(ErrorCode.INTERNAL, text, () -> pinset.pinPath("/ipfs/" + cid(1), PinOptions.NONE));
    }

    @Test
    void unpinGivesThePinAsItWas() {
        Pin pinned = Fakes.now(pinset.pin(pin(1, 0, 0)));
        assertThat(Fakes.now(pinset.unpinPath("/ipfs/" + cid(1)))).isEqualTo(pinned);
        assertFails(ErrorCode.NOT_FOUND, "pin is not part of the pinset", () -> pinset.unpin(cid(1)));
    }

    @Test
    void aPathThatIsOnlyACidNeedsNoIpfsNodeAndAnInvalidOneIsABadRequest() {
        PinOptions options = PinOptions.builder().build();
        for (String path : List.of(cid(1).toString(), "/ipfs/" + cid(1) + "/", "/ipld/" + cid(1))) {
            assertThat(Fakes.now(pinset.pinPath(path, options)).cid()).isEqualTo(cid(1));
        }
        assertFails(ErrorCode.BAD_REQUEST, "/http/x", () -> pinset.pinPath("/http/x", options));
        assertFails(ErrorCode.BAD_REQUEST, "nonsense", () -> pinset.pinPath("/ipfs/nonsense", options));
    }

    @Test
    void absentPartIsWaitedForAndNamed() {
        fakes.services.remove(Consensus.class);
        assertFails(ErrorCode.UNAVAILABLE, "Consensus", () -> pinset.pin(pin(1, 0, 0)));
    }

    private static void assertFails(
            ErrorCode code, String text, java.util.function.Supplier<java.util.concurrent.CompletionStage<?>> call) {
        assertThatThrownBy(() -> {
                    try {
                        call.get().toCompletableFuture().join();
                    } catch (java.util.concurrent.CompletionException e) {
                        throw e.getCause();
                    }
                })
                .isInstanceOfSatisfying(ClusterException.class, e -> {
                    if (code != null) {
                        assertThat(e.code()).isEqualTo(code);
                    }
                })
                .hasMessageContaining(text);
    }
}
