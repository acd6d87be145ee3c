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

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The first page of searches and sorted lists in a large pin set; {@code -Dsearch.pins} sets its size. */
final class SearchBench {
    private static final int PINS = Integer.getInteger("search.pins", 1_000_000);
    private static final int PAGE = 50;
    private static final int RUNS = 5;
    private static final String NEWEST = "sort=created&reverse=true";
    private static final List<String> NAMES =
            List.of("Company website ", "backup-host7-", "Фотографии ", "Holiday in Köln ");

    private final Path folder;
    private final Table table;

    SearchBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        try (TestPeer peer =
                new TestPeer("search", folder.resolve("peer")).initUnhurried(TestCluster.SECRET, json -> {})) {
            peer.service("state", "import", "-f", writeExport().toString()).expectSuccess();
            peer.start();
            Await.until(
                    "the imported pins are published",
                    Duration.ofMinutes(10),
                    () -> peer.log().contains("imported pins are in the DAG now") ? "" : "not yet",
                    peer::log);
            Bench.awaitQuiet(peer);
            table.row("memory with " + PINS + " pins (VmRSS)", "MB", ProcessUse.megabytes(peer.pid(), "VmRSS"));
            table.row("the first search after the start", "s", seconds(peer, NEWEST + "&search=nothing", 0));
            page(peer, "search without a match", NEWEST + "&search=nothing", 0);
            page(peer, "search that only the oldest pin matches", NEWEST + "&search=WEBSITE+0", 1);
            page(peer, "search that a quarter of the pins match", NEWEST + "&search=website", PAGE);
            String cid = Cid.parse(Pins.cid(0)).toString();
            page(peer, "search for the beginning of a CID", NEWEST + "&search=" + cid.substring(0, 20), 1);
            page(peer, "newest first", NEWEST, PAGE);
            page(peer, "sorted by name", "sort=name", PAGE);
            page(peer, "sorted by size", "sort=size&reverse=true", PAGE);
            table.row("memory afterwards (VmRSS)", "MB", ProcessUse.megabytes(peer.pid(), "VmRSS"));
        }
    }

    private Path writeExport() throws IOException {
        Path export = folder.resolve("pins.jsonl");
        try (BufferedWriter out = Files.newBufferedWriter(export)) {
            for (int i = 0; i < PINS; i++) {
                out.write(Pins.exportLine(
                        i, NAMES.get(i % NAMES.size()) + i, Instant.ofEpochSecond(1_600_000_000L + 7L * i)));
            }
        }
        return export;
    }

    private void page(TestPeer peer, String what, String query, int lines) throws Exception {
        double before = ProcessUse.cpuSeconds(peer.pid());
        table.row(what, "s", Bench.median(RUNS, () -> seconds(peer, query, lines)));
        table.row("    the daemon's CPU time", "s", (ProcessUse.cpuSeconds(peer.pid()) - before) / RUNS);
    }

    /** Requests a page as the console does. */
    private static double seconds(TestPeer peer, String query, int lines) {
        String path = "/allocations?filter=pin,meta-pin&size=true&limit=" + PAGE + "&" + query;
        return Bench.seconds(() -> {
            Rest.Answer answer = peer.get(path);
            if (answer.status() >= 300 || answer.body().lines().count() != lines) {
                throw new IllegalStateException(path + " did not give " + lines + " lines: " + answer);
            }
        });
    }
}
