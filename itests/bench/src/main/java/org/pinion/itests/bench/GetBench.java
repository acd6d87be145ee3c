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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * {@code ipfs-cluster-ctl get} of one large file, beside {@code curl} at the same peer's gateway; both write to the same disk.
 * {@code -Dget.megabytes} sets the size.
 */
final class GetBench {
    private static final int MEGABYTES = Integer.getInteger("get.megabytes", 1024);
    private static final int ROUNDS = 5;

    private final Path folder;
    private final Table table;
    private final Path original;
    private final Path copy;

    GetBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
        this.original = RandomFile.make(folder.resolve("original.bin"), MEGABYTES, 1);
        this.copy = folder.resolve("copy.bin");
    }

    void run() throws Exception {
        int gatewayPort = TestPeer.freePort();
        TestPeer holder = new TestPeer("holder", folder.resolve("holder"))
                .initUnhurried(
                        TestCluster.SECRET,
                        json -> json.withObject("/api/gateway")
                                .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + gatewayPort));
        TestPeer other = new TestPeer("other", folder.resolve("other")).initUnhurried(TestCluster.SECRET, json -> {});
        try (TestCluster cluster = TestCluster.of(List.of(holder, other))) {
            holder.start();
            String cid = holder.ctl("add", "-Q", "--rmin", "1", "--rmax", "1", original.toString())
                    .expectSuccess()
                    .strip();
            Bench.awaitQuiet(holder);
            compare(holder, cid, "http://127.0.0.1:" + gatewayPort + "/ipfs/" + cid);
            other.start();
            cluster.awaitAllPeersSeenBy(other);
            Bench.awaitQuiet(other);
            table.row("get at a peer without a copy", "MB/s", Bench.median(3, () -> rate(() -> get(other, cid))));
        }
    }

    private void compare(TestPeer peer, String cid, String url) throws Exception {
        Bench.Work curl =
                () -> ForeignProcess.run(folder, Map.of(), List.of("curl", "-sSf", "-o", copy.toString(), url));
        rate(curl);
        double before = ProcessUse.megabytes(peer.pid(), "VmHWM");
        rate(() -> get(peer, cid));
        List<Double> gateway = new ArrayList<>();
        List<Double> get = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            gateway.add(rate(curl));
            get.add(rate(() -> get(peer, cid)));
        }
        table.row(MEGABYTES + " MB from the gateway into a file, with curl", "MB/s", Bench.median(gateway));
        table.row("get of the same file, with the start of ipfs-cluster-ctl", "MB/s", Bench.median(get));
        table.row("    of the gateway's rate", "%", 100 * Bench.median(get) / Bench.median(gateway));
        table.row(
                "    growth of the peer's peak memory (VmHWM)",
                "MB",
                ProcessUse.megabytes(peer.pid(), "VmHWM") - before);
        table.row("    peak memory of ipfs-cluster-ctl (VmHWM)", "MB", clientPeakMegabytes(peer, cid));
    }

    private void get(TestPeer peer, String cid) {
        peer.ctl("get", "-o", copy.toString(), cid).expectSuccess();
    }

    /** Times a download, and checks its bytes afterwards. */
    private double rate(Bench.Work download) throws IOException {
        Bench.sync(folder);
        double seconds = Bench.seconds(download);
        if (Files.mismatch(original, copy) >= 0) {
            throw new IOException("the download differs from " + original);
        }
        Files.delete(copy);
        return MEGABYTES / seconds;
    }

    /** A run of its own, because sampling costs CPU time. */
    private double clientPeakMegabytes(TestPeer peer, String cid) throws IOException, InterruptedException {
        String host = "/ip4/127.0.0.1/tcp/" + peer.apiPort();
        Process ctl = new ProcessBuilder(
                        Program.named("ipfs-cluster-ctl"), "--host", host, "get", "-q", "-o", copy.toString(), cid)
                .inheritIO()
                .start();
        double peak = 0;
        while (!ctl.waitFor(20, TimeUnit.MILLISECONDS)) {
            try {
                peak = ProcessUse.megabytes(ctl.pid(), "VmHWM");
            } catch (IOException exiting) {
                break;
            }
        }
        if (ctl.waitFor() != 0) {
            throw new IOException("get ended with " + ctl.exitValue());
        }
        Files.delete(copy);
        return peak;
    }
}
