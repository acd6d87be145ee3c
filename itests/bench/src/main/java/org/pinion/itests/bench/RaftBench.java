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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers under raft: pins completed and acknowledged a second at the leader and at a follower, beside the reference's where it is; a fourth one joins. */
final class RaftBench {
    private static final int PEERS = 3;
    private static final int PINS = 200_000;
    private static final int CLIENTS = 32;
    private static final int TURNS = Integer.getInteger("pinion.bench.rounds", 3);
    private static final int ROUNDS = 3;
    /** At each of two peers, together as many as in {@link PinBench}: Java compiles the ciphers until about then. */
    private static final int WARM_UP = 30_000;

    private static final int WARM_UP_PASSES = 12;
    private static final int ONE = 500;
    private static final int MANY = 6_000;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;
    private final Table table;

    RaftBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        joining();
        Optional<Others> others = Others.find("raft of the reference");
        try (PinClient client = new PinClient()) {
            compare(client, others, true, TURNS);
            compare(client, others, false, 1);
        }
    }

    /** New clusters of both kinds in turns: what else the machine does hits both. */
    private void compare(PinClient client, Optional<Others> others, boolean atHand, int turns) throws Exception {
        Samples ours = new Samples("ours");
        Samples reference = new Samples("the reference");
        for (int turn = 0; turn < turns; turn++) {
            Load load = new Load(client, atHand, turn);
            if (others.isEmpty()) {
                ours(load, json -> {}, ours);
                continue;
            }
            try (KuboNode kubo = new KuboNode(others.get().kubo(), folder.resolve(load.name("kubo"))).awaitReady()) {
                theirs(load, others.get().reference(), kubo, reference);
                ours(load, json -> Others.useKubo(json, kubo), ours);
            }
        }
        ours.print(table, "pins/s");
        if (others.isPresent()) {
            reference.print(table, "pins/s");
            ours.printOver(table, reference);
        }
    }

    /** Pins of content that the IPFS node has, or that nobody has. */
    private record Load(PinClient client, boolean atHand, int turn) {
        String name(String who) {
            return who + "-" + atHand + "-" + turn;
        }

        double perSecond(int port, int clients, int count) throws IOException {
            return client.perSecond(port, clients, count, atHand);
        }

        void warmUp(int port, List<Integer> peers) throws IOException, InterruptedException {
            if (atHand) {
                client.warmUp(port, CLIENTS, WARM_UP / WARM_UP_PASSES, WARM_UP_PASSES, peers);
                client.warmUp(port, 1, ONE, 1, peers);
            } else {
                perSecond(port, CLIENTS, WARM_UP);
                perSecond(port, 1, ONE);
            }
        }

        /** Pins of content that nobody has never complete, so only their acknowledgements are counted. */
        void measure(Samples samples, String where, int port, int clients, int count, List<Integer> peers)
                throws IOException, InterruptedException {
            String what = where + ", " + clients + (clients == 1 ? " client" : " clients");
            if (atHand) {
                client.pin(port, clients, count, peers).addTo(samples, "raft, " + what);
            } else {
                samples.add("pins acknowledged, raft, content nowhere, " + what, perSecond(port, clients, count));
            }
        }
    }

    private TestPeer peer(String name) {
        return new TestPeer(name, folder.resolve(name)).initUnhurried(TestCluster.SECRET, json -> {
            ObjectNode consensus = (ObjectNode) json.get("consensus");
            consensus.remove("crdt");
            consensus.putObject("raft");
        });
    }

    /** With the IPFS node that {@code node} sets. */
    private void ours(Load load, Consumer<ObjectNode> node, Samples samples) throws Exception {
        List<TestPeer> peers = new ArrayList<>();
        try {
            for (int i = 0; i < PEERS; i++) {
                peers.add(peer(load.name("ours" + i)));
            }
            List<String> ids = peers.stream().map(TestPeer::id).toList();
            peers.forEach(peer -> {
                peer.knows(peers);
                peer.changeConfiguration(json -> {
                    members(json, ids);
                    node.accept(json);
                });
            });
            peers.forEach(TestPeer::startWithoutWaiting);
            peers.forEach(peer -> awaitAnswer(peer.apiPort(), "/health/ready", peer));
            String state = peers.get(0).get("/health/raft").body();
            TestPeer leader = peers.stream()
                    .filter(peer -> state.contains("\"leader\":\"" + peer.id()))
                    .findFirst()
                    .orElseThrow();
            TestPeer follower =
                    peers.stream().filter(peer -> peer != leader).findFirst().orElseThrow();
            List<Integer> all = peers.stream().map(TestPeer::apiPort).toList();
            int sentBefore = load.client.sent();
            load.warmUp(leader.apiPort(), all);
            load.warmUp(follower.apiPort(), all);
            measure(samples, load, List.of(leader.apiPort(), follower.apiPort()), all, MANY);
            if (load.turn > 0) {
                return;
            }
            load.perSecond(leader.apiPort(), CLIENTS, PINS - (load.client.sent() - sentBefore));
            table.row(
                    "    memory at most of the leader with " + PINS + " pins (VmHWM)",
                    "MB",
                    ProcessUse.megabytes(leader.pid(), "VmHWM"));
        } finally {
            peers.forEach(TestPeer::close);
        }
    }

    private void measure(Samples samples, Load load, List<Integer> leaderAndFollower, List<Integer> all, int many)
            throws IOException, InterruptedException {
        for (int turn = 0; turn < 2 * ROUNDS; turn++) {
            int port = leaderAndFollower.get(turn % 2);
            String where = turn % 2 == 0 ? "leader" : "follower";
            load.measure(samples, where, port, 1, ONE, all);
            load.measure(samples, where, port, CLIENTS, many, all);
        }
    }

    private void joining() throws Exception {
        Path lines = folder.resolve("pins.jsonl");
        try (OutputStream out = Files.newOutputStream(lines)) {
            Pins.writeExport(out, PINS);
        }
        try (TestPeer holder = peer("holder");
                TestPeer joiner = peer("joiner")) {
            holder.service("state", "import", "-f", lines.toString()).expectSuccess();
            holder.start();
            Bench.awaitQuiet(holder);
            long start = System.nanoTime();
            joiner.startWithoutWaiting("--bootstrap", holder.clusterAddress());
            awaitAnswer(joiner.apiPort(), "/health/ready", joiner);
            awaitAnswer(joiner.apiPort(), "/allocations/" + Pins.cid(PINS - 1), joiner);
            table.row("a peer joins a raft cluster with " + PINS + " pins", "s", (System.nanoTime() - start) / 1e9);
            Bench.awaitQuiet(joiner);
            table.row("    its memory then (VmRSS)", "MB", ProcessUse.megabytes(joiner.pid(), "VmRSS"));
            table.row("    its memory at most (VmHWM)", "MB", ProcessUse.megabytes(joiner.pid(), "VmHWM"));
        }
    }

    private void theirs(Load load, Path reference, KuboNode kubo, Samples samples) throws Exception {
        List<ReferencePeer> peers = new ArrayList<>();
        try {
            List<String> ids = new ArrayList<>();
            List<String> addresses = new ArrayList<>();
            for (int i = 0; i < PEERS; i++) {
                ReferencePeer peer =
                        new ReferencePeer(reference, folder.resolve(load.name("theirs" + i)), kubo, "raft");
                peers.add(peer);
                ids.add(peer.id());
                addresses.add(peer.clusterAddress());
            }
            for (ReferencePeer peer : peers) {
                peer.configure(json -> members(json, ids));
                String own = peer.clusterAddress();
                peer.startWithoutWaiting(
                        addresses.stream().filter(one -> !one.equals(own)).toArray(String[]::new));
            }
            peers.forEach(ReferencePeer::awaitAnswer);
            String leads = Pattern.compile("Raft Leader: (\\w+)")
                    .matcher(peers.get(0).log())
                    .results()
                    .reduce((earlier, later) -> later)
                    .orElseThrow()
                    .group(1);
            ReferencePeer leader = peers.get(ids.indexOf(leads));
            ReferencePeer follower =
                    peers.stream().filter(peer -> peer != leader).findFirst().orElseThrow();
            List<Integer> all = peers.stream().map(ReferencePeer::apiPort).toList();
            measure(samples, load, List.of(leader.apiPort(), follower.apiPort()), all, MANY / 3);
        } finally {
            peers.forEach(ReferencePeer::close);
        }
    }

    private static void members(ObjectNode json, List<String> ids) {
        ArrayNode all = ((ObjectNode) json.at("/consensus/raft")).putArray("init_peerset");
        ids.forEach(all::add);
    }

    private static void awaitAnswer(int port, String path, TestPeer peer) {
        Await.until(
                peer.name() + " answers " + path,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", port, path);
                    return answer.status() == 200 ? "" : answer.body();
                },
                peer::log);
    }
}
