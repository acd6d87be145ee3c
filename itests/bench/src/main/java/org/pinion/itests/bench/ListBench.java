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
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Pins a long list with {@code ctl pin add --file}, and as JSON lines with curl and {@code /bulk/pin}, each on a new peer. The
 * property {@code lists.lines} sets the length.
 */
final class ListBench {
    private static final int LINES = Integer.getInteger("lists.lines", 1_000_000);
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final Path folder;
    private final Table table;

    ListBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        double json = rate("json", "", i -> "{\"cid\":\"" + Pins.cid(i) + "\",\"name\":\"pin " + i + "\"}");
        table.row("POST /bulk/pin, " + LINES + " JSON lines", "pins/s", json);
        for (String format : List.of("text", "csv")) {
            double ctl = format.equals("csv")
                    ? rate(format, "Name;IPFS Hash\n", i -> "pin " + i + ";" + Pins.cid(i))
                    : rate(format, "", i -> Pins.cid(i) + " recursive pin " + i);
            table.row("ctl pin add --file, the same as " + format, "pins/s", ctl);
            table.row("    of the rate of JSON lines", "%", 100 * ctl / json);
        }
    }

    private double rate(String format, String headings, IntFunction<String> line) throws Exception {
        Path list = folder.resolve("list." + format);
        try (Writer out = Files.newBufferedWriter(list)) {
            out.write(headings);
            for (int i = 0; i < LINES; i++) {
                out.write(line.apply(i) + "\n");
            }
        }
        try (TestPeer peer =
                new TestPeer("bench-" + format, folder.resolve(format)).initUnhurried(TestCluster.SECRET, json -> {})) {
            peer.start();
            Bench.sync(folder);
            String port = Integer.toString(peer.apiPort());
            List<String> command = format.equals("json")
                    ? List.of(
                            "curl",
                            "-sSf",
                            "-o",
                            "/dev/null",
                            "-X",
                            "POST",
                            "-T",
                            list.toString(),
                            "http://127.0.0.1:" + port + "/bulk/pin")
                    : List.of(
                            Program.distribution()
                                    .resolve("bin/ipfs-cluster-ctl")
                                    .toString(),
                            "--host",
                            "/ip4/127.0.0.1/tcp/" + port,
                            "pin",
                            "add",
                            "--file",
                            list.toString());
            double seconds = Bench.seconds(() -> execute(command));
            long pinned = Listing.of(peer.apiPort(), "/allocations").lines();
            if (pinned != LINES) {
                throw new IllegalStateException("the " + format + " list gave " + pinned + " pins, not " + LINES);
            }
            peer.stop();
            return LINES / seconds;
        }
    }

    /** The test kit's commands have a time limit that a long list exceeds. */
    private static void execute(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException(command + " failed, or took more than " + LIMIT);
            }
        } finally {
            process.destroyForcibly();
        }
    }
}
