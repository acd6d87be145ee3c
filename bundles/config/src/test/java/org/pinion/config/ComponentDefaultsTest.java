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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingValues;

/**
 * A configuration that is made without {@code config} gets its defaults from the component description, and the component
 * runtime reads only properties files. They are generated from the schema by {@code -Dpinion.pages.write=true}.
 */
class ComponentDefaultsTest {
    private static final boolean WRITE = Boolean.getBoolean("pinion.pages.write");
    private static final Path ROOT = Path.of(System.getProperty("pinion.root"));
    private static final String FILE = "src/main/resources/OSGI-INF/defaults.properties";
    /** The HTTP server applies the REST API's defaults to the APIs that have no schema. */
    private static final Map<String, String> ELSEWHERE =
            Map.of("api.restapi", "bundles/api/server/src/main/resources/org/pinion/api/server/listener.properties");

    private static final String BEGIN = """
            # Licensed under the Apache License, Version 2.0 (the "License");
            # you may not use this file except in compliance with the License.
            # You may obtain a copy of the License at
            #
            #     http://www.apache.org/licenses/LICENSE-2.0
            #
            # Unless required by applicable law or agreed to in writing, software
            # distributed under the License is distributed on an "AS IS" BASIS,
            # WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
            # See the License for the specific language governing permissions and
            # limitations under the License.

            # Written by ./pinion pages from the section %s, never by hand.
            """;

    @Test
    void theyAreThoseOfAnEmptySection() throws Exception {
        int found = 0;
        for (Section section : JarSchemas.of(ROOT).sections()) {
            String folder = section.pid().replace("org.pinion.", "bundles/").replace('.', '/');
            Path own = ROOT.resolve(folder).resolve(FILE);
            Path other = ROOT.resolve(ELSEWHERE.getOrDefault(section.label(), folder + "/" + FILE));
            for (Path file : new HashSet<>(List.of(own, other))) {
                if (Files.exists(file)) {
                    found++;
                    check(section, file);
                }
            }
        }
        assertThat(found).isPositive();
    }

    private static void check(Section section, Path file) throws IOException {
        String wanted = BEGIN.formatted(section.label()) + lines(section);
        if (WRITE) {
            Files.writeString(file, wanted);
        }
        assertThat(file).as("to regenerate it: ./pinion pages").hasContent(wanted);
    }

    private static String lines(Section section) {
        SettingValues values = new SettingValues();
        section.keys().forEach(key -> values.set(key.path(), key.isRequired() ? key.fallback() : key.whenLeftOut()));
        return ActiveSection.of(section, values).properties().entrySet().stream()
                .filter(property -> !property.getKey().equals(ActiveSection.SECTION))
                .map(property -> property.getKey() + "=" + text(property) + "\n")
                .collect(Collectors.joining());
    }

    private static String text(Map.Entry<String, Object> property) {
        List<?> values = property.getValue() instanceof Object[] list ? List.of(list) : List.of(property.getValue());
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
