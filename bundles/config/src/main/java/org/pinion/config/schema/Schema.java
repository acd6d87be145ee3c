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

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The sections of service.json that bundles have declared, in the order of a new file. Immutable. */
public final class Schema {
    /** The top-level keys of service.json, in the order of a new file. */
    public static final List<String> TYPES = List.of(
            "cluster",
            "consensus",
            "api",
            "access",
            "ipfs_connector",
            "state",
            "pin_tracker",
            "monitor",
            "allocator",
            "informer",
            "maintenance",
            "names",
            "observations",
            "datastore");

    /** The types of which several components run at once. */
    public static final Set<String> MANY = Set.of("api", "access", "informer", "maintenance", "names", "observations");

    /** The section {@code cluster}. This bundle declares it, because it reads the secret and the identity from it. */
    public static final Section CLUSTER = clusterSection();

    private final Map<String, Section> sections = new LinkedHashMap<>();
    private final List<String> problems;

    Schema(Collection<Section> declared, List<String> problems) {
        declared.stream()
                .sorted(Comparator.<Section>comparingInt(section -> TYPES.indexOf(section.type()))
                        .thenComparing(Section::name))
                .forEach(section -> sections.put(section.label(), section));
        this.problems = List.copyOf(problems);
    }

    /** Whether a declared section runs with its defaults even if the file lacks it, as earlier files do. */
    public static boolean runsByDefault(String type, String name) {
        return type.equals("maintenance") || type.equals("names") || (type.equals("access") && name.equals("audit"));
    }

    private static Section clusterSection() {
        try {
            SchemaSource source = SchemaSource.read(
                    "org.pinion.config", "cluster.json", () -> Schema.class.getResourceAsStream("cluster.json"));
            return SectionParser.parse(
                    "cluster", source.parse().object("sections").object("cluster"), source, Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all sections, beginning with {@code cluster}. */
    public Collection<Section> sections() {
        return List.copyOf(sections.values());
    }

    /** Finds a section by its label, such as {@code cluster} or {@code informer.disk}. */
    public Optional<Section> find(String label) {
        return Optional.ofNullable(sections.get(label));
    }

    /**
     * Returns a section that has to be declared.
     *
     * @throws IllegalArgumentException if no bundle declares it
     */
    public Section get(String label) {
        Section section = sections.get(label);
        if (section == null) {
            throw new IllegalArgumentException("no bundle has a schema for the section " + label
                    + (problems.isEmpty() ? "" : ": " + String.join("; ", problems)));
        }
        return section;
    }

    /** Returns one line for each declaration that was ignored, with its jar and the cause. */
    public List<String> problems() {
        return problems;
    }

    /** Returns a copy in which the given sections are declared as in {@code earlier}, or not at all if it lacks them. */
    public Schema reverted(Set<String> labels, Schema earlier) {
        Map<String, Section> mixed = new LinkedHashMap<>(sections);
        labels.forEach(label -> mixed.compute(label, (key, current) -> earlier.sections.get(label)));
        return new Schema(mixed.values(), problems);
    }

    /** Returns the PID of a section's configuration. */
    public static String pid(String type, String name) {
        if (name.isEmpty()) {
            return "org.pinion.config." + type;
        }
        if (type.equals("datastore")) {
            return "org.pinion.datastore." + SectionNames.engine(name);
        }
        String implementation = name.equals("maptracker") ? "map" : name;
        return "org.pinion." + type.replace("_", "") + "." + implementation;
    }
}
