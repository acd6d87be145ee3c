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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * The peers of one implementation with their IPFS nodes, and that implementation's {@code ipfs-cluster-ctl}. They have their
 * default settings, but for addresses and for what would only lengthen the wait until they are connected.
 */
final class ContentCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration QUIET = Duration.ofMillis(500);
    private static final double QUIET_CPU_SECONDS = 0.06;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The addresses of a peer's REST API and of its node's gateway. */
    private record Member(Machine machine, int apiPort, int gatewayPort) {
        String get(String path) throws IOException {
            return Download.text(machine.url(apiPort) + path);
        }
    }

    /** Content that all peers have pinned, and the seconds until then; {@code add} returned earlier. */
    record Added(String cid, double seconds, double cpuSeconds, double secondsOfAdd, double cpuSecondsOfAdd) {}

    private final Path folder;
    private final Path distribution;
    private final List<Peer> clusterPeers = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<Supplier<Long>> pids = new ArrayList<>();
    private final List<Supplier<String>> logs = new ArrayList<>();
    private final Deque<Runnable> stops = new ArrayDeque<>();
    private String ctl;

    ContentCluster(Path folder) throws IOException {
        this(folder, Program.distribution());
    }

    /** A cluster whose Pinion peers run the given distribution. */
    ContentCluster(Path folder, Path distribution) throws IOException {
        this.distribution = distribution;
        ctl = distribution.resolve("bin/ipfs-cluster-ctl").toString();
        this.folder = Files.createDirectories(folder);
    }

    /** Starts a Pinion peer with an embedded node on each machine. */
    void startPinion(List<Machine> machines) throws IOException {
        List<TestPeer> peers = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (Machine machine : machines) {
            TestPeer peer = pinionPeer(machine);
            int gatewayPort = TestPeer.freePort();
            peer.changeConfiguration(json -> {
                json.withObject("/api/gateway").put("http_listen_multiaddress", machine.apiAddress(gatewayPort));
                json.withObject("/ipfs_connector/embedded")
                        .put("connect_swarms_delay", "5s")
                        .putArray("listen_multiaddresses")
                        .add(machine.peerAddress(peer.ipfsPort()));
            });
            members.add(new Member(machine, peer.apiPort(), gatewayPort));
            Files.write(peer.folder().resolve("peerstore"), addresses);
            addresses.add(machine.peerAddress(peer.clusterPort()) + "/p2p/" + peer.id());
            peers.add(peer);
        }
        for (int i = 0; i < peers.size(); i++) {
            start(peers.get(i), members.get(i));
        }
        awaitConnections();
    }

    /** Starts one Pinion peer beside a Kubo daemon. */
    void startPinionBesideKubo(Path kuboProgram) throws IOException {
        int gatewayPort = TestPeer.freePort();
        KuboNode kubo = startKubo(kuboProgram, Machine.LOOPBACK, TestPeer.freePort(), gatewayPort);
        TestPeer peer = pinionPeer(Machine.LOOPBACK);
        peer.changeConfiguration(json -> {
            Others.useKubo(json, kubo);
            json.withObject("/api").remove("gateway");
        });
        members.add(new Member(Machine.LOOPBACK, peer.apiPort(), gatewayPort));
        start(peer, members.get(0));
        awaitConnections();
    }

    /** Starts a peer of the reference and a Kubo daemon on each machine. */
    void startReference(Others others, List<Machine> machines) throws IOException {
        ctl = others.reference().resolveSibling("ipfs-cluster-ctl").toString();
        List<String> nodes = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (Machine machine : machines) {
            int swarmPort = TestPeer.freePort();
            int gatewayPort = TestPeer.freePort();
            KuboNode kubo = startKubo(others.kubo(), machine, swarmPort, gatewayPort);
            nodes.forEach(node -> kubo.ipfs("swarm", "connect", node));
            nodes.add(machine.peerAddress(swarmPort) + "/p2p/" + kubo.peerId());
            int clusterPort = TestPeer.freePort();
            ReferencePeer peer =
                    new ReferencePeer(machine.install(others.reference(), home()), home().resolve("peer"), kubo);
            peer.configure(json -> {
                listen(json, machine, clusterPort, peer.apiPort());
                json.withObject("/consensus/crdt").remove("rebroadcast_interval");
            });
            stops.push(peer::stop);
            peer.startWithoutWaiting(addresses.toArray(String[]::new));
            pids.add(peer::pid);
            clusterPeers.add(Peer.of(peer));
            logs.add(peer::log);
            awaitLine("IPFS Cluster is READY", peer::log);
            addresses.add(machine.peerAddress(clusterPort) + "/p2p/" + peer.id());
            members.add(new Member(machine, peer.apiPort(), gatewayPort));
        }
        awaitConnections();
    }

    /** The folder of the next member. */
    private Path home() {
        return folder.resolve("member" + members.size());
    }

    private TestPeer pinionPeer(Machine machine) throws IOException {
        machine.install(distribution.resolve("bin/ipfs-cluster-service"), home());
        TestPeer peer = new TestPeer("peer" + members.size(), home().resolve("peer")).of(distribution);
        return peer.initUnhurried(TestCluster.SECRET, json -> listen(json, machine, peer.clusterPort(), peer.apiPort()))
                .of(home());
    }

    private static void listen(ObjectNode json, Machine machine, int clusterPort, int apiPort) {
        json.withObject("/cluster").putArray("listen_multiaddress").add(machine.peerAddress(clusterPort));
        json.withObject("/api/restapi").put("http_listen_multiaddress", machine.apiAddress(apiPort));
    }

    private void start(TestPeer peer, Member member) {
        peer.startWithoutWaiting();
        pids.add(peer::pid);
        clusterPeers.add(Peer.of(peer));
        stops.push(peer::close);
        logs.add(peer::log);
        Await.until(peer.name() + " is ready", LIMIT, () -> member.get("/id").isEmpty() ? "no id" : "", peer::log);
    }

    private KuboNode startKubo(Path program, Machine machine, int swarmPort, int gatewayPort) throws IOException {
        KuboNode kubo = new KuboNode(
                machine.install(program, home()),
                home().resolve("kubo"),
                config -> config.withObject("/Addresses")
                        .put("Gateway", machine.apiAddress(gatewayPort))
                        .putArray("Swarm")
                        .add(machine.peerAddress(swarmPort)));
        stops.push(kubo::close);
        pids.add(kubo::pid);
        logs.add(kubo::log);
        awaitLine("Daemon is ready", kubo::log);
        return kubo;
    }

    private static void awaitLine(String line, Supplier<String> log) {
        Await.until(line, LIMIT, () -> log.get().contains(line) ? "" : "no such line", log);
    }

    /** Waits until the first peer can allocate to all peers, and all IPFS nodes are connected to each other. */
    private void awaitConnections() {
        Member first = members.get(0);
        Await.until(
                "all peers and nodes are connected",
                LIMIT,
                () -> {
                    for (String metric : List.of("ping", "freespace")) {
                        JsonNode values = JSON.readTree(first.get("/monitor/metrics/" + metric));
                        if (values.size() < members.size()) {
                            return values.toString();
                        }
                    }
                    JsonNode links = JSON.readTree(first.get("/health/graph")).path("ipfs_links");
                    int count = links.valueStream().mapToInt(JsonNode::size).sum();
                    return count >= members.size() * (members.size() - 1) ? "" : links.toString();
                },
                this::logs);
        awaitQuiet();
        System.err.println("process ids: " + pids.stream().map(Supplier::get).toList());
    }

    /** Waits for what goes on after a response, such as starting components and compiling. */
    void awaitQuiet() {
        Await.until(
                "the daemons are idle",
                LIMIT,
                () -> {
                    double before = daemonCpuSeconds().stream()
                            .mapToDouble(Double::doubleValue)
                            .sum();
                    Thread.sleep(QUIET.toMillis());
                    double used = daemonCpuSeconds().stream()
                                    .mapToDouble(Double::doubleValue)
                                    .sum()
                            - before;
                    return used < QUIET_CPU_SECONDS ? "" : "busy for " + used + " s";
                },
                this::logs);
    }

    /** The peer that receives the adds. On loopback it can be stopped and started again. */
    Peer firstPeer() {
        return clusterPeers.get(0);
    }

    /** Adds a file or folder, and waits until all peers have pinned it. */
    Added addUntilPinned(Path path) throws IOException {
        Bench.sync(folder);
        List<Double> daemons = daemonCpuSeconds();
        double cpu = cpuSeconds();
        long start = System.nanoTime();
        String cid = add(path, ContentOptions.ADD_OPTIONS);
        double returned = (System.nanoTime() - start) / 1e9;
        double cpuOfAdd = cpuSeconds() - cpu;
        awaitPinned(cid);
        Added added = new Added(cid, (System.nanoTime() - start) / 1e9, cpuSeconds() - cpu, returned, cpuOfAdd);
        System.err.printf(
                Locale.ROOT,
                "add returned after %.2f s, pinned after %.2f s; CPU seconds of the daemons:",
                returned,
                added.seconds());
        List<Double> after = daemonCpuSeconds();
        for (int i = 0; i < after.size(); i++) {
            System.err.printf(Locale.ROOT, " %.2f", after.get(i) - daemons.get(i));
        }
        System.err.println();
        return added;
    }

    /** Runs {@code ipfs-cluster-ctl add} at the first peer and returns the CID. */
    String add(Path path, List<String> options) {
        Member first = members.get(0);
        List<String> command =
                new ArrayList<>(List.of(ctl, "--host", first.machine().apiAddress(first.apiPort()), "add", "-Q", "-r"));
        command.addAll(options);
        command.add(path.toString());
        return ForeignProcess.run(folder, Map.of("NO_PROXY", "*"), command).strip();
    }

    /** Waits until the first peer reports that every peer has pinned the CID. */
    void awaitPinned(String cid) {
        Await.until(
                cid + " is pinned everywhere",
                LIMIT,
                () -> {
                    JsonNode peers =
                            JSON.readTree(members.get(0).get("/pins/" + cid)).path("peer_map");
                    long pinned = peers.valueStream()
                            .filter(peer -> peer.path("status").asText().equals("pinned"))
                            .count();
                    return pinned == members.size() ? "" : peers.toString();
                },
                this::logs);
    }

    /** The URL of a CID at each gateway; the adding peer's is the first. */
    List<String> gatewayUrls(String cid) {
        return members.stream()
                .map(member -> member.machine().url(member.gatewayPort()) + "/ipfs/" + cid)
                .toList();
    }

    /** The CPU seconds so far of the peers, their nodes and all clients. */
    double cpuSeconds() throws IOException {
        return pids.stream()
                        .map(Supplier::get)
                        .mapToDouble(ProcessUse::cpuSeconds)
                        .sum()
                + ProcessUse.clientCpuSeconds();
    }

    /** The CPU seconds so far of each daemon, in the order of their start. */
    List<Double> daemonCpuSeconds() {
        return pids.stream().map(Supplier::get).map(ProcessUse::cpuSeconds).toList();
    }

    /** What all daemons have used so far. */
    Cost daemonCost() throws IOException {
        Cost all = Cost.NONE;
        for (Supplier<Long> pid : pids) {
            all = all.plus(Cost.ofProcess(pid.get()));
        }
        return all;
    }

    String logs() {
        return logs.stream().map(Supplier::get).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
