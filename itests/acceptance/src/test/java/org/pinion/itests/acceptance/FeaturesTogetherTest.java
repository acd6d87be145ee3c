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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LastSharedUser;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Three real peers serve users and a name, swap components, and then replace the copies of a peer that they have lost. */
@UsesSharedCluster({SharedClusters.Kind.CRDT, SharedClusters.Kind.RAFT})
@LastSharedUser
@LongTest
class FeaturesTogetherTest {
    @TempDir
    Path folder;

    private static void configure(ObjectNode json) {
        TeamContent.configureRunning(json);
        json.withObject("/cluster").put("replication_factor_min", 2).put("replication_factor_max", 2);
        // A busy machine must not make a peer ineligible for a copy.
        json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "15s"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aTeamsContentSurvivesHotSwapsAndTheLossOfAPeer(String consensus, SharedClusters shared) throws Exception {
        ContentCluster cluster = ContentCluster.of(consensus.equals("raft") ? shared.raft() : shared.crdt(), folder);
        cluster.reconfigure(FeaturesTogetherTest::configure);
        TestPeer first = cluster.peer(0);
        TestPeer second = cluster.peer(1);
        TestPeer lost = cluster.peer(2);
        TeamContent team = new TeamContent(cluster.peers());
        team.assertUsersAndTrashOn(cluster.peers());
        NodeContent endangered = NodeContent.add(
                first, "has a copy on the lost peer", "--wait", "--allocations", first.id() + "," + lost.id());
        assertThat(endangered.isStoredOn(second)).isFalse();

        first.service("shell", "-c", "bundle:restart org.pinion.datastore.rocksdb")
                .expectSuccess();
        assertThat(second.service("shell", "-c", "cluster:swap pintracker map").expectSuccess())
                .contains("maptracker replaced");
        first.awaitReady();
        cluster.discard(lost);
        cluster.await("the lost peer's copies are replaced", () -> {
            Program.Result retired = second.ctl("peers", "retire", "--wait", lost.id());
            return retired.exitCode() == 0 ? "" : retired.toString();
        });

        team.assertStoredOn(List.of(first, second));
        assertThat(endangered.isStoredOn(second)).as(cluster::logs).isTrue();
    }
}
