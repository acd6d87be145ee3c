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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;

/** What is one commit, and what a crash between two of them leaves. */
class BucketCommitsTest {
    @AutoClose
    private BucketCluster buckets;

    private final List<RecordCommit> commits = new ArrayList<>();

    private void start(SimulatedCluster.Mode mode) {
        buckets = new BucketCluster(mode, 1);
        SimulatedPeer peer = buckets.cluster.peer(0);
        RecordCommits real = peer.get(RecordCommits.class);
        peer.override(RecordCommits.class, "commit", arguments -> {
            commits.add((RecordCommit) arguments[0]);
            return real.commit((RecordCommit) arguments[0]);
        });
    }

    private static List<String> writes(RecordCommit commit) {
        return commit.writes().stream()
                .filter(write -> write.table().contains("claim"))
                .map(write -> (write.value() == null ? "delete " : "put ") + write.table())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void anOverwriteAndADeletionAreOneCommitAtAMajorityEach(SimulatedCluster.Mode mode) {
        start(mode);
        buckets.put(1, "a", 1);
        buckets.put(1, "b", 2);

        buckets.letPinsFollow();
        buckets.upload(0, "a", 3);
        buckets.open(0).remove(List.of("a", "b"));

        assertThat(commits).hasSize(2).allMatch(commit -> commit.durability() == RecordCommit.Durability.MAJORITY);
        assertThat(writes(commits.get(0)))
                .containsExactly(
                        "put live-claims",
                        "put claim-places",
                        "delete live-claims",
                        "delete claim-places",
                        "put ended-claims");
        assertThat(commits.get(0).conditions()).hasSize(mode == SimulatedCluster.Mode.RAFT ? 1 : 0);
        assertThat(writes(commits.get(1)))
                .hasSize(6)
                .containsOnly("delete live-claims", "put ended-claims", "delete claim-places");
    }

    @Test
    void aDeletionOfObjectsWithMuchMetadataIsSplitBetweenKeys() {
        start(SimulatedCluster.Mode.CRDT);
        List<String> keys = IntStream.range(0, 12).mapToObj(Integer::toString).toList();
        ObjectContent content = BucketCluster.content(1).withAttributes(Map.of("note", "x".repeat(30_000)));
        keys.forEach(key -> buckets.open(1).put(key, content, Precondition.NONE));

        buckets.open(0).remove(keys);

        assertThat(commits)
                .hasSizeGreaterThan(1)
                .allMatch(commit -> writes(commit).size() % 3 == 0);
        assertThat(keys).allMatch(key -> buckets.read(2, key) == 0);
    }

    @Test
    void theRepetitionOfAFailedDeletionIsAcknowledgedOnlyByAMajority() {
        start(SimulatedCluster.Mode.CRDT);
        buckets.put(0, "a", 1);
        OpenBucket bucket = buckets.open(0);
        buckets.cluster.partition(0);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> bucket.remove(List.of("a"))).hasMessageContaining("majority");
        }
    }

    @Test
    void aRequestThatWaitsThroughAPartitionMeetsTheRevocationOfItsKey() {
        buckets = new BucketCluster(new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1), 2);
        SimulatedCluster cluster = buckets.cluster;
        Caller caller = new CredentialTerms(
                        List.of(new CredentialTerms.Revocation("access-key-revocations", "key")), null)
                .attachTo(BucketCluster.ADA);
        cluster.recordLog.hold(cluster.peer(1));
        SimulatedCluster.await(
                cluster.peer(0).get(ClusterRecords.class).put("access-key-revocations", "key", new byte[0]));
        var waiting = cluster.peer(1).process().call(() -> buckets.buckets(1).open(caller, BucketCluster.BUCKET));
        cluster.run(Duration.ofMillis(200));

        cluster.recordLog.release();

        assertThatThrownBy(() -> SimulatedCluster.await(waiting)).hasMessageContaining("has been revoked");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletionAfterAFailedOverwriteStandsAtAFullPeerThatLosesTheOther(int deleter) {
        buckets = new BucketCluster(new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1), 2);
        SimulatedCluster cluster = buckets.cluster;
        buckets.put(0, "a", 1);
        cluster.settle();
        cluster.peer(1).diskFull = true;
        assertThatThrownBy(() -> buckets.open(0).put("a", BucketCluster.empty(), Precondition.NONE))
                .hasMessageContaining("majority");

        buckets.open(deleter).remove(List.of("a"));
        cluster.peer(0).kill();
        cluster.settle();
        cluster.peer(1).diskFull = false;
        cluster.peer(1).operator().forceRemoval(cluster.peer(0).id.toString());

        assertThat(buckets.open(1).find("a")).isEmpty();
    }

    @Test
    @Tag("slow")
    void aWriteThatOnlyAnAbsentPeerHasLosesNeitherVersion() {
        start(SimulatedCluster.Mode.CRDT);
        SimulatedCluster cluster = buckets.cluster;
        buckets.put(0, "a", 1);
        cluster.peer(0).beforeRecordWrite.add(() -> {});
        cluster.peer(0).beforeRecordWrite.add(() -> cluster.partition(0));
        assertThatThrownBy(() -> buckets.put(0, "a", 2)).hasMessageContaining("majority");
        cluster.peer(0).kill();
        cluster.partition();

        cluster.run(OrphanWatch.AGE.plusMinutes(20));
        assertThat(buckets.read(1, "a")).isEqualTo(1);
        buckets.restart(0);
        cluster.run(Duration.ofMinutes(5));

        assertThat(buckets.read(1, "a")).isEqualTo(2);
        assertThat(buckets.pins()).containsExactly(BucketCluster.content(2).cid());
    }
}
