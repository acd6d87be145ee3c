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
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Puts {@code CLUSTER_*} variables over the values of a section and checks the result. */
public final class EnvironmentReader {
    /** Begins a note that the operator has to see. */
    public static final String WARNING = "warning: ";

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

    /** Whether the variables add a section that the file lacks. Empty ones do not, because templates of deployments leave them. */
    public boolean adds(Section section) {
        return (section.environment() == Section.Environment.ADDS_SECTION
                        || Schema.runsByDefault(section.type(), section.name()))
                && given(section).stream().anyMatch(name -> isOf(section, name));
    }

    /**
     * Notes the variables that have no effect, because their section is not in use or they are misspelled.
     *
     * @param advice says which feature a section lacks
     */
    public void noteIgnored(Schema schema, Predicate<String> inUse, Function<String, Optional<String>> advice) {
        for (Section section : schema.sections()) {
            for (String name : given(section)) {
                List<Section> readers = schema.sections().stream()
                        .filter(other -> isOf(other, name))
                        .toList();
                if (readers.isEmpty() && section.environment() == Section.Environment.ADDS_SECTION) {
                    notes.add(WARNING + name + " has no effect, because " + section.label()
                            + " has no such key; a variable has no underscore within a key's name");
                } else if (isOf(section, name)
                        && readers.stream().map(Section::label).noneMatch(inUse)) {
                    // One environment often serves alternatives, such as crdt and raft, which is no mistake.
                    notes.add(
                            Schema.MANY.contains(section.type())
                                    ? WARNING + name + " has no effect until you add the section " + section.label()
                                            + " to service.json"
                                            + advice.apply(section.label())
                                                    .map("; "::concat)
                                                    .orElse("")
                                    : name + " has no effect, because this peer does not use " + section.label());
                }
            }
        }
    }

    private List<String> given(Section section) {
        String prefix = section.variablePrefix();
        return environment.keySet().stream()
                .filter(name -> name.startsWith(prefix) && !"".equals(environment.get(name)))
                .sorted()
                .toList();
    }

    private static boolean isOf(Section section, String variable) {
        String prefix = section.variablePrefix();
        return variable.startsWith(prefix)
                && section.keys().stream().anyMatch(key -> key.variable(prefix).equals(variable));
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
