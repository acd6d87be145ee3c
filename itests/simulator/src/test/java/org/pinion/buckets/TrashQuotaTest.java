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
package org.pinion.buckets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.Upload;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** A user's trash may be as large as that user's quota. An object has 1,000 bytes. */
class TrashQuotaTest {
    private static final Caller ADA = BucketCluster.ADA;
    private static final Caller BOB = Caller.user("bob", Role.OWN, "key");

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(SimulatedCluster.Mode mode, long quota) {
        buckets = new BucketCluster(mode, 1);
        cluster = buckets.cluster;
        cluster.peer(0).operator().call("SetQuota", "user=ada", "bytes=" + quota);
        buckets.buckets(0).create(BOB, "other");
        cluster.settle();
    }

    private SimulatedClient ada() {
        return cluster.peer(0).as(ADA);
    }

    private long trash(int peer) {
        return ((Number) ((Map<?, ?>) cluster.peer(peer).as(ADA).call("Quota", "user=ada")).get("trash_bytes"))
                .longValue();
    }

    private void fill() {
        IntStream.rangeClosed(1, 4).forEach(number -> buckets.put(0, "key", number));
    }

    private static Pin pin(int number) {
        return Pin.of(
                BucketCluster.content(number).cid(),
                PinOptions.builder().name("nightly").replication(1, 1).build());
    }

    private static void assertFull(ThrowingCallable write) {
        assertThatThrownBy(write).hasMessageContainingAll("the quota of ada", "in the trash", "trash empty --user ada");
    }

    private void assertHeld(int number, boolean isHeld) {
        assertThat(cluster.peers.stream()
                        .anyMatch(peer -> peer.node.pins.containsKey(pin(number).cid())))
                .isEqualTo(isHeld);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void aFullTrashRefusesOnlyItsUserAtEveryDoorUntilSheEmptiesIt(SimulatedCluster.Mode mode) {
        start(mode, 2500);
        fill();

        assertThatThrownBy(() -> ada().pin(pin(5)))
                .hasMessageContainingAll("3.0 kB in the trash", "the limit is 2.5 kB");
        cluster.settle();

        assertFull(() -> cluster.peer(1).as(ADA).pin(pin(5)));
        assertFull(() -> ada().replace(pin(5), 1));
        assertFull(() -> buckets.put(0, "other-key", 5));
        assertFull(() ->
                SimulatedCluster.await(cluster.peer(0).get(PinRequests.class).create(ADA, pin(5))));
        buckets.buckets(0).open(BOB, "other").put("key", BucketCluster.content(6), Precondition.NONE);
        buckets.open(0).remove(List.of("key"));
        assertThat(trash(0)).isEqualTo(4000);

        ada().lines("TrashEmpty", "user=ada");

        cluster.peer(2).as(ADA).pin(pin(5));
        cluster.settle();
        assertThat(List.of(trash(0), trash(1), trash(2))).containsOnly(0L);
        assertHeld(1, false);
    }

    @Test
    void aUserRestoresFromAFullTrash() {
        start(SimulatedCluster.Mode.CRDT, 2500);
        fill();
        buckets.open(0).remove(List.of("key"));
        cluster.settle();

        assertThat(BucketCluster.restore(ada(), "pin=photos/key"))
                .singleElement()
                .asString()
                .startsWith("restored");

        assertThat(trash(0)).isEqualTo(3000);
    }

    @Test
    void requestsAndVersionsFillItToo() {
        start(SimulatedCluster.Mode.CRDT, 1_000_000_000);
        ada().pin(Pin.of(pin(1).cid(), PinOptions.NONE));
        ada().replace(pin(2), 1);
        cluster.run(Duration.ofMinutes(1));

        ada().unpin(pin(1).cid());
        ada().replace(pin(3), 1);

        assertThat(trash(0)).isEqualTo(cluster.content.size(pin(1).cid()) + cluster.content.size(pin(2).cid()));
        ada().lines("TrashEmpty");
        cluster.settle();
        assertThat(trash(0)).isZero();
        assertHeld(1, false);
        assertHeld(2, false);
    }

    @Test
    void equalAndMovedContentAndCompletedPartsTakeNoRoomButDiscardedPartsDo() {
        start(SimulatedCluster.Mode.CRDT, 9000);
        IntStream.range(0, 3).forEach(again -> buckets.put(0, "key", 1));
        buckets.put(0, "moved", 1);
        buckets.open(0).remove(List.of("key"));
        assertThat(trash(0)).isZero();

        Upload upload = buckets.open(0).beginUpload("large", Map.of());
        List.of(2, 2, 3).forEach(number -> buckets.open(0).putPart(upload, 1, BucketCluster.content(number)));
        assertThat(trash(0)).isEqualTo(1000);
        buckets.open(0).abort(upload);
        cluster.settle();
        assertThat(trash(1)).isEqualTo(2000);

        ada().lines("TrashEmpty");
        cluster.settle();
        assertThat(trash(1)).isZero();
        assertHeld(3, false);
        assertHeld(1, true);
    }

    @Test
    void roomReturnsWithTheRetentionOrAnAdministratorsCommandAndTheCountSurvivesARestart() {
        start(SimulatedCluster.Mode.CRDT, 2500);
        fill();
        cluster.settle();
        buckets.restart(0);
        cluster.settle();
        assertFull(() -> ada().pin(pin(5)));

        cluster.skip(Duration.ofHours(25));
        ada().pin(pin(6));
        buckets.put(0, "key", 5);
        assertThat(trash(0)).isEqualTo(1000);

        cluster.settle();
        cluster.peer(1).operator().lines("TrashEmpty");
        cluster.settle();
        assertThat(trash(0)).isZero();
    }

    @Test
    void aUserEmptiesNothingOfOthersAndNothingWithoutAQuota() {
        start(SimulatedCluster.Mode.CRDT, 9000);
        OpenBucket other = buckets.buckets(0).open(BOB, "other");
        other.put("key", BucketCluster.content(1), Precondition.NONE);
        other.remove(List.of("key"));
        buckets.put(0, "same", 1);
        buckets.put(0, "own", 2);
        buckets.put(0, "spared", 3);
        buckets.open(0).remove(List.of("same", "own", "spared"));
        cluster.settle();

        assertThatThrownBy(() -> cluster.peer(0).as(BOB).lines("TrashEmpty")).hasMessageContaining("bob has none");
        assertThatThrownBy(() -> ada().lines("TrashEmpty", "user=bob")).hasMessageContaining("trash of others");
        assertThatThrownBy(() -> ada().lines("TrashEmpty", "pin=other/key")).hasMessageContaining("has no pin");
        List.of("same", "own").forEach(key -> ada().lines("TrashEmpty", "pin=photos/" + key));
        cluster.settle();

        assertThat(buckets.trash(0)).containsExactlyInAnyOrder("other/key", "photos/spared");
        assertHeld(1, true);
        assertHeld(2, false);
    }

    @Test
    void whatWasDeletedUnderAReleaseWithoutTheCountersCountsAfterTheUpgrade() {
        start(SimulatedCluster.Mode.CRDT, 2500);
        fill();
        cluster.settle();
        SimulatedPeer upgraded = cluster.peer(1);
        upgraded.kill();
        upgraded.disk.write(
                new WriteBatch()
                        .deleteRange(Space.META, "ledger/trash/".getBytes(UTF_8), "ledger/trash0".getBytes(UTF_8)),
                Datastore.Durability.SYNC);

        buckets.restart(1);
        cluster.settle();

        assertThat(trash(1)).isEqualTo(3000);
    }
}
