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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongRun;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * The peers of a cluster are replaced while clients go on pinning: by a newer release, whose first peer refuses the others until
 * they follow, and one after the other by the same. They keep their users, requests, names and trash.
 */
class UpgradeTest {
    /** The unpacked distribution of the last release. */
    private static final String EARLIER = "PINION_EARLIER";

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int SERVICE_UNAVAILABLE = 503;

    @TempDir
    private Path folder;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> refused = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean done = new AtomicBoolean();
    private final AtomicInteger numbers = new AtomicInteger();
    private TokenClient admin;

    @Test
    @LongTest
    void fromThisVersionToItself() throws Exception {
        upgradeFrom(Program.distribution(), false, (json, peerFolder) -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void fromAnEarlierVersion(String consensus) throws Exception {
        LongRun.requireUnless(consensus.equals("raft"));
        upgradeFrom(earlier(), consensus.equals("raft"), (json, peerFolder) -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    @LongTest
    void aPrivateClusterKeepsItsContentAndGetsPrivacyMarksOnItsDataDisks(String consensus) throws Exception {
        List<Path> disks = new ArrayList<>();

        upgradeFrom(earlier(), consensus.equals("raft"), (json, peerFolder) -> {
            json.withObject("/cluster").put("private", true);
            disks.addAll(DurabilityScenario.addDataDisks(json, peerFolder));
        });

        assertThat(disks)
                .isNotEmpty()
                .allSatisfy(disk -> assertThat(disk).isDirectoryRecursivelyContaining("glob:**/" + PrivacyMarks.FILE));
    }

    private static Path earlier() {
        String earlier = System.getenv(EARLIER);
        assumeTrue(earlier != null, EARLIER + " names no earlier distribution");
        return Path.of(earlier);
    }

    /** {@code settings} changes the service.json of each peer, and gets that peer's folder. */
    private void upgradeFrom(Path earlier, boolean raft, BiConsumer<ObjectNode, Path> settings) throws Exception {
        List<TestPeer> peers = new ArrayList<>();
        // Raft needs two peers for a quorum while the third restarts.
        for (int i = 0; i < (raft ? 3 : 2); i++) {
            Path peerFolder = folder.resolve("peer" + i);
            peers.add(new TestPeer("peer" + i, peerFolder).of(earlier).init(TestCluster.SECRET, json -> {
                TeamContent.configure(json);
                if (raft) {
                    RaftPeers.underRaft(json);
                }
                settings.accept(json, peerFolder);
            }));
        }
        // The lowest ID runs the shared jobs. It is upgraded first under CRDT and last under Raft.
        Comparator<TestPeer> byId = Comparator.comparing(peer -> PeerId.parse(peer.id()));
        peers.sort(raft ? byId.reversed() : byId);
        if (raft) {
            RaftPeers.setInitialPeerset(peers);
        }
        try (TestCluster cluster = TestCluster.of(peers)) {
            cluster.start();
            TeamContent team = new TeamContent(peers);
            admin = team.admin();
            if (earlier.equals(Program.distribution())) {
                for (TestPeer peer : peers) {
                    upgradeWhileClientsPin(cluster, List.of(peer));
                }
            } else {
                String oldVersion = version(peers.get(0));
                upgradeWhileClientsPin(cluster, peers);
                assertThat(version(peers.get(0))).isNotEqualTo(oldVersion);
            }

            assertThat(refused).as("answers that no client would try again").isEmpty();
            for (TestPeer peer : cluster.peers()) {
                Await.until(
                        peer.name() + " has every pin that was acknowledged",
                        LIMIT,
                        () -> {
                            Set<String> missing = new TreeSet<>(acknowledged);
                            admin.require(peer, "GET", "/allocations")
                                    .lines()
                                    .forEach(line -> missing.remove(name(line)));
                            return missing.isEmpty() ? "" : missing.size() + " are missing: " + missing;
                        },
                        cluster::logs);
            }
            team.assertUsersAndTrashOn(peers);
            team.assertStoredOn(peers);
        }
    }

    private void upgradeWhileClientsPin(TestCluster cluster, List<TestPeer> upgraded) throws InterruptedException {
        done.set(false);
        List<Thread> clients = IntStream.range(0, 3)
                .mapToObj(client -> new Thread(() -> pin(cluster.peers(), client)))
                .toList();
        clients.forEach(Thread::start);
        try {
            awaitMorePins(cluster);
            TestPeer first = upgraded.get(0);
            assertThat(first.stop()).isZero();
            awaitMorePins(cluster);
            first.of(Program.distribution()).startWithoutWaiting();
            List<TestPeer> others = upgraded.subList(1, upgraded.size());
            if (!others.isEmpty()) {
                Await.until(
                        "the upgraded peer refuses the others",
                        LIMIT,
                        () -> first.log().contains("; stop all peers, upgrade them") ? "" : "not yet",
                        cluster::logs);
                others.forEach(peer -> assertThat(peer.stop()).isZero());
                others.forEach(peer -> peer.of(Program.distribution()).startWithoutWaiting());
            }
            upgraded.forEach(TestPeer::awaitReady);
            upgraded.forEach(cluster::awaitAllPeersSeenBy);
            awaitMorePins(cluster);
        } finally {
            done.set(true);
            for (Thread client : clients) {
                client.join();
            }
        }
    }

    private static String version(TestPeer peer) {
        return peer.ctlJson("version").path("version").asText();
    }

    private void awaitMorePins(TestCluster cluster) {
        int before = acknowledged.size();
        Await.until(
                "clients go on pinning",
                LIMIT,
                () -> acknowledged.size() >= before + 100 ? "" : acknowledged.size() + " pins, were " + before,
                cluster::logs);
    }

    /** One client: it goes to the next peer when one does not answer, or says that it cannot now, and tries the pin again. */
    private void pin(List<TestPeer> peers, int first) {
        int peer = first % peers.size();
        while (!done.get()) {
            int number = numbers.getAndIncrement();
            String name = "client-" + first + "-" + number;
            while (!done.get() && !isPinned(peers.get(peer), first, number, name)) {
                peer = (peer + 1) % peers.size();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private boolean isPinned(TestPeer peer, int client, int number, String name) {
        // the content is in the CID: an identity hash of eight bytes
        String cid = "f01550008%08x%08x".formatted(client, number);
        try {
            Rest.Answer answer = admin.send(peer, "POST", "/pins/" + cid + "?name=" + name);
            if (answer.status() == 200) {
                acknowledged.add(name);
                return true;
            }
            if (answer.status() != SERVICE_UNAVAILABLE) {
                refused.add(answer.status() + " " + answer.body());
            }
        } catch (IOException away) {
            // the next peer gets it
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static String name(String pin) {
        int begin = pin.indexOf("\"name\":\"") + 8;
        return pin.substring(begin, pin.indexOf('"', begin));
    }
}
