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

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;

/**
 * Watches the tables that have made some declaration, whichever bundles they belong to and whether or not those run. Any thread.
 *
 * @param <T> what they have declared
 */
public final class DeclaredTables<T> {
    private final Parts parts;
    private final Part<ClusterRecords> records;
    private final BiFunction<TablePolicies, String, Optional<T>> declaration;
    private volatile Set<String> watched = Set.of();

    /** {@code declaration} tells what a table has declared, and is empty for the tables that are of no interest. */
    public DeclaredTables(Parts parts, BiFunction<TablePolicies, String, Optional<T>> declaration) {
        this.parts = parts;
        this.declaration = declaration;
        records = parts.of(ClusterRecords.class);
    }

    /** The component that stores the tables, as {@link TableRows#storage}. */
    public Part<?> storage() {
        return records;
    }

    /** The declarations of the tables that have rows. Blocks as {@link TableRows} does. */
    public Set<T> inUse() {
        ClusterRecords store = records.get();
        TablePolicies policies = new TablePolicies(table -> store.get(TablePolicies.TABLE, table));
        Set<String> tables = new TreeSet<>(ImpliedRules.ALL.keySet());
        store.scan(TablePolicies.TABLE, "").forEach(row -> tables.add(row.key()));
        tables.removeIf(table -> declaration.apply(policies, table).isEmpty());
        // This comes before the rows are read, so that no change goes unreported.
        watched = Set.copyOf(tables);
        return tables.stream()
                .filter(table -> !store.scan(table, "").take(1).isEmpty())
                .flatMap(table -> declaration.apply(policies, table).stream())
                .collect(Collectors.toSet());
    }

    /** Calls a listener, which must not block, when the last result of {@link #inUse} may be outdated. */
    public void listen(Runnable changed) {
        parts.provide(RecordListener.class, (table, key) -> {
            if (table.equals(TablePolicies.TABLE) || watched.contains(table)) {
                changed.run();
            }
        });
    }
}
