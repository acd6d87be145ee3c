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
package org.pinion.toolkit.table.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.table.TablePolicies;
import org.pinion.toolkit.table.TablePolicy;

/** Decides which saved rows one restore writes, online or offline, and counts them by table. For one thread. */
public final class TableRestore {
    private final TablePolicies policies;
    private final Map<String, Tally> tallies = new TreeMap<>();

    private static final class Tally {
        long added;
        long changed;
        long unchanged;
        long leftOut;
    }

    /** The policies must have {@linkplain TablePolicies#learn learnt} the saved rows. */
    public TableRestore(TablePolicies policies) {
        this.policies = policies;
    }

    /** Counts a saved row, and returns whether to write it. {@code current} is the value that its key has, or null. */
    public boolean admit(ClusterRecord saved, byte @Nullable [] current) {
        return admit(saved, current, false);
    }

    /** As {@link #admit(ClusterRecord, byte[])}, for a row that the table's bundle wants written whatever the policy says. */
    public boolean admitOverride(ClusterRecord row, byte @Nullable [] current) {
        return admit(row, current, true);
    }

    /** Counts a saved row that is not written whatever the policy says. */
    public void leaveOut(ClusterRecord saved) {
        tallies.computeIfAbsent(saved.table(), table -> new Tally()).leftOut++;
    }

    private boolean admit(ClusterRecord saved, byte @Nullable [] current, boolean overrides) {
        Tally tally = tallies.computeIfAbsent(saved.table(), table -> new Tally());
        if (Arrays.equals(saved.value(), current)) {
            tally.unchanged++;
            return false;
        }
        if (!overrides && !isRestored(saved, current)) {
            tally.leftOut++;
            return false;
        }
        if (current == null) {
            tally.added++;
        } else {
            tally.changed++;
        }
        return true;
    }

    private boolean isRestored(ClusterRecord saved, byte @Nullable [] current) {
        return switch (policies.of(saved.table(), saved.key(), saved.value()).restore()) {
            case REPLACE -> true;
            case SKIP -> false;
            case ADD_MISSING -> current == null;
            case WITHDRAWAL ->
                current == null
                        || policies.of(saved.table(), saved.key(), current).restore() != TablePolicy.Restore.WITHDRAWAL;
        };
    }

    /** What became of the rows so far. */
    public ImportedRecords result() {
        List<ImportedRecords.ImportedTable> tables = new ArrayList<>();
        tallies.forEach((table, tally) -> tables.add(
                new ImportedRecords.ImportedTable(table, tally.added, tally.changed, tally.unchanged, tally.leftOut)));
        return new ImportedRecords(
                sum(tally -> tally.added),
                sum(tally -> tally.changed),
                sum(tally -> tally.unchanged),
                sum(tally -> tally.leftOut),
                tables);
    }

    private long sum(ToLongFunction<Tally> count) {
        return tallies.values().stream().mapToLong(count).sum();
    }
}
