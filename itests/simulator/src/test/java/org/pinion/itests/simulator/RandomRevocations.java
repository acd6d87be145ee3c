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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The revocations of a {@link RandomRun}, in tables that are declared as withdrawals. One that all members have had is never lost,
 * whichever peer wrote it and was removed later. One that a majority has acknowledged survives the loss of any one member.
 */
final class RandomRevocations {
    private static final List<String> TABLES =
            List.of(Users.REVOCATIONS_TABLE, "link-revocations", "access-key-revocations", "plugin-revocations");

    private final SimulatedCluster cluster;
    private final RandomMembership membership;
    private final Consumer<String> log;
    private final List<String> written = new ArrayList<>();
    private final Set<String> standing = new TreeSet<>();

    /** Those that a majority has acknowledged, each with the {@link RandomMembership#losses} before it. */
    private final Map<String, Integer> acknowledged = new TreeMap<>();

    RandomRevocations(SimulatedCluster cluster, RandomMembership membership, Consumer<String> log) {
        this.cluster = cluster;
        this.membership = membership;
        this.log = log;
    }

    void revoke(SimulatedPeer peer) {
        String table = TABLES.get(cluster.loop.random.nextInt(TABLES.size()));
        String key = table + "/" + written.size();
        log.accept(peer + " revokes " + key);
        written.add(key);
        int losses = membership.losses();
        boolean knowsMembers = !membership.isBehind(peer);
        var unused = peer.process().call(() -> {
            if (commit(peer, table, key) == RecordCommit.Outcome.STORED_AT_MAJORITY && knowsMembers) {
                acknowledged.put(key, losses);
            }
            return true;
        });
    }

    private static RecordCommit.Outcome commit(SimulatedPeer peer, String table, String key) {
        Parts parts = peer.process().parts;
        TableRows<String> rows = Table.of(table, RowCodec.<String>text(text -> text, (any, text) -> text))
                .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true))
                .open(parts);
        return new Commits(parts).begin().put(rows, key, "").commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
    }

    /** A peer that is still receiving a table refuses to read it, which lets no revoked credential pass. */
    private static Optional<Boolean> read(SimulatedPeer peer, String key) {
        try {
            return Optional.of(peer.get(ClusterRecords.class)
                    .get(key.substring(0, key.indexOf('/')), key)
                    .isPresent());
        } catch (ClusterException refused) {
            assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE);
            return Optional.empty();
        }
    }

    private static boolean has(SimulatedPeer peer, String key) {
        return peer.isUp() && read(peer, key).orElse(false);
    }

    /** Checks safety. It runs after every step. */
    void check() {
        for (SimulatedPeer member : cluster.open()) {
            if (!membership.isBehind(member)) {
                assertThat(standing)
                        .as("the revocations at %s", member)
                        .allMatch(key -> read(member, key).orElse(true));
            }
        }
        written.stream()
                .filter(key -> cluster.members().stream().allMatch(member -> has(member, key)))
                .forEach(standing::add);
    }

    /** Checks, once all faults are over, that the members have the same revocations. */
    void checkHealed() {
        acknowledged.forEach((key, losses) -> assertThat(standing.contains(key) || membership.losses() > losses + 1)
                .as("the acknowledged revocation %s stands", key)
                .isTrue());
        for (SimulatedPeer member : cluster.members()) {
            assertThat(written)
                    .as("the revocations at %s", member)
                    .filteredOn(key -> has(member, key))
                    .containsExactlyInAnyOrderElementsOf(standing);
        }
    }
}
