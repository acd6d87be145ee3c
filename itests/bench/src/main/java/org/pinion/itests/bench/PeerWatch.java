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
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.itests.testkit.TestPeer;

/** Samples, during a load, what other users of a cluster notice: the time for a page, peers that count as dead, and memory. */
final class PeerWatch {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PAUSE_MILLIS = 500;
    private static final int QUARTERS = 4;

    /** Memory has levelled off if the peak of the last quarter exceeds the earlier ones by no more than this factor. */
    private static final double LEVEL = 1.02;

    private final List<TestPeer> peers;
    private final List<Double> pageSeconds = new ArrayList<>();
    private final List<Double> megabytes = new ArrayList<>();
    private final CompletableFuture<Double> sampling;
    private volatile boolean stopped;
    private int missing;
    private int failed;

    PeerWatch(List<TestPeer> peers, int gatewayPort, String pageCid) {
        this.peers = peers;
        sampling = Bench.inThread(() -> {
            while (!stopped) {
                sample(gatewayPort, pageCid);
                Thread.sleep(PAUSE_MILLIS);
            }
        });
    }

    private void sample(int gatewayPort, String pageCid) {
        try {
            long start = System.nanoTime();
            get(gatewayPort, "/ipfs/" + pageCid);
            pageSeconds.add((System.nanoTime() - start) / 1e9);
            double most = 0;
            for (TestPeer peer : peers) {
                missing += peers.size() - livePeers(peer);
                most = Math.max(most, ProcessUse.megabytes(peer.pid(), "VmRSS"));
            }
            megabytes.add(most);
        } catch (IOException noAnswer) {
            System.err.println("a small request failed: " + noAnswer);
            failed++;
        }
    }

    /** The number of peers whose latest ping has not expired at a peer. */
    static int livePeers(TestPeer peer) throws IOException {
        return JSON.readTree(get(peer.apiPort(), "/monitor/metrics/ping")).size();
    }

    /** Uses a new connection, as a new visitor does. */
    private static String get(int port, String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.startsWith(" 200", "HTTP/1.1".length())) {
                throw new IOException(path + ": " + response);
            }
            return response.substring(response.indexOf("\r\n\r\n") + 4);
        }
    }

    void stopAndReport(Table table) {
        stopped = true;
        sampling.join();
        table.row(
                "    peers that have ended",
                "peers",
                peers.stream().filter(peer -> !peer.isRunning()).count());
        table.row("    times that a peer counted as dead", "samples", missing);
        table.row("    small requests that failed", "samples", failed);
        if (megabytes.size() >= QUARTERS) {
            table.row("    a page, median", "s", Bench.median(pageSeconds));
            table.row("    a page, slowest", "s", Collections.max(pageSeconds));
            table.row("    pages before the slowest", "samples", pageSeconds.indexOf(Collections.max(pageSeconds)));
            table.row(
                    "    pages that took over a second",
                    "%",
                    100.0 * pageSeconds.stream().filter(time -> time > 1).count() / pageSeconds.size());
            reportMemory(table);
        }
    }

    private void reportMemory(Table table) {
        double earlier = 0;
        double peak = 0;
        for (int i = 0; i < QUARTERS; i++) {
            earlier = Math.max(earlier, peak);
            peak = Collections.max(
                    megabytes.subList(megabytes.size() * i / QUARTERS, megabytes.size() * (i + 1) / QUARTERS));
            table.row("    largest VmRSS in quarter " + (i + 1), "MiB", peak);
        }
        table.row(
                "    memory " + (peak <= earlier * LEVEL ? "levels off" : "still grows")
                        + ": last peak to earlier ones",
                "%",
                100 * peak / earlier);
    }
}
