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
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SmallDisk;
import org.pinion.itests.testkit.TestPeer;

/** Objects and credentials on real peers that are removed, full, restored or upgraded. The simulator has the same cases for every run. */
@LongTest
class BucketFaultsTest {
    @TempDir
    private Path folder;

    private BucketPeers start(int count, String consensus) {
        return new BucketPeers(count, consensus, Program.distribution(), folder, (json, peer) -> {});
    }

    private String nightly(TestPeer peer, String content, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("add", "-Q", "--name", "nightly", "--replace"));
        words.addAll(List.of(options));
        words.add(Files.writeString(folder.resolve("nightly.txt"), content).toString());
        return peer.ctl(words.toArray(String[]::new)).expectSuccess().strip();
    }

    private static int linkStatus(TestPeer peer, String path) throws IOException, InterruptedException {
        return Rest.send("GET", peer.port("gateway"), path).status();
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aRemovalByAMemberThatWasOfflineUndoesNothingThatWasAcknowledged(String consensus) throws Exception {
        try (BucketPeers peers = start(3, consensus)) {
            TestPeer a = peers.peer(0);
            TestPeer b = peers.peer(1);
            TestPeer c = peers.peer(2);
            List.of("overwritten", "deleted")
                    .forEach(name -> peers.retry("a write", () -> peers.put(2, name, "old " + name)));
            BucketPeers.Key revoked = peers.createKey(2);
            nightly(c, "first night", "--keep", "7");
            String link = URI.create(c.ctl("share", "nightly").expectSuccess().strip())
                    .getRawPath();
            peers.await(
                    "the link",
                    () -> linkStatus(a, link) == 200 && peers.status(0, revoked, "deleted") == 200 ? "" : "not yet");

            a.stop();
            peers.retry("a write", () -> peers.put(2, "added", "new object"));
            peers.put(2, "overwritten", "new content");
            peers.delete(2, "deleted");
            c.ctl("access-keys", "rm", revoked.id()).expectSuccess();
            c.ctl("share", "rm", link.substring("/share/pinionlink_".length()).substring(0, 16))
                    .expectSuccess();
            String version = nightly(c, "second night");
            c.kill();
            b.stop();

            a.startWithoutWaiting();
            if (consensus.equals("crdt")) {
                a.awaitReady();
                Program.Result refusal = a.ctl("--token", a.operatorToken(), "peers", "rm", c.id());
                assertThat(refusal.out() + refusal.err()).contains("peer1", "--force");
                assertThat(linkStatus(a, link)).isEqualTo(503);
                assertThat(peers.status(0, revoked, "deleted")).isEqualTo(503);
                a.ctl("--token", a.operatorToken(), "peers", "rm", "--force", "--keep-secrets", c.id())
                        .expectSuccess();
            }
            b.start();
            if (consensus.equals("raft")) {
                a.awaitReady().ctl("peers", "rm", "--keep-secrets", c.id()).expectSuccess();
            }

            peers.assertObjectsAfterGc(Map.of("added", "new object", "overwritten", "new content"));
            for (int peer : List.of(0, 1)) {
                assertThat(peers.status(peer, revoked, "added")).isEqualTo(403);
                assertThat(linkStatus(peers.peer(peer), link)).isEqualTo(410);
                assertThat(peers.peer(peer).ctl("versions", "ls", "nightly").expectSuccess())
                        .contains(version);
                assertThat(peers.peer(peer).ctl("cat", "nightly").expectSuccess())
                        .isEqualTo("second night");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aFullMemberOfTwoReadsAndDeletesAndHonoursARevocation(String consensus) throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount(Files.createDirectory(folder.resolve("disk")), 200);
        assumeTrue(mounted.isPresent());
        try (SmallDisk disk = mounted.get();
                BucketPeers peers = new BucketPeers(2, consensus, Program.distribution(), folder, (json, peer) -> {
                    if (peer == 1) {
                        json.putObject("datastore")
                                .putObject("rocksdb")
                                .put("folder", disk.folder().toString());
                    }
                })) {
            List.of("a", "b", "c").forEach(name -> peers.retry("a write", () -> peers.put(0, name, "content " + name)));
            BucketPeers.Key revoked = peers.createKey(0);
            Path filler = disk.folder().resolve("filler");
            fill(disk, filler, peers.peer(1));

            // Under CRDT it gets no majority, but stays in the log of the first peer.
            var unused = catchThrowable(() -> peers.put(0, "empty", ""));
            peers.retry("the leader", () -> peers.get(0, "a"));
            assertThat(peers.objects(1)).containsEntry("a", "content a").isEqualTo(peers.objects(0));
            peers.delete(0, "a");
            peers.delete(1, "b");
            peers.delete(1, "empty");
            peers.peer(0).ctl("access-keys", "rm", revoked.id()).expectSuccess();
            assertThat(peers.status(1, revoked, "c")).isEqualTo(403);
            assertThat(List.of(peers.objects(0), peers.objects(1))).containsOnly(Map.of("c", "content c"));

            Files.delete(filler);
            peers.retry("a write", () -> peers.put(0, "d", "content d"));
            peers.assertObjectsAfterGc(Map.of("c", "content c", "d", "content d"));
        }
    }

    /** Leaves space for deletions, but not for other records. */
    private void fill(SmallDisk disk, Path filler, TestPeer peer) throws IOException {
        Files.write(filler, new byte[(int) (disk.free() - (10 << 20))]);
        // The datastore looks at its disk once per mebibyte that is written.
        byte[] content = new byte[2 << 20];
        new Random(1).nextBytes(content);
        Path file = Files.write(folder.resolve("file"), content);
        assertThat(peer.ctl("add", "--local", file.toString()).out()).contains("disk full");
        assertThat(peer.ctl("users", "add", "grace").out()).contains("disk full");
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void requestsThatWaitForAMajorityDoNotOutrunTheRevocationOfTheirKey(String consensus) throws Exception {
        try (BucketPeers peers = start(3, consensus)) {
            peers.retry("a write", () -> peers.put(0, "a", "secret"));
            BucketPeers.Key revoked = peers.createKey(0);
            peers.await("the key", () -> peers.status(2, revoked, "a") == 200 ? "" : "not yet");

            signal(peers.peer(2), "STOP");
            List<CompletableFuture<Integer>> waiting;
            try {
                peers.await(
                        "the revocation",
                        () -> peers.peer(0)
                                                .ctl("access-keys", "rm", revoked.id())
                                                .exitCode()
                                        == 0
                                ? ""
                                : "not yet");
                waiting = Stream.generate(() -> CompletableFuture.supplyAsync(
                                () -> peers.status(2, revoked, "a"), task -> new Thread(task).start()))
                        .limit(16)
                        .toList();
                peers.retry("a write", () -> peers.put(0, "b", "later"));
            } finally {
                signal(peers.peer(2), "CONT");
            }

            assertThat(waiting).extracting(CompletableFuture::join).isSubsetOf(403, 503);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void concurrentUploadsAtOnePeerKeepToTheQuota(String consensus) {
        try (BucketPeers peers = start(1, consensus)) {
            peers.peer(0).ctl("quotas", "set", "ada", "--bytes", "20MB").expectSuccess();
            for (int round = 0; round < 4; round++) {
                List<CompletableFuture<Void>> uploads = IntStream.range(0, 12)
                        .mapToObj(number -> Character.toString('a' + number))
                        .map(name -> CompletableFuture.runAsync(
                                () -> peers.put(0, name, name.repeat(4_500_000)), task -> new Thread(task).start()))
                        .toList();
                long accepted = uploads.stream()
                        .filter(upload -> upload.handle((done, refused) -> refused == null)
                                .join())
                        .count();

                assertThat(accepted).isBetween(1L, 4L);
                Set<String> stored = peers.objects(0).keySet();
                assertThat(stored).hasSize((int) accepted);
                stored.forEach(name -> peers.delete(0, name));
            }
        }
    }

    private static void signal(TestPeer peer, String name) {
        peer.bash("kill -" + name + " " + peer.pid()).expectSuccess();
    }

    @Test
    void neitherAnOldDiskNorAnImportedBackupBringsBackWhatWasCollected() throws Exception {
        try (BucketPeers peers = start(3, "crdt")) {
            TestPeer restored = peers.peer(2);
            List.of("kept", "deleted").forEach(name -> peers.retry("a write", () -> peers.put(2, name, "old " + name)));
            restored.ctl("denylist", "add", "/ipns/lifted.example").expectSuccess();
            String backup = folder.resolve("backup.jsonl").toString();
            restored.ctl("state", "export", "--file", backup).expectSuccess();
            restored.stop();
            restored.bash("cp -a . ../image").expectSuccess();
            restored.start();
            peers.retry("a deletion", () -> peers.delete(0, "deleted"));
            peers.peer(0).ctl("denylist", "rm", "/ipns/lifted.example").expectSuccess();
            awaitCollection(peers);

            restored.stop();
            restored.bash("find . -mindepth 1 -delete && cp -a ../image/. .").expectSuccess();
            restored.start();
            assertOnlyKept(peers);
            peers.await(
                    "the lifted rule",
                    () -> restored.ctl("denylist", "ls").expectSuccess().contains("lifted") ? "it is back" : "");

            restored.stop();
            restored.service("state", "import", "-f", backup).expectSuccess();
            restored.start();
            assertOnlyKept(peers);
        }
    }

    private static void assertOnlyKept(BucketPeers peers) {
        peers.assertObjectsAfterGc(Map.of("kept", "old kept"));
        for (TestPeer peer : peers.cluster.peers()) {
            peers.await("one version", () -> {
                String rows = peer.get("/records/export").body();
                return rows.lines()
                                        .filter(row -> row.contains("\"table\":\"live-claims\""))
                                        .count()
                                == 1
                        ? ""
                        : rows;
            });
        }
    }

    private static void awaitCollection(BucketPeers peers) {
        for (TestPeer peer : peers.cluster.peers()) {
            peers.await("the collection at " + peer.name(), () -> {
                String jobs = peer.ctl("jobs", "ls", "--all").expectSuccess();
                return jobs.lines()
                                .anyMatch(job ->
                                        job.matches("records.collect +" + peer.name() + " .*no tombstones left.*"))
                        ? ""
                        : jobs;
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aClusterOfTheLastReleaseIsUpgradedUnderALoadOfWrites(String consensus) throws Exception {
        String earlier = System.getenv("PINION_EARLIER");
        assumeTrue(earlier != null, "PINION_EARLIER names no earlier distribution");
        try (BucketPeers peers = new BucketPeers(3, consensus, Path.of(earlier), folder, (json, peer) -> {})) {
            Map<String, String> expected = new ConcurrentHashMap<>();
            AtomicInteger writes = new AtomicInteger();
            AtomicBoolean isDone = new AtomicBoolean();
            List<CompletableFuture<Void>> clients = IntStream.range(0, 3)
                    .mapToObj(client -> CompletableFuture.runAsync(
                            () -> write(peers, client, expected, writes, isDone), task -> new Thread(task).start()))
                    .toList();
            Runnable moreWrites = () -> {
                int before = writes.get();
                peers.await(
                        "more writes",
                        () -> writes.get() >= before + 60 || clients.stream().anyMatch(Future::isDone)
                                ? ""
                                : writes + " writes");
            };
            try {
                moreWrites.run();
                peers.cluster.peers().forEach(peer -> assertThat(peer.stop()).isZero());
                peers.cluster
                        .peers()
                        .forEach(peer -> peer.of(Program.distribution()).startWithoutWaiting());
                peers.cluster.peers().forEach(TestPeer::awaitReady);
                moreWrites.run();
            } finally {
                isDone.set(true);
            }
            clients.forEach(CompletableFuture::join);

            peers.assertObjectsAfterGc(expected);
        }
    }

    /** Overwrites and deletes keys of its own at one peer after another, and reads each change at the next peer. */
    private static void write(
            BucketPeers peers, int client, Map<String, String> expected, AtomicInteger writes, AtomicBoolean isDone) {
        Random random = new Random(client);
        AtomicInteger peer = new AtomicInteger(client);
        while (!isDone.get()) {
            String name = client + "/" + random.nextInt(20);
            if (random.nextInt(4) == 0) {
                peers.retry("a deletion", () -> peers.delete(peer.incrementAndGet() % 3, name));
                expected.remove(name);
            } else {
                String content = name + " " + random.nextLong();
                peers.retry("a write", () -> peers.put(peer.incrementAndGet() % 3, name, content));
                expected.put(name, content);
                peers.retry(
                        "a read",
                        () -> assertThat(peers.get(peer.incrementAndGet() % 3, name))
                                .isEqualTo(content));
            }
            writes.incrementAndGet();
        }
    }
}
