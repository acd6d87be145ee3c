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
package org.pinion.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.config.file.JsonTree;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.ValueType;

/**
 * The tables of keys in {@code docs/} say what the sections here say. They stand between two comments that name the section;
 * {@code -Dpinion.pages.write=true} writes them anew.
 */
class KeyTablesTest {
    private static final boolean WRITE = Boolean.getBoolean("pinion.pages.write");
    private static final Path DOCS = Path.of(System.getProperty("pinion.root"), "docs");
    private static final Pattern TABLE =
            Pattern.compile("(<!-- keys of ([\\w.]+) -->\n)(.*?)(<!-- end of keys -->)", Pattern.DOTALL);

    @Test
    void everySectionHasATableInTheDocsThatSaysWhatItsKeysAre() throws Exception {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(DOCS).filter(Files::isRegularFile)) {
            pages = files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
        TreeSet<String> found = new TreeSet<>();
        List<String> old = new ArrayList<>();
        for (Path page : pages) {
            String text = Files.readString(page);
            String wanted = TABLE.matcher(text).replaceAll(match -> {
                String section = match.group(2);
                String table = table(Schema.get(section));
                found.add(section);
                if (!table.equals(match.group(3))) {
                    old.add(page.getFileName() + ": " + section);
                }
                return Matcher.quoteReplacement(match.group(1) + table + match.group(4));
            });
            if (WRITE) {
                Files.writeString(page, wanted);
            }
        }
        if (!WRITE) {
            assertThat(old).as("tables to write anew: ./pinion pages").isEmpty();
        }
        List<String> sections = new ArrayList<>();
        Schema.sections().forEach(section -> sections.add(section.label()));
        assertThat(found).containsExactlyInAnyOrderElementsOf(sections);
    }

    @Test
    void everyKeyThatHasAnEffectIsExplained() {
        for (Section section : Schema.sections()) {
            assertThat(section.keys())
                    .filteredOn(key -> key.applies() != SettingKey.Applies.NEVER)
                    .allSatisfy(key -> assertThat(key.text())
                            .as(section.label() + "." + key.path())
                            .isNotEmpty());
        }
    }

    private static String table(Section section) {
        Map<String, String> rows = new LinkedHashMap<>();
        for (SettingKey key : section.keys()) {
            if (key.text().isEmpty()) {
                rows.put(
                        "*",
                        "|  | all other keys of the reference are checked and kept |  | "
                                + key.applies().words());
            } else {
                rows.put(
                        key.path(),
                        "| " + fallback(key) + " | " + key.text() + " | " + value(key) + " | "
                                + key.applies().words());
            }
        }
        String table =
                "| `" + section.label() + "` | default | what it is | value | a change |\n|---|---|---|---|---|\n"
                        + rows.entrySet().stream()
                                .map(row -> "| `" + row.getKey() + "` " + row.getValue() + " |\n")
                                .collect(Collectors.joining());
        return table.replace("<", "\\<");
    }

    private static String fallback(SettingKey key) {
        Object zero = key.kind().zero();
        String text = shown(key, key.fallback());
        if (key.missing() == SettingKey.Missing.DEFAULT || Objects.equals(zero, key.fallback())) {
            return text;
        }
        boolean isFine = zero == null
                || key.rules().stream().allMatch(rule -> rule.holds().test(zero));
        return text + (isFine ? "; left out: " + shown(key, zero) : "; has to be given");
    }

    private static String shown(SettingKey key, Object value) {
        if (value instanceof Boolean || !ValueType.isZero(value) && !Map.of().equals(value)) {
            Object json = key.kind().toJson(value);
            return "`" + (json instanceof String text ? text : JsonTree.compact(json)) + "`";
        }
        return value instanceof Long || value instanceof java.time.Duration
                ? "`" + key.kind().toJson(value) + "`"
                : "none";
    }

    private static String value(SettingKey key) {
        Stream<String> ranges =
                key.rules().stream().map(SettingKey.Rule::range).filter(range -> !range.equals("given"));
        return Stream.concat(Stream.of(key.kind().shortWords()), ranges).collect(Collectors.joining(", "))
                + (key.secret() ? "; never shown" : "");
    }
}
