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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.state.JsonRecordText;

@Tag("slow")
class StateRecordsTest {
    private static final String PIN = "{\"cid\":\"bafkqaaa\",\"type\":\"pin\",\"max_depth\":-1}\n";

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private String run(String... arguments) {
        return run(0, arguments);
    }

    private String run(int expectedStatus, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        int status = Main.run(
                new Surroundings(InputStream.nullInputStream(), both, both, environment),
                Stream.concat(Stream.of("--config", folder.resolve("peer").toString()), Stream.of(arguments))
                        .toArray(String[]::new));
        String text = output.toString(StandardCharsets.UTF_8);
        assertThat(status).as(text).isEqualTo(expectedStatus);
        return text;
    }

    /** Each row is a table, a key and a value, separated by spaces. */
    private static String lines(String... rows) {
        return Stream.of(rows)
                .map(row -> row.split(" ", 3))
                .map(row -> new ClusterRecord(row[0], row[1], row[2].getBytes(StandardCharsets.UTF_8)))
                .map(new JsonRecordText()::line)
                .collect(Collectors.joining());
    }

    private String restore(String... rows) throws IOException {
        Files.writeString(folder.resolve("pins.records"), lines(rows));
        return run(
                "state",
                "import",
                "-f",
                Files.writeString(folder.resolve("pins"), "").toString());
    }

    @Test
    void onlyAnImportLetsAFormerRaftMemberFoundACluster() throws IOException {
        run("init", "--consensus", "raft");
        restore("users bob/0 1");
        Path member = Files.createFile(folder.resolve("peer/raft-member"));

        run("state", "cleanup", "-f");
        run(
                1,
                "state",
                "import",
                "-f",
                Files.writeString(folder.resolve("bad"), "no pin").toString());
        assertThat(member).exists();

        run("state", "import", "-f", "/dev/null");
        assertThat(member).doesNotExist();
    }

    private void assertStored(String... rows) {
        run("state", "export", "-f", folder.resolve("pins").toString());
        assertThat(folder.resolve("pins.records")).hasContent(lines(rows));
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void withdrawalsSurviveTheRebuildFromAnOlderBackup(String consensus) throws IOException {
        run("init", "--consensus", consensus);
        restore(
                "bans eve 1",
                "denylist rule 1",
                "invited-peers a trusted",
                "invited-peers b distrusted",
                "quotas bob 1",
                "revocations user/alice/0 1",
                "table-policies bans WITHDRAWAL",
                "users bob/0 1");

        assertThat(run("state", "cleanup", "-f"))
                .contains("(bans, denylist, invited-peers, revocations, table-policies)");
        assertThat(restore("invited-peers b trusted", "repair paused 1", "users alice/0 1"))
                .contains(
                        "imported 1 cluster records", "invited-peers: added: 0, changed: 0, unchanged: 0, left out: 1");
        assertStored(
                "bans eve 1",
                "denylist rule 1",
                "invited-peers b distrusted",
                "revocations user/alice/0 1",
                "table-policies bans WITHDRAWAL",
                "users alice/0 1");

        run("state", "cleanup", "-f", "--all-records");
        assertStored();
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void aCleanupAndAnImportSaveWhatTheyReplace(String consensus) throws IOException {
        run("init", "--consensus", consensus);
        environment.put("CLUSTER_BACKUP_KEEP", "1");
        Files.writeString(folder.resolve("first.records"), lines("revocations eve 1", "users alice/0 1"));
        Path first = Files.writeString(folder.resolve("first"), PIN);
        run("state", "import", "-f", first.toString());
        Path backup = folder.resolve("peer/backups/replaced-1.jsonl.gz");
        assertThat(backup).doesNotExist();

        assertThat(run("state", "cleanup", "-f")).contains(backup.toString());
        assertThat(run("state", "cleanup", "-f")).doesNotContain("replaced-");
        run("state", "import", "-f", backup.toString());
        assertStored("revocations eve 1", "users alice/0 1");
        assertThat(folder.resolve("pins")).content().contains("bafkqaaa");

        restore("users bob/0 1");
        // The backup of this import pushes out the one that it reads.
        run("state", "import", "-f", backup.toString());
        assertThat(backup).doesNotExist();
        assertStored("revocations eve 1", "users alice/0 1");
        assertThat(folder.resolve("pins")).content().contains("bafkqaaa");
        run(
                "state",
                "import",
                "-f",
                backup.resolveSibling("replaced-2.jsonl.gz").toString());
        assertStored("revocations eve 1", "users bob/0 1");
    }

    @Test
    void nothingIsReplacedIfTheBackupFailsUnlessTheOperatorDoesWithoutIt() throws IOException {
        run("init");
        restore("users alice/0 1");
        Files.createFile(folder.resolve("peer/backups"));

        assertThat(run(1, "state", "cleanup", "-f")).contains("Nothing was changed", "--no-backup");
        assertStored("users alice/0 1");

        run("state", "cleanup", "-f", "--no-backup");
        assertStored();
    }
}
