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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.LongRun;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/**
 * Five peers go through a seeded sequence of changes and faults, and the guarantees of docs/concepts/guarantees.md are checked against
 * the bytes in each peer's store after every step. Garbage is collected throughout. {@code -Dpinion.seed=N} repeats a sequence.
 */
final class DurabilityScenario implements AutoCloseable {

    private static final boolean LONG = LongRun.isOn();
    private static final int MAX_CONTENTS = 8;
    private static final int PACKED_OFFSET = 9_500_000;

    /** The capacities of the peers, in the order in which they are created. */
    private static final List<Integer> MEGABYTES = List.of(100, 150, 200, 100, 150, 300, 200);
    /** Two holders can be paused without costing five peers their quorum. */
    private static final int MAX_PAUSED = 2;

    private final ContentCluster cluster;
    private final Random random;
    private final Path export;
    private final List<Content> contents = new ArrayList<>();
    /** How many complete copies each pin had before the step. */
    private final Map<Content, Integer> copies = new HashMap<>();

    private final List<String> history = new ArrayList<>();
    private final ScheduledExecutorService collector = Executors.newSingleThreadScheduledExecutor();
    private volatile boolean collecting = true;
    private List<Content> exported = List.of();

    private interface Step {
        void run() throws Exception;
    }

    /** Starts peers of uneven sizes. Users come through the pinning service; the other APIs stay open for the checks. */
    static ContentCluster startCluster(int count, boolean raft, Path folder) {
        AtomicInteger created = new AtomicInteger();
        ContentCluster cluster = new ContentCluster(count, raft, folder, json -> {
            int index = created.getAndIncrement();
            if (index % 2 == 1) {
                addDataDisks(json, folder.resolve("peer" + index));
            }
            int megabytes = MEGABYTES.get(index % MEGABYTES.size());
            json.withObject("/ipfs_connector/embedded").put("storage_max", megabytes + "MB");
            json.withObject("/api/pinsvcapi").put("http_listen_multiaddress", TeamPeer.address(TestPeer.freePort()));
            json.withObject("/api/restapi").put("authentication", "none");
            json.withObject("/api/kuborpc").put("authentication", "none");
            json.withObject("/names/publisher").put("secret", "ab".repeat(32));
        });
        try {
            return cluster.start();
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** The short form runs every step once, and the long form repeats them for {@code pinion.durability.seconds}. Four peers remain. */
    static void run(ContentCluster cluster, Path folder) throws Exception {
        long seed = Long.getLong("pinion.seed", LONG ? System.nanoTime() : 1);
        long seconds = Long.getLong("pinion.durability.seconds", LONG ? 900 : 0);
        System.out.println("durability, -Dpinion.seed=" + seed);
        cluster.set("maintenance.repair.grace_period", "0s");
        try (DurabilityScenario scenario = new DurabilityScenario(cluster, new Random(seed), folder)) {
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            scenario.runEveryStepOnce();
            while (System.nanoTime() < end) {
                scenario.run("add a peer", cluster::join);
                scenario.runEveryStepOnce();
            }
        } finally {
            cluster.restore("maintenance.repair.grace_period");
        }
    }

    static List<Path> addDataDisks(ObjectNode json, Path peerFolder) {
        ArrayNode setting = json.putObject("datastore").putObject("rocksdb").putArray("disks");
        List<Path> disks = List.of(peerFolder.resolve("disk-a"), peerFolder.resolve("disk-b"));
        for (Path disk : disks) {
            assertThat(disk.toFile().mkdirs()).isTrue();
            setting.add(disk.toString());
        }
        return disks;
    }

    private DurabilityScenario(ContentCluster cluster, Random random, Path folder) {
        this.cluster = cluster;
        this.random = random;
        export = folder.resolve("export.jsonl");
        collector.scheduleWithFixedDelay(this::collectSomewhere, 0, 200, TimeUnit.MILLISECONDS);
    }

    private void collectSomewhere() {
        if (!collecting) {
            return;
        }
        List<TestPeer> peers = cluster.peers();
        try {
            cluster.rpc(peers.get(ThreadLocalRandom.current().nextInt(peers.size())), "repo/gc");
        } catch (IOException down) {
            // A step has stopped this peer.
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Exports the pin set, runs the other steps in a random order, removes a peer, and imports the export again. */
    private void runEveryStepOnce() throws Exception {
        run("add", () -> add(1));
        run("add", () -> add(2));
        any(cluster.peers()).ctl("state", "export", "--file", export.toString()).expectSuccess();
        exported = List.copyOf(contents);
        List<Map.Entry<String, Step>> steps = new ArrayList<>(List.of(
                Map.entry("add", () -> add(1 + random.nextInt(3))),
                Map.entry("change replication", this::changeReplication),
                Map.entry("pause holders", this::pauseHolders),
                Map.entry("drain two peers", this::drainTwoPeers),
                Map.entry("add, rebalance and kill the holder", this::addRebalanceAndKill),
                Map.entry("scrub a damaged copy", this::scrub),
                Map.entry("collect garbage at the watermark", this::fillWithGarbage),
                Map.entry("kill the holders of a push and corrupt a copy", this::killHoldersOfPush)));
        Collections.shuffle(steps, random);
        for (Map.Entry<String, Step> step : steps) {
            run(step.getKey(), step.getValue());
        }
        run("remove a peer", this::removePeer);
        run("import an old export", this::importOldExport);
        while (contents.size() > MAX_CONTENTS - 3) {
            any(cluster.peers()).ctl("pin", "rm", contents.remove(0).cid()).expectSuccess();
        }
    }

    private void run(String name, Step step) throws Exception {
        history.add(name);
        long began = System.nanoTime();
        step.run();
        checkNoCopyWasDeleted();
        cluster.awaitHealthy();
        contents.forEach(cluster::awaitReplicated);
        for (Content content : contents) {
            copies.put(content, required(content));
        }
        checkNoCopyWasDeleted();
        System.out.println(
                "  " + name + ": " + Duration.ofNanos(System.nanoTime() - began).toMillis() + " ms");
    }

    /** Guarantee 1, and guarantee 2 as far as reading finds the damage. */
    private void checkNoCopyWasDeleted() throws Exception {
        cluster.collectGarbage();
        for (Content content : contents) {
            int expected = Math.min(copies.get(content), required(content));
            Set<TestPeer> holders = new HashSet<>(cluster.holders(content));
            if (holders.size() < expected) {
                // Peers are read one by one, so a copy can move from an unread peer to one that was read.
                holders.addAll(cluster.holders(content));
            }
            assertThat(holders.size())
                    .as(() -> "complete copies of " + content + " after " + history + "\n" + cluster.logs())
                    .isGreaterThanOrEqualTo(expected);
        }
    }

    /** The lowest minimum that any peer knows, since a change takes a moment to reach all of them. */
    private int required(Content content) throws Exception {
        int required = Integer.MAX_VALUE;
        for (TestPeer peer : cluster.peers()) {
            required = Math.min(
                    required,
                    ContentCluster.pin(peer, content)
                            .path("replication_factor_min")
                            .asInt(1));
        }
        return required;
    }

    private Content add(int replication) throws IOException {
        Content content = cluster.add(any(cluster.peers()), random, 300_000 + random.nextInt(900_000), replication);
        contents.add(content);
        copies.put(content, 1);
        return content;
    }

    /** Adds two copies of a file whose end is stored in a pack, through the first of the preferred holders. */
    private Content addPacked(TestPeer... preferred) throws IOException {
        Content content = cluster.add(preferred[0], random, 10_000_000, 2, preferred);
        contents.add(content);
        copies.put(content, 2);
        cluster.awaitReplicated(content);
        return content;
    }

    private void changeReplication() {
        String replication = Integer.toString(1 + random.nextInt(3));
        String[] command = {
            "pin",
            "add",
            "--no-status",
            "--rmin",
            replication,
            "--rmax",
            replication,
            "--allocations",
            any(cluster.peers()).id(),
            any(contents).cid()
        };
        TestPeer through = any(cluster.peers());
        cluster.await("the replication is changed", () -> failure(through.ctl(command)));
    }

    /** Pauses all holders of a pin until the others have allocated it again, to peers that cannot fetch it. */
    private void pauseHolders() throws Exception {
        Content content = anyWith(count -> count <= MAX_PAUSED, 1);
        List<String> allocated = ContentCluster.allocations(cluster.peer(0), content);
        List<TestPeer> paused =
                allocatedPeers(allocated).stream().limit(MAX_PAUSED).toList();
        TestPeer witness = cluster.peers().stream()
                .filter(peer -> !paused.contains(peer))
                .findFirst()
                .orElseThrow();
        paused.forEach(peer -> Program.signal("STOP", peer.pid()));
        try {
            cluster.await(
                    content + " is allocated again",
                    () -> ContentCluster.allocations(witness, content).equals(allocated) ? "not yet" : "");
        } finally {
            paused.forEach(peer -> Program.signal("CONT", peer.pid()));
        }
    }

    /**
     * Kills both holders of a chain right after a large add was acknowledged. The add pins nothing, so that neither can
     * fetch its copy again or lose its allocation while it is down. Meanwhile, the copy of another pin is damaged on one of them.
     */
    private void killHoldersOfPush() throws Exception {
        List<TestPeer> peers = new ArrayList<>(cluster.peers());
        Collections.shuffle(peers, random);
        TestPeer victim = peers.get(1);
        Content damaged = addPacked(victim, peers.get(0));
        byte[] bytes = new byte[12_000_000];
        random.nextBytes(bytes);
        String query = "no-pin=true&replication-min=2&replication-max=2&user-allocations="
                + peers.get(1).id() + "," + peers.get(2).id();
        AddRequest.Answer answer = AddRequest.send(peers.get(0).apiPort(), query, AddRequest.file("file", bytes));
        assertThat(answer.error()).isEmpty();
        JsonNode line = answer.lines().get(0);
        List<String> named = new ArrayList<>();
        line.path("allocations").forEach(id -> named.add(id.asText()));
        List<TestPeer> holders = allocatedPeers(named);
        assertThat(holders).hasSize(2);
        // On a busy machine the push may have gone to another peer than the victim.
        Set<TestPeer> killed = new LinkedHashSet<>(holders);
        killed.add(victim);
        killed.forEach(TestPeer::kill);
        assertThat(ContentCluster.flipBit(victim, damaged, PACKED_OFFSET))
                .as("files damaged")
                .isNotEmpty();
        killed.forEach(TestPeer::startWithoutWaiting);
        killed.forEach(TestPeer::awaitReady);
        checkDamagedCopy(victim, damaged);
        cluster.collectGarbage();
        for (TestPeer holder : holders) {
            assertThat(cluster.hasCopy(holder, new Content(line.path("cid").asText(), bytes)))
                    .as(cluster::logs)
                    .isTrue();
        }
    }

    /** Removes the only holder of some content, and throws its disk away. */
    private void removePeer() throws Exception {
        Content content = anyWith(count -> count == 1, 1);
        TestPeer leaving = allocatedPeers(ContentCluster.allocations(cluster.peer(0), content))
                .get(0);
        TestPeer through =
                any(cluster.peers().stream().filter(peer -> peer != leaving).toList());
        through.ctl("peers", "rm", leaving.id()).expectSuccess();
        cluster.discard(leaving);
    }

    /** Guarantee 2: once a peer has read its damaged copy, it reports {@code pinned} only with a complete one. */
    private void checkDamagedCopy(TestPeer victim, Content content) throws Exception {
        copies.merge(content, -1, Integer::sum);
        if (!cluster.hasCopy(victim, content)
                && ContentCluster.status(victim, content).equals("pinned")) {
            assertThat(cluster.hasCopy(victim, content))
                    .as(() -> "the copy that " + victim.name() + " reports as pinned is complete\n" + victim.log())
                    .isTrue();
        }
    }

    /** Drains the holder of a last copy and another peer at once. The long form kills a source, a target or the controller. */
    private void drainTwoPeers() throws Exception {
        Content content = anyWith(count -> count == 1, 1);
        TestPeer holder = allocatedPeers(ContentCluster.allocations(cluster.peer(0), content))
                .get(0);
        List<TestPeer> leaving = List.of(
                holder,
                any(cluster.peers().stream()
                        .filter(peer -> !peer.equals(holder))
                        .toList()));
        TestPeer through = any(cluster.peers());
        leaving.forEach(peer -> through.ctl("peers", "drain", peer.name()).expectSuccess());
        if (LONG) {
            // The simulator's DrainTest and MoveFaultsTest have this fault in every run.
            killAndRestart(any(cluster.peers()));
        }
        for (TestPeer peer : leaving) {
            assertThat(through.ctl("peers", "drain", "--wait", peer.id()).expectSuccess())
                    .contains("safe to remove");
        }
        for (Content each : contents) {
            List<TestPeer> others = cluster.holders(each);
            others.removeAll(leaving);
            assertThat(others).as(cluster::logs).hasSizeGreaterThanOrEqualTo(required(each));
        }
        leaving.forEach(peer -> through.ctl("peers", "resume", peer.id()).expectSuccess());
    }

    /** The only holder is killed moments after the add was acknowledged. */
    private void addRebalanceAndKill() throws IOException {
        TestPeer through = any(cluster.peers());
        TestPeer victim = any(cluster.peers());
        Content content = cluster.add(victim, random, 400_000, 1, victim);
        through.ctl("rebalance").expectSuccess();
        killAndRestart(victim);
        contents.add(content);
        copies.put(content, 1);
        cluster.await("the rebalance ends", () -> {
            String status = through.get("/rebalance").body();
            return status.matches("(?s).*\"state\":\"(done|incomplete)\".*") ? "" : status;
        });
    }

    private void killAndRestart(TestPeer victim) {
        victim.kill();
        victim.start();
        cluster.awaitHealthy();
    }

    /** The damage is in a block that nobody reads, so only the scrub can find it. */
    private void scrub() throws Exception {
        TestPeer victim = any(cluster.peers());
        Content content = addPacked(victim);
        assertThat(ContentCluster.flipBit(victim, content, PACKED_OFFSET)).isNotEmpty();
        cluster.scrub(victim);
        cluster.await("the damage is repaired", () -> {
            JsonNode status = ContentCluster.scrubStatus(victim);
            return status.path("repaired").asInt() == 1 ? "" : status.toString();
        });
    }

    /** Puts more unpinned blocks into a store than it can hold. */
    private void fillWithGarbage() throws Exception {
        TestPeer peer = any(cluster.peers());
        String capacity =
                peer.configuration().at("/ipfs_connector/embedded/storage_max").asText();
        byte[] block = new byte[1_000_000];
        collecting = false;
        try {
            for (int megabytes = Integer.parseInt(capacity.replace("MB", "")); megabytes > 0; megabytes--) {
                random.nextBytes(block);
                assertThat(cluster.putBlock(peer, block)).contains("\"Key\"");
            }
            cluster.await("garbage was collected without an operator", () -> {
                String status = peer.get("/gc/status").body();
                return status.matches("(?s).*\"trigger\":\"(watermark|full)\".*") ? "" : status;
            });
        } finally {
            collecting = true;
        }
    }

    private void importOldExport() {
        TestPeer through = any(cluster.peers());
        if (random.nextBoolean()) {
            through.ctl("state", "import", export.toString()).expectSuccess();
        } else {
            through.ctl("state", "import", "--replace", export.toString()).expectSuccess();
            contents.retainAll(exported);
        }
    }

    /** Some content with a number of copies that suits; it is added if there is none. */
    private Content anyWith(IntPredicate suits, int replication) throws IOException {
        List<Content> found = contents.stream()
                .filter(content -> suits.test(copies.get(content)))
                .toList();
        if (!found.isEmpty()) {
            return any(found);
        }
        Content added = add(replication);
        cluster.awaitReplicated(added);
        copies.put(added, replication);
        return added;
    }

    private List<TestPeer> allocatedPeers(List<String> ids) {
        return cluster.peers().stream().filter(peer -> ids.contains(peer.id())).toList();
    }

    private static String failure(Program.Result result) {
        return result.exitCode() == 0 ? "" : result.out() + result.err();
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    @Override
    public void close() {
        collector.shutdownNow();
    }
}
