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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Folders;
import org.pinion.itests.testkit.PeerReset;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * The peers that the classes marked {@link UsesSharedPeers} share: a cluster of two, and a single peer with default settings. Each
 * is started on first use.
 *
 * <p>After each class, the peers get their first service.json and its settings back. A test undoes its other changes itself, such
 * as deployed bundles and removed features. It may restart a peer. Pins stay. Not thread-safe.
 */
final class SharedPeers implements AutoCloseable {
    /** A secret in the section {@code informer.weather} of {@link #bundleHost()}. */
    static final String WEATHER_LICENCE = "hunter2";

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Map<TestPeer, ObjectNode> firstConfigurations = new LinkedHashMap<>();
    private final List<Path> folders = new ArrayList<>();
    private final int gatewayPortOfSingle = TestPeer.freePort();
    private @Nullable TestCluster pair;
    private @Nullable TestPeer single;

    /** Two peers with all APIs and short intervals, which trust every peer. Faulty bundles go to {@link #bundleHost()} only. */
    TestCluster pair() {
        if (pair == null) {
            TestCluster cluster = TestCluster.of(2, newFolder(), json -> {
                TestPeer.serveAllApis(json);
                json.withObject("/consensus/crdt")
                        .put("admit_by_secret", false)
                        .putArray("trusted_peers")
                        .add("*");
            });
            cluster.peer(1).changeConfiguration(SharedPeers::addSectionsWithoutBundles);
            cluster.peers().forEach(this::remember);
            pair = cluster.start();
        }
        return pair;
    }

    /** The second peer of the {@link #pair()}. It starts with sections whose third-party bundles are not deployed yet. */
    TestPeer bundleHost() {
        return pair().peer(1);
    }

    private static void addSectionsWithoutBundles(ObjectNode json) {
        json.withObject("/api").putObject("greeter");
        json.withObject("/informer/weather").put("licence", WEATHER_LICENCE);
    }

    /** A peer named {@code shell} with default settings, alone in its cluster. Its folder is {@code .ipfs-cluster} in a home. */
    TestPeer single() {
        if (single == null) {
            TestPeer peer = new TestPeer("shell", newFolder().resolve(".ipfs-cluster"))
                    .initUnhurried(TestCluster.SECRET, json -> {})
                    .with("CLUSTER_GATEWAY_HTTPLISTENMULTIADDRESS", TeamPeer.address(gatewayPortOfSingle));
            remember(peer);
            awaitShell(peer.start());
            single = peer;
        }
        return single;
    }

    /** Where the gateway of the {@link #single()} peer listens once a test has switched it on. */
    int gatewayPortOfSingle() {
        return gatewayPortOfSingle;
    }

    /** Ends the {@link #single()} peer after a change that cannot be undone. A later class would start a new one. */
    void discardSingle() {
        if (single != null) {
            firstConfigurations.remove(single);
            single.close();
            single = null;
        }
    }

    private void remember(TestPeer peer) {
        firstConfigurations.put(peer, peer.configuration());
    }

    /** Restores the settings. If that fails, all peers are ended, so that the following classes get working ones. */
    void reset() {
        try {
            firstConfigurations.forEach((peer, first) -> PeerReset.loadConfiguration(peer.awaitReady(), first));
        } catch (AssertionError e) {
            endPeers();
            throw e;
        }
    }

    /** The shell starts after the peer is ready. */
    private static void awaitShell(TestPeer peer) {
        Await.until(
                "the shell runs",
                LIMIT,
                () -> {
                    Program.Result result = peer.service("shell", "-c", "cluster:version");
                    return result.exitCode() == 0 ? "" : result.toString();
                },
                peer::log);
    }

    private Path newFolder() {
        try {
            Path folder = Files.createTempDirectory("pinion-shared");
            folders.add(folder);
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void endPeers() {
        firstConfigurations.keySet().forEach(TestPeer::close);
        firstConfigurations.clear();
        pair = null;
        single = null;
    }

    /** Ends all peers and deletes their folders. JUnit calls this at the end of the run. */
    @Override
    public void close() throws IOException {
        endPeers();
        for (Path folder : folders) {
            Folders.delete(folder);
        }
    }
}
