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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** {@code import kubo} against {@code ipfs dag export} piped into {@code ipfs dag import} of a second Kubo, from one source. */
final class ImportBench {
    private static final int MEGABYTES = Integer.getInteger("import.megabytes", 1024);
    private static final int SMALL_PINS = Integer.getInteger("import.pins", 2000);
    /** The pipe starts two programs for each pin, so a sample gives its rate. */
    private static final int PIPED_PINS = Math.min(100, SMALL_PINS);

    private static final Duration LIMIT = Duration.ofMinutes(30);

    private final Path folder;
    private final Table table;

    ImportBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        Optional<Path> ipfs = Others.findKubo("importing from Kubo");
        if (ipfs.isEmpty()) {
            return;
        }
        try (KuboNode source = new KuboNode(ipfs.get(), folder.resolve("source")).awaitReady();
                KuboNode target = new KuboNode(ipfs.get(), folder.resolve("target")).awaitReady();
                TestPeer peer = new TestPeer("import", folder.resolve("peer"))
                        .initUnhurried(TestCluster.SECRET, json -> {})
                        .start()) {
            Map<String, String> environment = Map.of(
                    "IPFS", ipfs.get().toString(),
                    "IPFS_PATH", folder.resolve("source/repo").toString(),
                    "IPFS_TELEMETRY", "off",
                    "SOURCE", source.apiAddress(),
                    "TARGET", target.apiAddress());

            Path file = RandomFile.make(folder.resolve("large"), MEGABYTES, 1);
            List<String> large =
                    List.of(source.ipfs("add", "-Q", file.toString()).strip());
            Files.delete(file);
            String subject = "one pin of " + MEGABYTES + " MB from Kubo, ";
            table.row(subject + "dag export | dag import", "MB/s", MEGABYTES / pipe(environment, large));
            table.row(subject + "import kubo", "MB/s", MEGABYTES / importAll(peer, source));

            List<String> small = addSmallPins(source);
            subject = "pins of 1 KB from Kubo, ";
            table.row(
                    subject + "dag export | dag import",
                    "pins/s",
                    PIPED_PINS / pipe(environment, small.subList(0, PIPED_PINS)));
            table.row(subject + "import kubo of " + SMALL_PINS, "pins/s", SMALL_PINS / importAll(peer, source));
        }
    }

    private List<String> addSmallPins(KuboNode source) throws IOException {
        Path files = Files.createDirectories(folder.resolve("small"));
        for (int i = 0; i < SMALL_PINS; i++) {
            Files.writeString(files.resolve("file" + i), i + " " + "x".repeat(1000));
        }
        List<String> cids = source.ipfs("add", "-q", "-r", "--pin=false", files.toString())
                .lines()
                .limit(SMALL_PINS)
                .toList();
        source.ipfs(Stream.concat(Stream.of("pin", "add"), cids.stream()).toArray(String[]::new));
        return cids;
    }

    private double pipe(Map<String, String> environment, List<String> cids) {
        String script = "set -o pipefail; for cid in " + String.join(" ", cids)
                + "; do \"$IPFS\" --api $SOURCE dag export $cid | \"$IPFS\" --api $TARGET dag import; done";
        Bench.sync(folder);
        return Bench.seconds(
                () -> Program.script(LIMIT, environment, folder, script).expectSuccess());
    }

    private double importAll(TestPeer peer, KuboNode source) {
        Bench.sync(folder);
        return Bench.seconds(
                () -> peer.ctl("import", "kubo", source.apiAddress()).expectSuccess());
    }
}
