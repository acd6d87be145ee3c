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

/** A barrier beside a member that serves its log, but answers no queries yet. */
@Tag("slow")
class StartingMemberTest {
    @AutoClose
    private final ContractMembers members = new ContractMembers();

    @TempDir
    private Path folder;

    @Test
    void aMemberThatDoesNotAnswerYetCountsForNoMajority() {
        ContractPeer starting = members.start(folder.resolve("starting"), false);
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
