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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;

/**
 * A cluster has backups, each of one moment. {@code ReplicatedRecordsContract} and {@code RaftCommitsTest} put a commit into the middle of
 * one.
 */
interface BackupRecipes extends OnTutorialCluster {
    @Test
    default void everyMemberBacksUpWithoutASetting() throws IOException {
        for (TestPeer peer : cluster().members()) {
            Path records = peer.folder().resolve("backups/pins.0.jsonl.gz.records");
            Await.until(
                    "the first backup, a minute after the start",
                    Duration.ofMinutes(3),
                    () -> Files.exists(records) ? "" : "not yet",
                    peer::log);

            assertThat(unzipped(records)).contains("\"table\":\"privacy\"");
            assertThat(records.resolveSibling("pins.0.jsonl.gz")).exists();
        }
    }

    @Test
    default void anImportThatReplacesThePinsIsUndoneFromItsBackup(@TempDir Path folder) throws IOException {
        TestPeer a = cluster().a();
        String kept = addFile(a, folder, "in the export");
        Path export = folder.resolve("pins.jsonl");
        a.ctl("state", "export", "--output", export.toString()).expectSuccess();
        assertThat(export).content().contains(kept).doesNotContain("\"table\":");
        assertThat(Files.readAllLines(folder.resolve("pins.jsonl.records")))
                .isNotEmpty()
                .allMatch(line -> line.startsWith("{\"table\":"));
        String later = addFile(a, folder, "after the export");

        a.ctl("state", "import", "--replace", export.toString()).expectSuccess();
        assertThat(a.ctl("pin", "ls").expectSuccess()).doesNotContain(later);
        a.ctl(
                        "state",
                        "import",
                        "--with-records",
                        a.folder().resolve("backups/replaced-1.jsonl.gz").toString())
                .expectSuccess();

        assertThat(a.ctl("pin", "ls").expectSuccess()).contains(kept, later);
    }

    @Test
    default void aCleanupSavesThePinsAndRecordsFirst(@TempDir Path folder) throws IOException {
        TestPeer b = cluster().b();
        String cid = addFile(b, folder, "before the cleanup");
        b.stop();
        // The cluster goes on with the member as it was.
        Path copy = folder.resolve("copy");
        b.bash("cp -a . " + copy).expectSuccess();

        try (TestPeer cleaned = new TestPeer("copy", copy)) {
            cleaned.service("state", "cleanup", "-f").expectSuccess();
        }

        assertThat(unzipped(copy.resolve("backups/replaced-1.jsonl.gz"))).contains(cid);
        assertThat(unzipped(copy.resolve("backups/replaced-1.jsonl.gz.records")))
                .contains("\"table\":\"privacy\"");
    }

    private static String addFile(TestPeer peer, Path folder, String text) throws IOException {
        Path file = Files.writeString(folder.resolve("file"), text);
        return peer.ctl("add", "--wait", "-Q", file.toString()).expectSuccess().strip();
    }

    private static String unzipped(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
