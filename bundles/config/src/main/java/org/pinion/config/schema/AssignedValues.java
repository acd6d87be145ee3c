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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonSyntaxException;
import org.pinion.config.file.JsonTree;

/** Parses the value that a command assigns to a key, a group of keys or a section. An object assigns each of its keys. */
public final class AssignedValues {
    private static final String NULL = "null";

    private final String label;
    private final @Nullable Section section;
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    private AssignedValues(String label, @Nullable Section section) {
        this.label = label;
        this.section = section;
    }

    /** The section that a name such as {@code informer.disk.metric_ttl} begins with. */
    public static String label(String name) {
        String[] parts = name.split("\\.", 3);
        return parts[0].equals("cluster") || parts.length < 2 ? parts[0] : parts[0] + "." + parts[1];
    }

    /**
     * Returns the JSON values by their paths; null resets a key.
     *
     * @param section null for a section without a schema
     * @throws IllegalArgumentException with the key, the value unless it is secret, and the expected type
     */
    public static Map<String, @Nullable Object> parse(String name, String text, @Nullable Section section) {
        AssignedValues assigned = new AssignedValues(label(name), section);
        assigned.assign(
                name.equals(assigned.label) ? "" : name.substring(assigned.label.length() + 1),
                text.replaceFirst("^\uFEFF", "").strip());
        return assigned.values;
    }

    /** The value of a key without a schema: JSON if the text is valid JSON, otherwise the text. */
    public static @Nullable Object jsonOrText(String text) {
        try {
            return JsonTree.parseValue(text.strip());
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    private void assign(String path, String text) {
        String prefix = path.isEmpty() ? "" : path + ".";
        List<SettingKey> keys = section == null ? List.of() : section.keys();
        List<SettingKey> group =
                keys.stream().filter(key -> key.path().startsWith(prefix)).toList();
        if (!group.isEmpty() && text.equals(NULL)) {
            group.forEach(key -> assign(key.path(), NULL));
        } else if (path.isEmpty() || !group.isEmpty()) {
            object(path, text).forEach((key, value) -> assign(prefix + key, JsonTree.compact(value)));
        } else {
            values.put(path, section == null ? jsonOrText(text) : value(section, path, text));
        }
    }

    /** The parser's message is left out, because it may quote a secret. */
    private Map<?, ?> object(String path, String text) {
        String name = path.isEmpty() ? label : label + "." + path;
        if (!text.startsWith("{")) {
            throw new IllegalArgumentException(name + " holds several keys: name one of them, or give a JSON object");
        }
        try {
            return JsonTree.parseObject(text);
        } catch (JsonSyntaxException e) {
            throw new IllegalArgumentException("the JSON object for " + name + " is malformed in " + e.position()
                    + "; keys and texts need double quotes, and no comma may follow the last item");
        }
    }

    private @Nullable Object value(Section schema, String path, String text) {
        SettingKey key = schema.key(path)
                .orElseThrow(() -> new IllegalArgumentException("no key " + path + " in " + label + "; there are "
                        + schema.keys().stream().map(SettingKey::path).toList()));
        try {
            return text.equals(NULL) ? null : typed(key.kind(), text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(label + "." + path + " = " + (key.secret() ? "(hidden)" : text)
                    + ": must be " + key.kind().words() + (key.secret() ? "" : " (" + e.getMessage() + ")"));
        }
    }

    /** Accepts JSON, and the plain form of a number, a duration, a text, an address or a comma-separated list. */
    private static Object typed(ValueType type, String text) {
        Object value = text.startsWith("\"") || text.startsWith("[") || text.startsWith("{")
                ? Objects.requireNonNull(JsonTree.parseValue(text))
                : switch (type) {
                    case TEXT_MAP, LIST_MAP, OBJECT_MAP, OBJECT_LIST -> throw new IllegalArgumentException("not JSON");
                    default -> type.fromEnvironment(text);
                };
        // In a file, some malformed values silently mean the default, as in IPFS Cluster. A command refuses them.
        type.fromJson(value);
        return value;
    }
}
