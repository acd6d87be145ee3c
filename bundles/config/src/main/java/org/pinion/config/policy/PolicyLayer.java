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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.spi.config.internal.PolicyEntry;

/**
 * The cluster policy as this peer has it. It is kept apart from the document, so that it never gets into service.json. Immutable.
 *
 * @param entries by the names of their rows
 * @param overrides the entries that were changed on this peer only, as they are here
 */
public record PolicyLayer(Map<String, PolicyEntry> entries, Map<String, PolicyEntry> overrides) {
    public static final PolicyLayer NONE = new PolicyLayer(Map.of(), Map.of());

    public PolicyLayer {
        entries = Collections.unmodifiableMap(new TreeMap<>(entries));
        overrides = Map.copyOf(overrides);
    }

    /** Replaces an entry, or removes it if the new one is empty. The later statement wins, so this ends its local change. */
    public PolicyLayer with(String name, PolicyEntry entry) {
        Map<String, PolicyEntry> all = new HashMap<>(entries);
        all.compute(name, (same, old) -> entry.isEmpty() ? null : entry);
        Map<String, PolicyEntry> local = new HashMap<>(overrides);
        local.remove(name);
        return new PolicyLayer(all, local);
    }

    PolicyLayer withOverride(String name, PolicyEntry entry) {
        Map<String, PolicyEntry> local = new HashMap<>(overrides);
        local.put(name, entry);
        return new PolicyLayer(entries, local);
    }

    public PolicyLayer withoutOverrides() {
        return new PolicyLayer(entries, Map.of());
    }

    /** The JSON values of an entry by their paths; throws {@link IllegalArgumentException} if one is malformed. */
    static Map<String, @Nullable Object> valuesOf(PolicyEntry entry) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        try {
            entry.values().forEach((path, text) -> values.put(path, JsonTree.parseValue(text)));
            entry.secrets().forEach((path, text) -> values.put(path, JsonTree.parseValue(text)));
        } catch (IllegalArgumentException mayQuoteASecret) {
            throw new IllegalArgumentException("a value of " + entry.section() + " is not JSON; unset it");
        }
        return values;
    }

    /** The inverse of {@link #valuesOf}. */
    static PolicyEntry entryOf(Section section, Map<String, @Nullable Object> values) {
        Map<String, String> open = new HashMap<>();
        Map<String, String> secrets = new HashMap<>();
        values.forEach(
                (path, value) -> (section.key(path).map(SettingKey::secret).orElse(true) ? secrets : open)
                        .put(path, JsonTree.compact(value)));
        return new PolicyEntry(section.label(), open, secrets);
    }
}
