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
package org.pinion.cluster.joining;

import static org.pinion.cluster.common.Fakes.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cluster.common.FakeRecordSync;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.cluster.host.FakeHost;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordSync;

/** A CRDT peer with a new service.json, an empty datastore and no connections. */
abstract class JoiningFixture {
    static final PeerId B = peer(2);
    static final PeerId C = peer(3);

    final Fakes fakes = new Fakes();
    final FakeHost host = new FakeHost();
    final FakeRecordSync sync = new FakeRecordSync();
    final Datastore store = new TrackerFakes.Store();
    final MemoryClusterRecords records = new MemoryClusterRecords().registerIn(fakes.services);
    final Map<PeerId, NamedCluster.Affiliation> affiliations = Pings.underCrdt(fakes);
    final JoinFiles files = new JoinFiles(fakes.peer);
    final NamedPeers named = new NamedPeers(fakes.peer);
    final TrustAdoption adoption = new TrustAdoption(fakes.peer, named);

    @TempDir
    Path folder;

    @BeforeEach
    void provideServices() {
        fakes.host(host);
        fakes.joining(new JoinSettings(true, true, false, true));
        fakes.services.put(RecordSync.class, sync);
        fakes.services.put(Datastore.class, store);
        fakes.services.put(PeerFolder.class, new TestFolder(folder));
    }

    void pass(int seconds) {
        fakes.executors.advance(Duration.ofSeconds(seconds));
    }

    void listInPeerstore(PeerId... peers) throws IOException {
        Files.write(
                folder.resolve("peerstore"),
                Stream.of(peers).map(peer -> "/ip4/127.0.0.1/tcp/1/p2p/" + peer).toList());
    }
}
