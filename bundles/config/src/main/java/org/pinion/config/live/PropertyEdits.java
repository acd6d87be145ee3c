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
package org.pinion.config.live;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.AssignedValues;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.ValueType;

/** Translates edited Config Admin properties back into the keys of service.json. */
final class PropertyEdits {
    private PropertyEdits() {}

    /**
     * What a document needs for a key to have its default: null to omit the key, or the default itself where an omitted key
     * means zero, as in IPFS Cluster.
     */
    static @Nullable Object reset(SettingKey key) {
        return key.missing() == SettingKey.Missing.ZERO ? key.kind().toJson(key.fallback()) : null;
    }

    /**
     * Applies the changed properties of a section to the document.
     *
     * @param before the properties as they were published
     * @param loaded for environment variables
     * @throws IllegalArgumentException if a property cannot be changed, with key, value and reason
     */
    static void apply(
            ConfigDocument document,
            String label,
            Map<String, Object> before,
            Dictionary<String, Object> properties,
            LoadedConfig loaded) {
        Section section = loaded.schema().find(label).orElse(null);
        if (section == null) {
            applyWithoutSchema(document, label, before, properties);
            return;
        }
        requireKnown(section, before, properties);
        for (SettingKey key : section.keys()) {
            Object value = properties.get(key.property());
            String name = section.label() + "." + key.path();
            if (key.secret()) {
                if (value != null) {
                    throw new IllegalArgumentException(
                            name + " is a secret: set it with cluster:config-set or in service.json");
                }
                continue;
            }
            Object old = before.get(key.property());
            if (Objects.deepEquals(value, old)) {
                continue;
            }
            requireLive(section, key, loaded, name + " = " + shown(value));
            try {
                Object json = value == null ? reset(key) : json(key.kind(), value);
                if (json != null) {
                    key.kind().fromJson(json);
                }
                if (!isListOf(value, old)) {
                    document.set(section.label(), key.path(), json);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        name + " = " + shown(value) + ": must be " + key.kind().words() + " (" + e.getMessage() + ")",
                        e);
            }
        }
    }

    /** The value of an unknown property is not shown, because it may be a secret under a misspelled name. */
    private static void requireKnown(
            Section section, Map<String, Object> before, Dictionary<String, Object> properties) {
        List<String> known = section.keys().stream().map(SettingKey::property).toList();
        for (String name : Collections.list(properties.keys())) {
            if (!known.contains(name) && !before.containsKey(name) && !SectionPublisher.isFrameworkProperty(name)) {
                String advice = known.stream()
                        .filter(property -> property.replace(".", "").equalsIgnoreCase(name.replaceAll("[._-]", "")))
                        .findFirst()
                        .map(property -> "its name in Config Admin is " + property)
                        .orElse("its properties are " + known);
                throw new IllegalArgumentException(section.label() + " has no property " + name + "; " + advice);
            }
        }
    }

    /** Karaf's shell writes an unchanged list back as one comma-separated text. */
    private static boolean isListOf(@Nullable Object value, @Nullable Object old) {
        return value instanceof String text
                && old instanceof String[] list
                && List.of(text.split(",", -1)).equals(Arrays.asList(list));
    }

    private static String shown(@Nullable Object value) {
        return value instanceof Object[] list ? Arrays.toString(list) : String.valueOf(value);
    }

    /** Refuses a change that cannot take effect in a running peer. */
    private static void requireLive(Section section, SettingKey key, LoadedConfig loaded, String change) {
        requireNoVariable(section, key, loaded, change);
        if (!key.applies().isLive()) {
            throw new IllegalArgumentException(
                    change + ": " + key.applies().words() + "; set it with cluster:config-set or in service.json");
        }
    }

    /** Refuses a change of a key that an environment variable overrides. */
    static void requireNoVariable(Section section, SettingKey key, LoadedConfig loaded, String change) {
        String variable = loaded.variable(section, key);
        if (!variable.isEmpty()) {
            throw new IllegalArgumentException(change + ": the environment variable " + variable
                    + " overrides this key; unset it and restart the peer");
        }
    }

    private static void applyWithoutSchema(
            ConfigDocument document, String label, Map<String, Object> before, Dictionary<String, Object> properties) {
        Map<String, String> paths = new LinkedHashMap<>();
        Map<?, ?> json = document.section(label);
        if (json != null) {
            paths("", json, paths);
        }
        Set<String> names = new HashSet<>(before.keySet());
        for (var all = properties.keys(); all.hasMoreElements(); ) {
            names.add(all.nextElement());
        }
        for (String name : names) {
            boolean internal = name.equals(ActiveSection.SECTION) || name.equals(SectionPublisher.SECRETS);
            Object value = properties.get(name);
            Object old = before.get(name);
            if (!internal && !SectionPublisher.isFrameworkProperty(name) && !Objects.deepEquals(value, old)) {
                String path = paths.getOrDefault(name, name.replace('.', '_'));
                document.set(label, path, value == null ? null : convertLike(old, value));
            }
        }
    }

    private static void paths(String prefix, Map<?, ?> json, Map<String, String> paths) {
        json.forEach((name, value) -> {
            String path = prefix + name;
            if (value instanceof Map<?, ?> inner) {
                paths(path + ".", inner, paths);
            } else {
                paths.put(path.replace('_', '.'), path);
            }
        });
    }

    /** Karaf's shell sets only texts, so a value is converted to the type of its predecessor. */
    private static Object convertLike(@Nullable Object old, Object value) {
        if (value instanceof String text && old instanceof String[]) {
            return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
        }
        if (value instanceof String text && !(old instanceof String) && old != null) {
            return Objects.requireNonNullElse(AssignedValues.jsonOrText(text), text);
        }
        return value instanceof Object[] list ? Arrays.asList(list) : json(ValueType.TEXT, value);
    }

    /** Published properties are typed, and those from Karaf's shell are texts. */
    private static Object json(ValueType kind, Object value) {
        if (value instanceof Object[] array) {
            List<?> items = Arrays.asList(array);
            return kind == ValueType.NUMBER_LIST
                    ? items.stream()
                            .map(item -> new BigDecimal(String.valueOf(item)))
                            .toList()
                    : items;
        }
        if (value instanceof String text) {
            return switch (kind) {
                case TEXT_MAP, LIST_MAP, OBJECT_MAP -> JsonTree.parseObject(text);
                case OBJECT_LIST -> List.of();
                default -> kind.fromEnvironment(text);
            };
        }
        if (value instanceof Double || value instanceof Float) {
            return new BigDecimal(value.toString());
        }
        return value instanceof Number number ? (Object) number.longValue() : value;
    }
}
