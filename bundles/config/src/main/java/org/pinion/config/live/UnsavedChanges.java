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

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;

/**
 * A three-way merge that carries the unsaved changes of a running peer over to a service.json that was read again. It
 * reports keys and never values, because values may be secrets.
 */
final class UnsavedChanges {
    private final List<String> kept = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final Schema schema;
    private final Map<String, @Nullable Object> merged;

    /**
     * Merges; no argument is modified.
     *
     * @param base the file as it was last read or written
     * @param running the document that runs
     * @param file the file as it is now
     */
    UnsavedChanges(Map<?, ?> base, Map<?, ?> running, Map<?, ?> file, Schema schema) {
        this.schema = schema;
        merged = merge("", base, running, file);
    }

    /** The file with the unsaved changes; it has the file's value where there is a conflict. */
    Map<String, @Nullable Object> merged() {
        return merged;
    }

    /** Keys and sections that were changed only in the running peer. */
    List<String> kept() {
        return kept;
    }

    /** One fault for each key or section that the running peer and the file at {@code origin} changed in different ways. */
    List<String> conflicts(String origin) {
        return conflicts.stream()
                .map(key -> origin + ": " + key + " was edited, but has a different unsaved change in the running peer;"
                        + " make the two agree, or discard all unsaved changes with cluster:config-reload --discard")
                .toList();
    }

    private Map<String, @Nullable Object> merge(String prefix, Map<?, ?> base, Map<?, ?> running, Map<?, ?> file) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        file.forEach((name, value) -> result.put(String.valueOf(name), value));
        for (Object name : names(base, running)) {
            Object before = base.get(name);
            Object ours = running.get(name);
            Object theirs = file.get(name);
            String path = prefix + name;
            if (isSame(ours, before) || isSame(ours, theirs)) {
                continue;
            }
            if (ours instanceof Map<?, ?> inner && theirs instanceof Map<?, ?> other && !isKey(path)) {
                Map<?, ?> common = before instanceof Map<?, ?> map ? map : Map.of();
                result.put(name.toString(), merge(path + ".", common, inner, other));
            } else if (isSame(theirs, before)) {
                kept.add(path);
                result.compute(name.toString(), (key, old) -> ours);
            } else {
                conflicts.add(path);
            }
        }
        return result;
    }

    /** The value of a key is merged whole: two lists of users must not be mixed into a third that nobody wrote. */
    private boolean isKey(String path) {
        for (Section section : schema.sections()) {
            if (section.keys().stream().anyMatch(key -> path.equalsIgnoreCase(section.label() + "." + key.path()))) {
                return true;
            }
        }
        return false;
    }

    /** Compares as JSON, because a number that was typed and the same number read from a file may differ in class. */
    private static boolean isSame(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Map<?, ?> first && other instanceof Map<?, ?> second) {
            return names(first, second).stream().allMatch(name -> isSame(first.get(name), second.get(name)));
        }
        return JsonTree.compact(one).equals(JsonTree.compact(other));
    }

    private static Set<Object> names(Map<?, ?> one, Map<?, ?> other) {
        Set<Object> names = new LinkedHashSet<>(one.keySet());
        names.addAll(other.keySet());
        return names;
    }
}
