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
package org.pinion.itests.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Several peers with one secret that know each other. */
public final class TestCluster implements AutoCloseable {
    /** A secret for tests; 32 bytes. */
    public static final String SECRET = "0123456789abcdef".repeat(4);

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<TestPeer> peers = new ArrayList<>();

    private TestCluster() {}

    /** Makes the peers' files in folders below {@code folder}; nothing is started. */
    public static TestCluster of(int count, Path folder, Consumer<ObjectNode> change) {
        return numbered(count, folder, peer -> peer.init(SECRET, change));
    }

    /** The same with the intervals and the JIT compilers that users have, for measurements. */
    public static TestCluster unhurried(int count, Path folder, Consumer<ObjectNode> change) {
        return numbered(count, folder, peer -> peer.initUnhurried(SECRET, change));
    }

    private static TestCluster numbered(int count, Path folder, UnaryOperator<TestPeer> init) {
        return of(IntStream.range(0, count)
                .mapToObj(i -> new TestPeer("peer" + i, folder.resolve("peer" + i)))
                .map(init)
                .toList());
    }

    /** A view of running peers, whose files it leaves alone. */
    public static TestCluster viewOf(List<TestPeer> running) {
        TestCluster cluster = new TestCluster();
        cluster.peers.addAll(running);
        return cluster;
    }

    /** Peers whose files are made, with one secret. */
    public static TestCluster of(List<TestPeer> peers) {
        peers.forEach(peer -> peer.knows(peers));
        return viewOf(peers);
    }

    /** Starts all peers and waits until each is ready, sees all and has admitted all. */
    public TestCluster start() {
        peers.forEach(TestPeer::startWithoutWaiting);
        peers.forEach(TestPeer::awaitReady);
        peers.forEach(this::awaitAllPeersSeenBy);
        if (peers.size() > 1 && peers.stream().allMatch(TestCluster::admitsBySecret)) {
            peers.forEach(this::awaitAllPeersAdmittedBy);
        }
        return this;
    }

    private static boolean admitsBySecret(TestPeer peer) {
        JsonNode json = peer.configuration();
        return json.at("/consensus/crdt/admit_by_secret").asBoolean()
                && json.at("/consensus/crdt/trusted_peers").isEmpty()
                && !json.at("/cluster/follower_mode").asBoolean();
    }

    private void awaitAllPeersAdmittedBy(TestPeer peer) {
        Await.until(
                peer.name() + " trusts all peers",
                LIMIT,
                () -> {
                    String trusted = Files.readString(peer.folder().resolve("pinion/trusted-peers"));
                    return peers.stream().allMatch(other -> other == peer || trusted.contains(other.id()))
                            ? ""
                            : "only " + trusted;
                },
                this::logs);
    }

    /** Waits until a peer's {@code peers ls} shows every running peer without an error. */
    public void awaitAllPeersSeenBy(TestPeer peer) {
        Await.until(
                peer.name() + " sees all peers",
                LIMIT,
                () -> {
                    List<String> lines = peer.get("/peers").body().lines().toList();
                    long fine = lines.stream()
                            .filter(line -> !line.contains("\"error\":\"") || line.contains("\"error\":\"\""))
                            .count();
                    return fine == peers.size() ? "" : lines.toString();
                },
                this::logs);
    }

    /** Waits until every peer has a metric of the free bytes of {@code subject} that satisfies a condition, and that peer is ready. */
    public void awaitFreeSpace(TestPeer subject, LongPredicate expected) {
        for (TestPeer asked : peers) {
            Await.until(
                    asked.name() + " knows the free space of " + subject.name(),
                    LIMIT,
                    () -> {
                        JsonNode metrics = JSON.readTree(
                                asked.get("/monitor/metrics/freespace").body());
                        boolean known = metrics.valueStream()
                                .filter(metric -> metric.path("peer").asText().equals(subject.id()))
                                .anyMatch(metric ->
                                        expected.test(metric.path("value").asLong()));
                        return known ? "" : metrics.toString();
                    },
                    this::logs);
        }
        // A node restarts for a new capacity.
        subject.awaitReady();
    }

    /** One of the peers. */
    public TestPeer peer(int index) {
        return peers.get(index);
    }

    /** All peers. */
    public List<TestPeer> peers() {
        return List.copyOf(peers);
    }

    /** Waits until {@code asked} reports {@code status} for a CID on exactly {@code count} peers. */
    public void awaitStatus(TestPeer asked, String cid, String status, int count) {
        Await.until(
                cid + " is " + status + " on " + count + " peers, as " + asked.name() + " sees it",
                LIMIT,
                () -> {
                    JsonNode answer = JSON.readTree(asked.get("/pins/" + cid).body());
                    long found = 0;
                    for (JsonNode peer : answer.path("peer_map")) {
                        found += peer.path("status").asText().equals(status) ? 1 : 0;
                    }
                    return found == count ? "" : answer.toString();
                },
                this::logs);
    }

    /** The logs of all peers. */
    public String logs() {
        return peers.stream().map(TestPeer::log).collect(Collectors.joining("\n"));
    }

    /** Ends all peers. */
    @Override
    public void close() {
        peers.forEach(TestPeer::close);
    }
}
