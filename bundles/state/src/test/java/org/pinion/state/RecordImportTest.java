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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.json.document.Documents;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.internal.SecretRecovery;

class RecordImportTest {
    private final MemoryClusterRecords records = new MemoryClusterRecords();

    private static String line(String key, int value) {
        return new JsonRecordText().line(new ClusterRecord("t", key, new byte[] {(byte) value}));
    }

    private ImportedRecords run(String text, boolean dryRun) throws IOException {
        return RecordImport.run(
                records,
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                saved -> new SecretRecovery.Plan("", () -> {}),
                List.of(),
                List.of(),
                dryRun);
    }

    @Test
    void anImportAddsAndUpdatesButNeverDeletes() throws IOException {
        run(line("same", 1) + line("other", 1) + line("absent", 1), false);
        String text = line("same", 1) + line("other", 2) + line("new \"é\"\n", 3);

        assertThat(run(text, true)).isEqualTo(counts(1, 1, 1));
        assertThat(run(text, false)).isEqualTo(counts(1, 1, 1));
        assertThat(run(text, false)).isEqualTo(counts(0, 0, 3));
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
    void theTablesThatCloseTheApisAreWrittenLast() throws IOException {
        List<String> written = new ArrayList<>();
        records.listen((table, key) -> written.add(table));

        run(row("policy", "a", "") + row("tokens", "a", "") + row("users", "a", ""), false);

        assertThat(written).containsExactly("users", "policy", "tokens");
    }

    @Test
    void aRefusedWriteFailsTheImport() {
        records.setUnavailable("a member is outdated");
        assertThatThrownBy(() -> run(line("k", 1), false)).hasMessage("a member is outdated");
    }

    private static ImportedRecords counts(long added, long changed, long unchanged) {
        return new ImportedRecords(
                added,
                changed,
                unchanged,
                0,
                List.of(new ImportedRecords.ImportedTable("t", added, changed, unchanged, 0)));
    }

    private static String row(String table, String key, String value) {
        return new JsonRecordText().line(new ClusterRecord(table, key, value.getBytes(StandardCharsets.UTF_8)));
    }

    private static String head(String name, long since, boolean stopped) {
        return new JsonRecordText()
                .line(new ClusterRecord(
                        "names", name + " head -", DagCbor.encode(Map.of("since", since, "stopped", stopped))));
    }

    private List<String> stored(String table) {
        return records.scan(table, "").map(new JsonRecordText()::line).take(9);
    }

    @Test
    void passingStateIsLeftOutAndReportedByTable() throws IOException {
        String saved = row("repair", "paused", "")
                + row("peer-states", "peer", "draining 1")
                + row("rebalance", "request", "id=1")
                + row("job-pauses", "gc", "{}")
                + row("quotas", "alice", "1");
        ImportedRecords result = run(saved, false);
        assertThat(records.tables()).containsExactly("quotas");
        assertThat(result.leftOut()).isEqualTo(4);
        assertThat(Documents.fromJson(Documents.toJson(result), ImportedRecords.class)
                        .tableLines())
                .hasSize(5)
                .contains("  repair: added: 0, changed: 0, unchanged: 0, left out: 1");
    }

    @Test
    void distrustWinsWhetherItIsSavedOrCurrent() throws IOException {
        String table = TrustRecord.TABLE;
        run(row(table, "a", "distrusted") + row(table, "b", "trusted"), false);
        run(row(table, "a", "trusted") + row(table, "b", "distrusted") + row(table, "c", "trusted"), false);
        assertThat(stored(table))
                .containsExactly(
                        row(table, "a", "distrusted"), row(table, "b", "distrusted"), row(table, "c", "trusted"));
    }

    @Test
    void withoutTheBundleOfTheNamesNoHeadIsReplacedAndTheResultSaysSo() throws IOException {
        run(head("c", 5, false), false);
        ImportedRecords result = run(head("c", 2, false), false);

        assertThat(stored("names")).containsExactly(head("c", 5, false));
        assertThat(result.warning()).contains("\"names\"", "stays removed", "run the import again");
    }

    @Test
    void thePolicyOfAThirdPartyTravelsWithItsRows() throws IOException {
        run(row("leases", "a", "") + row("table-policies", "leases", "SKIP"), false);
        run(row("leases", "b", ""), false);
        assertThat(records.tables()).containsExactly("table-policies");
    }
}
