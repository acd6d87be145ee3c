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

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.denylist.DenylistService;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.EndpointProvider;

/** The trash lists, restores and erases objects by their keys. */
@Tag("slow")
class BucketUndoTest {
    private static final Caller BOB = Caller.user("bob", Role.OWN, "key");

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(SimulatedCluster.Mode mode) {
        buckets = new BucketCluster(mode, 1);
        cluster = buckets.cluster;
    }

    private SimulatedClient operator() {
        return cluster.peer(1).operator();
    }

    private List<String> restore(String... parameters) {
        return BucketCluster.restore(operator(), parameters);
    }

    private List<String> restoreAs(Caller caller, String... parameters) {
        return BucketCluster.restore(new SimulatedClient(cluster.peer(1), caller, ""), parameters);
    }

    private Map<String, ObjectContent> objects() {
        return buckets.objects(2, ADA, BUCKET);
    }

    private void delete(String... keys) {
        buckets.open(0).remove(List.of(keys));
        cluster.settle();
    }

    @Test
    void aPeerWithoutBucketsNamesThoseThatListAndRestoreObjects() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a.txt", 1);
        delete("a.txt");
        cluster.peer(1).start();
        cluster.settle();
        String advice = "this peer does not run the bundle for the kind \"object\"; ask peer0 or peer2";

        assertThat(((Map<?, ?>) operator().call("TrashList")).get("message"))
                .asString()
                .contains(advice);
        assertThat(restore("pin=photos/a.txt")).last().asString().contains(advice);
        assertThat(restore("pin=photos", "as-of=1m")).last().asString().contains(advice);
        assertThat(restore("pin=photos/a.txt", "kind=object")).last().asString().contains(advice);
        assertThat(restore("since=1h")).last().asString().contains(advice);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void eachDeletedKeyGetsWhatItHadLast(SimulatedCluster.Mode mode) {
        start(mode);
        IntStream.rangeClosed(1, 16).forEach(number -> buckets.put(number % 3, "key" + number % 8, number));
        Map<String, ObjectContent> last = objects();
        delete(last.keySet().toArray(String[]::new));

        assertThat(restore("since=10m")).hasSize(8).allMatch(line -> line.startsWith("restored photos/key"));

        assertThat(objects()).isEqualTo(last);
        cluster.settle();
        assertThat(buckets.pins()).hasSize(8);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void equalEmptyAndSharedObjectsAreListedByKeyAndReturnWithTheirMetadata(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(0, "twin a", 1);
        buckets.open(0).put("twin b", content(1).withAttributes(Map.of("type", "text/plain")), Precondition.NONE);
        buckets.open(0).put("empty", BucketCluster.empty(), Precondition.NONE);
        buckets.put(0, "shared", 2);
        buckets.buckets(0).create(BOB, "other");
        buckets.buckets(0).open(BOB, "other").put("copy", content(2), Precondition.NONE);
        Map<String, ObjectContent> before = objects();
        delete("twin a", "twin b", "empty", "shared");

        assertThat(buckets.trash(1))
                .containsExactlyInAnyOrder("photos/twin a", "photos/twin b", "photos/empty", "photos/shared");
        assertThat(restore("since=10m", "dry-run=true")).hasSize(4);
        assertThat(objects()).isEmpty();
        assertThat(restoreAs(ADA, "since=10m")).hasSize(4);

        assertThat(objects()).isEqualTo(before);
        assertThat(buckets.trash(1)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void aRestoreAsOfATimeKeepsToItsPrefixAndCanBeTriedAndUndone(SimulatedCluster.Mode mode) {
        start(mode);
        List.of("dir/same", "dir/overwritten", "dir/deleted", "dir2/outside").forEach(key -> buckets.put(0, key, 1));
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(1));
        List.of("dir/overwritten", "dir/added", "dir2/outside").forEach(key -> buckets.put(0, key, 2));
        delete("dir/deleted");
        Map<String, ObjectContent> damaged = objects();

        assertThat(restoreAs(ADA, "pin=photos/dir/", then, "dry-run=true"))
                .hasSize(4)
                .endsWith("It would restore 2 and remove 1.");
        assertThat(objects()).isEqualTo(damaged);

        List<String> lines = restoreAs(ADA, "pin=photos/dir/", then);
        assertThat(lines).hasSize(4).contains("removed photos/dir/added, which did not exist then");
        assertThat(objects())
                .isEqualTo(Map.of(
                        "dir/same",
                        content(1),
                        "dir/overwritten",
                        content(1),
                        "dir/deleted",
                        content(1),
                        "dir2/outside",
                        content(2)));
        assertThat(restoreAs(ADA, "pin=photos/dir/", then))
                .singleElement()
                .asString()
                .startsWith("Nothing has changed");

        cluster.settle();
        String summary = lines.get(3);
        restoreAs(ADA, "pin=photos/dir/", "as-of=" + summary.substring(summary.lastIndexOf(' ') + 1));
        assertThat(objects()).isEqualTo(damaged);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void aKeyWhoseFormerContentIsErasedStopsTheRestoreUnlessThatMayBePartial(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(0, "erased", 1);
        buckets.put(0, "kept", 2);
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(1));
        buckets.put(0, "erased", 3);
        buckets.put(0, "added", 4);
        delete("kept");
        operator().lines("TrashEmpty", "pin=photos/erased");
        cluster.settle();
        Map<String, ObjectContent> before = objects();

        for (String dryRun : List.of("dry-run=true", "dry-run=false")) {
            assertThat(restore("pin=photos", then, dryRun))
                    .anyMatch(line -> line.matches("cannot restore photos/erased: .*erased it"))
                    .last()
                    .asString()
                    .startsWith("NOT_FOUND: 1 of 3 ")
                    .contains("--partial");
            assertThat(objects()).isEqualTo(before);
        }

        List<String> lines = restore("pin=photos", then, "partial=true");

        assertThat(lines)
                .filteredOn(line -> line.matches("cannot restore photos/erased: .*erased it"))
                .hasSize(1);
        assertThat(lines).last().asString().startsWith("NOT_FOUND: 1 of 3 ");
        assertThat(objects()).isEqualTo(Map.of("erased", content(3), "kept", content(2)));
        assertThat(cluster.content.holders(content(1).cid())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void renamedKeysReturnAlthoughTheQuotaHasNoRoomForBothNames(SimulatedCluster.Mode mode) {
        start(mode);
        IntStream.range(0, 9).forEach(number -> buckets.put(0, "old/" + number, number));
        Map<String, ObjectContent> before = objects();
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(1));
        IntStream.range(0, 9).forEach(number -> buckets.put(0, "locked/" + number, number));
        delete(before.keySet().toArray(String[]::new));
        operator().call("SetQuota", "user=ada", "bytes=10000");
        cluster.settle();

        assertThat(restoreAs(ADA, "pin=photos", then, "dry-run=true")).endsWith("It would restore 9 and remove 9.");
        List<String> lines = restoreAs(ADA, "pin=photos", then);

        assertThat(lines.subList(0, 9)).allMatch(line -> line.startsWith("restored photos/old/"));
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void aResultThatExceedsTheQuotaChangesNothing() {
        start(SimulatedCluster.Mode.RAFT);
        IntStream.range(0, 4).forEach(number -> buckets.put(0, "old/" + number, number));
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(1));
        delete(objects().keySet().toArray(String[]::new));
        buckets.put(0, "new/a", 5);
        operator().call("SetQuota", "user=ada", "bytes=3500");
        cluster.settle();

        for (String dryRun : List.of("dry-run=true", "dry-run=false")) {
            // The prefixes must not free the bytes of their key a second time.
            assertThat(restoreAs(ADA, "pin=photos/new/", "pin=photos", "pin=photos/new*", then, dryRun))
                    .last()
                    .asString()
                    .contains("quota of ada", "4.0 kB", "3.5 kB");
        }
        assertThat(objects()).containsOnlyKeys("new/a");

        restoreAs(ADA, "pin=photos", then, "partial=true");
        assertThat(objects()).hasSize(2).doesNotContainKey("new/a");
    }

    @Test
    void nothingIsRemovedIfAKeyFailsThatThePlanHadAccepted() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "old", 1);
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(10));
        delete("old");
        buckets.put(0, "added", 2);
        cluster.run(Duration.ofMinutes(2));
        cluster.content.withdrawn.add(content(1).cid());
        List.of(0, 1).forEach(index -> lose(cluster.peer(index), 1));
        List.of(0, 1).forEach(index -> cluster.peer(index).node.failure = "disk full");

        assertThat(restore("pin=photos", then)).last().asString().contains("nothing was removed");
        assertThat(objects()).containsOnlyKeys("added");

        cluster.peers.forEach(peer -> peer.node.failure = "");
        cluster.settle();
        restore("pin=photos", then);
        assertThat(objects()).containsOnlyKeys("old");
    }

    @Test
    void aRestoredObjectIsNewerThanWhatItReplacesSoThatMirrorsFollow() {
        start(SimulatedCluster.Mode.RAFT);
        buckets.put(0, "version.txt", 1);
        String then = "as-of=" + cluster.now();
        cluster.run(Duration.ofSeconds(10));
        buckets.put(0, "version.txt", 2);
        Instant overwritten = buckets.open(2).find("version.txt").orElseThrow().modified();
        cluster.run(Duration.ofSeconds(10));

        restore("pin=photos", then);

        assertThat(buckets.read(2, "version.txt")).isEqualTo(1);
        assertThat(buckets.open(2).find("version.txt").orElseThrow().modified()).isAfter(overwritten);
    }

    /** The ID of the row of {@code trash ls} that has some content. */
    private String idOf(int number) {
        return ((List<?>) ((Map<?, ?>) operator().call("TrashList")).get("pins"))
                .stream()
                        .map(row -> (Map<?, ?>) row)
                        .filter(row -> content(number).cid().toString().equals(row.get("cid")))
                        .map(row -> "id=" + row.get("id"))
                        .findFirst()
                        .orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void theIdOfARowRestoresThatRowOnlyForThoseWhoSeeIt(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(0, "k", 1);
        cluster.run(Duration.ofHours(25));
        buckets.put(0, "k", 2);
        delete("k");
        buckets.put(0, "k", 3);
        delete("k");
        String first = idOf(1);
        String second = idOf(2);
        String third = idOf(3);

        assertThat(restoreAs(BOB, second)).singleElement().asString().doesNotContain("photos");
        assertThat(restore("id=" + content(2).cid())).singleElement().asString().startsWith("BAD_REQUEST");
        assertThat(objects()).isEmpty();

        restoreAs(ADA, second);
        assertThat(buckets.read(2, "k")).isEqualTo(2);
        assertThat(restoreAs(ADA, third).get(0)).startsWith("cannot restore photos/k");
        restoreAs(ADA, first);
        assertThat(buckets.read(2, "k")).isEqualTo(1);
    }

    @Test
    void aKeyReturnsOnlyWithItsCopies() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "lost", 1);
        buckets.put(0, "one copy", 2);
        cluster.settle();
        delete("lost", "one copy");
        cluster.run(Duration.ofMinutes(2));
        cluster.content.withdrawn.addAll(List.of(content(1).cid(), content(2).cid()));
        cluster.peers.forEach(peer -> lose(peer, 1));
        List.of(0, 1).forEach(index -> lose(cluster.peer(index), 2));
        List.of(0, 1).forEach(index -> cluster.peer(index).node.failure = "disk full");

        assertThat(restore("pin=photos"))
                .filteredOn(line -> line.startsWith("cannot restore"))
                .hasSize(2);
        assertThat(objects()).isEmpty();

        cluster.peers.forEach(peer -> peer.node.failure = "");
        cluster.settle();
        assertThat(restore("pin=photos")).anyMatch(line -> line.startsWith("cannot restore photos/lost: no copy"));
        assertThat(objects()).containsOnlyKeys("one copy");
        assertThat(cluster.content.holders(content(2).cid())).hasSizeGreaterThanOrEqualTo(2);
    }

    private static void lose(SimulatedPeer peer, int number) {
        peer.node.pins.remove(content(number).cid());
        peer.node.copies.remove(content(number).cid());
    }

    @Test
    void aRestoreKeepsToTheQuotaAndTheDenylist() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "large", 1);
        buckets.put(0, "blocked", 2);
        delete("large", "blocked");
        buckets.put(0, "new", 3);
        operator().call("SetQuota", "user=ada", "bytes=1500");
        SimulatedPeer peer = cluster.peer(1);
        var denylist = new DenylistService(
                peer.process().services.context(),
                new TestFolder(peer.folder()),
                peer.process().executors());
        try (denylist) {
            peer.process().parts.provide(EndpointProvider.class, denylist);
            operator().call("BlockAdd", "rule=" + content(2).cid());
            cluster.settle();

            for (String dryRun : List.of("dry-run=true", "dry-run=false")) {
                assertThat(restore("pin=photos/large", dryRun).get(0)).contains("cannot restore", "quota");
                assertThat(restore("pin=photos/blocked", dryRun).get(0)).contains("cannot restore", "denylist");
            }
            assertThat(objects()).containsOnlyKeys("new");
        }
    }

    @Test
    void aUserUndoesOnlyTheirOwnDeletions() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "own", 1);
        buckets.put(0, "taken down", 2);
        buckets.buckets(0).open(Caller.user("bob", Role.MANAGE, "key"), BUCKET).remove(List.of("taken down"));
        delete("own");

        assertThat(restoreAs(BOB, "pin=photos")).singleElement().asString().contains("no deleted object of yours");
        assertThat(restoreAs(ADA, "pin=photos")).anyMatch(line -> line.matches(".*taken down.*role manage.*"));
        assertThat(objects()).containsOnlyKeys("own");
    }

    @Test
    void aDeletedBucketReturnsUnlessAnotherUserHasItsName() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a", 1);
        Instant then = cluster.now();
        cluster.run(Duration.ofSeconds(1));
        delete("a");
        buckets.open(0).delete();
        buckets.buckets(0).create(BOB, BUCKET);

        assertThat(restore("pin=photos").get(0)).startsWith("cannot restore photos/a");
        assertThat(restore("pin=photos", "as-of=" + then).get(0)).contains("belongs to another user");
        assertThat(buckets.objects(2, BOB, BUCKET)).isEmpty();
        assertThat(buckets.buckets(2).list(ADA)).isEmpty();

        buckets.buckets(0).open(BOB, BUCKET).delete();
        assertThat(restoreAs(ADA, "pin=photos")).singleElement().asString().contains("bucket returns");
        delete("a");
        assertThat(buckets.buckets(2).list(ADA)).hasSize(1);
    }

    @Test
    void aSlowWriteBeginsAtItsCommit() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a", 1);
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofSeconds(8));
        Instant during = cluster.in(Duration.ofSeconds(4));
        buckets.put(0, "a", 2);

        restore("pin=photos", "as-of=" + during);

        assertThat(buckets.read(2, "a")).isEqualTo(1);
    }

    @Test
    void erasingAnObjectReleasesItsPartsAndNamesItsSnapshot() {
        start(SimulatedCluster.Mode.CRDT);
        BucketSession bucket = (BucketSession) buckets.open(0);
        Upload upload = bucket.beginUpload("large", Map.of());
        List<StoredObject> parts =
                List.of(bucket.putPart(upload, 1, content(1)), bucket.putPart(upload, 2, content(2)));
        Cid whole = bucket.complete(upload, parts, "3", Map.of(), Precondition.NONE)
                .content()
                .cid();
        String snapshot =
                operator().column("cid", "BucketSnapshot", "name=photos").get(0);
        delete("large");
        List<Cid> erased = List.of(whole, content(1).cid(), content(2).cid());
        assertThat(erased).noneMatch(cid -> cluster.content.holders(cid).isEmpty());

        assertThatThrownBy(() -> operator().lines("TrashEmpty", "pin=" + whole))
                .hasMessageContaining("the snapshot " + snapshot);
        cluster.settle();

        assertThat(erased).allMatch(cid -> cluster.content.holders(cid).isEmpty());
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void erasingAKeyKeepsAndNamesAPartThatIsAlsoAnotherObject(SimulatedCluster.Mode mode) {
        start(mode);
        OpenBucket bucket = buckets.open(0);
        Upload upload = bucket.beginUpload("large", Map.of());
        List<StoredObject> parts =
                List.of(bucket.putPart(upload, 1, content(1)), bucket.putPart(upload, 2, content(2)));
        ((BucketSession) bucket).complete(upload, parts, "3", Map.of(), Precondition.NONE);
        buckets.put(0, "small", 2);
        delete("large", "small");

        assertThatThrownBy(() -> operator().lines("TrashEmpty", "pin=photos/large"))
                .hasMessageContaining(content(2).cid() + ", which is a part of it");
        cluster.settle();

        assertThat(cluster.content.holders(content(1).cid())).isEmpty();

        assertThat(buckets.trash(2)).containsExactly("photos/small");
        assertThat(restore("pin=photos/small")).singleElement().asString().startsWith("restored");
    }

    @Test
    void aWriteToPeersThatTheTrashHasFilledIsRefusedAndSaysSo() {
        cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);
        cluster.section("maintenance.sizes").put("high.water.percent", 90);
        buckets = new BucketCluster(cluster, 3);
        buckets.put(0, "deleted", 1);
        cluster.run(Duration.ofMinutes(1));
        delete("deleted");
        cluster.peers.forEach(peer -> peer.node.capacityBytes = peer.node.usedBytes() + 1);
        cluster.run(Duration.ofMinutes(1));

        assertThatThrownBy(() -> buckets.put(0, "new", 2))
                .hasMessageContainingAll("the trash holds 1 pin", "trash empty");
        assertThat(restore("pin=photos/deleted")).singleElement().asString().startsWith("restored");
    }
}
