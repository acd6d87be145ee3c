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

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pinion.spi.access.Users;
import org.pinion.spi.records.ClusterRecords;

/** The revocations of a {@link RandomRun}. One that all members have had is never lost, whichever peer wrote it and was removed later. */
final class RandomRevocations {
    private final SimulatedCluster cluster;
    private final RandomMembership membership;
    private final Consumer<String> log;
    private final List<String> written = new ArrayList<>();
    private final Set<String> standing = new TreeSet<>();

    RandomRevocations(SimulatedCluster cluster, RandomMembership membership, Consumer<String> log) {
        this.cluster = cluster;
        this.membership = membership;
        this.log = log;
    }

    void revoke(SimulatedPeer peer) {
        String key = "token/" + written.size();
        log.accept(peer + " revokes " + key);
        written.add(key);
        var unused = peer.process()
                .call(() -> peer.get(ClusterRecords.class).put(Users.REVOCATIONS_TABLE, key, new byte[0]));
    }

    private static boolean has(SimulatedPeer peer, String key) {
        return peer.isUp()
                && peer.get(ClusterRecords.class)
                        .get(Users.REVOCATIONS_TABLE, key)
                        .isPresent();
    }

    /** Checks safety. It runs after every step. */
    void check() {
        for (SimulatedPeer member : cluster.open()) {
            if (!membership.isBehind(member)) {
                assertThat(standing).as("the revocations at %s", member).allMatch(key -> has(member, key));
            }
        }
        written.stream()
                .filter(key -> cluster.members().stream().allMatch(member -> has(member, key)))
                .forEach(standing::add);
    }

    /** Checks, once all faults are over, that the members have the same revocations. */
    void checkHealed() {
        for (SimulatedPeer member : cluster.members()) {
            assertThat(written)
                    .as("the revocations at %s", member)
                    .filteredOn(key -> has(member, key))
                    .containsExactlyInAnyOrderElementsOf(standing);
        }
    }
}
