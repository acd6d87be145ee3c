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
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A later copy between embedded nodes, directly and over the cluster's connection. {@code -Dtunnel.tls=true} sets {@code prefer_tls}. */
final class TunnelBench {
    private static final int MEGABYTES = 256;
    private static final int ROUNDS = 3;

    private final Path folder;
    private final Table table;
    private long seed;

    TunnelBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        TestPeer holder = peer("holder", false);
        TestPeer open = peer("open", true);
        TestPeer closed = peer("closed", false);
        Samples direct = new Samples("directly");
        Samples tunnel = new Samples("through a tunnel");
        try (TestCluster cluster = TestCluster.of(List.of(holder, open, closed))) {
            cluster.start().peers().forEach(Bench::awaitQuiet);
            copy(holder, open);
            copy(holder, closed);
            for (int i = 0; i < ROUNDS; i++) {
                direct.add("a later copy", copy(holder, open));
                tunnel.add("a later copy", copy(holder, closed));
            }
        }
        direct.print(table, "MB/s");
        tunnel.print(table, "MB/s");
        tunnel.printOver(table, direct);
    }

    /** A node that is not reachable announces a port on which nothing listens. */
    private TestPeer peer(String name, boolean reachable) {
        return new TestPeer(name, folder.resolve(name)).initUnhurried(TestCluster.SECRET, json -> {
            json.withObject("/cluster").put("prefer_tls", Boolean.getBoolean("tunnel.tls"));
            if (!reachable) {
                json.withObject("/ipfs_connector/embedded")
                        .put("announce_multiaddresses", "/ip4/127.0.0.1/tcp/" + TestPeer.freePort());
            }
        });
    }

    /** Returns the rate in MB/s. */
    private double copy(TestPeer from, TestPeer to) throws IOException {
        Path file = RandomFile.make(folder.resolve("content"), MEGABYTES, ++seed);
        String cid = from.ctl("add", "-Q", "--wait", "--local", "--rmin", "1", "--rmax", "1", file.toString())
                .expectSuccess()
                .strip();
        Files.delete(file);
        Bench.sync(folder);
        return MEGABYTES
                / Bench.seconds(() -> to.ctl(
                                "pin", "add", "--wait", "--rmin", "2", "--rmax", "2", "--allocations", to.id(), cid)
                        .expectSuccess());
    }
}
