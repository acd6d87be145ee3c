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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Large files that two Kubo daemons have, fetched over bitswap: by another Kubo daemon, and by the embedded node. The system properties
 * {@code fetch.files} and {@code fetch.megabytes} shorten the run.
 */
final class FetchBench {
    private static final int FILES = Integer.getInteger("fetch.files", 3);
    private static final int MEGABYTES = Integer.getInteger("fetch.megabytes", 1024);
    private static final int WARM_UP = Math.min(128, MEGABYTES / 4);

    /** How the nodes are connected. */
    enum Transport {
        /** What they take when both are there. */
        QUIC("/ip4/127.0.0.1/udp/%d/quic-v1"),
        /** With TLS and yamux. */
        TCP("/ip4/127.0.0.1/tcp/%d"),
        /** TCP with nodes that know no TLS. */
        NOISE("/ip4/127.0.0.1/tcp/%d");

        private final String address;

        Transport(String address) {
            this.address = address;
        }

        private String address() {
            return address.formatted(TestPeer.freePort());
        }
    }

    private final Path folder;
    private final Table table;
    private final Transport transport;

    FetchBench(Path folder, Table table, Transport transport) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
        this.transport = transport;
    }

    /** A daemon that listens and dials with the chosen transport only. */
    private KuboNode kubo(Path binary, String name) throws IOException {
        return new KuboNode(binary, folder.resolve(name), config -> {
            config.withObject("/Addresses").putArray("Swarm").add(transport.address());
            config.withObject("/Swarm/Transports/Network")
                    .put("TCP", transport != Transport.QUIC)
                    .put("QUIC", transport == Transport.QUIC);
            if (transport == Transport.NOISE) {
                config.withObject("/Swarm/Transports/Security").put("TLS", false);
            }
        });
    }

    void run() throws Exception {
        Optional<Path> binary = Others.findKubo("fetching from Kubo over " + transport);
        if (binary.isEmpty()) {
            return;
        }
        int rpc = TestPeer.freePort();
        try (KuboNode first = kubo(binary.get(), "first").awaitReady();
                KuboNode second = kubo(binary.get(), "second").awaitReady();
                KuboNode other = kubo(binary.get(), "other").awaitReady();
                TestPeer peer = new TestPeer("fetch", folder.resolve("ours")).initUnhurried("", json -> {
                    json.withObject("/api/kuborpc")
                            .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc)
                            .put("cluster_pins", false);
                    json.withArray("/ipfs_connector/embedded/listen_multiaddresses")
                            .add(Transport.QUIC.address());
                })) {
            peer.start();
            List<KuboNode> sources = List.of(first, second);
            String warm = "";
            String[] cids = new String[FILES];
            for (KuboNode source : sources) {
                warm = add(source.apiPort(), WARM_UP, 1);
                for (int i = 0; i < FILES; i++) {
                    cids[i] = add(source.apiPort(), MEGABYTES, 2 + i);
                }
                connect(other.apiPort(), source);
                connect(rpc, source);
            }
            pin(other.apiPort(), warm);
            pin(rpc, warm);
            double before = ProcessUse.cpuSeconds(peer.pid());
            double theirSeconds = 0;
            double ourSeconds = 0;
            double theirSync = 0;
            double ourSync = 0;
            Bench.sync(folder);
            for (String cid : cids) {
                // in turns: what else the machine does hits both
                theirSeconds += pin(other.apiPort(), cid);
                theirSync += Bench.seconds(() -> Bench.sync(folder));
                ourSeconds += pin(rpc, cid);
                ourSync += Bench.seconds(() -> Bench.sync(folder));
            }
            double megabytes = (double) FILES * MEGABYTES;
            String what = "pin of " + MEGABYTES + " MB from two Kubos over " + transport;
            table.row(what + ", by another Kubo", "MB/s", megabytes / theirSeconds);
            // Kubo answers before its blocks are on disk
            table.row("    until it is on disk", "MB/s", megabytes / (theirSeconds + theirSync));
            table.row(what + ", by the embedded node", "MB/s", megabytes / ourSeconds);
            table.row("    until it is on disk", "MB/s", megabytes / (ourSeconds + ourSync));
            table.row(
                    "    the daemon's processor time for it",
                    "s",
                    (ProcessUse.cpuSeconds(peer.pid()) - before) / FILES);
            table.row("    memory at most (VmHWM)", "MB", ProcessUse.megabytes(peer.pid(), "VmHWM"));
            peer.stop();
        }
    }

    private static void connect(int apiPort, KuboNode source) throws IOException, InterruptedException {
        String id = Rest.send("POST", source.apiPort(), "/api/v0/id").body();
        String address = id.replaceFirst("(?s).*\"(/ip4/127[^\"]*/p2p/[^\"]*)\".*", "$1");
        require(Rest.send("POST", apiPort, "/api/v0/swarm/connect?arg=" + address));
    }

    /** Seconds until the node has everything. */
    private static double pin(int apiPort, String cid) throws IOException, InterruptedException {
        long start = System.nanoTime();
        require(Rest.send("POST", apiPort, "/api/v0/pin/add?arg=" + cid));
        return (System.nanoTime() - start) / 1e9;
    }

    /** Fails with what the node says, if it does not do what it is asked. */
    static void require(Rest.Answer answer) throws IOException {
        if (answer.status() != 200) {
            throw new IOException("status " + answer.status() + ": " + answer.body());
        }
    }

    /** Adds random bytes as one file of many small blocks, and gives its CID. */
    private static String add(int apiPort, int megabytes, int seed) throws IOException {
        Random random = new Random(seed);
        return Upload.add(apiPort, "cid-version=1", megabytes, (piece, number) -> random.nextBytes(piece));
    }
}
