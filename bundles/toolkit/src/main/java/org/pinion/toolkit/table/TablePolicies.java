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

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;

/**
 * Finds the {@link TablePolicy} of any row, also on a stopped peer and without the table's bundle. An instance serves one operation on one
 * thread, and may block on the disk.
 */
public final class TablePolicies {
    /** The table of the rules that tables have declared. The key is a table's name, and the value begins with {@code RESTORE[ reserve]}. */
    public static final String TABLE = "table-policies";

    /** A declaration must last as long as the withdrawals that it declares. */
    private static final TablePolicy OF_DECLARATIONS = new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true);

    private static final int MAX_TABLES = 10_000;

    private final Function<String, Optional<byte[]>> stored;
    private final Map<String, Optional<TableRules>> declared = new BoundedMap<>(MAX_TABLES, true);

    /** {@code stored} reads the value of a key in {@link #TABLE}. */
    public TablePolicies(Function<String, Optional<byte[]>> stored) {
        this.stored = stored;
    }

    /** Takes note of a row that is not stored yet, in case it declares the policy of a table that has none. */
    public void learn(String table, String key, byte @Nullable [] value) {
        if (value != null && table.equals(TABLE) && declaredFor(key).isEmpty()) {
            declared.put(key, Optional.of(TableRules.decode(value)));
        }
    }

    /** The policy of a row. */
    public TablePolicy of(String table, String key, byte[] value) {
        return table.equals(TABLE) ? OF_DECLARATIONS : rules(table).of(key, value);
    }

    /** Whether a table has declared {@link Table#holdingCredentials}. */
    public boolean holdsCredentials(String table) {
        return rules(table).traits().contains(TableRules.CREDENTIALS);
    }

    /** Whether a table has declared {@link Table#holdingSealedValues}. */
    public boolean holdsSealedValues(String table) {
        return rules(table).traits().contains(TableRules.SEALED);
    }

    /** Whether a table has declared {@link Table#restoredByItsBundle}. */
    public boolean isRestoredByItsBundle(String table) {
        return rules(table).traits().contains(TableRules.RESTORED_BY_BUNDLE);
    }

    /** The guard that a table has declared with {@link Table#enforcedBy}. */
    public Optional<String> guardOf(String table) {
        return rules(table).traits().stream()
                .filter(trait -> trait.startsWith(TableRules.GUARD))
                .map(trait -> trait.substring(TableRules.GUARD.length()))
                .findFirst();
    }

    private TableRules rules(String table) {
        return declaredFor(table).orElse(ImpliedRules.ALL.getOrDefault(table, TableRules.DEFAULT));
    }

    private Optional<TableRules> declaredFor(String table) {
        return declared.computeIfAbsent(table, name -> stored.apply(name).map(TableRules::decode));
    }
}
