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
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Who has something that nobody has: Kubo and the embedded node, as clients, ask a DHT of 200 nodes, in turns. */
final class LookupBench {
    private static final int NODES = 200;
    private static final int LOOKUPS = 20;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;
    private final Table table;

    LookupBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    /** One that asks, and what it took on average. */
    private static final class Asker {
        private final PeerId id;
        private final int rpc;
        private double answers;
        private double seconds;

        Asker(PeerId id, int rpc) {
            this.id = id;
            this.rpc = rpc;
        }

        void lookUp(DhtNodes nodes, Cid nobodys) throws IOException, InterruptedException {
            long before = nodes.answersTo(id);
            long start = System.nanoTime();
            FetchBench.require(Rest.send("POST", rpc, "/api/v0/routing/findprovs?num-providers=1&arg=" + nobodys));
            seconds += (System.nanoTime() - start) / 1e9 / LOOKUPS;
            answers += (double) (nodes.answersTo(id) - before) / LOOKUPS;
        }
    }

    void run() throws Exception {
        Optional<Path> binary = Others.findKubo("lookups in a DHT");
        if (binary.isEmpty()) {
            return;
        }
        int rpc = TestPeer.freePort();
        try (DhtNodes nodes = new DhtNodes(NODES);
                KuboNode kubo = new KuboNode(binary.get(), folder.resolve("kubo"), config -> {
                            config.withObject("/Routing").put("Type", "dhtclient");
                            config.withArray("/Bootstrap").add(nodes.address());
                        })
                        .awaitReady();
                TestPeer peer = new TestPeer("lookup", folder.resolve("ours")).initUnhurried("", json -> {
                    json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
                    json.withArray("/ipfs_connector/embedded/routing_bootstrap").add(nodes.address());
                })) {
            peer.with("CLUSTER_EMBEDDED_ROUTING", "dhtclient").start();
            Asker theirs = new Asker(PeerId.parse(kubo.peerId()), kubo.apiPort());
            Asker ours = new Asker(id(rpc), rpc);
            awaitQuiet(nodes, theirs, peer);
            awaitQuiet(nodes, ours, peer);
            for (int i = 0; i < LOOKUPS; i++) {
                theirs.lookUp(nodes, nobodys(i));
                ours.lookUp(nodes, nobodys(LOOKUPS + i));
            }
            table.row("lookup in a DHT of " + NODES + " nodes: answers that Kubo needs", "", theirs.answers);
            table.row("    that the embedded node needs", "", ours.answers);
            table.row("    time of Kubo's", "s", theirs.seconds);
            table.row("    time of the embedded node's", "s", ours.seconds);
            peer.stop();
        }
    }

    private static PeerId id(int rpc) throws IOException, InterruptedException {
        String id = Rest.send("POST", rpc, "/api/v0/id").body();
        return PeerId.parse(new ObjectMapper().readTree(id).path("ID").asText());
    }

    /** It knows its way around, and asks for nothing of its own any more. */
    private static void awaitQuiet(DhtNodes nodes, Asker asker, TestPeer peer) {
        long[] last = {0, System.nanoTime()};
        Await.until(
                "a node that has looked around",
                LIMIT,
                () -> {
                    long now = nodes.answersTo(asker.id);
                    if (now != last[0]) {
                        last[0] = now;
                        last[1] = System.nanoTime();
                    }
                    boolean quiet = now > 0
                            && System.nanoTime() - last[1]
                                    > Duration.ofSeconds(3).toNanos();
                    return quiet ? "" : now + " answers so far";
                },
                peer::log);
    }

    private static Cid nobodys(int number) {
        byte[] seed = ByteBuffer.allocate(8).putInt(7).putInt(number).array();
        return Cid.v1(Cid.RAW, Multihash.sha256(seed));
    }
}
