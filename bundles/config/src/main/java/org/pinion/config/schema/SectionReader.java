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
package org.pinion.config.schema;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;

/**
 * Validates one section against its schema, fills in the defaults, and collects every fault.
 *
 * <p>A fault is one line with the origin, the key, its value, the allowed values and IPFS Cluster's message.
 */
public final class SectionReader {
    private static final int SHOWN = 200;

    private final Section section;
    private final Path folder;
    private final Where where;
    private final List<String> faults;
    private final List<String> notes;
    private final Map<String, Object> given = new LinkedHashMap<>();
    private final Map<String, Boolean> groups = new HashMap<>();
    private final Map<String, SettingKey> keys = new LinkedHashMap<>();

    /** Where a value comes from, for messages. */
    @FunctionalInterface
    public interface Where {
        /** A file or a variable. */
        String of(String path);
    }

    private SectionReader(Section section, Path folder, Where where, List<String> faults, List<String> notes) {
        this.section = section;
        this.folder = folder;
        this.where = where;
        this.faults = faults;
        this.notes = notes;
        for (SettingKey key : section.keys()) {
            keys.put(key.path(), key);
            for (int dot = key.path().indexOf('.'); dot > 0; dot = key.path().indexOf('.', dot + 1)) {
                groups.put(key.path().substring(0, dot), false);
            }
        }
    }

    /**
     * Reads a section.
     *
     * @param faults where faults go
     * @param notes where unknown keys go
     */
    public static SettingValues read(
            Section section, Map<?, ?> json, Path folder, Where where, List<String> faults, List<String> notes) {
        SectionReader reader = new SectionReader(section, folder, where, faults, notes);
        reader.match("", json);
        return reader.values();
    }

    /** Names match without regard to case, as in Go; the exact one is preferred. */
    private void match(String prefix, Map<?, ?> json) {
        json.forEach((name, value) -> {
            String path = known(prefix + name);
            if (keys.containsKey(path)) {
                if (value != null) {
                    given.put(path, value);
                }
            } else if (groups.containsKey(path)) {
                if (value instanceof Map<?, ?> inner) {
                    groups.put(path, true);
                    match(path + ".", inner);
                } else if (value != null) {
                    fault(path, value, "must be an object", "");
                }
            } else {
                notes.add(where.of(path) + ": unknown key " + section.label() + "." + prefix + name + " has no effect");
            }
        });
    }

    private String known(String path) {
        if (keys.containsKey(path) || groups.containsKey(path)) {
            return path;
        }
        return Stream.concat(keys.keySet().stream(), groups.keySet().stream())
                .filter(path::equalsIgnoreCase)
                .findFirst()
                .orElse(path);
    }

    private SettingValues values() {
        SettingValues values = new SettingValues();
        Set<String> wrong = new HashSet<>();
        for (SettingKey key : keys.values()) {
            int before = faults.size();
            values.set(key.path(), value(key));
            if (faults.size() > before) {
                wrong.add(key.path());
            }
        }
        Section.Violations violations = (path, range, message, related) -> {
            if (!wrong.contains(path) && Stream.of(related).noneMatch(wrong::contains)) {
                fault(path, shown(path, values), "must be " + range, message);
            }
        };
        section.checks().forEach(check -> check.check(values, given, folder, violations));
        return values;
    }

    private @Nullable Object value(SettingKey key) {
        Object json = given.get(key.path());
        if (json == null || isEmptyText(key, json)) {
            return checked(key, missing(key), "");
        }
        Object value;
        try {
            value = key.kind().fromJson(json);
        } catch (IllegalArgumentException e) {
            if (!(json instanceof String) || key.ifInvalid() == SettingKey.IfInvalid.ERROR) {
                // A parser's message may quote the value.
                String cause = key.secret() && json instanceof String ? "" : String.valueOf(e.getMessage());
                fault(key.path(), json, "must be " + key.kind().words(), cause);
                return key.fallback();
            }
            return instead(key, json);
        }
        return checked(key, key.zeroIsDefault() && ValueType.isZero(value) ? key.fallback() : value, "");
    }

    /** Substitutes what IPFS Cluster silently uses for a string that it cannot parse, and notes it. */
    private @Nullable Object instead(SettingKey key, Object json) {
        int before = faults.size();
        Object value = checked(
                key,
                key.ifInvalid() == SettingKey.IfInvalid.ZERO ? key.kind().zero() : key.fallback(),
                key.kind().words() + ", ");
        if (faults.size() == before) {
            notes.add(line(key.path(), json) + " has no effect: it must be "
                    + key.kind().words());
        }
        return value;
    }

    /** An empty duration or address means "not given". */
    private static boolean isEmptyText(SettingKey key, Object json) {
        return json.equals("") && (key.kind() == ValueType.DURATION || key.kind() == ValueType.ADDRESS);
    }

    private @Nullable Object missing(SettingKey key) {
        int dot = key.path().lastIndexOf('.');
        boolean objectGiven =
                dot < 0 || Boolean.TRUE.equals(groups.get(key.path().substring(0, dot)));
        return objectGiven && key.missing() == SettingKey.Missing.ZERO
                ? key.kind().zero()
                : key.fallback();
    }

    /** Applies the rules; {@code form} precedes the range in the message. */
    private @Nullable Object checked(SettingKey key, @Nullable Object value, String form) {
        if (value == null || key.isAutomatic(value)) {
            return value;
        }
        for (SettingKey.Rule rule : key.rules()) {
            if (!rule.holds().test(value)) {
                Object shown = given.get(key.path());
                fault(
                        key.path(),
                        shown == null ? "missing" : shown,
                        "must be " + form + rule.range(),
                        rule.message().replace("{value}", key.shown(value)));
                return value;
            }
        }
        return value;
    }

    private @Nullable Object shown(String path, SettingValues values) {
        SettingKey key = keys.get(path);
        return key == null ? null : key.kind().toJson(values.get(path));
    }

    private void fault(String path, @Nullable Object value, String must, String text) {
        faults.add(line(path, value) + ": " + must + (text.isEmpty() ? "" : " (" + text + ")"));
    }

    private String line(String path, @Nullable Object value) {
        SettingKey key = keys.get(path);
        String shown = key != null && key.secret() ? "(hidden)" : JsonTree.compact(value);
        if (key != null && key.kind() == ValueType.OBJECT_MAP) {
            // A refused entry may hold a secret that was put there by mistake.
            shown = "…";
        }
        if (Objects.equals(value, "missing")) {
            shown = "(missing)";
        }
        if (shown.length() > SHOWN) {
            shown = shown.substring(0, SHOWN) + "…";
        }
        return where.of(path) + ": " + section.label() + "." + path + " = " + shown;
    }
}
