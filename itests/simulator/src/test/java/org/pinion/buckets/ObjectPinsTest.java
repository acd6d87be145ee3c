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
import static org.pinion.buckets.BucketCluster.ADA;
import static org.pinion.buckets.BucketCluster.BUCKET;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.records.RecordListener;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.internal.UserTrash;

/** Under Raft, a pin begins and ends in the entry of its only object. */
class ObjectPinsTest {
    private static final Cid FIRST = BucketCluster.content(1).cid();
    private static final Cid SECOND = BucketCluster.content(2).cid();
    private static final Duration IDLE = Duration.ofMinutes(2);

    @AutoClose
    private final BucketCluster buckets = new BucketCluster(Mode.RAFT, 1);

    private final SimulatedCluster cluster = buckets.cluster;

    @BeforeEach
    void writeTheFirstRowsOfTheTables() {
        buckets.upload(0, "other", 9);
        buckets.upload(0, "gone", 8);
        buckets.open(0).remove(List.of("gone"));
        // The other peers take over the review of a new bucket after two minutes.
        cluster.run(IDLE.multipliedBy(2));
    }

    private int entriesOf(Runnable request) {
        int before = cluster.pinLog.size();
        request.run();
        cluster.run(IDLE);
        return cluster.pinLog.size() - before;
    }

    private void collectGarbage() {
        cluster.peers.forEach(peer -> peer.node.collectGarbage().close());
    }

    @Test
    void anUploadIsOneEntryThatNoPeerReviews() {
        // The first write declares the policies of the tables.
        buckets.upload(1, "other", 9);
        cluster.run(IDLE);
        List<String> reviews = new ArrayList<>();
        for (SimulatedPeer peer : cluster.peers) {
            peer.process().parts.provide(RecordListener.class, (table, key) -> reviews.add(table));
            peer.process()
                    .parts
                    .provide(
                            OwnerSource.class,
                            Stubs.stub(
                                    OwnerSource.class,
                                    Map.of(
                                            "kind",
                                            none -> "counter",
                                            "mayOwn",
                                            cid -> true,
                                            "expire",
                                            any -> null,
                                            "owners",
                                            cid -> {
                                                reviews.add("the owners at " + peer);
                                                return List.of();
                                            })));
        }

        assertThat(entriesOf(() -> {
                    buckets.upload(1, "a", 1);
                    assertThat(cluster.peer(1).pin(FIRST).orElseThrow().allocations())
                            .hasSize(3);
                }))
                .isEqualTo(1);

        assertThat(reviews).isEmpty();
        assertThat(cluster.peers)
                .allMatch(peer -> peer.node.pins.containsKey(FIRST)
                        && peer.node.receipts.list().isEmpty());
    }

    @Test
    void theHoldersEndTheirReceiptsWithoutTheWriter() {
        buckets.upload(0, "a", 1);
        cluster.peer(0).kill();
        cluster.run(Duration.ofSeconds(1));

        assertThat(cluster.peers.subList(1, 3))
                .allMatch(peer -> peer.node.pins.containsKey(FIRST)
                        && peer.node.receipts.list().isEmpty());
    }

    @Test
    void aDeletionIsOneEntryAndReachesTheTrash() {
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);

        assertThat(entriesOf(() -> {
                    buckets.open(1).remove(List.of("a"));
                    assertThat(cluster.peer(1).pin(FIRST)).isEmpty();
                }))
                .isEqualTo(1);

        collectGarbage();
        BucketCluster.restore(cluster.peer(2).operator(), "pin=photos/a");
        assertThat(buckets.read(0, "a")).isEqualTo(1);
    }

    @Test
    void anExpiryIsOneEntry() {
        buckets.open(0).setLifecycle(List.of(LifecycleTest.afterDays("a", 1)));
        buckets.upload(0, "a", 1);
        cluster.run(IDLE.multipliedBy(2));
        buckets.setClocksAhead(Duration.ofDays(3));

        assertThat(entriesOf(() -> cluster.run(IDLE.multipliedBy(2)))).isEqualTo(1);

        assertThat(buckets.pins()).doesNotContain(FIRST);
    }

    @Test
    void aChangeOfABucketThatKeepsItsCopiesHasNoPinReviewed() {
        List<String> tasks = new ArrayList<>();
        cluster.peers.forEach(peer -> peer.afterDiskWrite = batch -> batch.changes().stream()
                .map(row -> new String(row.key(), StandardCharsets.UTF_8))
                .filter(key -> key.startsWith("claims/object/due/"))
                .forEach(tasks::add));

        buckets.open(0).setCors(List.of());
        cluster.run(IDLE.multipliedBy(2));
        assertThat(tasks).isEmpty();

        buckets.open(0).setCopies(3, 3);
        cluster.run(IDLE.multipliedBy(2));
        assertThat(tasks).isNotEmpty();
    }

    @Test
    void aConditionalDeletionIsOneEntry() {
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);

        assertThat(entriesOf(() -> buckets.open(1).removeIf("a", object -> true)))
                .isEqualTo(1);

        assertThat(buckets.pins()).doesNotContain(FIRST);
    }

    @Test
    void contentInTheTrashGetsItsPinAtOnceAndNoLongerCountsAsTrash() {
        UserTrash trash = cluster.peer(2).get(UserTrash.class);
        long before = trash.bytesOf("ada");
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);
        buckets.open(0).remove(List.of("a"));
        cluster.run(IDLE);
        assertThat(trash.bytesOf("ada")).isGreaterThan(before);

        assertThat(entriesOf(() -> buckets.upload(1, "b", 1))).isEqualTo(1);

        assertThat(trash.bytesOf("ada")).isEqualTo(before);
        assertThat(cluster.peers)
                .allMatch(peer -> peer.node.pins.containsKey(FIRST)
                        && peer.node.receipts.list().isEmpty());
    }

    @Test
    void anOverwriteExchangesBothPinsInOneEntry() {
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);

        assertThat(entriesOf(() -> buckets.upload(1, "a", 2))).isEqualTo(1);

        assertThat(buckets.pins()).contains(SECOND).doesNotContain(FIRST);
    }

    @Test
    void anObjectThatIsDeletedBeforeItsHoldersHavePinnedItReachesTheTrash() {
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofSeconds(1));
        OpenBucket opened = buckets.open(0);
        buckets.upload(0, "a", 1);
        opened.remove(List.of("a"));
        assertThat(buckets.pins()).contains(FIRST);
        cluster.run(IDLE);
        collectGarbage();

        assertThat(buckets.pins()).doesNotContain(FIRST);
        assertThat(cluster.content.holders(FIRST)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aDeletionIsUndoneAtOnce(int ageSeconds) {
        buckets.upload(0, "a", 1);
        cluster.run(Duration.ofSeconds(ageSeconds));
        buckets.open(0).remove(List.of("a"));

        BucketCluster.restore(cluster.peer(0).operator(), "pin=photos/a");

        cluster.run(IDLE);
        collectGarbage();
        assertThat(buckets.read(1, "a")).isEqualTo(1);
        assertThat(cluster.content.holders(FIRST)).hasSize(3);
    }

    @Test
    void aDeletionLeavesThePinToAnEqualObjectThatIsWrittenMeanwhile() {
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);
        buckets.beforeCommit(1, ClaimTable.ENDS, () -> {
            buckets.upload(0, "b", 1);
            cluster.run(Duration.ofSeconds(3));
        });

        buckets.open(1).remove(List.of("a"));

        assertThat(cluster.peer(1).pin(FIRST)).isPresent();
        assertThat(buckets.objects(1, ADA, BUCKET)).containsOnlyKeys("b", "other");
    }

    @Test
    void aDeletionLeavesThePinToAnOperatorWhoPinsItMeanwhile() {
        buckets.upload(0, "a", 1);
        cluster.run(IDLE);
        buckets.beforeCommit(
                1,
                ClaimTable.ENDS,
                () -> SimulatedCluster.await(cluster.peer(0).get(Pinset.class).pin(Pin.of(FIRST, PinOptions.NONE))));

        buckets.open(1).remove(List.of("a"));
        cluster.run(IDLE);

        assertThat(OwnerMarks.isMarked(cluster.peer(1).pin(FIRST).orElseThrow()))
                .isFalse();
    }

    @Test
    void anUploadKeepsTheOperatorWhoPinsItsContentMeanwhile() {
        buckets.beforeCommit(
                1,
                ClaimTable.LIVE,
                () -> SimulatedCluster.await(cluster.peer(0).get(Pinset.class).pin(Pin.of(FIRST, PinOptions.NONE))));

        buckets.upload(1, "a", 1);
        cluster.run(IDLE);

        OwnerMarks marks = OwnerMarks.of(cluster.peer(1).pin(FIRST).orElseThrow());
        assertThat(marks.operators()).isNotNull();
        assertThat(marks.listed()).hasSize(1);
    }

    @Test
    void anUploadGetsTheCopiesThatItsBucketGetsMeanwhile() {
        buckets.beforeCommit(1, ClaimTable.LIVE, () -> {
            buckets.open(0).setCopies(3, 3);
            cluster.run(Duration.ofSeconds(20));
        });

        buckets.upload(1, "a", 1);
        // Later, the peers that take over the bucket's review would correct the pin too.
        cluster.run(Duration.ofSeconds(10));

        assertThat(cluster.peer(1).pin(FIRST).orElseThrow().options().replicationMin())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUploadExpiresByARuleThatIsSetBeforeOrMeanwhile(boolean isMeanwhile) {
        Runnable setRule = () -> {
            buckets.open(0).setLifecycle(List.of(LifecycleTest.afterDays("a", 1)));
            cluster.run(Duration.ofSeconds(20));
        };
        if (isMeanwhile) {
            buckets.beforeCommit(1, ClaimTable.LIVE, setRule);
        } else {
            setRule.run();
        }

        buckets.upload(1, "a", 1);
        cluster.run(IDLE);
        buckets.setClocksAhead(Duration.ofDays(3));
        cluster.run(Duration.ofMinutes(5));

        assertThat(buckets.objects(1, ADA, BUCKET)).containsOnlyKeys("other");
    }
}
