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
package org.pinion.config.view;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.ValueType;
import org.pinion.spi.config.internal.SettingDescription;
import org.pinion.spi.config.internal.SettingsCatalog;

/** Describes the schema to the shell, the console and the tables of the manual. */
public final class SchemaCatalog implements SettingsCatalog {
    private final Supplier<Schema> schema;

    /** Creates a catalog that asks {@code schema} for the current one at each call. */
    public SchemaCatalog(Supplier<Schema> schema) {
        this.schema = schema;
    }

    @Override
    public List<String> sections() {
        return schema.get().sections().stream().map(Section::label).toList();
    }

    @Override
    public String description(String section) {
        return schema.get().find(section).map(Section::description).orElse("");
    }

    @Override
    public List<SettingDescription> keys(String section) {
        return schema.get().find(section).stream()
                .flatMap(found -> found.keys().stream())
                .map(key -> describe(section, key))
                .toList();
    }

    static SettingDescription describe(String section, SettingKey key) {
        Stream<String> ranges =
                key.rules().stream().filter(rule -> !rule.isPresenceOnly()).map(SettingKey.Rule::range);
        String type = key.kind().shortWords() + (key.unit().isEmpty() ? "" : " (" + key.unit() + ")");
        List<String> choices = key.kind() == ValueType.BOOL
                ? List.of("true", "false")
                : key.rules().stream().flatMap(rule -> rule.choices().stream()).toList();
        return new SettingDescription(
                section,
                key.path(),
                key.description(),
                Stream.concat(Stream.of(type), ranges).collect(Collectors.joining(", ")),
                key.secret() ? "" : text(key, key.fallback()),
                key.applies().words(),
                key.secret(),
                key.secret() ? List.of() : choices);
    }

    /** Returns an empty string for an empty value; 0 and false are not empty. */
    static String text(SettingKey key, @Nullable Object value) {
        boolean isEmpty = value == null || value.equals("") || value.equals(List.of()) || value.equals(Map.of());
        return isEmpty ? "" : key.shown(value);
    }
}
