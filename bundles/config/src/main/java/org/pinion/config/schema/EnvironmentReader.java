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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Puts {@code CLUSTER_*} variables over the values of a section and checks the result. */
public final class EnvironmentReader {
    private final Map<String, String> environment;
    private final Path folder;
    private final List<String> faults;
    private final List<String> notes;

    /**
     * A reader.
     *
     * @param notes where values go that have no effect
     */
    public EnvironmentReader(Map<String, String> environment, Path folder, List<String> faults, List<String> notes) {
        this.environment = environment;
        this.folder = folder;
        this.faults = faults;
        this.notes = notes;
    }

    /** The values with this section's variables; the same object when there is none. */
    public SettingValues apply(Section section, SettingValues values) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (SettingKey key : section.keys()) {
            String variable = key.variable(section.variablePrefix());
            if (environment.containsKey(variable)) {
                variables.put(key.path(), variable);
            }
        }
        if (variables.isEmpty()) {
            return values;
        }
        Map<String, @Nullable Object> json = section.toJson(values, true);
        List<String> found = new ArrayList<>();
        for (SettingKey key : section.keys()) {
            String variable = variables.get(key.path());
            if (variable == null) {
                continue;
            }
            try {
                Object value = key.kind().fromEnvironment(String.valueOf(environment.get(variable)));
                if (value instanceof List) {
                    key.kind().fromJson(value); // a list stands in another form here, which the message has to name
                }
                Section.put(json, key.path(), value);
            } catch (IllegalArgumentException e) {
                String reason = key.secret() ? "the value cannot be read" : e.getMessage();
                found.add("envconfig.Process: assigning " + variable + " to " + key.path() + ": " + reason
                        + "; must be " + key.kind().variableWords());
            }
        }
        if (!found.isEmpty()) {
            faults.addAll(found);
            return values;
        }
        String all = String.join(", ", variables.values());
        return SectionReader.read(
                section,
                json,
                folder,
                path -> "environment variable " + variables.getOrDefault(path, all),
                faults,
                notes);
    }
}
