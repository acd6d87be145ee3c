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

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.claim.ClaimTable;

/** Keys, versions and requests stay in the trash for its whole retention, whatever the clocks do. */
class LongRetentionTest {
    private static final Caller ADA = BucketCluster.ADA;
    private static final String RETENTION = "maintenance.trash.retention";

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;
    private Instant beforeTheLoss;

    private void start(SimulatedCluster.Mode mode, int peers) {
        buckets = new BucketCluster(new SimulatedCluster(mode, 1), peers);
        cluster = buckets.cluster;
    }

    private SimulatedClient operator() {
        return cluster.peer(0).operator();
    }

    private static Pin pin(int number, String name) {
        return Pin.of(
                BucketCluster.content(number).cid(),
                PinOptions.builder().name(name).replication(1, 1).build());
    }

    /** Overwrites a key, replaces more versions than a history usually has, and ends a request whose content the operator keeps. */
    private void loseOneOfEachKind() {
        SimulatedClient ada = cluster.peer(0).as(ADA);
        buckets.put(0, "key", 1);
        ada.replace(pin(10, "nightly"), 1);
        ada.pin(pin(3, "thesis"));
        operator().pin(pin(3, "copy"));
        cluster.settle();
        beforeTheLoss = cluster.now();
        cluster.run(Duration.ofSeconds(2));
        buckets.put(0, "key", 2);
        IntStream.rangeClosed(11, 35).forEach(number -> ada.replace(pin(number, "nightly"), 1));
        ada.unpin(pin(3, "").cid());
        cluster.settle();
        List.of(1, 10)
                .forEach(number -> cluster.content.withdrawn.add(pin(number, "").cid()));
    }

    private void assertAllReturns() {
        assertThat(buckets.trash(0)).contains("photos/key", "thesis", "nightly");
        assertThat(BucketCluster.restore(operator(), "pin=photos", "as-of=" + beforeTheLoss))
                .first()
                .asString()
                .startsWith("restored photos/key");
        assertThat(buckets.read(0, "key")).isEqualTo(1);
        assertThat(BucketCluster.restore(operator(), "pin=nightly", "as-of=" + beforeTheLoss))
                .first()
                .asString()
                .startsWith("restored");
        BucketCluster.restore(operator(), "pin=thesis");
        cluster.settle();
        assertThat(cluster.peer(0).as(ADA).list())
                .map(Pin::cid)
                .contains(pin(3, "").cid(), pin(10, "").cid());
    }

    private void pass(int days) {
        cluster.skip(Duration.ofDays(days));
        cluster.run(Duration.ofMinutes(10));
    }

    @ParameterizedTest
    @CsvSource({"CRDT, 45, 35", "RAFT, 45, 35", "CRDT, 365, 364"})
    @Tag("slow")
    void everythingReturnsLateInALongRetentionAndIsForgottenAfterIt(
            SimulatedCluster.Mode mode, int retention, int days) {
        start(mode, 3);
        operator().lines("SetPolicy", "key=" + RETENTION, "value=" + retention * 24 + "h");
        loseOneOfEachKind();

        pass(days);
        assertAllReturns();

        pass(retention + 1);
        assertThat(cluster.peer(0).get(ClusterRecords.class).tables()).doesNotContain(ClaimTable.ENDS);
    }

    @Test
    void underRaftAnEndGoesWithItsContentAndNoRestoreReachesBeyondIt() {
        start(SimulatedCluster.Mode.RAFT, 1);
        loseOneOfEachKind();
        cluster.skip(Duration.ofHours(23));
        cluster.run(Duration.ofMinutes(10));
        assertThat(buckets.trash(0)).contains("photos/key");

        cluster.skip(Duration.ofHours(1));
        cluster.run(Duration.ofMinutes(10));

        assertThat(buckets.rows(0, ClaimTable.ENDS)).isEmpty();
        assertThat(cluster.peer(0)
                        .get(ClusterRecords.class)
                        .scan(ClaimTable.ENDS, "request/")
                        .take(1))
                .isEmpty();
        assertThat(buckets.localRows(0, "claims/object/")).containsExactly("claims/object/place");
        operator().lines("SetPolicy", "key=" + RETENTION, "value=100h");
        cluster.settle();
        assertThat(BucketCluster.restore(operator(), "pin=photos", "as-of=" + beforeTheLoss))
                .singleElement()
                .asString()
                .contains("has left the trash; choose a later time");
        assertThat(buckets.read(0, "key")).isEqualTo(2);
        assertThat(BucketCluster.restore(operator(), "pin=photos", "as-of=" + beforeTheLoss.plusSeconds(3600)))
                .noneMatch(line -> line.contains("choose a later time"));
    }

    @Test
    @Tag("slow")
    void theLongestRetentionCountsWhileItsMemberIsOffline() {
        start(SimulatedCluster.Mode.CRDT, 3);
        cluster.section("maintenance.trash").put("retention", "1080h");
        buckets.restart(2);
        cluster.settle();
        buckets.put(0, "key", 1);
        buckets.open(0).remove(List.of("key"));
        cluster.run(Duration.ofMinutes(11));
        cluster.peer(2).kill();

        pass(35);

        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isFalse();
        pass(11);
        assertThat(buckets.rows(0, ClaimTable.ENDS).isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("slow")
    void clocksThatAreAheadForAWhileRemoveNothing(int peers) {
        start(SimulatedCluster.Mode.CRDT, peers);
        loseOneOfEachKind();

        buckets.setClocksAhead(Duration.ofDays(400));
        cluster.run(Duration.ofMinutes(10));
        buckets.setClocksAhead(Duration.ZERO);
        cluster.run(Duration.ofMinutes(2));

        assertAllReturns();
    }

    @Test
    void aDeletionThatASlowClockHasDatedStays() {
        start(SimulatedCluster.Mode.CRDT, 1);
        buckets.put(0, "key", 1);
        cluster.settle();

        buckets.setClocksAhead(Duration.ofDays(-400));
        buckets.open(0).remove(List.of("key"));
        cluster.run(Duration.ofMinutes(2));
        buckets.setClocksAhead(Duration.ZERO);
        cluster.run(Duration.ofMinutes(10));

        assertThat(buckets.trash(0)).containsExactly("photos/key");
    }

    @Test
    void downtimeDoesNotCount() {
        start(SimulatedCluster.Mode.CRDT, 1);
        loseOneOfEachKind();

        cluster.peer(0).kill();
        cluster.skip(Duration.ofDays(40));
        buckets.restart(0);
        cluster.run(Duration.ofMinutes(10));

        assertAllReturns();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void theOtherMembersKeepWhatASlowClockHasDated(boolean isVersion) {
        start(SimulatedCluster.Mode.CRDT, 3);
        SimulatedPeer slow = cluster.peer(2);
        SimulatedClient ada = slow.as(ADA);
        buckets.put(0, "key", 1);
        ada.replace(pin(10, "nightly"), 1);
        cluster.settle();
        slow.clockOffset = Duration.ofDays(-400);
        if (isVersion) {
            ada.unpin(pin(10, "").cid());
        } else {
            buckets.open(2).remove(List.of("key"));
        }
        slow.clockOffset = Duration.ZERO;
        cluster.run(Duration.ofMinutes(10));

        assertThat(BucketCluster.restore(operator(), isVersion ? "pin=nightly" : "pin=photos/key"))
                .first()
                .asString()
                .startsWith("restored");
        cluster.settle();
        assertThat(ada.list()).map(Pin::cid).contains(pin(10, "").cid());

        pass(31);
        assertThat(buckets.rows(0, ClaimTable.ENDS)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aVersionThatHasShrunkEndsNoUndoOfTheEarlierOnes() {
        start(SimulatedCluster.Mode.CRDT, 1);
        loseOneOfEachKind();
        IntStream.rangeClosed(36, 70).forEach(number -> cluster.peer(0).as(ADA).replace(pin(number, "nightly"), 1));
        cluster.content.sizes.put(pin(71, "").cid(), 20L);
        cluster.peer(0).as(ADA).replace(pin(71, "nightly"), 1);
        cluster.run(Duration.ofMinutes(10));

        assertAllReturns();
    }
}
