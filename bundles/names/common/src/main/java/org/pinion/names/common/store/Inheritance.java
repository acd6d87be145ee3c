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
package org.pinion.names.common.store;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.toolkit.table.RowFields;

/**
 * The settings that a command has left out. They follow the version before it, which the command's peer may not have known.
 *
 * @param isPending whether that peer could not read the records of a majority. Nothing is released for the command until some peer has
 * @spec bundles/names/common/README.md "Inherited settings"
 */
public record Inheritance(Set<Setting> settings, boolean isPending) {
    /** Everything was chosen. A row that lists no settings counts as that. */
    public static final Inheritance NONE = new Inheritance(Set.of(), false);

    /** Nothing was chosen, as in a rollback. */
    public static final Inheritance ALL = new Inheritance(Set.of(Setting.values()), false);

    /** The key of its stored form, within a row. */
    static final String FIELD = "inherited";

    /** What a name remembers from one version to the next. The names are stored. */
    public enum Setting {
        KEEP,
        TTL,
        REPLICATION,
        METADATA,
        CLEAN_URLS,
        NOT_FOUND_PAGE,
        HIDDEN
    }

    /** Copies the set. */
    public Inheritance {
        settings = Set.copyOf(settings);
    }

    /** Whether a setting was left out. */
    public boolean has(Setting setting) {
        return settings.contains(setting);
    }

    /** This with a setting that was left out, or chosen. */
    public Inheritance with(Setting setting, boolean isLeftOut) {
        Set<Setting> changed = new HashSet<>(settings);
        changed.remove(setting);
        if (isLeftOut) {
            changed.add(setting);
        }
        return new Inheritance(changed, isPending);
    }

    <T> T choose(Setting setting, T own, T earlier) {
        return has(setting) ? earlier : own;
    }

    /** A setting of a later release is skipped, so that its stored value counts. */
    static Inheritance read(Map<?, ?> row) {
        List<String> names = RowFields.texts(row, "settings");
        return new Inheritance(
                Stream.of(Setting.values())
                        .filter(setting -> names.contains(setting.name()))
                        .collect(Collectors.toSet()),
                RowFields.flag(row, "pending"));
    }

    Map<String, Object> row() {
        return Map.of("settings", settings.stream().sorted().map(Setting::name).toList(), "pending", isPending);
    }
}
