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

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;

/**
 * A section that runs, as Config Admin properties: keys as in service.json with dots for underscores and between nested
 * names; integers are {@code Long}, durations stay strings, lists are {@code String[]}, maps are one JSON string.
 * Secrets are kept separately.
 *
 * @param label {@code consensus.crdt}
 * @param type {@code consensus}
 * @param pid the component's PID
 * @param properties what Config Admin gets
 * @param secrets key of service.json to its value: a text as it is, everything else as JSON
 */
public record ActiveSection(
        String label, String type, String pid, Map<String, Object> properties, Map<String, String> secrets) {
    /** Property that names the section a configuration was made from. */
    public static final String SECTION = "pinion.section";

    private static final Pattern SECRET =
            Pattern.compile("(?i)(.*[._])?(secret|private_?key|password|passphrase|credentials|token)");

    /** The one secret of Pinion's own sections whose name does not give it away when its bundle is not installed. */
    private static final String KUBO_CREDENTIALS = "ipfs_connector.ipfshttp.node_authorization";

    public static ActiveSection of(Section section, SettingValues values) {
        Map<String, Object> properties = new TreeMap<>();
        Map<String, String> secrets = new LinkedHashMap<>();
        for (SettingKey key : section.keys()) {
            Object json = key.kind().toJson(values.get(key.path()));
            if (json == null) {
                continue;
            }
            if (key.secret()) {
                secrets.put(key.path(), json instanceof String text ? text : JsonTree.compact(json));
            } else {
                properties.put(key.property(), property(values.get(key.path()), json));
            }
        }
        properties.put(SECTION, section.label());
        return new ActiveSection(section.label(), section.type(), section.pid(), properties, secrets);
    }

    /** The same with a further property that is true. */
    public ActiveSection withFlag(String property) {
        Map<String, Object> more = new TreeMap<>(properties);
        more.put(property, true);
        return new ActiveSection(label, type, pid, more, secrets);
    }

    /** Passes on all keys of a section without a schema. Keys whose names suggest a secret are treated as secrets. */
    public static ActiveSection ofUnknown(String label, Map<?, ?> json) {
        Map<String, Object> properties = new TreeMap<>();
        Map<String, String> secrets = new LinkedHashMap<>();
        collect(label, "", json, properties, secrets);
        properties.put(SECTION, label);
        int dot = label.indexOf('.');
        String type = label.substring(0, dot);
        return new ActiveSection(label, type, Schema.pid(type, label.substring(dot + 1)), properties, secrets);
    }

    private static void collect(
            String label, String prefix, Map<?, ?> json, Map<String, Object> properties, Map<String, String> secrets) {
        json.forEach((name, value) -> {
            String path = prefix + name;
            if (value != null
                    && (SECRET.matcher(path).matches() || KUBO_CREDENTIALS.equalsIgnoreCase(label + "." + path))) {
                secrets.put(path, value instanceof String text ? text : JsonTree.compact(value));
            } else if (value instanceof Map<?, ?> inner) {
                collect(label, path + ".", inner, properties, secrets);
            } else if (value != null) {
                properties.put(path.replace('_', '.'), property(value, value));
            }
        });
    }

    private static Object property(@Nullable Object value, Object json) {
        if (value instanceof List<?> list) {
            if (list.stream().allMatch(item -> item instanceof String || item instanceof Number)) {
                return list.stream().map(String::valueOf).toArray(String[]::new);
            }
            return JsonTree.compact(list);
        }
        if (value instanceof BigDecimal number) {
            return number.doubleValue();
        }
        if (json instanceof BigInteger number) {
            return number.longValue();
        }
        return json instanceof Map ? JsonTree.compact(json) : json;
    }
}
