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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Three peers under raft: pins completed and acknowledged a second at the leader and at a follower, beside the reference's where it is; a fourth one joins. */
final class RaftBench {

    private static final List<String> ROWS =
            ContentOptions.choice("raft.rows", List.of("join", "members", "warm", "nowhere", "memory"));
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
        if (ROWS.contains("join")) {
            joining();
        }
        if (ROWS.contains("members")) {
            new RaftMembersBench(folder, table).run();
        }
        Optional<Others> others = Others.find("raft of the reference");
        try (PinClient client = new PinClient()) {
            if (ROWS.contains("warm")) {
                compare(client, others, true, TURNS);
            }
            if (ROWS.contains("nowhere")) {
                compare(client, others, false, 1);
            }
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

    /** With the IPFS node that {@code node} sets. */
    private void ours(Load load, Consumer<ObjectNode> node, Samples samples) throws Exception {
        try (RaftCluster cluster = new RaftCluster(folder.resolve(load.name("ours")))) {
            cluster.startPinion(Program.distribution(), node);
            Peer leader = cluster.leader();
            Peer follower = cluster.follower();
            List<Integer> all = cluster.apiPorts();
            int sentBefore = load.client.sent();
            load.warmUp(leader.apiPort(), all);
            load.warmUp(follower.apiPort(), all);
            measure(samples, load, List.of(leader.apiPort(), follower.apiPort()), all, MANY);
            if (load.turn > 0 || !ROWS.contains("memory")) {
                return;
            }
            load.perSecond(leader.apiPort(), CLIENTS, PINS - (load.client.sent() - sentBefore));
            table.row(
                    "    memory at most of the leader with " + PINS + " pins (VmHWM)",
                    "MB",
                    ProcessUse.megabytes(leader.pid(), "VmHWM"));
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
        try (TestPeer holder = RaftCluster.newPeer(Program.distribution(), folder, "holder");
                TestPeer joiner = RaftCluster.newPeer(Program.distribution(), folder, "joiner")) {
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
        try (RaftCluster cluster = new RaftCluster(folder.resolve(load.name("theirs")))) {
            cluster.startReference(reference, kubo);
            List<Integer> ports =
                    List.of(cluster.leader().apiPort(), cluster.follower().apiPort());
            measure(samples, load, ports, cluster.apiPorts(), MANY / 3);
        }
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
