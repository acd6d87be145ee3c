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
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** The resident memory of an idle peer with the embedded node: empty, and with a million pins that are allocated to another peer. */
final class MemoryBench {
    private static final int PINS = 1_000_000;

    private final Path folder;
    private final Table table;

    MemoryBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        try (TestPeer peer =
                new TestPeer("memory", folder.resolve("peer")).initUnhurried(TestCluster.SECRET, json -> {})) {
            peer.start().stop(); // the first start makes caches
            measure(peer.start(), "without pins");
            Path export = folder.resolve("pins.jsonl");
            try (OutputStream out = Files.newOutputStream(export)) {
                Pins.writeExport(out, PINS);
            }
            peer.service("state", "import", "-f", export.toString()).expectSuccess();
            peer.start();
            Await.until(
                    "the imported pins are published",
                    Duration.ofMinutes(10),
                    () -> peer.log().contains("imported pins are in the DAG now") ? "" : "not yet",
                    peer::log);
            measure(peer, "first start after importing " + PINS + " pins");
            measure(peer.start(), "next start");
        }
    }

    private void measure(TestPeer peer, String when) throws IOException {
        Bench.awaitQuiet(peer);
        table.row("memory idle, " + when + " (VmRSS)", "MB", ProcessUse.megabytes(peer.pid(), "VmRSS"));
        table.row("    at most (VmHWM)", "MB", ProcessUse.megabytes(peer.pid(), "VmHWM"));
        peer.stop();
    }
}
