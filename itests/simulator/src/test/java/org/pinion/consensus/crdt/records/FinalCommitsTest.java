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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.consensus.crdt.records.RecordsCluster.delete;
import static org.pinion.consensus.crdt.records.RecordsCluster.put;
import static org.pinion.spi.records.RecordCommit.Durability.LOCAL;
import static org.pinion.spi.records.RecordCommit.Durability.MAJORITY;
import static org.pinion.spi.records.RecordCommit.Durability.MAJORITY_IF_REACHABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;

/** What a majority of a CRDT cluster has acknowledged stays, and is read, whichever member is removed or full. */
class FinalCommitsTest {
    @AutoClose
    private RecordsCluster records;

    private SimulatedCluster cluster;

    private void start(int members) {
        records = new RecordsCluster(members, 1);
        cluster = records.cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aRemovalByAMemberThatWasOfflineRevertsOnlyWhatNoMajorityHasAcknowledged(int members) {
        start(members);
        int writer = members - 1;
        records.commit(writer, MAJORITY, put("overwritten", "old"), put("deleted", "old"));
        cluster.settle();
        records.peer(0).kill();
        cluster.settle();
        records.commit(writer, MAJORITY, put("added", "new"), put("overwritten", "new"), delete("deleted"));
        records.commit(writer, LOCAL, put("overwritten", "unacknowledged"), put("unacknowledged", "new"));
        cluster.settle();
        cluster.peers.forEach(SimulatedPeer::kill);

        records.peer(0).start();
        cluster.settle();
        records.distrust(0, writer);
        IntStream.range(1, writer).forEach(peer -> records.peer(peer).start());
        cluster.settle();

        assertThat(IntStream.range(0, writer).mapToObj(records::stored))
                .containsOnly(Map.of("added", "new", "overwritten", "new"));
    }

    @Test
    void aFullMemberGetsTheDeletionsOnWhichAnAcknowledgedOneRests() {
        start(3);
        records.commit(0, MAJORITY, put("version 1", "old"), put("other", "old"), put("kept", "old"));
        cluster.settle();
        records.peer(2).kill();
        records.peer(1).diskFull = true;
        records.commit(0, LOCAL, put("version 2", "new"), delete("version 1"));
        records.commit(0, LOCAL, put("version 3", "new"), delete("version 2"));
        records.commit(0, LOCAL, put("unrelated", "new"), delete("kept"));
        records.commit(0, LOCAL, delete("other"));

        records.commit(0, MAJORITY, delete("version 3"));
        records.peer(0).kill();
        records.peer(2).start();
        cluster.settle();

        assertThat(records.read(2)).isEqualTo(Map.of("kept", "old"));
    }

    @Test
    void aPeerWhoseRemovalAMajorityKnowsHasNoEffectThroughAMemberThatDoesNot() {
        start(5);
        cluster.partition(3, 4);
        cluster.settle();
        records.distrust(0, 4);
        cluster.settle();

        assertThatThrownBy(() -> records.commit(4, MAJORITY, put("void", "new")))
                .hasMessageContaining("no majority");
        cluster.settle();
        assertThat(records.stored(3)).containsKey("void");
        cluster.partition();
        cluster.settle();

        assertThat(IntStream.range(0, 4).mapToObj(records::stored)).containsOnly(Map.of());
    }

    @Test
    void theOutcomeSaysWhetherAMajorityWasReachable() {
        start(2);
        assertThat(records.commit(0, MAJORITY_IF_REACHABLE, put("a", "1")))
                .isEqualTo(RecordCommit.Outcome.STORED_AT_MAJORITY);
        records.peer(1).kill();
        assertThat(records.commit(0, MAJORITY_IF_REACHABLE, put("a", "2")))
                .isEqualTo(RecordCommit.Outcome.STORED_LOCALLY);
    }

    @Test
    void aFullMemberOfTwoReadsEverythingAndBothDelete() {
        start(2);
        records.commit(0, MAJORITY, put("a", "1"), put("b", "1"), put("c", "1"));
        records.peer(1).diskFull = true;
        records.peer(0).clockOffset = Duration.ofHours(1);
        assertThatThrownBy(() -> records.commit(0, MAJORITY, put("d", "1"), put("e", "1")))
                .hasMessageContaining("disk full")
                .hasMessageContaining("free space")
                .hasMessageNotContaining("remove");

        assertThat(records.read(1)).containsOnlyKeys("a", "b", "c", "d", "e");
        records.commit(0, MAJORITY, delete("a"));
        records.commit(1, MAJORITY, delete("b"), delete("d"));

        assertThat(records.peer(1).get(RecordCommits.class).isBehind()).isTrue();
        assertThat(records.stored(1)).containsOnlyKeys("c");
        assertThat(List.of(records.read(0), records.read(1))).containsOnly(Map.of("c", "1", "e", "1"));
        records.peer(1).diskFull = false;
        cluster.settle();
        assertThat(records.stored(1)).containsOnlyKeys("c", "e");
        assertThat(records.peer(1).get(RecordCommits.class).isBehind()).isFalse();
    }

    @Test
    void aFullPeerListsManyPagesOfRecordsAndTombstonesFromAMajority() {
        start(3);
        List<String> keys =
                IntStream.range(1000, 1400).mapToObj(Integer::toString).toList();
        records.commit(
                0,
                MAJORITY,
                keys.subList(0, 200).stream().map(key -> put(key, "old")).toArray(RecordCommit.Write[]::new));
        cluster.settle();
        records.peer(2).diskFull = true;
        Map<String, String> expected = new TreeMap<>();
        keys.stream()
                .filter(key -> key.compareTo("1100") > 0 && !key.endsWith("3"))
                .forEach(key -> expected.put(key, "new"));
        records.commit(
                0,
                MAJORITY,
                keys.stream()
                        .map(key -> expected.containsKey(key) ? put(key, "new") : delete(key))
                        .toArray(RecordCommit.Write[]::new));
        records.peer(0).kill();
        cluster.settle();

        assertThat(records.read(2)).isEqualTo(expected);
    }
}
