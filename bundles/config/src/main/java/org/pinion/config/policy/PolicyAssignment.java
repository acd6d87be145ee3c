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
package org.pinion.config.policy;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.config.schema.AssignedValues;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.PolicyEntry;

/**
 * Computes the entries that one {@code config set} or {@code config unset} writes. Keys that depend on each other share an entry, so
 * whichever of two concurrent writes wins is valid. Errors are {@link IllegalArgumentException}s.
 *
 * @param own this peer's values without the policy, which complete a new entry
 * @param policy the current entries
 */
public record PolicyAssignment(Section section, SettingValues own, Map<String, PolicyEntry> policy) {
    /** Assigns a key, a group of keys or the section. */
    public Map<String, PolicyEntry> set(String name, String text) {
        List<SettingKey> named = keysOf(name);
        boolean addsOrRemoves = name.equals(section.label()) && text.strip().matches("null|\\{\\s*}");
        if (addsOrRemoves && named.size() < section.keys().size()) {
            throw notPolicy(name);
        }
        if (name.equals(section.label()) && text.strip().equals("null")) {
            throw new IllegalArgumentException(
                    "to take the section out of the policy, run \"config unset " + name + "\"");
        }
        Map<String, Map<String, @Nullable Object>> rows = new TreeMap<>();
        if (section.isWholePolicy()) {
            rows.put(section.label(), current(named.get(0)));
        }
        AssignedValues.parse(name, text, section).forEach((path, value) -> {
            SettingKey key = keysOf(section.label() + "." + path).get(0);
            rows.computeIfAbsent(rowOf(key), row -> current(key))
                    .put(
                            path,
                            key.kind()
                                    .toJson(
                                            value == null
                                                    ? key.fallback()
                                                    : key.kind().fromJson(value)));
        });
        if (rows.values().stream().allMatch(Map::isEmpty)) {
            throw new IllegalArgumentException("the value of " + name + " has no keys");
        }
        return entries(rows);
    }

    /** Takes keys out of the policy with those that they depend on. A key of an optional section gets its default instead. */
    public Map<String, PolicyEntry> unset(String name) {
        Map<String, Map<String, @Nullable Object>> rows = new TreeMap<>();
        boolean keepsRest =
                section.isWholePolicy() && !name.equals(section.label()) && policy.containsKey(section.label());
        for (SettingKey key : keysOf(name)) {
            rows.computeIfAbsent(rowOf(key), row -> keepsRest ? current(key) : new HashMap<>())
                    .remove(key.path());
        }
        return entries(rows);
    }

    private Map<String, PolicyEntry> entries(Map<String, Map<String, @Nullable Object>> rows) {
        Map<String, PolicyEntry> entries = new TreeMap<>();
        rows.forEach((row, values) -> entries.put(row, PolicyLayer.entryOf(section, values)));
        return entries;
    }

    private List<SettingKey> keysOf(String name) {
        List<SettingKey> keys = section.keys().stream()
                .filter(key -> key.policy() && (section.label() + "." + key.path() + ".").startsWith(name + "."))
                .toList();
        if (keys.isEmpty()) {
            throw notPolicy(name);
        }
        return keys;
    }

    /** The error for a name that is unknown, or a setting of one peer. */
    public static IllegalArgumentException notPolicy(String name) {
        return new IllegalArgumentException(
                name
                        + " is not a setting of the cluster policy; \"config get\" lists those, and \"config set --peer NAME\" changes the others");
    }

    private Map<String, @Nullable Object> current(SettingKey key) {
        PolicyEntry entry = policy.get(rowOf(key));
        if (entry != null) {
            return PolicyLayer.valuesOf(entry);
        }
        Map<String, @Nullable Object> values = new HashMap<>();
        for (SettingKey other : section.isWholePolicy() ? section.keys() : dependents(key)) {
            Object value = own.get(other.path());
            if (!section.isWholePolicy() || !Objects.equals(value, other.fallback())) {
                values.put(other.path(), other.kind().toJson(value));
            }
        }
        return values;
    }

    private String rowOf(SettingKey key) {
        return section.isWholePolicy()
                ? section.label()
                : section.label() + "." + dependents(key).get(0).path();
    }

    /** The key and the policy keys that checks connect it with, sorted by path. */
    private List<SettingKey> dependents(SettingKey key) {
        Set<String> paths = new TreeSet<>(Set.of(key.path()));
        for (int round = 0; round < section.dependencies().size(); round++) {
            for (List<String> check : section.dependencies()) {
                if (!Collections.disjoint(check, paths)) {
                    paths.addAll(check);
                }
            }
        }
        return paths.stream()
                .flatMap(path -> section.key(path).stream())
                .filter(SettingKey::policy)
                .toList();
    }
}
