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

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Combines the schema resources of bundles. A declaration that is invalid or conflicts with another one is ignored and becomes
 * one of {@link Schema#problems}; nothing that a bundle ships makes this class throw. Not thread-safe.
 */
public final class SchemaBuilder {
    private static final Set<String> ATTRIBUTES = Set.of("sections", "templates");

    private final Map<String, Declaration> sections = new LinkedHashMap<>();
    private final Map<String, Declaration> templates = new HashMap<>();
    private final Map<String, Declaration> fallbackSections = new LinkedHashMap<>();
    private final Map<String, Declaration> fallbackTemplates = new HashMap<>();
    private final List<Section> retained = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private record Declaration(Attributes attributes, SchemaSource source) {}

    /** Creates a builder whose schema has only the section {@code cluster}. */
    public SchemaBuilder() {}

    /**
     * Adds the declarations of a bundle. If two bundles declare one name, the first wins; a later source with the same
     * symbolic name is another version of the bundle and replaces it.
     */
    public void add(SchemaSource source) {
        collect(source, sections, templates, problems);
    }

    /** Adds declarations that apply only where no other source has a valid one. Their problems are not reported. */
    public void addFallback(SchemaSource source) {
        collect(source, fallbackSections, fallbackTemplates, new ArrayList<>());
    }

    /** Keeps sections of an earlier schema unless {@link #add} has a valid declaration. They take precedence over fallbacks. */
    public void retain(Collection<Section> earlier) {
        retained.addAll(earlier);
    }

    /** Records that the resource of a jar or bundle could not be read. */
    public void unreadable(String origin, Exception cause) {
        problems.add(origin + ": its schema cannot be read: " + reason(cause));
    }

    /** Resolves the templates and validates every section. */
    public Schema build() {
        Map<String, Attributes> included = new HashMap<>();
        fallbackTemplates.forEach((name, template) -> included.put(name, template.attributes));
        templates.forEach((name, template) -> included.put(name, template.attributes));

        Map<String, Section> built = new LinkedHashMap<>(Map.of("cluster", Schema.CLUSTER));
        List<String> all = new ArrayList<>(problems);
        parse(sections, included, built, all);
        retained.forEach(section -> built.putIfAbsent(section.label(), section));
        parse(fallbackSections, included, built, new ArrayList<>());
        return new Schema(built.values(), all);
    }

    private static void parse(
            Map<String, Declaration> declarations,
            Map<String, Attributes> templates,
            Map<String, Section> built,
            List<String> problems) {
        declarations.forEach((label, declared) -> {
            try {
                if (label.equals("cluster")) {
                    throw new IllegalArgumentException("cluster: the bundle org.pinion.config declares this section");
                }
                if (!built.containsKey(label)) {
                    built.put(label, SectionParser.parse(label, declared.attributes, declared.source, templates));
                }
            } catch (IllegalArgumentException e) {
                problems.add(ignored(declared.source.origin(), "a section in " + SchemaSource.RESOURCE, e));
            }
        });
    }

    private static void collect(
            SchemaSource source,
            Map<String, Declaration> sections,
            Map<String, Declaration> templates,
            List<String> problems) {
        try {
            Attributes file = source.parse().only(ATTRIBUTES);
            declare("template", file.object("templates"), source, templates, problems);
            declare("section", file.object("sections"), source, sections, problems);
        } catch (IllegalArgumentException e) {
            problems.add(ignored(source.origin(), SchemaSource.RESOURCE, e));
        }
    }

    private static void declare(
            String kind, Attributes byName, SchemaSource source, Map<String, Declaration> all, List<String> problems) {
        for (String name : byName.json().keySet()) {
            Attributes attributes = byName.object(name);
            Declaration first = all.get(name);
            if (first == null || first.source.bundle().equals(source.bundle())) {
                all.put(name, new Declaration(attributes, source));
            } else if (!first.attributes.json().equals(attributes.json())) {
                problems.add(source.origin() + ": its schema of the " + kind + " " + name + " is ignored, because "
                        + first.source.origin()
                        + " declares it differently; remove one of the two bundles, or rename the "
                        + kind);
            }
        }
    }

    private static String ignored(String origin, String what, Exception cause) {
        return origin + ": " + what + " is invalid and is ignored: " + reason(cause);
    }

    private static String reason(Exception cause) {
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
