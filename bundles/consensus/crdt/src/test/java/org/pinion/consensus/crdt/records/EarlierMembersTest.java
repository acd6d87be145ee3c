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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.contract.ContractPeer;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;

/** A barrier among members that serve their logs, but answer no queries. Without one, an upgraded peer would accept no token. */
@Tag("slow")
class EarlierMembersTest {
    @AutoClose
    private final ContractMembers members = new ContractMembers();

    @TempDir
    private Path folder;

    @Test
    void aBarrierPassesOnceTheLogOfAMemberOfTheReleaseBeforeMajoritiesHasBeenRead() {
        ContractPeer earlier = members.start(folder.resolve("earlier"), "pinion/0.2.0", false);
        Await.until(
                "a write",
                Duration.ofSeconds(30),
                () -> {
                    earlier.records()
                            .put("notes", "key", new byte[1])
                            .toCompletableFuture()
                            .join();
                    return "";
                },
                () -> "");
        RecordCommits upgraded =
                (RecordCommits) members.start(folder.resolve("upgraded")).records();

        RecordReader[] reader = new RecordReader[1];
        Await.until(
                "a barrier",
                Duration.ofSeconds(30),
                () -> {
                    reader[0] = upgraded.barrier().toCompletableFuture().join();
                    return "";
                },
                () -> "");

        assertThat(reader[0].get("notes", "key")).isPresent();
    }

    @Test
    void aCurrentMemberThatDoesNotAnswerYetIsNotTakenForAnEarlierOne() {
        ContractPeer starting = members.start(folder.resolve("starting"), "pinion/0.4.0", false);
        ContractPeer other = members.start(folder.resolve("other"));
        Await.until(
                "its log",
                Duration.ofSeconds(30),
                () -> {
                    starting.records()
                            .put("notes", "key", new byte[1])
                            .toCompletableFuture()
                            .join();
                    return other.records().get("notes", "key").isPresent() ? "" : "not read";
                },
                () -> "");

        assertThat(((RecordCommits) other.records()).barrier())
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("no majority");
    }
}
