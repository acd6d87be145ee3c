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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Publishes a site on three peers, then changes one file at a time: how long after the upload the change is served by every
 * gateway, and how many bytes the peers exchange for it. {@code -Dpublish.files} sets the size of the site.
 */
final class PublishBench {
    private static final int FILES = Integer.getInteger("publish.files", 5000);
    private static final int FILE_BYTES = 8 << 10;
    private static final int FILES_PER_FOLDER = 100;
    private static final int PEERS = 3;
    private static final int ROUNDS = 5;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder;
    private final Table table;
    private final Path site;
    private final Random random = new Random(1);
    private final List<TestPeer> peers = new ArrayList<>();
    private final List<Integer> gatewayPorts = new ArrayList<>();
    private final List<Integer> rpcPorts = new ArrayList<>();

    PublishBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
        site = folder.resolve("site");
    }

    void run() throws Exception {
        for (int i = 0; i < FILES; i++) {
            write(i);
        }
        IntStream.range(0, PEERS).mapToObj(this::peer).forEach(peers::add);
        try (TestCluster cluster = TestCluster.of(peers).start()) {
            TestPeer first = cluster.peer(0);
            peers.forEach(Bench::awaitQuiet);
            long before = receivedBytes();
            table.row(
                    "first publish of " + FILES + " files on " + PEERS + " peers",
                    "s",
                    Bench.seconds(() -> publish(first)));
            table.row("    sent between the peers", "kB", (receivedBytes() - before) / 1e3);
            String name = first.ctlJson("names", "show", "site").path("path").asText();
            changes(first, name);
        }
    }

    private TestPeer peer(int index) {
        gatewayPorts.add(TestPeer.freePort());
        rpcPorts.add(TestPeer.freePort());
        return new TestPeer("peer" + index, folder.resolve("peer" + index)).initUnhurried(TestCluster.SECRET, json -> {
            json.withObject("/api/gateway")
                    .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPorts.get(index));
            json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpcPorts.get(index));
            json.withObject("/names/publisher").put("secret", TestCluster.SECRET);
        });
    }

    private void changes(TestPeer first, String name) throws Exception {
        List<Double> command = new ArrayList<>();
        List<Double> live = new ArrayList<>();
        List<Double> kilobytes = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            int changed = random.nextInt(FILES);
            String content = write(changed);
            long before = receivedBytes();
            CompletableFuture<Double> publishing = Bench.inThread(() -> publish(first));
            for (int port : gatewayPorts) {
                Await.until(
                        "the change is live",
                        LIMIT,
                        () -> Rest.send("GET", port, name + "/" + path(changed))
                                        .body()
                                        .equals(content)
                                ? ""
                                : "it is not",
                        first::log);
            }
            Instant served = Instant.now();
            command.add(publishing.get());
            live.add(Duration.between(uploadEnd(first), served).toMillis() / 1e3);
            kilobytes.add((receivedBytes() - before) / 1e3);
        }
        table.row("publish with one changed file, with the start of ipfs-cluster-ctl", "s", Bench.median(command));
        table.row("    from the upload's end until all gateways serve it", "s", Bench.median(live));
        table.row("    the same in the slowest of " + ROUNDS + " rounds", "s", Collections.max(live));
        table.row("    sent between the peers", "kB", Bench.median(kilobytes));
    }

    /** The access log has a line for each request when it ends. */
    private static Instant uploadEnd(TestPeer peer) {
        String line = peer.log()
                .lines()
                .filter(logged -> logged.contains("POST /names/site/content"))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        return Instant.parse(line.substring(0, line.indexOf('\t')));
    }

    private void publish(TestPeer peer) {
        peer.ctl("publish", site.toString(), "--name", "site").expectSuccess();
    }

    private static String path(int file) {
        return file / FILES_PER_FOLDER + "/" + file + ".txt";
    }

    private String write(int file) throws IOException {
        byte[] bytes = new byte[FILE_BYTES / 2];
        random.nextBytes(bytes);
        String content = HexFormat.of().formatHex(bytes);
        Files.createDirectories(site.resolve(String.valueOf(file / FILES_PER_FOLDER)));
        Files.writeString(site.resolve(path(file)), content);
        return content;
    }

    /** Counts both pushes and bitswap, and the cluster's own connections, which carry the blocks of small adds. */
    private long receivedBytes() throws IOException, InterruptedException {
        long total = 0;
        for (int port : rpcPorts) {
            total += JSON.readTree(Rest.send("POST", port, "/api/v0/stats/bw").body())
                    .path("TotalIn")
                    .asLong();
        }
        for (TestPeer peer : peers) {
            total += JSON.readTree(peer.get("/health/bandwidth").body())
                    .valueStream()
                    .mapToLong(protocol -> protocol.path("total_in").asLong())
                    .sum();
        }
        return total;
    }
}
