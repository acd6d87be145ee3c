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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** What operators do with the pin set of a stopped peer, and how long a peer with many pins takes to start. */
final class StateBench {
    private static final int[] SIZES = {200_000, 1_000_000};
    private static final int RUNS = 3;
    private static final double MEGABYTE = 1 << 20;

    private final Path folder;
    private final Table table;

    StateBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        try (TestPeer peer =
                new TestPeer("bench-state", folder.resolve("peer")).initUnhurried(TestCluster.SECRET, json -> {})) {
            peer.start(); // the first start makes caches
            peer.stop();
            table.row("start of an empty peer", "s", start(peer));
            for (int pins : SIZES) {
                Path lines = folder.resolve(pins + ".jsonl");
                try (OutputStream out = Files.newOutputStream(lines)) {
                    Pins.writeExport(out, pins);
                }
                row(peer, "state import of " + pins + " pins", "import", "-f", lines.toString());
                table.row("    disk after it", "MB", megabytes(peer.folder().resolve("pinion/data")));
                Path copy = folder.resolve("copy.jsonl");
                row(peer, "state export of them", "export", "-f", copy.toString());
                table.row("start with them", "s", start(peer));
                row(peer, "state cleanup of them", "cleanup", "-f");
            }
        }
    }

    private static double start(TestPeer peer) throws Exception {
        return Bench.median(RUNS, () -> {
            double seconds = Bench.secondsToFirstAnswer(peer);
            Bench.awaitReady(peer);
            peer.stop();
            return seconds;
        });
    }

    /** One command, with the most memory that its process held. */
    private void row(TestPeer peer, String what, String... command) throws Exception {
        String[] all = Stream.concat(Stream.of("state"), Stream.of(command)).toArray(String[]::new);
        long start = System.nanoTime();
        CompletableFuture<Void> done =
                CompletableFuture.runAsync(() -> peer.service(all).expectSuccess());
        double memory = 0;
        boolean running = true;
        while (running) {
            memory = Math.max(memory, memoryOfChildren());
            try {
                done.get(10, TimeUnit.MILLISECONDS);
                running = false;
            } catch (TimeoutException notYet) {
                running = true;
            }
        }
        table.row(what, "s", (System.nanoTime() - start) / 1e9);
        table.row("    memory at most (VmHWM)", "MB", memory);
    }

    private static double memoryOfChildren() {
        return ProcessHandle.current()
                .descendants()
                .mapToDouble(process -> {
                    try {
                        return ProcessUse.megabytes(process.pid(), "VmHWM");
                    } catch (IOException ended) {
                        return 0;
                    }
                })
                .max()
                .orElse(0);
    }

    private static double megabytes(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                            .mapToLong(file -> file.toFile().length())
                            .sum()
                    / MEGABYTE;
        }
    }
}
