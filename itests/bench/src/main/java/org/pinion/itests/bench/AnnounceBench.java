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
import java.util.Optional;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The embedded node tells a DHT, served by Kubo, of a million blocks. */
final class AnnounceBench {
    private static final int BLOCKS = 1_000_000;
    /** In blocks of a kilobyte. */
    private static final int MEGABYTES = 1024;

    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final String ROUTING = "CLUSTER_EMBEDDED_ROUTING";

    private final Path folder;
    private final Table table;

    AnnounceBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        Optional<Path> binary = Others.findKubo("announcing to a DHT");
        if (binary.isEmpty()) {
            return;
        }
        int rpc = TestPeer.freePort();
        try (KuboNode server = new KuboNode(
                                binary.get(),
                                folder.resolve("server"),
                                config -> config.withObject("/Routing").put("Type", "dhtserver"))
                        .awaitReady();
                TestPeer peer = new TestPeer("announce", folder.resolve("ours"))) {
            String address = server.ipfs("swarm", "addrs", "local", "--id")
                    .lines()
                    .findFirst()
                    .orElseThrow();
            peer.initUnhurried("", json -> {
                json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
                json.withArray("/ipfs_connector/embedded/routing_bootstrap").add(address);
            });
            peer.with(ROUTING, "none").start();
            Path file = RandomFile.make(folder.resolve("random.bin"), MEGABYTES, 1);
            peer.ctl("add", "-Q", "--chunker", "size-1024", file.toString()).expectSuccess();
            peer.stop();

            peer.start();
            Bench.awaitQuiet(peer);
            double before = ProcessUse.megabytes(peer.pid(), "VmHWM");
            peer.stop();

            peer.with(ROUTING, "dhtclient").start();
            long start = System.nanoTime();
            Await.until(
                    "a million blocks are announced",
                    LIMIT,
                    () -> {
                        long announced = announced(rpc);
                        return announced >= BLOCKS ? "" : announced + " are";
                    },
                    peer::log);
            double seconds = (System.nanoTime() - start) / 1e9;
            table.row("announcing " + BLOCKS + " blocks to one peer of a DHT", "s", seconds);
            table.row(
                    "    memory at most, more than without (VmHWM)",
                    "MB",
                    ProcessUse.megabytes(peer.pid(), "VmHWM") - before);
            peer.stop();
        }
    }

    private static long announced(int rpc) throws IOException, InterruptedException {
        String stat = Rest.send("POST", rpc, "/api/v0/provide/stat").body();
        return new ObjectMapper().readTree(stat).findPath("TotalReprovides").asLong();
    }
}
