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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer whose components start slowly says what it waits for, becomes ready last, and then works at the first attempt. */
@LongTest
class SlowStartTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Takes the place of the 5 s for which the component runtime waits for its locks, and a component for another one. */
    private static final int TIMEOUT_MILLIS = 2000;

    private static final String READY = "** IPFS Cluster is READY **";
    private static final String ROCKSDB = "org.pinion.datastore.rocksdb.RocksDatastore";
    private static final String MVSTORE = "org.pinion.datastore.mvstore.MvDatastore";
    private static final String CRDT = "org.pinion.consensus.crdt.CrdtConsensus";
    private static final String RAFT = "org.pinion.consensus.raft.RaftConsensus";
    private static final List<String> OTHER_TYPES = List.of(
            "org.pinion.pintracker.stateless.StatelessTracker",
            "org.pinion.monitor.pubsubmon.PubsubMonitor",
            "org.pinion.allocator.balanced.BalancedAllocator",
            "org.pinion.informer.disk.DiskInformer",
            "org.pinion.ipfsconnector.embedded.EmbeddedIpfs",
            "org.pinion.state.PinStateComponent",
            "org.pinion.rpc.RpcCaller",
            "org.pinion.api.gateway.GatewayApi",
            "org.pinion.observations.metrics.MetricsEndpoint");

    private final int gatewayPort = TestPeer.freePort();
    private final int metricsPort = TestPeer.freePort();

    @TempDir
    Path folder;

    private void addApis(ObjectNode json) {
        json.withObject("/api/gateway").put("http_listen_multiaddress", TeamPeer.address(gatewayPort));
        json.withObject("/observations/metrics")
                .put("enable_stats", true)
                .put("prometheus_endpoint", TeamPeer.address(metricsPort));
    }

    @Test
    void withRaftOnMvStoreEveryTypeOfComponentMayOutlastAllTimeouts() throws Exception {
        try (TestPeer peer = new TestPeer("slow", folder.resolve("peer"))) {
            everyTypeOfComponentMayOutlastAllTimeouts(peer, "raft", RAFT, "mvstore", MVSTORE);
        }
    }

    /** One test, because the restart needs a peer that has run before. */
    @Test
    void withCrdtOnRocksDbEveryTypeMayOutlastAllTimeoutsAndARestartIsClosedUntilTheDatastoreOpens() throws Exception {
        try (TestPeer peer = new TestPeer("slow", folder.resolve("peer"))) {
            everyTypeOfComponentMayOutlastAllTimeouts(peer, "crdt", CRDT, "rocksdb", ROCKSDB);
            whileTheDatastoreOpensThePeerIsAliveAndClosedAndAfterwardsHasAllItsData(peer);
        }
    }

    private void everyTypeOfComponentMayOutlastAllTimeouts(
            TestPeer peer, String consensus, String consensusClass, String store, String storeClass) throws Exception {
        List<String> classes = new ArrayList<>(OTHER_TYPES);
        classes.addAll(List.of(consensusClass, storeClass));
        StartGates gates = new StartGates(folder.resolve("gates"), classes);
        peer.init(TestCluster.SECRET, json -> {
            addApis(json);
            json.withObject("/consensus").retain(consensus).withObjectProperty(consensus);
            json.putObject("datastore").putObject(store);
        });
        String timeouts = " -Dds.lock.timeout.milliseconds=%1$d -Dpinion.part.wait=%1$d".formatted(TIMEOUT_MILLIS);
        peer.with("PINION_JAVA_OPTS", gates.javaOptions() + timeouts).startWithoutWaiting();

        while (!gates.closed().isEmpty()) {
            Await.until(
                    "a component starts",
                    LIMIT,
                    () -> gates.reached().isEmpty() ? "none of " + gates.closed() : "",
                    peer::log);
            List<String> starting = gates.reached();
            // The delay is the fault under test.
            Thread.sleep(TIMEOUT_MILLIS + 300);
            assertThat(peer.log()).as("while %s starts", starting).doesNotContain(READY);
            for (String name : starting) {
                gates.open(name);
            }
        }

        awaitLog(peer, READY);
        assertThat(peer.get("/health/ready").status()).as(peer::log).isEqualTo(200);
        assertThat(Rest.send("GET", metricsPort, "/metrics").body()).contains("pinion_ready 1");
        assertThat(peer.get("/names").status()).isEqualTo(204);
        assertThat(peer.get("/ui/api/members").status()).isEqualTo(200);
        assertThat(peer.log()).contains("still starting after");
        assertThat(peer.get("/health/components").body()).doesNotContain("\"failed\"", "\"waiting\"");
        Path file = Files.writeString(folder.resolve("file"), "added after a slow start");
        String cid = peer.ctl("add", "-Q", "--wait", "--rmin", "1", "--rmax", "1", file.toString())
                .expectSuccess()
                .strip();
        assertThat(Rest.send("GET", gatewayPort, "/ipfs/" + cid).body()).isEqualTo("added after a slow start");
    }

    private void whileTheDatastoreOpensThePeerIsAliveAndClosedAndAfterwardsHasAllItsData(TestPeer peer)
            throws Exception {
        Path page = Files.writeString(folder.resolve("page"), "published before");
        String name = peer.ctl("publish", "--quiet", "--name", "blog", page.toString())
                .expectSuccess()
                .strip();
        peer.ctl("users", "add", "ada").expectSuccess();
        String token = peer.ctl("tokens", "create", "--user", "ada", "--role", "own", "--name", "test")
                .expectSuccess()
                .strip();
        assertThat(peer.stop()).isZero();
        // As after a restore into a new folder, only the datastore knows of the token.
        Files.delete(peer.folder().resolve("pinion/authentication-in-use"));
        Files.delete(peer.folder().resolve("daemon.log"));

        StartGates gates = new StartGates(folder.resolve("gates"), List.of(ROCKSDB));
        peer.with("PINION_JAVA_OPTS", gates.javaOptions()).startWithoutWaiting();
        awaitLog(peer, "GATEWAY (HTTP)");
        awaitLog(peer, "org.pinion.datastore.rocksdb is starting");
        assertThat(peer.get("/health").status()).isEqualTo(204);
        Rest.Answer readiness = peer.get("/health/ready");
        assertThat(readiness.status()).isEqualTo(503);
        assertThat(readiness.body()).contains("org.pinion.datastore.rocksdb is starting");
        assertThat(peer.post("/pins/bafkqaaa").body()).contains("503", "still opening its datastore");
        assertThat(peer.log()).doesNotContain(READY);

        gates.open(ROCKSDB);
        awaitLog(peer, READY);
        assertThat(Rest.send("GET", gatewayPort, name).body()).isEqualTo("published before");
        assertThat(peer.post("/pins/bafkqaaa").status()).isEqualTo(401);
        assertThat(peer.ctl("--token", token, "pin", "add", "--wait", "bafkqaaa")
                        .expectSuccess())
                .contains("PINNED");
    }

    private static void awaitLog(TestPeer peer, String text) {
        Await.until("the peer logs " + text, LIMIT, () -> peer.log().contains(text) ? "" : "not yet", peer::log);
    }
}
