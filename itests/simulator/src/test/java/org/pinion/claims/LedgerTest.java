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
package org.pinion.claims;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;

/** What the ledger does for every kind of claim. */
class LedgerTest extends NotesFixture {
    private List<String> localRows(int peer) {
        byte[] prefix = "claims/note/".getBytes(StandardCharsets.US_ASCII);
        byte[] end = "claims/note0".getBytes(StandardCharsets.US_ASCII);
        return SimulatedCluster.drain(cluster.peer(peer).disk.scan(Space.META, prefix, end)).stream()
                .map(row -> new String(row.key(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<String> records(String table) {
        return Table.of(table, RowCodec.TEXT)
                .open(cluster.peer(2).process().parts)
                .keys("")
                .take(100);
    }

    @ParameterizedTest
    @EnumSource
    void aClaimKeepsItsPinAndCountsForItsUserUntilItEnds(SimulatedCluster.Mode mode) {
        start(mode);
        write("a", 1);
        write("b", 1);
        delete("a");
        cluster.settle();
        assertThat(pins()).containsExactly(Notes.cid(1));
        assertThat(cluster.peer(2).process().all(UsageSource.class)).anyMatch(source -> source.bytesOf("ada") == 100);

        delete("b");
        cluster.settle();
        assertThat(pins()).isEmpty();
        assertThat(cluster.peer(2).process().all(UsageSource.class)).allMatch(source -> source.bytesOf("ada") == 0);
    }

    @ParameterizedTest
    @EnumSource
    void aClaimExpiresWhileAnotherKeepsThePinAlsoAfterARestart(SimulatedCluster.Mode mode) {
        start(mode);
        notes(0).write("ada", "short", Notes.cid(1), cluster.in(Duration.ofMinutes(10)));
        write("long", 1);
        cluster.settle();
        cluster.peers.forEach(SimulatedPeer::kill);
        cluster.peers.forEach(peer -> {
            peer.start();
            Notes.start(peer);
        });

        cluster.run(Duration.ofMinutes(8));
        assertThat(notes(1).all()).containsOnlyKeys("short", "long");
        cluster.run(Duration.ofMinutes(3));
        assertThat(notes(1).all()).containsOnlyKeys("long");
        assertThat(pins()).containsExactly(Notes.cid(1));
    }

    @Test
    void aStoppedLedgerReleasesNothingAndFindsTheEndsAfterwards() {
        start(SimulatedCluster.Mode.CRDT);
        write("a", 1);
        write("b", 2);
        cluster.settle();
        cluster.peer(1).process().stop(Feature.CLAIMS);
        cluster.peer(2).process().stop(Feature.CLAIMS);
        delete("a");
        cluster.peer(0).process().stop(Feature.CLAIMS);
        cluster.run(Duration.ofMinutes(5));
        assertThat(pins()).hasSize(2);

        cluster.peer(1).process().start(Feature.CLAIMS);
        cluster.run(Duration.ofMinutes(1));
        assertThat(pins()).containsExactly(Notes.cid(2));
        assertThat(listed(operator())).containsExactly("a");
    }

    @Test
    void theIndexIsMadeAgainIfItsRowsAreLost() {
        start(SimulatedCluster.Mode.CRDT);
        write("a", 1);
        delete("a");
        cluster.settle();
        WriteBatch loss = new WriteBatch();
        localRows(1).forEach(key -> loss.delete(Space.META, key.getBytes(StandardCharsets.UTF_8)));
        cluster.peer(1).disk.write(loss, Datastore.Durability.SYNC);

        assertThat(listed(operator())).containsExactly("a");
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsLeftOfEndedAndErasedClaimsAfterTheRetention(SimulatedCluster.Mode mode) {
        start(mode);
        write("a", 1);
        write("a", 2);
        notes(0).write("ada", "b", Notes.cid(3), cluster.in(Duration.ofDays(90)));
        delete("a");
        delete("b");
        cluster.settle();
        operator().lines("TrashEmpty", "pin=a");
        operator().lines("TrashEmpty");

        cluster.skip(mode == SimulatedCluster.Mode.RAFT ? Duration.ofHours(23) : Duration.ofDays(29));
        cluster.run(Duration.ofMinutes(5));
        assertThat(records(ClaimTable.ENDS)).hasSize(3);
        assertThat(records("claim-erasures")).isNotEmpty();

        cluster.skip(Duration.ofDays(2));
        cluster.run(Duration.ofMinutes(6));
        assertThat(records(ClaimTable.ENDS)).isEmpty();
        assertThat(records("claim-erasures")).isEmpty();
        assertThat(List.of(0, 1, 2))
                .allSatisfy(peer -> assertThat(localRows(peer)).containsExactly("claims/note/place"));
    }

    @Test
    void oneClockThatIsAheadPrunesNothing() {
        start(SimulatedCluster.Mode.CRDT);
        write("a", 1);
        delete("a");
        cluster.peer(1).clockOffset = Duration.ofDays(31);
        cluster.run(Duration.ofMinutes(10));
        cluster.peer(1).clockOffset = Duration.ZERO;
        cluster.run(Duration.ofMinutes(1));

        assertThat(listed(operator())).containsExactly("a");
    }
}
