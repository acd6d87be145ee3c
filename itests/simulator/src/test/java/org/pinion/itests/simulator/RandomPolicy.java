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
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

/** The changes of the policy in a {@link RandomRun}. Some are valid only after others, and would be invalid if they were merged key by key. */
final class RandomPolicy {
    private static final List<String> ASSIGNMENTS = List.of(
            "cluster={\"replication_factor_min\":1,\"replication_factor_max\":2}",
            "cluster.replication_factor_min=2",
            "cluster.replication_factor_max=1",
            "maintenance.rebalance.tolerance=15",
            "maintenance.rebalance.threshold=10",
            "maintenance.trash.retention=0s",
            "maintenance.trash.retention=1h",
            "maintenance.repair.max_moves=1");

    private final SimulatedCluster cluster;
    private final Consumer<String> log;

    RandomPolicy(SimulatedCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
    }

    void change(SimulatedPeer peer) {
        Random random = cluster.loop.random;
        String[] assignment =
                ASSIGNMENTS.get(random.nextInt(ASSIGNMENTS.size())).split("=", 2);
        String operation = random.nextInt(4) == 0 ? "UnsetPolicy" : "SetPolicy";
        log.accept(peer + ": " + operation + " " + String.join(" ", assignment));
        var unused = peer.process()
                .call(() -> peer.operator().call(operation, "key=" + assignment[0], "value=" + assignment[1]));
    }

    /** Every peer runs exactly the rows of the table, with the same values. */
    void checkHealed() {
        SimulatedPeer first = cluster.members().get(0);
        List<String> rows = SimulatedCluster.drain(
                first.get(ClusterRecords.class).scan(ClusterPolicy.TABLE, "").map(ClusterRecord::key));
        for (SimulatedPeer peer : cluster.members()) {
            assertThat(peer.problems()).doesNotContain(ClusterPolicy.NOT_APPLIED);
            assertThat(peer.get(PolicySettings.class).entries().keySet())
                    .as("the policy of %s", peer)
                    .containsExactlyElementsOf(rows);
            assertThat(peer.get(PolicySettings.class).compared())
                    .isEqualTo(first.get(PolicySettings.class).compared());
        }
    }
}
