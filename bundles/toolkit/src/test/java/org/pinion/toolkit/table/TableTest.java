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
package org.pinion.toolkit.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.toolkit.internal.ManagedJob;

class TableTest {
    private static final Table<Count> TABLE = Table.of("counts", RowCodec.json(Count.class));

    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();
    private final MemoryClusterRecords records = new MemoryClusterRecords();
    private final Parts parts = new Parts(services.context());

    private record Count(int value) {}

    @BeforeEach
    void provideRecords() {
        services.put(ClusterRecords.class, records);
        List<RecordListener> listeners = parts.all(RecordListener.class, () -> {});
        records.listen((table, key) -> listeners.forEach(listener -> listener.changed(table, key)));
    }

    @Test
    void anUnreadableRowMeansWhatTheTableDeclares() {
        TABLE.open(parts).put("a", new Count(1));
        records.put("counts", "b", new byte[] {'?'});

        assertThatThrownBy(() -> TABLE.open(parts).get("b")).hasMessageContaining("counts/b is damaged");
        assertThat(TABLE.skipUnreadable().open(parts).scan("").take(9)).containsExactly(new Count(1));
        assertThat(TABLE.unreadableAs(key -> new Count(0)).open(parts).get("b")).contains(new Count(0));
    }

    @Test
    void aViewFollowsOtherWritersAndKeepsItsRowsWhileTheRecordsAreAbsent() {
        TableRows<Count> other = TABLE.open(parts);
        other.put("a", new Count(1));
        TableView<Count> view = TABLE.open(parts).view(executors, 9);
        List<String> changed = new ArrayList<>();
        view.start(changed::addAll);
        other.put("b", new Count(2));
        other.delete("a");
        services.remove(ClusterRecords.class);
        assertThat(view.rows()).containsOnlyKeys("b");

        services.put(ClusterRecords.class, new MemoryClusterRecords());
        assertThat(view.rows()).isEmpty();
        assertThat(changed).containsExactly("a", "b", "a", "b");
    }

    private TablePolicies storedPolicies() {
        return new TablePolicies(table -> records.get(TablePolicies.TABLE, table));
    }

    @Test
    void theRulesOfATableApplyWithoutItsBundle() {
        TablePolicy passing = new TablePolicy(TablePolicy.Restore.SKIP, true);
        TablePolicy missing = new TablePolicy(TablePolicy.Restore.ADD_MISSING, false);
        Table.of("notes", RowCodec.TEXT)
                .withPolicyForKeys(" draft: ü", passing)
                .withPolicyForValue("50% off", missing)
                .restoredByItsBundle()
                .open(parts)
                .put("a", "b");

        TablePolicies policies = storedPolicies();
        assertThat(policies.of("notes", "a draft: ü", new byte[0])).isEqualTo(passing);
        assertThat(policies.of("notes", "a", "50% off".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(missing);
        assertThat(policies.of("notes", "a", new byte[0])).isEqualTo(TablePolicy.DEFAULT);
        assertThat(policies.isRestoredByItsBundle("notes")).isTrue();
        assertThat(policies.holdsCredentials("notes")).isFalse();
    }

    @Test
    void aTableOfTheLastReleaseKeepsItsRulesUntilItDeclaresOthers() {
        Table<String> revocations = Table.of("revocations", RowCodec.TEXT);
        TablePolicy withdrawal = new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true);
        revocations.withPolicy(withdrawal).open(parts).put("a", "");
        assertThat(records.tables()).containsOnly("revocations");
        assertThat(storedPolicies().of("revocations", "a", new byte[0])).isEqualTo(withdrawal);

        revocations.withPolicy(withdrawal).enforcedBy("revoked").open(parts).put("b", "");
        assertThat(storedPolicies().guardOf("revocations")).contains("revoked");
    }

    @Test
    void theGuardOfATableIsInUseWhileItHasRows() {
        DeclaredTables<String> guards = new DeclaredTables<>(parts, TablePolicies::guardOf);
        List<Set<String>> seen = new ArrayList<>(List.of(guards.inUse()));
        guards.listen(() -> seen.add(guards.inUse()));
        TableRows<Count> rules = TABLE.enforcedBy("counter").open(parts);

        rules.put("a", new Count(1));
        assertThat(seen).last().isEqualTo(Set.of("counter"));
        rules.delete("a");
        assertThat(seen).last().isEqualTo(Set.of());
    }

    @Test
    void aWriterReadsItsOwnWriteFromTheView() {
        TableRows<Count> rows = TABLE.open(parts);
        TableView<Count> view = rows.view(executors, 9);
        executors.pause();
        view.start(keys -> {});
        assertThat(view.isLoaded()).isFalse();

        rows.put("a", new Count(1));
        assertThat(view.rows()).containsEntry("a", new Count(1));
    }

    @Test
    void aViewThatOverflowsSaysSoAndRecovers() {
        TableRows<Count> other = TABLE.open(parts);
        TableView<Count> view = TABLE.open(parts).view(executors, 1);
        view.start(keys -> {});
        other.put("a", new Count(1));
        other.put("b", new Count(2));
        assertThat(services.part(ManagedJob.class).get().state().lastError()).contains("more than 1 rows");

        other.delete("a");
        executors.advance(Duration.ofSeconds(1));
        assertThat(view.rows()).containsOnlyKeys("b");
    }

    @Test
    void aDeclaredPolicyIsRecordedOnceBeforeTheFirstRow() {
        TablePolicy policy = new TablePolicy(TablePolicy.Restore.ADD_MISSING, true);
        List<String> written = new ArrayList<>();
        parts.provide(RecordListener.class, (table, key) -> written.add(table));
        TableRows<Count> rows = TABLE.withPolicy(policy).open(parts);
        rows.put("a", new Count(1));
        rows.put("b", new Count(2));
        assertThat(written).containsExactly(TablePolicies.TABLE, "counts", "counts");
        assertThat(new TablePolicies(table -> records.get(TablePolicies.TABLE, table)).of("counts", "a", new byte[0]))
                .isEqualTo(policy);
    }
}
