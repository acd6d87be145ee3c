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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Three real peers change from CRDT to Raft and back, while a client at each of them adds pins and objects and repeats no request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class LiveConsensusSwapTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Map<String, String> objects = new ConcurrentHashMap<>();
    private final Set<String> pins = ConcurrentHashMap.newKeySet();
    private final AtomicInteger next = new AtomicInteger();
    private Path folder;
    private BucketPeers peers;
    private TestPeer newcomer;

    @BeforeAll
    void start(@TempDir Path temporary) {
        folder = temporary;
        peers = new BucketPeers(
                3,
                "crdt",
                Program.distribution(),
                folder,
                (json, index) -> json.withObject("/cluster").put("accept_plugins", true));
        newcomer =
                new TestPeer("newcomer", folder.resolve("newcomer")).with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN);
    }

    @AfterAll
    void stop() {
        newcomer.close();
        peers.close();
    }

    @Test
    @Order(1)
    void underCrdtAConditionalWriteNamesTheCommand() {
        assertThatThrownBy(() -> lock(0, "first")).isInstanceOfSatisfying(S3Exception.class, refusal -> {
            assertThat(refusal.statusCode()).isEqualTo(501);
            assertThat(refusal).hasMessageContaining("peers swap consensus raft");
        });
        assertThat(peers.peer(0).ctl("s3", "setup").expectSuccess()).contains("peers swap consensus raft");
        assertThat(peers.peer(1)
                        .ctl("peers", "swap", "--dry-run", "consensus", "raft")
                        .expectSuccess())
                .contains("nothing was changed");
        assertThat(peers.peer(1)
                        .service("shell", "-c", "cluster:swap consensus raft")
                        .err())
                .contains("add --cluster");
    }

    @Test
    @Order(2)
    void theClusterChangesToRaftWithoutRefusingAWrite() {
        assertThat(underLoad(() -> peers.peer(0).ctlWithin(LIMIT, "peers", "swap", "consensus", "raft")))
                .endsWith("the consensus is raft on all 3 members\n");

        assertSaved("raft", peers.cluster.peers());
        assertThat(peers.peer(2).ctlJson("health", "raft").path("members")).hasSize(3);
    }

    @Test
    @Order(3)
    void aLockIsGrantedOnce() {
        lock(1, "second");
        objects.put("lock", "second");

        assertThatThrownBy(() -> lock(2, "third"))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        refusal -> assertThat(refusal.statusCode()).isEqualTo(412));
    }

    @Test
    @Order(4)
    void aPluginIsRolledOutAndAnInvitedPeerGetsRaft() throws IOException {
        peers.peer(0)
                .ctlWithin(LIMIT, "plugins", "add", emptyBundle().toString())
                .expectSuccess();

        String invitation = peers.peer(1).ctl("peers", "invite").expectSuccess().strip();
        newcomer.service("init", "--plugins", "--join", invitation).expectSuccess();
        newcomer.configure(json -> {}).start();

        assertSaved("raft", List.of(newcomer));
        awaitEverywhere(List.of(newcomer));
    }

    @Test
    @Order(5)
    void theClusterChangesBackAndEveryAcknowledgedByteSurvivesAGc() {
        assertThat(underLoad(() -> peers.peer(2).service("shell", "-c", "cluster:swap --cluster consensus crdt")))
                .endsWith("the consensus is crdt on all 4 members\n");
        assertSaved("crdt", all());

        String old = objects.keySet().stream().sorted().findFirst().orElseThrow();
        peers.delete(1, old);
        objects.remove(old);
        awaitEverywhere(all());
        peers.assertObjectsAfterGc(objects);
        peers.await("the plugin on all members", () -> {
            List<String> states = newcomer.ctlJsonObjects("plugins", "ls").stream()
                    .map(row -> row.path("state").asText())
                    .toList();
            return states.equals(Collections.nCopies(4, "active")) ? "" : states.toString();
        });
    }

    @Test
    @Order(6)
    void theOldLogIsDeletedAndTheNewHistoryIsSound() {
        peers.await(
                "the end of the swap",
                () -> all().stream().anyMatch(peer -> Files.exists(peer.folder().resolve("raft")))
                        ? "a log is left"
                        : "");

        newcomer.stop();
        newcomer.service("state", "verify").expectSuccess();
    }

    private List<TestPeer> all() {
        List<TestPeer> all = new ArrayList<>(peers.cluster.peers());
        all.add(newcomer);
        return all;
    }

    private void lock(int peer, String owner) {
        peers.client(peer, peers.key)
                .putObject(
                        put -> put.bucket(BucketPeers.BUCKET).key("lock").ifNoneMatch("*"),
                        RequestBody.fromString(owner));
    }

    private static void assertSaved(String engine, List<TestPeer> members) {
        assertThat(members)
                .allSatisfy(peer -> assertThat(
                                peer.configuration().path("consensus").fieldNames())
                        .toIterable()
                        .containsExactly(engine));
    }

    private void awaitEverywhere(List<TestPeer> members) {
        for (TestPeer peer : members) {
            peers.await("all pins on " + peer.name(), () -> {
                String listed = peer.get("/allocations").body();
                return pins.stream()
                        .filter(cid -> !listed.contains(cid))
                        .findAny()
                        .orElse("");
            });
        }
    }

    /** Returns the output of a command, and fails if any request of the clients has failed before, during or after it. */
    private String underLoad(Supplier<Program.Result> command) {
        AtomicBoolean isOver = new AtomicBoolean();
        List<CompletableFuture<Void>> clients = IntStream.range(0, 3)
                .mapToObj(peer -> CompletableFuture.runAsync(
                        () -> {
                            while (!isOver.get()) {
                                write(peer);
                            }
                        },
                        task -> new Thread(task, "client of peer" + peer).start()))
                .toList();
        try {
            awaitWrites(clients);
            String output = command.get().expectSuccess();
            awaitWrites(clients);
            return output;
        } finally {
            isOver.set(true);
            clients.forEach(CompletableFuture::join);
        }
    }

    private void awaitWrites(List<CompletableFuture<Void>> clients) {
        int goal = objects.size() + 30;
        peers.await(
                "more writes",
                () -> objects.size() >= goal || clients.stream().anyMatch(CompletableFuture::isDone) ? "" : "too few");
    }

    private void write(int peer) {
        String name = "item-" + next.incrementAndGet();
        peers.put(peer, name, "the bytes of " + name);
        objects.put(name, "the bytes of " + name);
        assertThat(peers.get((peer + 1) % 3, name)).isEqualTo("the bytes of " + name);
        String cid = Cid.v1(Cid.RAW, Multihash.identity(name.getBytes(StandardCharsets.UTF_8)))
                .toString();
        try {
            Rest.Answer pinned = peers.peer(peer).post("/pins/" + cid);
            assertThat(pinned.status()).as(pinned.body()).isEqualTo(200);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
        pins.add(cid);
    }

    private Path emptyBundle() throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "marker");
        headers.putValue("Bundle-Version", "1.0.0");
        Path jar = folder.resolve("marker.jar");
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
        return jar;
    }
}
