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
package org.pinion.consensus.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.spi.Metric;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.ManagedJob;

class CompactionJobTest {
    private static final CrdtSettings AUTOMATIC = TestPeer.settings(Map.of("compaction.interval", "50ms"));
    private static final int CHANGES = 1100;

    @TempDir
    Path folder;

    private final MemoryNetwork network = new MemoryNetwork();
    private final MemoryClusterRecords records = new MemoryClusterRecords();
    private final List<PeerId> offline = new CopyOnWriteArrayList<>();
    private final List<TestPeer> peers = new ArrayList<>();

    @AfterEach
    void stop() {
        peers.forEach(TestPeer::close);
        network.close();
    }

    @Test
    @Tag("slow")
    void peersCompactOnceAllAreOnlineAndThenWriteNothingMore() {
        offline.add(TestPeer.newId());
        TestPeer one = start();
        TestPeer other = start();
        IntStream.range(0, CHANGES)
                .forEach(i -> one.pin(i < 50 ? 0 : i, "change " + i).join());
        TestPeer.await("equal histories", () -> nodes(other).size() == CHANGES);
        awaitProgress(one, "is offline");
        assertThat(nodes(one)).hasSize(CHANGES);
        assertThat(one.consensus.isHistoryPruned()).isFalse();

        offline.clear();
        TestPeer.await(
                "pruned histories",
                () -> nodes(one).size() == 1000 && nodes(one).equals(nodes(other)));

        assertThat(CrdtRows.ELEMENTS.rows(one.store()).take(CHANGES)).hasSize(CHANGES - 49);
        assertThat(one.names()).hasSize(CHANGES - 49).containsValue("change 49");
        List<Multihash> compacted = nodes(one);
        TestPeer fresh = start();
        TestPeer.await("the pins at a new peer", () -> fresh.names().equals(one.names()));
        assertThat(nodes(one)).isEqualTo(compacted);
        TestPeer.await("the end of its snapshot", fresh.consensus::isHistoryPruned);
        assertThat(one.consensus.isHistoryPruned()).isTrue();

        ping(one, TestPeer.newId(), "{}");
        awaitProgress(one, "runs IPFS Cluster");
        assertThat(one.services.part(ProblemSource.class).get().problems())
                .extracting(Problem::code)
                .containsExactly("crdt-history-pruned");
    }

    @Test
    void aPeerOfIpfsClusterCountsEverywhereUntilItIsUpgradedOrCompactionIsForced() {
        PeerId follower = TestPeer.newId();
        TestPeer first = start();
        ping(first, follower, "{\"peer_name\":\"follower\"}");
        awaitProgress(first, follower + " runs IPFS Cluster");

        TestPeer later = start();
        awaitProgress(later, follower + " runs IPFS Cluster");
        assertThatThrownBy(() -> later.consensus
                        .compact(false, false)
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining(follower.toString());
        later.consensus.compact(false, true).toCompletableFuture().join();
        TestPeer.await("it is forgotten", () -> records.tables().isEmpty());

        ping(first, follower, "{}");
        TestPeer.await("it is back", () -> !records.tables().isEmpty());
        ping(first, follower, "{\"role\":\"follower\"}");
        TestPeer.await("it is upgraded", () -> records.tables().isEmpty());
    }

    @Test
    void theIntervalFromInitCompactsOnlyAPrivateCluster() {
        CrdtSettings fromInit = TestPeer.settings(Map.of("compaction.interval", "1h0m0s"));

        awaitProgress(start(fromInit, Privacy.PUBLIC), "peers of IPFS Cluster may join");
        awaitProgress(start(fromInit, Privacy.ofSwarm("ab".repeat(8))), "peers of IPFS Cluster may join");
        offline.add(TestPeer.newId());
        awaitProgress(start(fromInit, Privacy.PRIVATE), "is offline");
    }

    @Test
    @Tag("slow")
    void aPeerOfIpfsClusterIsNamedAfterACompactionByHandToo() {
        TestPeer peer = start(TestPeer.settings(Map.of()), Privacy.PUBLIC);
        IntStream.range(0, CHANGES).forEach(i -> peer.pin(i, "change " + i).join());
        peer.consensus.compact(false, false).toCompletableFuture().join();

        ping(peer, TestPeer.newId(), "{}");

        awaitProgress(peer, "runs IPFS Cluster");
        assertThat(peer.services.part(ProblemSource.class).get().problems())
                .extracting(Problem::code)
                .containsExactly("crdt-history-pruned");
    }

    private TestPeer start() {
        return start(AUTOMATIC, Privacy.PUBLIC);
    }

    private TestPeer start(CrdtSettings settings, Privacy privacy) {
        TestPeer peer = TestPeer.start(network, folder.resolve("peer" + peers.size()), settings);
        peers.add(peer);
        peer.services.put(LocalPrivacy.class, (LocalPrivacy) Proxy.newProxyInstance(
                LocalPrivacy.class.getClassLoader(),
                new Class<?>[] {LocalPrivacy.class},
                (proxy, method, arguments) -> privacy));
        peer.services.put(ClusterRecords.class, records);
        peer.services.put(PeerNames.class, (PeerNames) Proxy.newProxyInstance(
                PeerNames.class.getClassLoader(),
                new Class<?>[] {PeerNames.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "offline" -> offline;
                    case "isAlive" -> !offline.contains((PeerId) arguments[0]);
                    case "name" -> "a member";
                    default -> false;
                }));
        return peer;
    }

    private static void ping(TestPeer at, PeerId from, String value) {
        at.services.part(MetricListener.class).get().received(new Metric("ping", from, value, 0, true, 0, false, 0));
    }

    private static void awaitProgress(TestPeer peer, String text) {
        ManagedJob job = peer.services.part(ManagedJob.class).get();
        TestPeer.await(text, () -> job.state().progress().contains(text));
    }

    private static List<Multihash> nodes(TestPeer peer) {
        return peer.store()
                .scan(Space.DAG, CrdtRows.NOTHING, null)
                .map(row -> Multihash.ofBytes(row.key()))
                .take(2 * CHANGES);
    }
}
