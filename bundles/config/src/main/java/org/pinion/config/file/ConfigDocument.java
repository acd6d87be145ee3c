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
package org.pinion.config.file;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** service.json as a mutable tree that preserves the order of keys and unknown keys. Not thread-safe. */
public final class ConfigDocument {
    private final Map<String, @Nullable Object> json;

    private ConfigDocument(Map<String, @Nullable Object> json) {
        this.json = json;
    }

    /** A deep copy. */
    public static ConfigDocument copyOf(Map<String, ? extends @Nullable Object> json) {
        return new ConfigDocument(copy(json));
    }

    public ConfigDocument copy() {
        return copyOf(json);
    }

    /** The tree itself. */
    public Map<String, @Nullable Object> json() {
        return json;
    }

    private static Map<String, @Nullable Object> copy(Map<?, ? extends @Nullable Object> map) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((name, value) -> copy.put(String.valueOf(name), copyValue(value)));
        return copy;
    }

    private static @Nullable Object copyValue(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return copy(map);
        }
        if (value instanceof List<?> list) {
            List<@Nullable Object> copy = new ArrayList<>();
            list.forEach(item -> copy.add(copyValue(item)));
            return copy;
        }
        return value;
    }

    /** The object of a section, {@code cluster} or {@code informer.disk}; null if it is absent. */
    public @Nullable Map<?, ?> section(String label) {
        int dot = label.indexOf('.');
        Object found = dot < 0 ? json.get(label) : null;
        if (dot > 0 && json.get(label.substring(0, dot)) instanceof Map<?, ?> type) {
            found = type.get(label.substring(dot + 1));
        }
        return found instanceof Map<?, ?> map ? map : null;
    }

    /** Sets a key of a section, which is created if it is absent; null removes the key. */
    public void set(String label, String path, @Nullable Object value) {
        Map<String, @Nullable Object> at = json;
        for (String name : label.split("\\.", 2)) {
            at = child(at, name);
        }
        String[] names = path.split("\\.");
        for (int i = 0; i < names.length - 1; i++) {
            at = child(at, spelled(at, names[i]));
        }
        String last = spelled(at, names[names.length - 1]);
        if (value == null) {
            at.remove(last);
        } else {
            at.put(last, copyValue(value));
        }
        RepinningChoice.afterSet(this, label, path, value);
    }

    /** Adds a component's section, such as {@code api.gateway}, or replaces it. */
    public void add(String label, Map<?, ? extends @Nullable Object> section) {
        int dot = label.indexOf('.');
        child(json, label.substring(0, dot)).put(label.substring(dot + 1), copy(section));
    }

    /** Makes one component the only one of its type. */
    public void only(String type, String name, Map<?, ?> component) {
        Map<String, @Nullable Object> one = new LinkedHashMap<>();
        one.put(name, copy(component));
        json.put(type, one);
    }

    /** Removes a component's section. */
    public void remove(String label) {
        int dot = label.indexOf('.');
        child(json, label.substring(0, dot)).remove(label.substring(dot + 1));
    }

    /** Names of keys are case-insensitive, as they do when the file is read. */
    private static String spelled(Map<String, ?> at, String name) {
        if (at.containsKey(name)) {
            return name;
        }
        return at.keySet().stream().filter(name::equalsIgnoreCase).findFirst().orElse(name);
    }

    @SuppressWarnings("unchecked")
    private static Map<String, @Nullable Object> child(Map<String, @Nullable Object> at, String name) {
        Object child = at.get(name);
        if (!(child instanceof Map)) {
            child = new LinkedHashMap<String, @Nullable Object>();
            at.put(name, child);
        }
        return (Map<String, @Nullable Object>) child;
    }
}
