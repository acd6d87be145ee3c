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

import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.consensus.common.RecordRows;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.internal.TrustTables;

/** A simulated CRDT cluster whose members admit each other, without the optional bundles. Values are text. */
final class RecordsCluster implements AutoCloseable {
    static final String TABLE = "notes";

    final SimulatedCluster cluster;

    RecordsCluster(int members, long seed) {
        cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, seed);
        cluster.joining = true;
        cluster.start(members).settle();
    }

    SimulatedPeer peer(int index) {
        return cluster.peer(index);
    }

    static RecordCommit.Write put(String key, String value) {
        return new RecordCommit.Write(TABLE, key, value.getBytes(StandardCharsets.UTF_8));
    }

    static RecordCommit.Write delete(String key) {
        return new RecordCommit.Write(TABLE, key, null);
    }

    RecordCommit.Outcome commit(int peer, RecordCommit.Durability durability, RecordCommit.Write... writes) {
        return await(peer(peer).get(RecordCommits.class).commit(new RecordCommit(List.of(writes), durability)));
    }

    /** What a peer has stored. */
    Map<String, String> stored(int peer) {
        return all(RecordReader.of(peer(peer).get(ClusterRecords.class)));
    }

    /** What a peer shows after a barrier. */
    Map<String, String> read(int peer) {
        return all(await(peer(peer).get(RecordCommits.class).barrier()));
    }

    static Map<String, String> all(RecordReader reader) {
        Map<String, String> all = new TreeMap<>();
        reader.scan(TABLE, "", "").forEach(row -> all.put(row.key(), new String(row.value(), StandardCharsets.UTF_8)));
        return all;
    }

    int tombstones(int peer) {
        return RecordRows.tombstones(peer(peer).disk).take(Integer.MAX_VALUE).size();
    }

    /** The rows of the records and of their log, without the few that each start of a peer adds. */
    int rows(int peer) {
        return Stream.of("records/", "consensus/crdt/records/log/", "consensus/crdt/records/provisional/")
                .map(prefix -> prefix.getBytes(StandardCharsets.US_ASCII))
                .mapToInt(prefix -> peer(peer)
                        .disk
                        .scan(Space.META, prefix, KeySearch.endOf(prefix))
                        .take(Integer.MAX_VALUE)
                        .size())
                .sum();
    }

    /** Lets two rounds of the collection pass. */
    void collect() {
        cluster.run(TombstoneCollector.INTERVAL.multipliedBy(2).plusSeconds(30));
    }

    /** Withdraws the trust in a peer at once, whoever is reachable. */
    void distrust(int at, int peer) {
        new TrustTables(peer(at).process().parts).distrust(peer(peer).id);
    }

    void trust(int at, int peer) {
        new TrustTables(peer(at).process().parts).liftRemovals(peer(peer).id);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
