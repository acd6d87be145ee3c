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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.buckets.api.Precondition;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.state.SimulatedBackup;
import org.pinion.state.SimulatedImport;

/** An import brings a key back only with its content and to its own user, and names every other one. */
class BucketImportTest {
    private static final Caller BOB = Caller.user("bob", Role.OWN, "key");

    @AutoClose
    private BucketCluster buckets;

    private void start(SimulatedCluster.Mode mode) {
        buckets = new BucketCluster(mode, 1);
    }

    private SimulatedBackup export() {
        buckets.cluster.settle();
        SimulatedBackup backup = SimulatedBackup.of(buckets.cluster.peer(0));
        buckets.cluster.run(Duration.ofSeconds(1));
        return backup;
    }

    private void delete(String... keys) {
        for (String key : keys) {
            buckets.open(0).remove(List.of(key));
        }
        buckets.cluster.settle();
    }

    private List<String> restore(SimulatedBackup backup, boolean withRecords, boolean isDryRun) throws IOException {
        List<String> missing = backup.restore(buckets.cluster.peer(1), withRecords, isDryRun);
        buckets.cluster.settle();
        return missing;
    }

    private List<Integer> read(String... keys) {
        return Stream.of(keys).map(key -> buckets.read(2, key)).toList();
    }

    @ParameterizedTest
    @CsvSource({"CRDT,false", "CRDT,true", "RAFT,false", "RAFT,true"})
    @Tag("slow")
    void aKeyWhoseContentWasCollectedStaysDeleted(SimulatedCluster.Mode mode, boolean withRecords) throws IOException {
        start(mode);
        buckets.put(0, "collected", 1);
        buckets.put(0, "in the trash", 2);
        buckets.put(0, "equal", 2);
        buckets.put(0, "overwritten", 3);
        buckets.put(0, "untouched", 4);
        SimulatedBackup backup = export();
        buckets.put(0, "overwritten", 5);
        delete("collected", "in the trash", "equal");
        buckets.cluster.peer(0).operator().lines("TrashEmpty", "pin=photos/collected");
        buckets.cluster.settle();
        assertThat(buckets.cluster.content.holders(content(1).cid())).isEmpty();

        List<String> announced = restore(backup, withRecords, true);
        assertThat(read("collected", "in the trash", "equal")).containsExactly(0, 0, 0);
        List<String> missing = restore(backup, withRecords, false);

        for (List<String> lines : List.of(announced, missing)) {
            assertThat(lines)
                    .satisfiesExactlyInAnyOrder(
                            line -> assertThat(line).startsWith("photos/collected: no member has its content"),
                            line -> assertThat(line).startsWith("photos/overwritten: the key has other content now"));
        }
        assertThat(read("collected", "in the trash", "equal", "overwritten", "untouched"))
                .containsExactly(0, 2, 2, 5, 4);
        assertThat(buckets.pins()).doesNotContain(content(1).cid());
        assertThat(buckets.cluster.peer(2).operator().list()).allMatch(pin -> OwnerMarks.exportedAt(pin) == null);
        assertThat(buckets.cluster.content.holders(content(2).cid())).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CRDT,false", "CRDT,true", "RAFT,false", "RAFT,true"})
    void aKeyReturnsAlthoughItsContentIsStillOnItsWayIntoTheTrash(SimulatedCluster.Mode mode, boolean byImport)
            throws IOException {
        start(mode);
        buckets.letPinsFollow();
        buckets.upload(0, "a", 1);
        String records = SimulatedImport.export(buckets.cluster.peer(0));
        buckets.open(0).remove(List.of("a"));
        assertThat(buckets.pins()).isEmpty();

        if (byImport) {
            SimulatedImport.restore(buckets.cluster.peer(0), records, false);
        } else {
            BucketCluster.restore(buckets.cluster.peer(0).operator(), "pin=photos/a");
        }

        buckets.cluster.settle();
        assertThat(read("a")).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"CRDT,false", "CRDT,true", "RAFT,false", "RAFT,true"})
    void anImportSeesADeletionThatAnotherMemberHasJustAcknowledged(SimulatedCluster.Mode mode, boolean withRecords)
            throws IOException {
        start(mode);
        buckets.put(0, "a", 1);
        SimulatedBackup backup = export();
        buckets.cluster.pinLog.hold(buckets.cluster.peer(1));
        buckets.open(0).remove(List.of("a"));
        var unused = buckets.cluster
                .peer(0)
                .process()
                .executors()
                .lane("release", 1)
                .schedule(Duration.ofMillis(500), buckets.cluster.pinLog::release);

        assertThat(restore(backup, withRecords, false)).isEmpty();

        assertThat(read("a")).containsExactly(1);
    }

    @Test
    void aPeerWithoutBucketsImportsNoKeyThatItCannotCheck() throws IOException {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a", 1);
        SimulatedBackup backup = export();

        try (SimulatedCluster fresh = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 2)) {
            SimulatedPeer peer = fresh.start(3).peer(0);

            assertThatThrownBy(() -> SimulatedImport.restore(peer, backup.records(), false))
                    .hasMessageContainingAll("no record was imported", "s3 setup");
            assertThat(peer.get(ClusterRecords.class).tables()).noneMatch(table -> table.startsWith("bucket"));
        }
    }

    @ParameterizedTest
    @CsvSource({"CRDT,false", "CRDT,true", "RAFT,false", "RAFT,true"})
    @Tag("slow")
    void noKeyReturnsIntoTheBucketOfAnotherUser(SimulatedCluster.Mode mode, boolean withRecords) throws IOException {
        start(mode);
        buckets.put(0, "a", 1);
        SimulatedBackup backup = export();
        delete("a");
        buckets.open(0).delete();
        buckets.buckets(0).create(BOB, BUCKET);
        buckets.cluster.settle();

        assertThat(restore(backup, withRecords, false))
                .singleElement()
                .asString()
                .contains("photos/a", "another user");

        assertThat(buckets.buckets(2).open(BOB, BUCKET).find("a")).isEmpty();
        assertThat(buckets.buckets(2).list(ADA)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CRDT", "RAFT"})
    @Tag("slow")
    void inANewClusterAKeyReturnsOnceItsContentIsThere(SimulatedCluster.Mode mode) throws IOException {
        start(mode);
        buckets.put(0, "lost", 1);
        buckets.put(0, "found", 2);
        buckets.open(0).put("empty", BucketCluster.empty(), Precondition.NONE);
        SimulatedBackup backup = export();
        buckets.close();
        buckets = new BucketCluster(mode, 2);
        buckets.cluster.content.withdrawn.add(content(1).cid());

        assertThat(restore(backup, true, true)).hasSize(2).allMatch(line -> line.contains("only if"));
        assertThat(restore(backup, false, false)).hasSize(2).allMatch(line -> line.contains("--with-records"));
        assertThat(restore(backup, true, false)).singleElement().asString().startsWith("photos/lost: no member has");
        assertThat(read("lost", "found")).containsExactly(0, 2);
        assertThat(buckets.open(2).find("empty")).isPresent();

        buckets.cluster.peers.forEach(peer -> peer.node.copies.add(content(1).cid()));
        buckets.cluster.run(Duration.ofMinutes(15));
        assertThat(restore(backup, true, false)).isEmpty();
        assertThat(read("lost", "found")).containsExactly(1, 2);
    }

    @Test
    @Tag("slow")
    void anImportNamesAListedKeyWhoseContentIsGone() throws IOException {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a", 1);
        SimulatedBackup backup = export();
        buckets.cluster.content.withdrawn.add(content(1).cid());
        buckets.cluster.peers.forEach(peer -> {
            peer.node.pins.clear();
            peer.node.copies.clear();
        });
        buckets.cluster.run(Duration.ofMinutes(30));

        assertThat(restore(backup, true, true)).singleElement().asString().startsWith("photos/a: it is listed, but");
    }

    @ParameterizedTest
    @CsvSource({"CRDT,false", "CRDT,true", "RAFT,false", "RAFT,true"})
    @Tag("slow")
    void aKeyWithOneCopyReturnsAndIsNamedUntilItHasTwo(SimulatedCluster.Mode mode, boolean withRecords)
            throws IOException {
        start(mode);
        SimulatedBackup backup = deleteAllButOneCopy(Duration.ofMinutes(5));

        assertThat(backup.restore(buckets.cluster.peer(1), withRecords, false))
                .singleElement()
                .asString()
                .contains("photos", "1 of 2 required copies", "repeat the import");
        assertThat(read("a")).containsExactly(1);
        assertThat(backup.restore(buckets.cluster.peer(1), withRecords, false)).hasSize(1);

        buckets.cluster.run(Duration.ofMinutes(10));
        assertThat(restore(backup, withRecords, false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImportWaitsForTheSecondCopy(boolean withRecords) throws IOException {
        start(SimulatedCluster.Mode.CRDT);
        SimulatedBackup backup = deleteAllButOneCopy(Duration.ofSeconds(8));

        assertThat(backup.restore(buckets.cluster.peer(1), withRecords, false)).isEmpty();

        assertThat(buckets.cluster.content.holders(content(1).cid())).hasSizeGreaterThan(1);
    }

    private SimulatedBackup deleteAllButOneCopy(Duration fetchTime) {
        buckets.upload(0, "a", 1);
        SimulatedBackup backup = export();
        delete("a");
        for (SimulatedPeer peer : buckets.cluster.peers.subList(1, 3)) {
            peer.node.pins.clear();
            peer.node.copies.clear();
            peer.node.fetchTime = fetchTime;
        }
        return backup;
    }
}
