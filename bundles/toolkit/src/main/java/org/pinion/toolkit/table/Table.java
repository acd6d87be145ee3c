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

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.PluginApi;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;

/**
 * The declaration of a table in the cluster records. Immutable.
 *
 * <pre>{@code
 * static final Table<Greeting> GREETINGS = Table.of("greetings", RowCodec.json(Greeting.class)).skipUnreadable();
 * }</pre>
 *
 * @param <R> the rows
 */
@PluginApi
public final class Table<R> {
    final String name;
    final RowCodec<R> codec;
    final @Nullable Function<String, Optional<R>> unreadable;
    /** Null if the table has declared none. */
    final @Nullable TableRules rules;

    private Table(
            String name,
            RowCodec<R> codec,
            @Nullable Function<String, Optional<R>> unreadable,
            @Nullable TableRules rules) {
        this.name = name;
        this.codec = codec;
        this.unreadable = unreadable;
        this.rules = rules;
    }

    /**
     * A table whose reads fail with {@code STORAGE} on an unreadable row.
     *
     * @param name 1 to 64 lower-case letters, digits and dashes
     */
    public static <R> Table<R> of(String name, RowCodec<R> codec) {
        ClusterRecord.check(name, "key", 0);
        return new Table<>(name, codec, null, null);
    }

    /** This table, in which an unreadable row counts as missing. Only for rows whose absence neither deletes nor allows anything. */
    public Table<R> skipUnreadable() {
        return new Table<>(name, codec, key -> Optional.empty(), rules);
    }

    /** This table, in which an unreadable row counts as the safe row that a function makes from its key. */
    public Table<R> unreadableAs(Function<String, R> substitute) {
        return new Table<>(name, codec, substitute.andThen(Optional::of), rules);
    }

    /** This table with a policy for restores and full disks. It is recorded with the first write, so it also applies without this bundle. */
    public Table<R> withPolicy(TablePolicy declared) {
        return declare(known -> known.with(declared));
    }

    /** This table with another policy for the rows whose keys end with a text. The first exception that matches a row applies. */
    public Table<R> withPolicyForKeys(String suffix, TablePolicy declared) {
        return declare(known -> known.with(new TableRules.RowPolicy("key", suffix, declared)));
    }

    /** As {@link #withPolicyForKeys}, for the rows whose keys begin with a text. */
    public Table<R> withPolicyForPrefix(String prefix, TablePolicy declared) {
        return declare(known -> known.with(new TableRules.RowPolicy("prefix", prefix, declared)));
    }

    /** As {@link #withPolicyForKeys}, for the rows whose value is a text in UTF-8. */
    public Table<R> withPolicyForValue(String value, TablePolicy declared) {
        return declare(known -> known.with(new TableRules.RowPolicy("value", value, declared)));
    }

    /**
     * This table, whose rows are the rules of a guard of content. Once it has a row, a peer that does not run the guard refuses what the guard
     * would check.
     *
     * @param guard the guard's name, without blanks
     */
    public Table<R> enforcedBy(String guard) {
        if (!guard.matches("\\S+")) {
            throw new IllegalArgumentException(
                    "the name of a guard must not be empty or have blanks: \"" + guard + "\"");
        }
        return declare(known -> known.withTrait(TableRules.GUARD + guard));
    }

    /** This table, whose first row makes the APIs require authentication, also on a peer without users. A restore writes it last. */
    public Table<R> holdingCredentials() {
        return declare(known -> known.withTrait(TableRules.CREDENTIALS));
    }

    /**
     * This table, whose rows may have values from a {@link org.pinion.spi.access.internal.Sealer}. Once it has a row, the recovery secret is rotated
     * only at a peer that has a {@link org.pinion.spi.access.internal.SealedValues} for it.
     */
    public Table<R> holdingSealedValues() {
        return declare(known -> known.withTrait(TableRules.SEALED));
    }

    /** This table, whose bundle takes part in a restore. A peer without the bundle says that its restore is incomplete. */
    public Table<R> restoredByItsBundle() {
        return declare(known -> known.withTrait(TableRules.RESTORED_BY_BUNDLE));
    }

    private Table<R> declare(UnaryOperator<TableRules> change) {
        return new Table<>(
                name, codec, unreadable, change.apply(Objects.requireNonNullElse(rules, TableRules.DEFAULT)));
    }

    /** The table's name. */
    public String name() {
        return name;
    }

    /** Opens the table until the parts are closed. Nothing is read yet. */
    public TableRows<R> open(Parts parts) {
        return new TableRows<>(this, parts);
    }
}
