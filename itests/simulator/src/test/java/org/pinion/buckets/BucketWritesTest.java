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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.buckets.BucketCluster.ADA;
import static org.pinion.buckets.BucketCluster.BUCKET;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.testkit.LongRun;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.records.ClusterRecords;

/** A write whose holders prove their copies by receipts, and whose pin follows its commit unless {@link ObjectPinsTest} applies. */
class BucketWritesTest {
    /** Two round trips in the simulator, with the longest latencies. Every timer of a write is longer. */
    private static final Duration AT_ONCE = Duration.ofMillis(200);

    private static final Cid FIRST = BucketCluster.content(1).cid();

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1);
        buckets = new BucketCluster(cluster, peers);
    }

    private void startWithPinsThatFollow(Mode mode, int peers) {
        start(mode, peers);
        buckets.letPinsFollow();
    }

    private Duration timeOf(Runnable request) {
        Instant began = cluster.now();
        request.run();
        return Duration.between(began, cluster.now());
    }

    private void collectGarbage() {
        cluster.peers.forEach(peer -> peer.node.collectGarbage().close());
    }

    private void assertNoReceipts() {
        assertThat(cluster.peers).allMatch(peer -> peer.node.receipts.list().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anUploadIsOneCommitAndItsPinFollows(Mode mode) {
        startWithPinsThatFollow(mode, 3);
        buckets.upload(0, "first row of the tables", 2);
        cluster.settle();
        AtomicInteger commits = new AtomicInteger();
        cluster.peer(0).beforeRecordWrite.addAll(Collections.nCopies(9, commits::incrementAndGet));

        assertThat(timeOf(() -> buckets.upload(0, "a", 1))).isLessThan(AT_ONCE);

        assertThat(cluster.peer(0).pin(FIRST)).isEmpty();
        assertThat(cluster.content.holders(FIRST)).hasSizeGreaterThanOrEqualTo(2);
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.peer(1).pin(FIRST).orElseThrow().allocations()).hasSize(3);
        cluster.settle();
        assertThat(commits).hasValue(1);
        assertThat(cluster.peers).allMatch(peer -> peer.node.pins.containsKey(FIRST) && peer.node.fetches == 0);
        assertNoReceipts();
    }

    @ParameterizedTest
    @CsvSource({"CRDT,2", "CRDT,3", "RAFT,2", "RAFT,3"})
    void theSameBytesAreStoredAtOnceBesideADeadHolderOfTheirPin(Mode mode, int maxCopies) {
        cluster = new SimulatedCluster(mode, 1);
        // Otherwise repair gives the returning peer its copy before the write can.
        cluster.section("maintenance.repair").put("replace.above.min", false);
        buckets = new BucketCluster(cluster, 3);
        buckets.open(0).setCopies(2, maxCopies);
        cluster.peer(0).kill();
        cluster.settle();
        buckets.upload(1, "a", 1);
        cluster.settle();
        buckets.restart(0);
        cluster.run(SimulatedCluster.PING.multipliedBy(3));
        cluster.peer(2).kill();
        assertThat(cluster.peer(1).pin(FIRST).orElseThrow().allocations()).doesNotContain(cluster.peer(0).id);

        assertThat(timeOf(() -> buckets.upload(1, "b", 1))).isLessThan(AT_ONCE);

        assertThat(cluster.content.holders(FIRST)).contains(0, 1);
        cluster.settle();
        assertThat(cluster.peer(1).pin(FIRST).orElseThrow().allocations())
                .contains(cluster.peer(0).id, cluster.peer(1).id);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPausedHolderBeyondTheMinimumDelaysNothing(Mode mode) {
        start(mode, 3);
        cluster.peer(2).ignoresCalls = true;

        for (int number = 1; number <= 10; number++) {
            int content = number;
            assertThat(timeOf(() -> buckets.upload(0, "a" + content, content))).isLessThan(AT_ONCE);
        }

        cluster.peer(2).ignoresCalls = false;
        cluster.run(Duration.ofMinutes(2));
        assertThat(cluster.content.holders(FIRST)).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aSilentOrFullHolderThatTheMinimumNeedsIsReplaced(Mode mode) {
        start(mode, 4);
        buckets.open(0).setCopies(2, 2);
        // The allocator prefers free space.
        Stream.of(2, 3).forEach(index -> cluster.peer(index).node.capacityBytes *= 2);
        cluster.settle();
        cluster.peer(2).ignoresCalls = true;
        cluster.peer(3).node.otherBytes = cluster.peer(3).node.capacityBytes;

        assertThat(timeOf(() -> buckets.upload(0, "a", 1))).isLessThan(Duration.ofMillis(500));

        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.peer(0).pin(FIRST).orElseThrow().allocations())
                .containsExactlyInAnyOrder(cluster.peer(0).id, cluster.peer(1).id);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aHolderWithoutReceiptsCountsOnlyThroughThePin(Mode mode) {
        startWithPinsThatFollow(mode, 3);
        cluster.peer(2).node.issuesReceipts = false;
        buckets.restart(2);
        cluster.settle();

        buckets.upload(0, "a", 1);
        assertThat(cluster.peer(0).pin(FIRST))
                .as("two receipts are the minimum")
                .isEmpty();

        buckets.open(0).setCopies(3, 3);
        buckets.upload(0, "b", 2);
        assertThat(cluster.peers)
                .allMatch(peer -> peer.node.pins.containsKey(
                                BucketCluster.content(2).cid())
                        || peer.node.receipts.has(BucketCluster.content(2).cid()));
        assertThat(cluster.peer(2).node.pins)
                .containsKey(BucketCluster.content(2).cid());
        cluster.settle();
        assertThat(cluster.content.holders(FIRST)).hasSize(3);
        assertNoReceipts();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aMinimumThatWasRaisedDuringTheUploadIsAwaited(Mode mode) {
        start(mode, 3);
        buckets.open(0).setCopies(1, 1);
        ObjectContent content = buckets.store(0, buckets.open(0).bucket(), BucketCluster.content(1));
        buckets.open(1).setCopies(3, 3);

        buckets.buckets(0).openForUpload(ADA, BUCKET).put("a", content, Precondition.NONE);

        assertThat(cluster.content.holders(FIRST)).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anObjectIsReadCopiedAndDeletedBeforeItsPinExists(Mode mode) {
        startWithPinsThatFollow(mode, 3);
        buckets.upload(0, "a", 1);
        buckets.restart(0);
        collectGarbage();

        ObjectContent content = buckets.open(1).find("a").orElseThrow().content();
        assertThat(buckets.pins()).isEmpty();
        buckets.open(1).copy("b", content, Precondition.NONE);
        buckets.open(2).remove(List.of("a"));

        cluster.settle();
        collectGarbage();
        assertThat(buckets.objects(0, ADA, BUCKET)).containsOnlyKeys("b");
        assertThat(cluster.content.holders(FIRST)).hasSizeGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void anObjectThatIsDeletedBeforeItsPinExistsReachesTheTrash(Mode mode) {
        startWithPinsThatFollow(mode, 3);
        OpenBucket opened = buckets.open(0);
        buckets.upload(0, "a", 1);
        opened.remove(List.of("a"));
        assertThat(buckets.pins()).isEmpty();

        cluster.settle();
        collectGarbage();
        assertThat(buckets.pins()).isEmpty();
        BucketCluster.restore(cluster.peer(1).operator(), "since=10m");

        assertThat(buckets.read(2, "a")).isEqualTo(1);
        assertThat(cluster.content.holders(FIRST)).hasSizeGreaterThanOrEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theReviewPinsOnTheHoldersOfTheReceiptsAfterACrashOfTheWriter(Mode mode) {
        startWithPinsThatFollow(mode, 4);
        buckets.open(0).setCopies(2, 2);
        buckets.upload(0, "a", 1);
        List<Integer> holders = cluster.content.holders(FIRST);
        cluster.peers.stream()
                .filter(peer -> !holders.contains(peer.index))
                .forEach(peer -> peer.node.capacityBytes *= 2);
        buckets.restart(0);

        cluster.run(Duration.ofMinutes(2));

        assertThat(cluster.peer(1).pin(FIRST).orElseThrow().allocations())
                .containsExactlyInAnyOrderElementsOf(
                        holders.stream().map(index -> cluster.peer(index).id).toList());
    }

    @ParameterizedTest
    @CsvSource({"CRDT,true,1", "RAFT,true,1", "CRDT,true,70", "CRDT,false,1", "RAFT,false,1"})
    @Tag("slow")
    void anObjectThatIsDeletedBeforeItsLostPinIsWrittenReachesTheTrash(Mode mode, boolean crashes, int minutes) {
        startWithPinsThatFollow(mode, 3);
        cluster.peer(0).operator().lines("SetPolicy", "key=maintenance.trash.retention", "value=24h");
        cluster.settle();
        cluster.peer(0).beforePinWrite.add(() -> {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        });
        buckets.upload(0, "a", 1);
        if (crashes) {
            cluster.peer(0).beforePinWrite.clear();
            buckets.restart(0);
        }
        cluster.run(Duration.ofSeconds(5));
        buckets.open(1).remove(List.of("a"));

        cluster.run(Duration.ofMinutes(minutes));
        collectGarbage();
        assertThat(buckets.pins()).isEmpty();
        assertNoReceipts();

        BucketCluster.restore(cluster.peer(1).operator(), "pin=photos/a");
        assertThat(buckets.read(1, "a")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theReceiptsOutlastAFailedWriteOfThePin(Mode mode) {
        startWithPinsThatFollow(mode, 3);
        cluster.peer(0).beforePinWrite.add(() -> {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        });
        buckets.upload(0, "a", 1);

        runBesideGarbageCollection(Duration.ofSeconds(10), Duration.ofMillis(100), List.of(1));
        assertThat(buckets.pins()).isEmpty();

        runBesideGarbageCollection(Duration.ofMinutes(2), Duration.ofSeconds(1), List.of(1));
        assertNoReceipts();
    }

    @Test
    void aWriteWhoseHoldersNeverReportFailsAfterTwoMinutes() {
        start(Mode.CRDT, 3);
        Stream.of(1, 2).forEach(index -> cluster.peer(index).node.fetchTime = Duration.ofHours(1));

        Duration waited =
                timeOf(() -> assertThatThrownBy(() -> buckets.put(0, "a", 1)).isInstanceOf(ClusterException.class));

        assertThat(waited).isBetween(Duration.ofMinutes(2), Duration.ofMinutes(3));
        assertThat(buckets.read(1, "a")).isZero();
    }

    @Test
    void aPeerThatIsBehindNeitherRefusesNorAdmitsByItsOwnRecords() {
        start(Mode.CRDT, 3);
        Caller adder = Caller.user("ada", Role.ADD, "key");
        buckets.upload(0, "freed", 1);
        cluster.settle();
        cluster.recordLog.hold(cluster.peer(2));
        buckets.open(0).remove(List.of("freed"));
        buckets.upload(0, "taken", 2);
        buckets.buckets(0).create(ADA, "videos");

        Map<String, CompletableFuture<StoredObject>> puts = new TreeMap<>();
        for (String path : List.of("photos/freed", "photos/taken", "videos/new")) {
            String[] names = path.split("/", 2);
            puts.put(path, cluster.peer(2).process().call(() -> {
                OpenBucket bucket = buckets.buckets(2).openForUpload(adder, names[0]);
                bucket.checkWrite(names[1], Precondition.NONE);
                return bucket.put(
                        names[1], buckets.store(2, bucket.bucket(), BucketCluster.content(3)), Precondition.NONE);
            }));
        }
        cluster.run(Duration.ofMillis(1));
        cluster.recordLog.release();

        assertThat(SimulatedCluster.await(puts.get("photos/freed")).key()).isEqualTo("freed");
        assertThat(SimulatedCluster.await(puts.get("videos/new")).key()).isEqualTo("new");
        assertThatThrownBy(() -> SimulatedCluster.await(puts.get("photos/taken")))
                .hasMessageContaining("overwriting an object needs the role own");
    }

    @Test
    void aKeyThatWasRevokedElsewhereCommitsNothingAndLeavesNoReceipt() {
        start(Mode.CRDT, 3);
        Caller caller = new CredentialTerms(
                        List.of(new CredentialTerms.Revocation("access-key-revocations", "key")), null)
                .attachTo(ADA);
        cluster.recordLog.hold(cluster.peer(1));
        SimulatedCluster.await(
                cluster.peer(0).get(ClusterRecords.class).put("access-key-revocations", "key", new byte[0]));
        cluster.run(Duration.ofSeconds(1));

        OpenBucket bucket = buckets.buckets(1).openForUpload(caller, BUCKET);
        bucket.checkWrite("a", Precondition.NONE);
        ObjectContent content = buckets.store(1, bucket.bucket(), BucketCluster.content(1));
        assertThat(cluster.content.holders(FIRST))
                .as("the store overlaps the barrier")
                .isNotEmpty();
        cluster.recordLog.release();

        assertThatThrownBy(() -> bucket.put("a", content, Precondition.NONE)).hasMessageContaining("has been revoked");
        cluster.settle();
        collectGarbage();
        assertThat(buckets.read(0, "a")).isZero();
        assertThat(cluster.content.holders(FIRST)).isEmpty();
    }

    /** Each write loses one peer, a little later than the write before it, until the crashes have passed all steps. */
    @ParameterizedTest
    @CsvSource({"CRDT,0", "CRDT,1", "CRDT,2", "RAFT,0", "RAFT,1", "RAFT,2"})
    @Tag("slow")
    void aCrashBetweenAnyTwoStepsLosesNoAcknowledgedCopyAndLeavesNothingElse(Mode mode, int victim) {
        LongRun.requireUnless(victim == (mode == Mode.CRDT ? 1 : 0));
        start(mode, 3);
        List<Integer> acknowledged = new ArrayList<>();
        List<Integer> numbers = new ArrayList<>();
        for (int millis = 0; millis < 1000; millis += 3 + millis / 6) {
            int number = millis + 1;
            numbers.add(number);
            var unused = cluster.peer(0).process().call(() -> {
                buckets.upload(0, "key" + number, number);
                return acknowledged.add(number);
            });
            runBesideGarbageCollection(Duration.ofMillis(millis), Duration.ofMillis(1), acknowledged);
            cluster.peer(victim).kill();
            runBesideGarbageCollection(Duration.ofSeconds(1), Duration.ofMillis(10), acknowledged);
            buckets.restart(victim);
            runBesideGarbageCollection(SimulatedCluster.PING.multipliedBy(3), Duration.ofMillis(100), acknowledged);
        }
        runBesideGarbageCollection(Duration.ofMinutes(75), Duration.ofSeconds(10), acknowledged);

        assertThat(acknowledged)
                .hasSizeGreaterThan(10)
                .matches(some -> (some.size() < numbers.size()) == (victim == 0));
        assertThat(acknowledged).allMatch(number -> buckets.read(1, "key" + number) == number);
        for (int number : numbers) {
            Cid cid = BucketCluster.content(number).cid();
            boolean exists = buckets.read(1, "key" + number) == number;
            assertThat(cluster.peer(1).pin(cid).isPresent())
                    .as("the pin of %d", number)
                    .isEqualTo(exists);
            assertThat(cluster.content.holders(cid))
                    .as("the copies of %d", number)
                    .matches(holders -> exists ? holders.size() >= 2 : holders.isEmpty());
        }
        assertNoReceipts();
    }

    private void runBesideGarbageCollection(Duration time, Duration interval, List<Integer> acknowledged) {
        for (Instant end = cluster.now().plus(time); cluster.now().isBefore(end); cluster.run(interval)) {
            collectGarbage();
            for (int number : acknowledged) {
                assertThat(cluster.content.holders(BucketCluster.content(number).cid()))
                        .as("the copies of %d", number)
                        .hasSizeGreaterThanOrEqualTo(2);
            }
        }
    }
}
