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
package org.pinion.config.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.RemoteConfigSource;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.follower.FollowerPorts;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.policy.AppliedPolicy;
import org.pinion.config.policy.PolicyCache;
import org.pinion.config.policy.PolicyLayer;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionNames;
import org.pinion.config.schema.SectionReader;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * The content of service.json and the environment, validated against a schema, before the components are selected. If there
 * are faults, the values may be incomplete.
 */
public final class LoadedConfig {
    private final Path folder;
    private final Map<String, String> environment;
    private final Schema schema;
    private final AppliedPolicy policy;
    private final RotatedSecretsFile rotatedSecrets;
    /** What the bundles declare now. It differs from {@link #schema} while the running values violate it. */
    private Schema declared;

    private List<String> deferred = List.of();
    private final List<String> faults = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, SettingValues> values = new LinkedHashMap<>();
    private final Map<String, SettingValues> withoutPolicy = new HashMap<>();
    private final Set<String> present = new LinkedHashSet<>();
    /** The types and sections that have a fault. */
    private final Set<String> faulty = new HashSet<>();

    private final Map<String, Map<?, ?>> unknown = new LinkedHashMap<>();
    private Map<String, @Nullable Object> json = Map.of();
    private String origin = "";
    private boolean sourceUnavailable;
    private @Nullable IdentityFile identity;

    /** The marks of the revision before this one; null at the start, when they come from the files. */
    private @Nullable PrivacyMarks inheritedMarks;

    private @Nullable PeerMarks marks;

    private LoadedConfig(Path folder, Map<String, String> environment, Schema schema, PolicyLayer layer) {
        policy = new AppliedPolicy(layer, folder, environment);
        rotatedSecrets = new RotatedSecretsFile(folder);
        this.schema = schema;
        this.declared = schema;
        this.folder = folder;
        this.environment = environment;
    }

    /** Reads and validates the files of a folder against the schemas in the jars. Errors become {@link #faults}. */
    public static LoadedConfig of(Path folder, Map<String, String> environment) {
        return of(folder, environment, DaemonFlags.NONE);
    }

    /** Does the same with the daemon's flags. */
    public static LoadedConfig of(Path folder, Map<String, String> environment, DaemonFlags flags) {
        return of(folder, environment, flags, JarSchemas.of(folder));
    }

    /** Does the same with a given schema. */
    public static LoadedConfig of(Path folder, Map<String, String> environment, DaemonFlags flags, Schema schema) {
        return withoutIdentity(folder, environment, flags, schema).readIdentity();
    }

    /** Does the same without reading identity.json. */
    public static LoadedConfig withoutIdentity(
            Path folder, Map<String, String> environment, DaemonFlags flags, Schema schema) {
        List<String> notes = new ArrayList<>();
        LoadedConfig loaded = of(folder, environment, flags, schema, PolicyCache.read(folder, notes));
        loaded.notes.addAll(notes);
        return loaded;
    }

    private static LoadedConfig of(
            Path folder, Map<String, String> environment, DaemonFlags flags, Schema schema, PolicyLayer layer) {
        LoadedConfig loaded = new LoadedConfig(folder.toAbsolutePath().normalize(), environment, schema, layer);
        try {
            ServiceFile.Raw raw = flags.follow() ? loaded.follower(flags) : ServiceFile.read(loaded.folder);
            loaded.readLayers(raw);
        } catch (IOException | IllegalArgumentException e) {
            loaded.sourceUnavailable = e instanceof RemoteConfigSource.SourceUnavailableException;
            loaded.faults.add(text(e));
        }
        return loaded;
    }

    private ServiceFile.Raw follower(DaemonFlags flags) throws IOException {
        ServiceFile.Raw raw = FollowerConfig.applyOverrides(
                FollowerConfig.template(folder, flags.fetched(), notes, source -> TemplateDownload.text(source, this)),
                folder,
                environment,
                schema);
        ConfigDocument document = ConfigDocument.copyOf(raw.json());
        new FollowerPorts(folder, environment, document, schema).apply();
        return new ServiceFile.Raw(document.json(), raw.origin());
    }

    /** Returns what a follower's local.json and environment say without its template. */
    LoadedConfig withoutTemplate() throws IOException {
        Map<String, @Nullable Object> empty = Map.of("cluster", Map.of(), "consensus", Map.of("crdt", Map.of()));
        String local = folder.resolve(PeerPaths.FOLLOWER_OVERRIDES).toString();
        return with(FollowerConfig.applyOverrides(new ServiceFile.Raw(empty, local), folder, environment, schema));
    }

    /** Reads the files again, with the schema that {@link #with} would use. */
    public LoadedConfig reread(DaemonFlags flags) {
        return tolerant(with -> {
            LoadedConfig other =
                    of(folder, environment, flags, with, policy.layer()).readIdentity();
            other.inheritedMarks = marksToInherit();
            return other;
        });
    }

    /** Returns another configuration of the same folder, environment and identity. */
    public LoadedConfig with(ServiceFile.Raw raw) {
        return with(raw, policy.layer());
    }

    /** Does the same with another policy. */
    public LoadedConfig with(ServiceFile.Raw raw, PolicyLayer layer) {
        return tolerant(with -> {
            LoadedConfig other = new LoadedConfig(folder, environment, with, layer);
            other.readLayers(raw);
            other.identity = identity;
            other.inheritedMarks = marksToInherit();
            return other;
        });
    }

    /** Returns the same document with other privacy marks. */
    public LoadedConfig with(ServiceFile.Raw raw, PrivacyMarks changed) {
        LoadedConfig other = with(raw);
        other.inheritedMarks = changed;
        return other;
    }

    private @Nullable PrivacyMarks marksToInherit() {
        return marks == null ? inheritedMarks : marks.marks();
    }

    /** Settles the marks once, when the components are selected. The function gets null if there are none to inherit. */
    PeerMarks settleMarks(Function<@Nullable PrivacyMarks, PeerMarks> derive) {
        if (marks == null) {
            marks = derive.apply(inheritedMarks);
        }
        return marks;
    }

    /** Returns the privacy marks. Before the components have been selected, the peer counts as private. */
    public PeerMarks marks() {
        return marks == null ? new PeerMarks(PrivacyMarks.NONE, Privacy.PRIVATE) : marks;
    }

    /** Returns whether {@code cluster.private} is true only because of a privacy mark. */
    public boolean isPrivateByMark() {
        return marks != null
                && !marks.configured().isPrivate()
                && values("cluster").bool("private");
    }

    /** Makes {@link #with} and {@link #reread} use another schema. This configuration keeps its own. */
    public void declare(Schema latest) {
        declared = latest;
    }

    /**
     * Loads with the declared schema. A section that violates it without having been edited keeps its previous schema, or none:
     * otherwise a bundle that is installed later could block every change to the other sections.
     */
    private LoadedConfig tolerant(Function<Schema, LoadedConfig> load) {
        LoadedConfig strict = load.apply(declared);
        ConfigDocument before = ConfigDocument.copyOf(json);
        ConfigDocument after = ConfigDocument.copyOf(strict.json);
        Set<String> unedited = new HashSet<>(strict.faulty);
        unedited.removeIf(
                label -> Schema.TYPES.contains(label) || !Objects.equals(before.section(label), after.section(label)));
        if (unedited.isEmpty()) {
            return strict;
        }
        LoadedConfig lenient = load.apply(declared.reverted(unedited, schema));
        lenient.declared = declared;
        lenient.deferred = strict.faults.stream()
                .filter(fault -> !lenient.faults.contains(fault))
                .toList();
        return lenient;
    }

    /** Returns the schema that the values were validated against. */
    public Schema schema() {
        return schema;
    }

    /** Returns what the bundles declare, including the schemas that do not apply yet because of {@link #deferredFaults}. */
    public Schema declared() {
        return declared;
    }

    /** Returns the faults that keep a newer schema from applying to a section; the next start refuses them. */
    public List<String> deferredFaults() {
        return deferred;
    }

    public static String text(Exception e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }

    private LoadedConfig readIdentity() {
        try {
            if (!Files.isDirectory(folder)) {
                return this; // service.json's fault says it already
            }
            identity = IdentityFile.load(folder, environment, json);
        } catch (IOException | IllegalArgumentException e) {
            faults.add(text(e));
        }
        return this;
    }

    private void readLayers(ServiceFile.Raw raw) {
        json = raw.json();
        origin = raw.origin();
        readSections();
        readEnvironment();
        rotatedSecrets.applyTo(values("cluster"), faults);
        withoutPolicy.putAll(values);
        policy.applyTo(schema, values, present);
    }

    private void readSections() {
        for (Map.Entry<String, ?> entry : json.entrySet()) {
            String type = entry.getKey();
            Object value = entry.getValue();
            if (Schema.TYPES.contains(type)) {
                if (value instanceof Map<?, ?> map) {
                    readType(type, map);
                } else if (value != null) {
                    faulty.add(type);
                    faults.add(origin + ": " + type + " is " + JsonTree.typeOf(value) + ", must be an object");
                }
            } else if (!type.equals("source")) {
                notes.add(origin + ": unknown key " + type + " has no effect");
            }
        }
        if (!present.contains("cluster") && !faulty.contains("cluster")) {
            faults.add(origin + ": cluster: missing, must be an object"
                    + " (cluster section failed to validate: cluster.listen_multiaddress is undefined)");
        }
        for (Section section : schema.sections()) {
            if (!values.containsKey(section.label())) {
                values.put(section.label(), withHostName(section, section.defaults()));
            }
        }
        if (!present.contains("allocator.balanced")) {
            values("allocator.balanced").set("allocate_by", List.of("freespace")); // as before that section existed
        }
    }

    private void readType(String type, Map<?, ?> map) {
        if (type.equals("cluster")) {
            read(Schema.CLUSTER, map);
            return;
        }
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            readComponent(type, type + "." + entry.getKey(), entry.getValue());
        }
    }

    private void readComponent(String type, String label, @Nullable Object value) {
        if (value == null) {
            return;
        }
        if (!(value instanceof Map<?, ?> component)) {
            faulty.add(type);
            faults.add(origin + ": " + label + " is " + JsonTree.typeOf(value) + ", must be an object");
            return;
        }
        Section section = schema.find(label).orElse(null);
        if (section != null) {
            read(section, component);
        } else if (SectionNames.OBSOLETE.contains(label)) {
            notes.add(origin + ": component " + label + " of an earlier version has no effect");
        } else {
            present.add(label);
            unknown.put(label, component);
        }
    }

    private void read(Section section, Map<?, ?> map) {
        present.add(section.label());
        int before = faults.size();
        values.put(
                section.label(),
                withHostName(section, SectionReader.read(section, map, folder, path -> origin, faults, notes)));
        if (faults.size() > before) {
            faulty.add(section.label());
        }
    }

    private static SettingValues withHostName(Section section, SettingValues values) {
        if (section.label().equals("cluster") && values.text("peername").isEmpty()) {
            values.set("peername", hostName());
        }
        return values;
    }

    public static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException | SecurityException e) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException none) {
                return "";
            }
        }
    }

    /** As in IPFS Cluster, a variable does not repair a section that is invalid in the file. */
    private void readEnvironment() {
        EnvironmentReader reader = environmentReader();
        for (Section section : schema.sections()) {
            if (reader.adds(section)) {
                present.add(section.label());
            }
            if (readsVariables(section) && !faulty.contains(section.label())) {
                int before = faults.size();
                values.computeIfPresent(
                        section.label(), (label, found) -> withHostName(section, reader.apply(section, found)));
                if (faults.size() > before) {
                    faulty.add(section.label());
                }
            }
        }
    }

    EnvironmentReader environmentReader() {
        return new EnvironmentReader(environment, folder, faults, notes);
    }

    private boolean readsVariables(Section section) {
        return section.environment() == Section.Environment.ALWAYS || present.contains(section.label());
    }

    /** The file whose cluster secrets may override the configured ones. */
    public RotatedSecretsFile rotatedSecrets() {
        return rotatedSecrets;
    }

    public AppliedPolicy policy() {
        return policy;
    }

    /** Returns the values that a section would have without the policy. */
    public SettingValues ownValues(String label) {
        return withoutPolicy.getOrDefault(label, values(label));
    }

    /** Returns whether a configuration was read, with or without faults. */
    public boolean isRead() {
        return !values.isEmpty();
    }

    /** Returns whether there is no configuration because its remote source is unreachable. */
    public boolean isSourceUnavailable() {
        return sourceUnavailable;
    }

    /** Returns whether a section, or the object of a type, has a fault. */
    boolean isFaulty(String label) {
        return faulty.contains(label);
    }

    public Path folder() {
        return folder;
    }

    /** File or address, for messages. */
    public String origin() {
        return origin;
    }

    public List<String> faults() {
        return faults;
    }

    public List<String> notes() {
        return notes;
    }

    /** The file as it is. */
    public Map<String, @Nullable Object> json() {
        return json;
    }

    public boolean has(String label) {
        return present.contains(label);
    }

    /** Returns the labels of the sections of a type, in the order of the file. */
    List<String> present(String type) {
        return present.stream().filter(label -> label.startsWith(type + ".")).toList();
    }

    /** Returns the sections of the file that have no schema, by label. */
    public Map<String, Map<?, ?>> unknown() {
        return unknown;
    }

    /** Returns the mutable values of a section; they are empty and detached if it has no schema. */
    public SettingValues values(String label) {
        SettingValues known = values.get(label);
        return known == null ? new SettingValues() : known;
    }

    /** Returns a copy of the values of every section that has a schema. */
    Map<String, SettingValues> allValues() {
        Map<String, SettingValues> copies = new LinkedHashMap<>();
        for (Map.Entry<String, SettingValues> entry : values.entrySet()) {
            copies.put(entry.getKey(), entry.getValue().copy());
        }
        return copies;
    }

    /** Returns the name of the environment variable that overrides a key, or an empty string. */
    public String variable(Section section, SettingKey key) {
        String name = key.variable(section.variablePrefix());
        return readsVariables(section) && environment.containsKey(name) ? name : "";
    }

    /** Null only when there are faults. */
    public @Nullable IdentityFile identity() {
        return identity;
    }
}
