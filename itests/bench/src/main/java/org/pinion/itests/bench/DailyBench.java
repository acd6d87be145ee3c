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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * What people do every day besides pinning, each with a peer of the reference, with one of ours beside the same Kubo daemon,
 * and with one that has its IPFS node inside. One peer runs at a time; the system properties {@code daily.pins} and
 * {@code daily.rounds} shorten the run.
 */
final class DailyBench {
    private static final int PINS = Integer.getInteger("daily.pins", 200_000);
    private static final int ROUNDS = Integer.getInteger("daily.rounds", 5);
    private static final int PINNED = 200;
    private static final int STATUSES = 2_000;
    private static final String STATUS = "status of one pin (ms)";
    private static final String FORMAT = "| %-42s | %9s | %18s | %29s |";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path folder;
    private final Table table;
    private final Path lines;

    DailyBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
        lines = folder.resolve("pins.jsonl");
    }

    void run() throws Exception {
        Optional<Others> others = Others.find("a day beside the reference");
        if (others.isEmpty()) {
            return;
        }
        try (OutputStream out = Files.newOutputStream(lines)) {
            Pins.writeExport(out, PINS);
        }
        try (KuboNode kubo = new KuboNode(others.get().kubo(), folder.resolve("kubo")).awaitReady();
                ReferencePeer theirs = new ReferencePeer(others.get().reference(), folder.resolve("theirs"), kubo);
                TestPeer beside = ours("beside", json -> Others.useKubo(json, kubo));
                TestPeer inside = ours("inside", json -> {})) {
            Map<String, Double> reference = measure("the reference", Peer.of(theirs));
            Map<String, Double> besideKubo = measure("ours beside Kubo", Peer.of(beside));
            double asked = status(kubo);
            Map<String, Double> withNode = measure("ours, IPFS node inside", Peer.of(inside));
            List<String> rows = new ArrayList<>();
            rows.add(FORMAT.formatted("work", "reference", "Pinion beside Kubo", "Pinion with the embedded node"));
            rows.add(rows.get(0).replaceAll("[^|]", "-"));
            reference.forEach((what, figure) -> rows.add(FORMAT.formatted(
                    what,
                    Table.number(figure),
                    Table.number(besideKubo.getOrDefault(what, Double.NaN)),
                    Table.number(withNode.getOrDefault(what, Double.NaN)))));
            table.section(rows);
            table.row("status of one pin, Kubo asked directly", "ms", asked);
        }
    }

    private TestPeer ours(String name, Consumer<ObjectNode> change) {
        return new TestPeer(name, folder.resolve(name)).initUnhurried(TestCluster.SECRET, change);
    }

    /** Figures by their names and units: less is better. */
    private Map<String, Double> measure(String who, Peer peer) throws Exception {
        Map<String, Double> figures = new LinkedHashMap<>();
        peer.start(); // the first start makes caches
        peer.stop();
        figures.put("start to the first response (s)", Bench.median(ROUNDS, () -> {
            double seconds = Bench.seconds(peer::start);
            peer.awaitReady();
            peer.stop();
            return seconds;
        }));
        peer.start();
        figures.put(STATUS, status(peer));
        peer.stop();
        figures.put(
                "state import of " + PINS + " pins (s)",
                Bench.seconds(() -> peer.command("state", "import", "-f", lines.toString())));
        Path copy = folder.resolve("copy.jsonl");
        figures.put(
                "state export of them (s)",
                Bench.median(
                        ROUNDS, () -> Bench.seconds(() -> peer.command("state", "export", "-f", copy.toString()))));
        peer.start();
        figures.put("list of all pins, just imported (s)", listing(peer, "/allocations"));
        figures.put("status of all pins (s)", listing(peer, "/pins"));
        figures.put("list of all pins, later (s)", listing(peer, "/allocations"));
        figures.put("memory then (VmRSS, MB)", ProcessUse.megabytes(peer.pid(), "VmRSS"));
        peer.stop();
        System.err.println(who + ": " + figures);
        return figures;
    }

    private static double listing(Peer peer, String path) throws Exception {
        return Bench.median(ROUNDS, () -> Listing.secondsOf(peer.apiPort(), path, PINS, peer::log));
    }

    /** Milliseconds for one, of pins that the IPFS node has. */
    private static double status(Peer peer) throws Exception {
        PinLoad.perSecond(peer.apiPort(), 1, PINNED, new AtomicInteger(), PinClient::cid, "");
        Await.until(
                "all pinned",
                LIMIT,
                () -> {
                    int waiting = Listing.of(peer.apiPort(), "/pins?local=true&filter=queued,pinning")
                            .lines();
                    return waiting == 0 ? "" : waiting + " pins wait";
                },
                peer::log);
        return millisEach(peer.apiPort(), "GET /pins/");
    }

    /** Milliseconds for what either peer beside it asks Kubo for each status. */
    private static double status(KuboNode kubo) throws Exception {
        IntFunction<String> pin = number -> "POST /api/v0/pin/add?arg=" + PinClient.cid(number);
        PinLoad.perSecond(kubo.apiPort(), 1, PINNED, new AtomicInteger(), pin);
        return millisEach(kubo.apiPort(), "POST /api/v0/pin/ls?stream=true&type=recursive&arg=");
    }

    /** Milliseconds for a request that ends with a pinned CID, one after the other. */
    private static double millisEach(int port, String request) throws Exception {
        IntFunction<String> requests = number -> request + PinClient.cid(number % PINNED);
        return 1000 / Bench.median(ROUNDS, () -> PinLoad.perSecond(port, 1, STATUSES, new AtomicInteger(), requests));
    }
}
