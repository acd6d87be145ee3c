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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.TestPeer;

/** What three peers under raft do when some of them die or cannot reach each other. */
class RaftFaultsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Of a client while peers are stopped in an orderly way. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    private static final Duration CATCHING_UP = Duration.ofSeconds(30);

    private static final int MANY_ENTRIES = 10_000;
    private static final int SOME_ENTRIES = 500;
    private static final int DISK_MEBIBYTES = 60;
    private static final int LARGE_PINS = 400;

    @TempDir
    Path folder;

    /** The flag was left in the command line of their services, and one is up before the peer that it names. */
    @Test
    @LongTest
    void membersThatAllStartAgainWithBootstrapAreTheClusterThatTheyWere() throws Exception {
        try (RaftPeers peers = RaftPeers.of(3, folder, json -> {}).start()) {
            TestPeer first = peers.all().get(0);
            TestPeer early = peers.besides(first);
            assertThat(RaftPeers.pin(early, RaftPeers.cid("before"))).isEqualTo(200);
            peers.all().forEach(TestPeer::kill);

            early.startWithoutWaiting("--bootstrap", first.clusterAddress());
            Await.until(
                    "it says what it waits for",
                    RaftPeers.LIMIT,
                    () -> early.log().contains("reports whether it is still a member") ? "" : "it does not",
                    early::log);
            for (TestPeer peer : List.of(first, peers.besides(first, early))) {
                peer.startWithoutWaiting("--bootstrap", first.clusterAddress());
            }

            peers.all().forEach(peer -> RaftPeers.awaitReady(peer, RaftPeers.LIMIT));
            assertThat(RaftPeers.pin(early, RaftPeers.cid("after"))).isEqualTo(200);
            assertThat(RaftPeers.pins(early)).containsOnly(RaftPeers.cid("before"), RaftPeers.cid("after"));
        }
    }

    @Test
    @LongTest
    void aRollingRestartCostsClientsNoErrorAndNoSecond() throws Exception {
        try (RaftPeers peers = RaftPeers.of(3, folder, json -> {}).start()) {
            for (TestPeer next : peers.all()) {
                peers.stopWhileOthersAreAsked(next, LONGEST_WAIT);
                next.startWithoutWaiting();
                RaftPeers.awaitReady(next, RaftPeers.LIMIT);
            }
        }
    }

    @Test
    @LongTest
    void aFollowerThatWasCutOffForTenThousandEntriesHasThemSoonAfter() throws Exception {
        try (Links links = new Links();
                RaftPeers peers =
                        RaftPeers.of(3, folder, json -> {}).behind(links).start()) {
            TestPeer leader = peers.leader(peers.all().get(0));
            TestPeer away = peers.besides(leader);
            RaftPeers.cutOff(links, away);
            long goal = lastEntry(leader) + MANY_ENTRIES;
            AtomicInteger next = new AtomicInteger();
            AtomicBoolean enough = new AtomicBoolean();
            List<Thread> clients = new ArrayList<>();
            for (TestPeer asked : List.of(leader, peers.besides(leader, away))) {
                Thread client = new Thread(() -> {
                    while (!enough.get()) {
                        RaftPeers.pin(asked, RaftPeers.cid("entry " + next.getAndIncrement()));
                    }
                });
                client.start();
                clients.add(client);
            }
            // how fast they come is the machine's business, as each is a message and a sync on all peers
            for (long reached = goal - MANY_ENTRIES; reached < goal; reached += SOME_ENTRIES) {
                long soon = reached + SOME_ENTRIES;
                Await.until(
                        "entry " + soon,
                        RaftPeers.LIMIT,
                        () -> lastEntry(leader) >= soon ? "" : soon - lastEntry(leader) + " are missing",
                        leader::log);
            }
            enough.set(true);
            for (Thread client : clients) {
                client.join();
            }

            links.allow((from, to) -> true);
            Await.until(
                    "it has all entries",
                    CATCHING_UP,
                    () -> lastEntry(away) >= goal && RaftPeers.pins(away).equals(RaftPeers.pins(leader))
                            ? ""
                            : "it is at " + lastEntry(away) + " of " + goal,
                    away::log);
        }
    }

    /** The last entry that is in the pin set of a peer. */
    private static long lastEntry(TestPeer peer) throws Exception {
        for (JsonNode member : JSON.readTree(peer.get("/health/raft").body()).path("members")) {
            if (member.path("peer").asText().equals(peer.id())) {
                return member.path("applied_index").asLong();
            }
        }
        throw new AssertionError(peer.name() + " is no member");
    }

    @Test
    @LongTest
    void theOthersGoOnWhenTheLeadersDiskIsFullAndItGetsWhatItMissedWhenThereIsRoom() throws Exception {
        List<Optional<SmallDisk>> mounted = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            mounted.add(SmallDisk.mount(Files.createDirectory(folder.resolve("disk" + i)), DISK_MEBIBYTES));
        }
        assumeTrue(mounted.stream().allMatch(Optional::isPresent));
        List<SmallDisk> disks = mounted.stream().map(Optional::get).toList();
        try (RaftPeers peers = RaftPeers.of(3, folder, json -> {})) {
            for (int i = 0; i < 3; i++) {
                Path disk = disks.get(i).folder();
                peers.all().get(i).changeConfiguration(json -> {
                    json.putObject("datastore")
                            .putObject("rocksdb")
                            .put("folder", disk.resolve("store").toString());
                    ((ObjectNode) json.at("/consensus/raft"))
                            .put("data_folder", disk.resolve("raft").toString());
                });
            }
            peers.start();
            TestPeer full = peers.leader(peers.all().get(0));
            TestPeer other = peers.besides(full);
            Path filler = disks.get(peers.all().indexOf(full)).fill();
            Set<String> acknowledged = new HashSet<>();
            Await.until(
                    "the others go on",
                    RaftPeers.LIMIT,
                    () -> {
                        // more than the log has room for in the file that it made before
                        while (acknowledged.size() < LARGE_PINS) {
                            String cid = RaftPeers.cid("full " + acknowledged.size());
                            Rest.Answer answer = other.post("/pins/" + cid + "?meta-large=" + "x".repeat(4000));
                            if (answer.status() != 200) {
                                return answer.body();
                            }
                            acknowledged.add(cid);
                        }
                        return "";
                    },
                    full::log);
            assertThat(full.get("/health/alerts").body()).contains("disk-full");

            Files.delete(filler);
            Await.until(
                    "the peer with room again has all pins",
                    RaftPeers.LIMIT,
                    () -> missing(RaftPeers.pins(full), acknowledged).isEmpty() ? "" : "it lacks some",
                    full::log);
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    /** Those that are not listed. */
    private static List<String> missing(Set<String> listed, Set<String> expected) {
        return expected.stream().filter(cid -> !listed.contains(cid)).toList();
    }
}
