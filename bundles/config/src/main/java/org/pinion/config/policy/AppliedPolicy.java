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
package org.pinion.config.policy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionReader;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.PolicyEntry;

/**
 * Puts a {@link PolicyLayer} over a peer's own values, and remembers the outcome. An invalid entry is left out and never becomes a
 * fault, so the policy cannot keep a peer from starting. It does not change after {@link #applyTo}.
 */
public final class AppliedPolicy {
    /** The source of a value that follows the policy. */
    public static final String POLICY = "cluster policy";

    /** The source of a value that was changed in the running peer. */
    public static final String LOCAL = "local change";

    private final PolicyLayer layer;
    private final Path folder;
    private final Map<String, String> environment;
    private final Map<String, String> sources = new HashMap<>();
    private final Map<String, String> refusals = new TreeMap<>();
    private final Map<String, String> deviations = new TreeMap<>();

    public AppliedPolicy(PolicyLayer layer, Path folder, Map<String, String> environment) {
        this.layer = layer;
        this.folder = folder;
        this.environment = environment;
    }

    /** Replaces the values of the policy's sections, and adds the optional ones among them to {@code present}. */
    public void applyTo(Schema schema, Map<String, SettingValues> values, Set<String> present) {
        layer.entries().forEach((name, entry) -> {
            try {
                Section section = schema.get(entry.section());
                // A peer's own roles and secrets must not be combined with the policy's issuer.
                values.computeIfPresent(
                        section.label(),
                        (label, own) ->
                                apply(name, entry, section, section.isWholePolicy() ? section.defaults() : own));
                if (section.isWholePolicy()) {
                    present.add(section.label());
                }
            } catch (IllegalArgumentException e) {
                refusals.put(name, String.valueOf(e.getMessage()));
            }
        });
        deviations.putAll(refusals);
    }

    private SettingValues apply(String name, PolicyEntry entry, Section section, SettingValues base) {
        SettingValues stated = read(section, base, entry, POLICY);
        PolicyEntry override = layer.overrides().get(name);
        SettingValues local = override == null ? stated : read(section, base, override, LOCAL);
        List<String> faults = new ArrayList<>();
        Map<String, String> variables = new HashMap<>(environment);
        variables.values().removeIf(String::isEmpty);
        SettingValues result =
                new EnvironmentReader(variables, folder, faults, new ArrayList<>()).apply(section, local);
        requireNone(faults);
        for (SettingKey key : keysOf(section, entry)) {
            String setting = section.label() + "." + key.path();
            String variable = key.variable(section.variablePrefix());
            boolean follows = Objects.equals(stated.get(key.path()), result.get(key.path()));
            sources.put(setting, variables.containsKey(variable) ? variable : follows ? POLICY : LOCAL);
            if (!follows) {
                deviations.putIfAbsent(
                        name,
                        setting + " is overridden by "
                                + (variables.containsKey(variable)
                                        ? variable + "; unset that and restart the peer"
                                        : "a local change; cluster:config-reload --discard ends it"));
            }
        }
        return result;
    }

    private SettingValues read(Section section, SettingValues base, PolicyEntry entry, String origin) {
        Map<String, @Nullable Object> json = section.toJson(base, true);
        PolicyLayer.valuesOf(entry).forEach((path, value) -> {
            // An unknown key may be a restriction, so the rest of its entry must not apply without it.
            if (section.key(path).filter(SettingKey::policy).isEmpty()) {
                throw new IllegalArgumentException(section.label() + "." + path
                        + " is not a key of the policy in this release; upgrade the peer, or unset " + section.label());
            }
            Section.put(json, path, value);
        });
        List<String> faults = new ArrayList<>();
        SettingValues values = SectionReader.read(section, json, folder, path -> origin, faults, new ArrayList<>());
        requireNone(faults);
        return values;
    }

    private static void requireNone(List<String> faults) {
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException(String.join("; ", faults));
        }
    }

    static List<SettingKey> keysOf(Section section, PolicyEntry entry) {
        return section.keys().stream()
                .filter(key -> section.isWholePolicy()
                        || entry.values().containsKey(key.path())
                        || entry.secrets().containsKey(key.path()))
                .toList();
    }

    /** The entries of a section that are in force, with their local changes. */
    Map<String, PolicyEntry> inForce(String label) {
        Map<String, PolicyEntry> entries = new TreeMap<>(layer.entries());
        entries.putAll(layer.overrides());
        entries.keySet().removeAll(refusals.keySet());
        entries.values().removeIf(entry -> !entry.section().equals(label));
        return entries;
    }

    public PolicyLayer layer() {
        return layer;
    }

    /** {@link #POLICY}, {@link #LOCAL} or a variable; empty if the policy does not set the key. */
    public Optional<String> source(String setting) {
        return Optional.ofNullable(sources.get(setting));
    }

    /** Why entries were left out, by their names. */
    public Map<String, String> refusals() {
        return Collections.unmodifiableMap(refusals);
    }

    /** Why entries were left out or are overridden, by their names. */
    public Map<String, String> deviations() {
        return Collections.unmodifiableMap(deviations);
    }
}
