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
package org.pinion.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.spi.records.ClusterRecord;

class RecordImportTest {
    private final MemoryClusterRecords records = new MemoryClusterRecords();

    private static String line(String key, int value) {
        return new JsonRecordText().line(new ClusterRecord("t", key, new byte[] {(byte) value}));
    }

    private RecordImport.Counts run(String text, boolean dryRun) throws IOException {
        return RecordImport.run(records, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), dryRun);
    }

    @Test
    void anImportAddsAndUpdatesButNeverDeletes() throws IOException {
        run(line("same", 1) + line("other", 1) + line("absent", 1), false);
        String text = line("same", 1) + line("other", 2) + line("new \"é\"\n", 3);

        assertThat(run(text, true)).isEqualTo(new RecordImport.Counts(1, 1, 1));
        assertThat(run(text, false)).isEqualTo(new RecordImport.Counts(1, 1, 1));
        assertThat(run(text, false)).isEqualTo(new RecordImport.Counts(0, 0, 3));
        assertThat(records.get("t", "absent")).isPresent();
    }

    @Test
    void anInvalidLineIsNamedAndChangesNothing() {
        for (String invalid : List.of(
                "{\"cid\":\"a pin\"}",
                "[]",
                "{\"table\":\"t\",\"key\":\"k\",\"val",
                "{\"table\":\"T\",\"key\":\"k\",\"value\":\"\"}",
                "{\"table\":\"t\",\"key\":\"k\",\"value\":\"?\"}")) {
            assertThatThrownBy(() -> run(line("valid", 1) + invalid, false))
                    .hasMessageStartingWith("line 2 is not a record");
        }
        assertThat(records.tables()).isEmpty();
    }

    @Test
    void aRefusedWriteFailsTheImport() {
        records.setUnavailable("a member is outdated");
        assertThatThrownBy(() -> run(line("k", 1), false)).hasMessage("a member is outdated");
    }
}
