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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.common.RaftBackups;

class RaftBackupsTest {

    @TempDir
    Path folder;

    @Test
    void onlyTheOldestBeyondTheLimitIsDeleted() throws IOException {
        RaftBackups backups = new RaftBackups(folder.resolve("raft"), 2);
        for (String name : List.of("first", "second", "third")) {
            Files.writeString(Files.createDirectory(folder.resolve("raft")).resolve("pins"), name);
            backups.saveFolder();
        }

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("raft.old.0", "raft.old.1");
        assertThat(folder.resolve("raft.old.0/pins")).hasContent("third");
        assertThat(folder.resolve("raft.old.1/pins")).hasContent("second");
    }

    @Test
    void deletingTheLogLeavesOtherFiles() throws IOException {
        Path data = folder.resolve("raft");
        Files.createDirectories(data.resolve(UUID.randomUUID() + "/current"));
        Files.writeString(data.resolve("founders"), "");
        Files.writeString(data.resolve("raft.db"), "of a Go peer");

        new RaftBackups(data, 2).deleteLog();

        assertThat(data.toFile().list()).containsExactly("raft.db");
    }
}
