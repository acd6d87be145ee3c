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
import static org.pinion.buckets.BucketCluster.content;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.LifecycleRule;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.claim.ClaimTable;

/** Lifecycle rules end what is due by the agreed time, and nothing else. The simulation begins at midnight, so a rule of one day acts after two. */
class LifecycleTest {
    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(Mode mode, LifecycleRule... rules) {
        buckets = new BucketCluster(mode, 1);
        cluster = buckets.cluster;
        setRules(rules);
    }

    static LifecycleRule afterDays(String prefix, int days) {
        return new LifecycleRule("rule " + prefix, true, prefix, Map.of(), -1, -1, days, null, 0);
    }

    private static LifecycleRule tagged(String name) {
        return new LifecycleRule(name, true, "", Map.of(name, "yes"), -1, -1, 1, null, 0);
    }

    private void setRules(LifecycleRule... rules) {
        buckets.open(0).setLifecycle(List.of(rules));
    }

    private void goToDay(int day) {
        buckets.setClocksAhead(Duration.ofDays(day));
        cluster.run(Duration.ofMinutes(10));
    }

    private Set<String> keys() {
        return buckets.objects(1, ADA, BUCKET).keySet();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void objectsExpireByPrefixTagSizeAndDate(Mode mode) {
        start(mode);
        buckets.put(0, "logs/before", 1);
        buckets.put(0, "kept", 2);
        buckets.put(0, "off/a", 3);
        cluster.run(Duration.ofMinutes(1));
        LifecycleRule[] rules = {
            afterDays("logs/", 2),
            tagged("temporary"),
            new LifecycleRule("off", false, "off/", Map.of(), -1, -1, 1, null, 0),
            new LifecycleRule("large", true, "dated/", Map.of(), 0, 2000, 0, Instant.parse("2026-01-06T00:00:00Z"), 0)
        };
        setRules(rules);
        buckets.put(1, "logs/after", 4);
        buckets.put(1, "tagged", 5);
        buckets.put(1, "dated/large", 6);
        buckets.open(1).put("dated/empty", BucketCluster.empty(), Precondition.NONE);
        cluster.run(Duration.ofMinutes(1));
        buckets.open(2).setTags("tagged", Map.of("temporary", "yes", "other", "1"));
        assertThat(buckets.open(2).lifecycle()).containsExactly(rules);

        goToDay(1);
        assertThat(keys()).hasSize(7);
        goToDay(2);
        assertThat(keys()).hasSize(6).doesNotContain("tagged");
        goToDay(3);
        assertThat(keys()).containsOnly("kept", "off/a", "dated/large", "dated/empty");
        goToDay(5);
        assertThat(keys()).containsOnly("kept", "off/a", "dated/empty");
        assertThat(buckets.pins()).containsOnly(content(2).cid(), content(3).cid());
        assertThat(buckets.localRows(2, "buckets/due/")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CRDT,true", "RAFT,false"})
    @Tag("slow")
    void itsUserRestoresAnExpiredObjectWhichThenAgesAnew(Mode mode, boolean byDate) {
        Instant date = Instant.parse("2026-01-03T00:00:00Z");
        start(mode, byDate ? new LifecycleRule("all", true, "", Map.of(), -1, -1, 0, date, 0) : afterDays("", 1));
        buckets.put(0, "a", 1);
        StoredObject before = buckets.open(0).find("a").orElseThrow();
        goToDay(2);
        assertThat(buckets.trash(1)).containsExactly("photos/a");

        assertThat(BucketCluster.restore(cluster.peer(1).as(ADA), "pin=photos/a"))
                .singleElement()
                .asString()
                .contains("restored photos/a", "a lifecycle rule expires it at 2026-01-05T00:00:00Z");
        buckets.open(0).setTags("a", Map.of());
        goToDay(3);
        assertThat(buckets.open(2).find("a").map(StoredObject::content)).contains(before.content());
        goToDay(4);
        assertThat(keys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void aRuleAbortsUploadsAndReleasesTheirParts(Mode mode) {
        start(mode);
        for (String key : List.of("tmp/a", "other")) {
            buckets.open(0).putPart(buckets.open(0).beginUpload(key, Map.of()), 1, content(key.charAt(0)));
        }
        buckets.put(0, "tmp/object", 1);
        cluster.run(Duration.ofMinutes(1));
        setRules(new LifecycleRule("abort", true, "tmp/", Map.of(), -1, -1, 0, null, 1));

        goToDay(2);
        goToDay(3);

        assertThat(buckets.open(1).uploads(new ListQuery("", "", "", 10), "").items())
                .extracting(Upload::key)
                .containsExactly("other");
        assertThat(buckets.pins()).containsOnly(content('o').cid(), content(1).cid());
    }

    @ParameterizedTest
    @CsvSource({"CRDT,30", "CRDT,-30", "RAFT,30", "RAFT,-30"})
    @Tag("slow")
    void oneWrongClockNeitherAdvancesNorDelaysAnExpiry(Mode mode, int days) {
        start(mode, afterDays("", 1));
        cluster.peer(2).clockOffset = Duration.ofDays(days);
        cluster.run(Duration.ofMinutes(1));
        IntStream.rangeClosed(1, 6).forEach(number -> buckets.put(0, "key" + number, number));

        cluster.run(Duration.ofMinutes(10));
        assertThat(keys()).hasSize(6);

        cluster.peers.forEach(peer -> peer.clockOffset = peer.clockOffset.plusDays(2));
        cluster.run(Duration.ofMinutes(10));
        assertThat(keys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void anObjectFromAPeerWithASlowClockIsNotOld(Mode mode) {
        start(mode, afterDays("", 1));
        cluster.peer(2).clockOffset = Duration.ofDays(-30);
        cluster.run(Duration.ofMinutes(1));
        buckets.put(2, "a", 1);

        cluster.run(Duration.ofMinutes(10));
        assertThat(keys()).containsOnly("a");
        goToDay(2);
        assertThat(keys()).isEmpty();
    }

    /** Runs something between the barrier and the commit of the first expiry. */
    private void duringTheExpiry(Runnable meanwhile) {
        AtomicBoolean isPending = new AtomicBoolean(true);
        IntStream.range(0, 3)
                .forEach(peer -> buckets.beforeCommit(peer, ClaimTable.ENDS, () -> {
                    if (isPending.getAndSet(false)) {
                        meanwhile.run();
                    }
                }));
        goToDay(2);
        assertThat(isPending).isFalse();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void aVersionThatIsWrittenDuringTheExpirySurvives(Mode mode) {
        start(mode, afterDays("", 1));
        buckets.put(0, "a", 1);

        duringTheExpiry(() -> buckets.put(1, "a", 2));

        assertThat(buckets.read(2, "a")).isEqualTo(2);
        assertThat(buckets.pins()).containsOnly(content(2).cid());
    }

    @Test
    void underRaftARuleThatIsReplacedDuringTheExpiryEndsNothing() {
        start(Mode.RAFT, afterDays("", 1));
        buckets.put(0, "a", 1);

        duringTheExpiry(() -> setRules(afterDays("", 100)));

        assertThat(keys()).containsOnly("a");
    }

    @Test
    void underRaftAnObjectThatLosesItsTagDuringTheExpirySurvives() {
        start(Mode.RAFT, tagged("temporary"));
        buckets.open(0).put("a", content(1).withTags(Map.of("temporary", "yes")), Precondition.NONE);

        duringTheExpiry(() -> buckets.open(1).setTags("a", Map.of()));

        assertThat(keys()).containsOnly("a");
        assertThat(buckets.pins()).containsOnly(content(1).cid());
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void aPeerThatHasMissedTheRemovalOfARuleEndsNothing(Mode mode) {
        start(mode, afterDays("", 1));
        IntStream.rangeClosed(1, 6).forEach(number -> buckets.put(0, "key" + number, number));
        cluster.run(Duration.ofMinutes(1));
        cluster.recordLog.hold(cluster.peer(2));
        setRules();

        goToDay(2);
        cluster.recordLog.release();
        cluster.run(Duration.ofMinutes(20));

        assertThat(keys()).hasSize(6);
        assertThat(buckets.localRows(2, "buckets/due/")).isEmpty();
    }

    @Test
    void peersThatAreBehindWait() {
        start(Mode.CRDT, afterDays("", 1));
        buckets.put(0, "a", 1);
        cluster.run(Duration.ofMinutes(1));
        AtomicBoolean isBehind = new AtomicBoolean(true);
        cluster.peers.forEach(peer -> peer.override(RecordCommits.class, "isBehind", none -> isBehind.get()));
        goToDay(2);
        assertThat(keys()).containsOnly("a");

        isBehind.set(false);
        cluster.run(Duration.ofMinutes(5));
        assertThat(keys()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("slow")
    void objectsExpireWhileOnePeerIsOfflineAndTheOthersAreFull(Mode mode) {
        start(mode, afterDays("", 100));
        IntStream.rangeClosed(1, 6).forEach(number -> buckets.put(0, "key" + number, number));
        buckets.open(0).remove(List.of("key1"));
        cluster.settle();
        cluster.peer(2).kill();
        cluster.peers.forEach(peer -> peer.diskFull = true);
        cluster.run(Duration.ofMinutes(1));

        setRules(afterDays("", 1));
        goToDay(2);

        assertThat(keys()).isEmpty();
    }

    @Test
    @Tag("slow")
    void theRulesCostOneScanOfTheirPrefixesAndThenWhatExpires() {
        start(Mode.CRDT);
        // The folders differ in content, because the trash's quota looks up a live owner of the content that has ended.
        List<String> folders = List.of("kept/", "late/", "soon/");
        for (int number = 0; number < 20; number++) {
            for (String folder : folders) {
                buckets.put(0, folder + number, 1 + folders.indexOf(folder));
            }
        }
        cluster.run(Duration.ofMinutes(5));
        List<String> scanned = watchScans(2);

        setRules(afterDays("late/", 100), afterDays("soon/", 1), afterDays("soon/1", 1));
        cluster.run(Duration.ofMinutes(5));
        assertThat(scanned.size()).as("each key for the scan, and for its time").isEqualTo(2 * 40);
        assertThat(scanned).noneMatch(key -> key.contains("kept/"));
        assertThat(buckets.localRows(2, "buckets/due/")).hasSize(40);

        scanned.clear();
        buckets.restart(2);
        goToDay(1);
        assertThat(scanned).isEmpty();

        goToDay(2);
        assertThat(scanned.size()).isBetween(1, 3 * 20);
        assertThat(scanned).allMatch(key -> key.contains("soon/"));
        assertThat(buckets.localRows(2, "buckets/due/")).hasSize(20);
        assertThat(keys()).hasSize(40);
    }

    private List<String> watchScans(int peer) {
        List<String> scanned = new ArrayList<>();
        cluster.peer(peer).onScannedRow = row -> {
            String key = new String(row.key(), StandardCharsets.UTF_8);
            if (key.contains(ClaimTable.LIVE + '\0')) {
                scanned.add(key);
            }
        };
        return scanned;
    }

    @Test
    @Tag("slow")
    void aScanGoesOnAfterARestart() {
        buckets = new BucketCluster(new SimulatedCluster(Mode.CRDT, 1), 1);
        cluster = buckets.cluster;
        buckets.put(0, "kept", 1);
        OpenBucket bucket = buckets.open(0);
        IntStream.range(0, 1200)
                .forEach(number ->
                        bucket.put("ab".charAt(number % 2) + "/" + number, BucketCluster.empty(), Precondition.NONE));
        cluster.run(Duration.ofMinutes(5));
        List<String> scanned = watchScans(0);
        SimulatedPeer peer = cluster.peer(0);
        peer.afterDiskWrite = batch -> {
            if (scanned.size() > 500) {
                peer.afterDiskWrite = other -> {};
                peer.kill();
            }
        };

        setRules(afterDays("a/", 1), afterDays("b/", 1));
        cluster.runUntil(Duration.ofMinutes(1), () -> !peer.isUp());
        assertThat(scanned).hasSizeLessThan(1200);
        buckets.restart(0);
        cluster.run(Duration.ofMinutes(5));

        assertThat(scanned.size()).isBetween(2 * 1200, 2 * 1200 + 10);
        goToDay(2);
        assertThat(buckets.objects(0, ADA, BUCKET)).containsOnlyKeys("kept");
    }

    @Test
    void aThousandShortRulesFitAndInvalidOnesAreRefused() {
        start(Mode.CRDT);
        setRules(rules(1000, ""));
        assertThat(buckets.open(1).lifecycle()).containsExactly(rules(1000, ""));

        assertThatThrownBy(() -> setRules(rules(1001, ""))).hasMessageContaining("the limit is 1000");
        assertThatThrownBy(() -> setRules(rules(1000, "x".repeat(50)))).hasMessageContaining("the limit is 64512");
        assertThatThrownBy(() -> setRules(afterDays("a", 1), afterDays("a", 2))).hasMessageContaining("no other rule");
        assertThatThrownBy(() -> setRules(afterDays("a", -1))).hasMessageContaining("not negative");
        assertThatThrownBy(() -> setRules(new LifecycleRule("", true, "", Map.of(), -1, -1, 0, Instant.MAX, 0)))
                .hasMessageContaining("a date up to");
        BucketCluster.assertDenied(() -> buckets.buckets(0)
                .open(Caller.user("ada", Role.ADD, "key"), BUCKET)
                .setLifecycle(List.of()));
        assertThat(buckets.open(1).lifecycle()).hasSize(1000);
    }

    private static LifecycleRule[] rules(int count, String folder) {
        return IntStream.range(0, count)
                .mapToObj(number -> afterDays(folder + "logs" + number + "/", 30))
                .toArray(LifecycleRule[]::new);
    }
}
