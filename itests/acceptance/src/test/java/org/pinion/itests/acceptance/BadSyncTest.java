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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;

/** A bucket is put back as it was before a bad {@code rclone sync}. {@code -Dpinion.sync.files=N} sets its size. */
@LongTest
class BadSyncTest {
    private static final int FILES = Integer.getInteger("pinion.sync.files", 10_000);
    private static final int ADDED = 10;
    private static final Duration STEP_LIMIT = Duration.ofMinutes(30);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    @EnabledIfEnvironmentVariable(named = "S3_TOOLS", matches = ".+")
    void aRestoreAsOfTheStartUndoesItAndOutlastsAGc(String consensus) throws IOException {
        int changed = writeFolders();
        try (BucketPeers peers = new BucketPeers(
                3,
                consensus,
                Program.distribution(),
                folder,
                (json, peer) -> json.withObject("/maintenance/trash").put("retention", "24h"))) {
            run(peers, 0, "rclone sync original :s3:photos");
            Instant start = Instant.now();
            run(peers, 0, "rclone sync --checksum damaged :s3:photos");
            run(peers, 1, "rclone check damaged :s3:photos");

            String restore = "ipfs-cluster-ctl trash restore --as-of " + start;
            assertThat(run(peers, 1, restore + " --dry-run photos"))
                    .contains("It would restore " + changed + " and remove " + ADDED + ".");
            List<String> lines = run(peers, 1, restore + " photos").lines().toList();
            assertThat(lines).hasSize(changed + ADDED + 1);
            assertThat(lines.get(lines.size() - 1)).startsWith("Restored " + changed + " and removed " + ADDED + ".");
            assertThat(run(peers, 2, restore + " photos")).startsWith("Nothing has changed");

            // The trash would keep the content of an object that has returned without its pin.
            run(peers, 2, "ipfs-cluster-ctl trash empty && ipfs-cluster-ctl ipfs gc");
            run(peers, 2, "rclone check --download original :s3:photos");

            anImportBringsBackOnlyTheKeysThatHaveTheirContent(peers);
        }
    }

    private void anImportBringsBackOnlyTheKeysThatHaveTheirContent(BucketPeers peers) {
        run(peers, 0, "ipfs-cluster-ctl state export --file pins.jsonl");
        run(peers, 0, "rclone deletefile :s3:photos/0/0.jpg");
        peers.await("the collection of the deleted object", () -> {
            run(peers, 0, "ipfs-cluster-ctl trash empty && ipfs-cluster-ctl ipfs gc");
            String announced = run(peers, 0, "ipfs-cluster-ctl state import --dry-run pins.jsonl || true");
            return announced.contains("would not be restored: photos/0/0.jpg: no member has its") ? "" : announced;
        });
        run(peers, 0, "rclone deletefile :s3:photos/1/1.jpg");

        for (String flag : List.of("", "--with-records")) {
            String output = run(peers, 1, "ipfs-cluster-ctl state import " + flag + " pins.jsonl || echo exit $?");
            // The pin of the object that has just been deleted may not have been released yet.
            assertThat(output).containsPattern("changed: [01],").contains("exit 1");
            assertThat(output.lines().filter(line -> line.startsWith("not restored")))
                    .singleElement()
                    .asString()
                    .contains("photos/0/0.jpg: no member has its content");
        }
        run(peers, 2, "rm original/0/0.jpg; rclone check --download original :s3:photos");
    }

    /** The folder {@code damaged} has other content in a third of the files, lacks a third, and has some more. Returns how many differ or are missing. */
    private int writeFolders() throws IOException {
        Random random = new Random(1);
        int changed = 0;
        for (int number = 0; number < FILES; number++) {
            String name = number % 100 + "/" + number + ".jpg";
            byte[] content = new byte[100 + random.nextInt(4000)];
            random.nextBytes(content);
            write("original/" + name, content);
            if (number % 3 == 1) {
                random.nextBytes(content);
            }
            if (number % 3 != 2) {
                write("damaged/" + name, content);
            }
            changed += number % 3 == 0 ? 0 : 1;
        }
        for (int number = 0; number < ADDED; number++) {
            write("damaged/" + number + "/README.txt", new byte[number]);
        }
        return changed;
    }

    private void write(String name, byte[] content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    /** Runs a command against a peer, prints how long it took, and returns its output. */
    private String run(BucketPeers peers, int peer, String command) {
        Map<String, String> environment = Map.of(
                "HOME",
                folder.toString(),
                "CLUSTER_TOKEN",
                SharedClusters.ADMIN_TOKEN,
                "RCLONE_TRANSFERS",
                "32",
                "RCLONE_CHECKERS",
                "16",
                "RCLONE_S3_PROVIDER",
                "Other",
                "RCLONE_S3_ENDPOINT",
                "http://127.0.0.1:" + peers.peer(peer).port("s3"),
                "RCLONE_S3_ACCESS_KEY_ID",
                peers.key.id(),
                "RCLONE_S3_SECRET_ACCESS_KEY",
                peers.key.secret());
        String setup = """
                PATH=$S3_TOOLS:$PATH; unset AWS_CA_BUNDLE
                ipfs-cluster-ctl() { '%s' --host /ip4/127.0.0.1/tcp/%d "$@"; }
                """.formatted(
                        Program.named("ipfs-cluster-ctl"), peers.peer(peer).apiPort());
        long began = System.nanoTime();
        String output =
                Program.script(STEP_LIMIT, environment, folder, setup + command).expectSuccess();
        System.out.printf("%6.1f s  %s%n", (System.nanoTime() - began) / 1e9, command);
        return output;
    }
}
