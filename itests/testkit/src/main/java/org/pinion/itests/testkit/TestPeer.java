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
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.privacy.PrivacyMarks;

/** One cluster peer: a folder of its own and, while it runs, one daemon process. Not for several threads. */
public final class TestPeer implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);
    private static final Duration RELOAD = Duration.ofSeconds(60);
    private static final Duration STOP = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The commands of {@code ipfs-cluster-service} that neither run a peer nor open its datastore. */
    private static final Set<String> IN_PROCESS_COMMANDS = Set.of("init", "shell", "config");

    private final String name;
    private final Path folder;
    private final Map<String, String> environment = new TreeMap<>();
    private boolean hurried;
    private int apiPort;
    private int clusterPort;
    private int ipfsPort;
    private Path distribution = Program.distribution();
    private @Nullable Process daemon;

    /** A peer that keeps everything in {@code folder}, which need not exist. */
    public TestPeer(String name, Path folder) {
        this.name = name;
        this.folder = folder;
        environment.put("IPFS_CLUSTER_PATH", folder.toString());
        environment.put("CLUSTER_PEERNAME", name);
        // nobody outside of this machine is asked
        environment.put("CLUSTER_EMBEDDED_ROUTING", "none");
        environment.put("CLUSTER_PORTMAPPING", "false");
    }

    /** Makes the files with an embedded IPFS node, free loopback ports, short intervals, and what {@code change} does. */
    public TestPeer init(String secret, Consumer<ObjectNode> change) {
        return create(secret).configure(change);
    }

    /** Gives the files that {@code init --ipfs embedded} wrote free loopback ports, short intervals, and the change. */
    public TestPeer configure(Consumer<ObjectNode> change) {
        hurried = true;
        return useFreePorts(json -> {
            hurry(json, "1s");
            change.accept(json);
        });
    }

    /** The same with the intervals that users have, for measurements. */
    public TestPeer initUnhurried(String secret, Consumer<ObjectNode> change) {
        return create(secret).useFreePorts(change);
    }

    /** Moves every listener that {@code init} wrote to a free loopback port, and keeps all other settings. */
    public TestPeer keepShippedSettings() {
        hurried = true;
        ObjectNode apis = configuration().withObject("/api");
        apis.remove("restapi");
        return useFreePorts(json -> {
            json.withObject("/api").setAll(apis);
            serveAllApis(json);
        });
    }

    private TestPeer create(String secret) {
        environment.put("CLUSTER_SECRET", secret);
        try {
            InitialFiles.write(this, distribution, environment);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        environment.remove("CLUSTER_SECRET");
        return this;
    }

    private TestPeer useFreePorts(Consumer<ObjectNode> change) {
        apiPort = freePort();
        clusterPort = freePort();
        ipfsPort = freePort();
        changeConfiguration(json -> {
            ObjectNode cluster = (ObjectNode) json.get("cluster");
            cluster.putArray("listen_multiaddress").add("/ip4/127.0.0.1/tcp/" + clusterPort);
            cluster.put("mdns_interval", "0s");
            ObjectNode api = (ObjectNode) json.get("api");
            ((ObjectNode) api.get("restapi")).put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + apiPort);
            api.remove(List.of("ipfsproxy", "pinsvcapi", "kuborpc", "gateway"));
            ObjectNode node = (ObjectNode) json.at("/ipfs_connector/embedded");
            node.putArray("listen_multiaddresses").add("/ip4/127.0.0.1/tcp/" + ipfsPort);
            if (node.path("storage_max").asText().equals("auto")) {
                // The free space of a shared disk would make allocations depend on other tests.
                node.put("storage_max", "10GB");
            }
            change.accept(json);
        });
        return this;
    }

    /** Changes the configuration of a peer of any kind: short intervals, and nobody looks for peers on the network. */
    public static void hurry(ObjectNode json, String pingInterval) {
        ObjectNode cluster = (ObjectNode) json.get("cluster");
        cluster.put("monitor_ping_interval", pingInterval);
        cluster.put("mdns_interval", "0s");
        cluster.put("pin_recover_interval", "5s");
        if (json.at("/consensus/crdt") instanceof ObjectNode crdt) {
            crdt.put("rebroadcast_interval", "2s");
        }
        if (json.at("/maintenance/trash") instanceof ObjectNode trash) {
            trash.put("retention", "0s"); // unpins reach the IPFS node at once
        }
        ((ObjectNode) json.at("/monitor/pubsubmon")).put("check_interval", "1s");
        json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "4s"));
    }

    /** Changes a configuration so that it also has the pinning service, the IPFS proxy, the Kubo RPC API and the gateway. */
    public static void serveAllApis(ObjectNode json) {
        String node = TeamPeer.address(freePort());
        json.withObject("/api/kuborpc").put("listen_multiaddress", node);
        json.withObject("/api/ipfsproxy")
                .put("listen_multiaddress", TeamPeer.address(freePort()))
                .put("node_multiaddress", node);
        json.withObject("/api/pinsvcapi").put("http_listen_multiaddress", TeamPeer.address(freePort()));
        ObjectNode gateway =
                json.withObject("/api/gateway").put("http_listen_multiaddress", TeamPeer.address(freePort()));
        // Unless the section is that of init, it also serves what a test has stored without a pin, as Kubo's gateway
        // does.
        gateway.put("scope", gateway.path("scope").asText("all"));
    }

    /** Changes a configuration from CRDT to Raft. */
    public static void useRaft(ObjectNode json) {
        json.putObject("consensus").putObject("raft");
        json.remove("datastore");
        json.withObject("/cluster").put("peer_watch_interval", "1s");
    }

    /** Edits service.json. */
    public void changeConfiguration(Consumer<ObjectNode> change) {
        ObjectNode json = configuration();
        change.accept(json);
        try {
            JSON.writerWithDefaultPrettyPrinter().writeValue(serviceJson(), json);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Edits the service.json of the running peer, and waits until the peer has applied it. Changes by the shell are discarded. */
    public void reconfigure(Consumer<ObjectNode> change) {
        changeConfiguration(change);
        reload();
        awaitReady();
    }

    /** Makes the running peer read its service.json again, without waiting until it is ready. Changes by the shell are discarded. */
    public void reload() {
        // The shell starts last, and shells that were just closed may still count as open.
        Await.until(
                name + " reloads its configuration",
                RELOAD,
                () -> {
                    Program.Result result = service("shell", "-c", "cluster:config-reload --discard");
                    return result.exitCode() == 0 ? "" : result.toString();
                },
                this::log);
    }

    /** A copy of service.json. */
    public ObjectNode configuration() {
        try {
            return (ObjectNode) JSON.readTree(serviceJson());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private File serviceJson() {
        return folder.resolve("service.json").toFile();
    }

    /** Writes the other peers' addresses to the peerstore file. */
    public void knows(List<TestPeer> others) {
        try {
            List<String> lines = new ArrayList<>();
            for (TestPeer other : others) {
                if (other != this) {
                    lines.add(other.clusterAddress());
                }
            }
            Files.write(folder.resolve("peerstore"), lines);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Sets an environment variable for the commands and daemons that are started from now on. */
    public TestPeer with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /** Sets the unpacked distribution, of this or another version, whose programs are used from now on. */
    public TestPeer of(Path otherDistribution) {
        distribution = otherDistribution;
        return this;
    }

    /** Starts the daemon and waits until the peer is ready, with all its APIs, routes and commands. */
    public TestPeer start(String... arguments) {
        return startWithoutWaiting(arguments).awaitReady();
    }

    /** Waits until the started peer is ready, with all its APIs, routes and commands. */
    public TestPeer awaitReady() {
        Await.until(
                name + " is ready",
                START,
                () -> {
                    Process current = daemon;
                    if (current == null || !current.isAlive()) {
                        throw new AssertionError(
                                name + " ended with " + (current == null ? "?" : current.exitValue()) + "\n" + log());
                    }
                    Rest.Answer answer = get("/health/ready");
                    return answer.status() == 200 ? "" : answer.body();
                },
                this::log);
        return this;
    }

    /** Starts the daemon. */
    public TestPeer startWithoutWaiting(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(program());
        command.add("daemon");
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()));
        builder.environment().putAll(environment);
        if (hurried) {
            // In the documented size of a container, unbounded memory fails a test on any machine.
            builder.environment().putIfAbsent("PINION_MEMORY", "768MiB");

            // A test's peer lives for seconds, too short for the optimizing compiler to earn back its CPU time.
            builder.environment()
                    .merge("PINION_JAVA_OPTS", "-XX:TieredStopAtLevel=1", (given, quick) -> quick + " " + given);
        }
        try {
            Files.writeString(logFile(), "--- start\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            daemon = Children.register(builder.start());
            PeerStarts.record();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return this;
    }

    /** Asks the daemon to stop, waits for its end, and gives its exit code. */
    public int stop() {
        return end(false);
    }

    /** Ends the daemon at once, as a power cut would. */
    public void kill() {
        end(true);
    }

    private int end(boolean forcibly) {
        Process current = daemon;
        if (current == null) {
            throw new AssertionError(name + " does not run");
        }
        daemon = null;
        try {
            if (forcibly) {
                current.destroyForcibly();
            } else {
                current.destroy();
            }
            if (!current.waitFor(STOP.toSeconds(), TimeUnit.SECONDS)) {
                current.destroyForcibly().waitFor();
                throw new AssertionError(name + " did not stop within " + STOP.toSeconds() + " s\n" + log());
            }
            return current.exitValue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** Waits for the daemon to end by itself and gives its exit code. */
    public int awaitEnd() {
        Process current = daemon;
        if (current == null) {
            throw new AssertionError(name + " does not run");
        }
        try {
            if (!current.waitFor(START.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(name + " still runs after " + START.toSeconds() + " s\n" + log());
            }
            daemon = null;
            return current.exitValue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** Whether the daemon has been started and has not ended. */
    public boolean isRunning() {
        Process current = daemon;
        return current != null && current.isAlive();
    }

    /** The daemon's process id. */
    public long pid() {
        Process current = daemon;
        if (current == null) {
            throw new AssertionError(name + " does not run");
        }
        return current.pid();
    }

    private String program() {
        return distribution.resolve("bin/ipfs-cluster-service").toString();
    }

    /**
     * Runs {@code ipfs-cluster-service} on this peer's folder. {@code init}, {@code shell} and {@code config} run in the test's
     * process, under the conditions of {@link #ctl}.
     */
    public Program.Result service(String... arguments) {
        boolean inProcess = arguments.length > 0
                && IN_PROCESS_COMMANDS.contains(arguments[0])
                && distribution.equals(Program.distribution())
                && !needsOwnProcess();
        return inProcess ? InProcessPrograms.service(environment, arguments) : launchService(arguments);
    }

    /** Whether the environment has a variable that only a new process obeys, such as {@code TZ} or {@code LD_PRELOAD}. */
    private boolean needsOwnProcess() {
        return !environment.keySet().stream().allMatch(variable -> variable.matches("(IPFS_)?CLUSTER_.*"));
    }

    /** Runs {@code ipfs-cluster-service} on this peer's folder, through its launcher script. */
    public Program.Result launchService(String... arguments) {
        List<String> command = new ArrayList<>(List.of(program()));
        command.addAll(List.of(arguments));
        return Program.run(environment, Path.of("").toAbsolutePath(), InputStream.nullInputStream(), command);
    }

    /** Runs a script in this peer's folder, with the programs on the {@code PATH} and directed at this peer. */
    public Program.Result bash(String script) {
        try {
            Files.createDirectories(folder);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        String setup = """
                set -o pipefail
                PATH='%s':$PATH
                ipfs-cluster-ctl() { command ipfs-cluster-ctl --host /ip4/127.0.0.1/tcp/%d "$@"; }
                """.formatted(distribution.resolve("bin"), apiPort);
        return Program.script(Duration.ofMinutes(2), environment, folder, setup + script);
    }

    /**
     * Runs {@code ipfs-cluster-ctl} against this peer. It runs in the test's process, so files need absolute paths, unless
     * {@link #with} has set another variable than Pinion's own {@code CLUSTER_*}.
     */
    public Program.Result ctl(String... arguments) {
        if (needsOwnProcess() || !distribution.equals(Program.distribution())) {
            return launchCtl(arguments);
        }
        return ctlWithin(Program.LIMIT, arguments);
    }

    /** Runs {@code ipfs-cluster-ctl} in this JVM, and fails if it takes longer than the limit. */
    public Program.Result ctlWithin(Duration limit, String... arguments) {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.put(
                "PINION_CONTEXTS",
                folder.toAbsolutePath().resolve("contexts.json").toString());
        return InProcessPrograms.ctl(limit, variables, withHost(arguments));
    }

    /** Runs {@code ipfs-cluster-ctl} against this peer, through its launcher script and in the peer's folder. */
    public Program.Result launchCtl(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of(distribution.resolve("bin/ipfs-cluster-ctl").toString()));
        command.addAll(List.of(withHost(arguments)));
        return Program.run(environment, folder, InputStream.nullInputStream(), command);
    }

    /** Runs {@code ipfs-cluster-ctl} against this peer with text on its standard input. */
    public Program.Result ctlWithInput(String input, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Program.named("ipfs-cluster-ctl"));
        command.addAll(List.of(withHost(arguments)));
        return Program.run(
                environment, folder, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), command);
    }

    /** The JSON object that a ctl command prints; the only one or the first. */
    public JsonNode ctlJson(String... arguments) {
        return ctlJsonObjects(arguments).get(0);
    }

    /** The JSON objects that a ctl command prints one after the other. */
    public List<JsonNode> ctlJsonObjects(String... arguments) {
        List<String> all = new ArrayList<>(List.of("--enc=json"));
        all.addAll(List.of(arguments));
        String out = ctl(all.toArray(String[]::new)).expectSuccess();
        try {
            return JSON.readerFor(JsonNode.class).<JsonNode>readValues(out).readAll();
        } catch (IOException failed) {
            throw new AssertionError("no JSON: " + out, failed);
        }
    }

    private String[] withHost(String... arguments) {
        List<String> all = new ArrayList<>(List.of("--host", "/ip4/127.0.0.1/tcp/" + apiPort));
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    /** Runs {@code ipfs-cluster-ctl} against this peer without any credential, as on another machine. */
    public Program.Result ctlAnonymously(String... arguments) {
        List<String> all = new ArrayList<>(List.of("--token", ""));
        all.addAll(List.of(arguments));
        return ctl(all.toArray(String[]::new));
    }

    /** Sends a request without a body and without any credential to the REST API. */
    public Rest.Answer anonymous(String method, String path) throws IOException, InterruptedException {
        return Rest.send(method, apiPort, path);
    }

    /** Sends a GET to the REST API, with the {@link #token}. */
    public Rest.Answer get(String path) throws IOException, InterruptedException {
        return send("GET", path);
    }

    /** Sends a POST without a body to the REST API, with the token of {@link #get}. */
    public Rest.Answer post(String path) throws IOException, InterruptedException {
        return send("POST", path);
    }

    /** Sends a DELETE to the REST API, with the token of {@link #get}. */
    public Rest.Answer delete(String path) throws IOException, InterruptedException {
        return send("DELETE", path);
    }

    private Rest.Answer send(String method, String path) throws IOException, InterruptedException {
        return Rest.send(method, apiPort, path, token());
    }

    /**
     * The token that {@link #with} has set as {@code CLUSTER_TOKEN}. Without one, it is the {@link #operatorToken} of a peer that is
     * private or has a swarm key, and else the empty string.
     */
    public String token() {
        String given = environment.getOrDefault("CLUSTER_TOKEN", "");
        try {
            return given.isEmpty()
                            && !PrivacyMarks.read(folder.resolve("pinion"))
                                    .required()
                                    .isPublic()
                            && Files.exists(folder.resolve("operator.token"))
                    ? operatorToken()
                    : given;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The token that the peer has written into its folder at its first start. All APIs of this peer accept it. */
    public String operatorToken() {
        try {
            return Files.readString(folder.resolve("operator.token")).strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** This peer's id. */
    public String id() {
        try {
            return JSON.readTree(folder.resolve("identity.json").toFile())
                    .get("id")
                    .asText();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Where other peers dial it. */
    public String clusterAddress() {
        return "/ip4/127.0.0.1/tcp/" + clusterPort + "/p2p/" + id();
    }

    /** The name it was given. */
    public String name() {
        return name;
    }

    /** Its folder. */
    public Path folder() {
        return folder;
    }

    /** The REST API's port. */
    public int apiPort() {
        return apiPort;
    }

    /** The TCP port of a section of {@code api} in service.json, such as {@code gateway} or {@code kuborpc}. */
    public int port(String api) {
        JsonNode section = configuration().path("api").path(api);
        String address = section.path("http_listen_multiaddress")
                .asText(section.path("listen_multiaddress").asText());
        if (!address.matches(".*/tcp/\\d+")) {
            throw new AssertionError(name + " has no TCP address in api." + api + ": " + section);
        }
        return Integer.parseInt(address.substring(address.lastIndexOf('/') + 1));
    }

    /** The cluster host's port. */
    public int clusterPort() {
        return clusterPort;
    }

    /** The embedded IPFS node's port. */
    public int ipfsPort() {
        return ipfsPort;
    }

    /** What the daemon printed so far. */
    public String log() {
        try {
            return "=== " + name + "\n" + (Files.exists(logFile()) ? Files.readString(logFile()) : "");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Path logFile() {
        return folder.resolve("daemon.log");
    }

    /**
     * A port that was free a moment ago, below those that systems give to outgoing connections. None comes twice in the
     * test processes that run: its first taker may not listen yet, or be between a stop and a start.
     */
    public static int freePort() {
        return FreePorts.reserve();
    }

    /** Ends the daemon if it runs. */
    @Override
    public void close() {
        if (daemon != null) {
            end(true);
        }
    }
}
