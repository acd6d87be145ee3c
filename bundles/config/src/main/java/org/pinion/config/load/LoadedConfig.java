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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.RemoteConfigSource;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.follower.FollowerPorts;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionReader;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;

/**
 * Everything that file and environment say, before it is decided which components run. With faults, the rest may be
 * incomplete.
 */
public final class LoadedConfig {
    private final Path folder;
    private final Map<String, String> environment;
    private final List<String> faults = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, SettingValues> values = new LinkedHashMap<>();
    private final Set<String> present = new LinkedHashSet<>();
    /** Types and sections with something wrong in them. */
    private final Set<String> faulty = new HashSet<>();

    private final Map<String, Map<?, ?>> unknown = new LinkedHashMap<>();
    private Map<String, @Nullable Object> json = Map.of();
    private String origin = "";
    private boolean sourceUnavailable;
    private @Nullable IdentityFile identity;

    private LoadedConfig(Path folder, Map<String, String> environment) {
        this.folder = folder;
        this.environment = environment;
    }

    /** Reads and checks service.json, environment and identity.json of a folder; never fails but by faults. */
    public static LoadedConfig of(Path folder, Map<String, String> environment) {
        return of(folder, environment, DaemonFlags.NONE);
    }

    /** The same as it counts with these flags. */
    public static LoadedConfig of(Path folder, Map<String, String> environment, DaemonFlags flags) {
        LoadedConfig loaded = new LoadedConfig(folder.toAbsolutePath().normalize(), environment);
        try {
            ServiceFile.Raw raw = flags.follow() ? loaded.follower(flags) : ServiceFile.read(loaded.folder);
            loaded.json = raw.json();
            loaded.origin = raw.origin();
            loaded.readSections();
            loaded.readEnvironment();
        } catch (IOException | IllegalArgumentException e) {
            loaded.sourceUnavailable = e instanceof RemoteConfigSource.SourceUnavailableException;
            loaded.faults.add(text(e));
        }
        loaded.readIdentity();
        return loaded;
    }

    private ServiceFile.Raw follower(DaemonFlags flags) throws IOException {
        ServiceFile.Raw raw = FollowerConfig.applyOverrides(
                FollowerConfig.template(folder, flags.fetched(), notes), folder, environment);
        ConfigDocument document = ConfigDocument.copyOf(raw.json());
        new FollowerPorts(folder, environment, document).apply();
        return new ServiceFile.Raw(document.json(), raw.origin());
    }

    /** Another configuration of the same folder, environment and identity. */
    public LoadedConfig with(ServiceFile.Raw raw) {
        LoadedConfig other = new LoadedConfig(folder, environment);
        other.json = raw.json();
        other.origin = raw.origin();
        other.readSections();
        other.readEnvironment();
        other.identity = identity;
        return other;
    }

    public static String text(Exception e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }

    private void readIdentity() {
        try {
            if (!Files.isDirectory(folder)) {
                return; // service.json's fault says it already
            }
            identity = IdentityFile.load(folder, environment, json);
        } catch (IOException | IllegalArgumentException e) {
            faults.add(text(e));
        }
    }

    private void readSections() {
        json.forEach((type, value) -> {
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
        });
        if (!present.contains("cluster") && !faulty.contains("cluster")) {
            faults.add(origin + ": cluster: missing, must be an object"
                    + " (cluster section failed to validate: cluster.listen_multiaddress is undefined)");
        }
        for (Section section : Schema.sections()) {
            values.computeIfAbsent(section.label(), label -> withHostName(section, section.defaults()));
        }
        if (!present.contains("allocator.balanced")) {
            values("allocator.balanced").set("allocate_by", List.of("freespace")); // for files older than it
        }
    }

    private void readType(String type, Map<?, ?> map) {
        if (type.equals("cluster")) {
            read(Schema.CLUSTER, map);
            return;
        }
        map.forEach((key, value) -> {
            String name = String.valueOf(key);
            String label = type + "." + name;
            if (value == null) {
                return;
            }
            if (!(value instanceof Map<?, ?> component)) {
                faulty.add(type);
                faults.add(origin + ": " + label + " is " + JsonTree.typeOf(value) + ", must be an object");
                return;
            }
            Schema.find(type, name).ifPresentOrElse(section -> read(section, component), () -> {
                if (Schema.isLegacy(type, name)) {
                    notes.add(origin + ": component " + label + " of an earlier version has no effect");
                } else {
                    unknown.put(label, component);
                }
            });
        });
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

    /** A value that is wrong in the file is not mended by a variable, as in the reference. */
    private void readEnvironment() {
        EnvironmentReader reader = new EnvironmentReader(environment, folder, faults, notes);
        for (Section section : Schema.sections()) {
            boolean counts = section.fromEnvironment() || present.contains(section.label());
            if (counts && !faulty.contains(section.label())) {
                int before = faults.size();
                values.computeIfPresent(
                        section.label(), (label, found) -> withHostName(section, reader.apply(section, found)));
                if (faults.size() > before) {
                    faulty.add(section.label());
                }
            }
        }
    }

    /** Whether there is a configuration at all: with faults in it, perhaps. */
    public boolean isRead() {
        return !values.isEmpty();
    }

    /** Whether there is none because nothing was heard from its source. */
    public boolean isSourceUnavailable() {
        return sourceUnavailable;
    }

    /** Whether something in a section, or around the sections of a type, is wrong. */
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

    /** Known components of a type that are in the file, in its order. */
    List<String> present(String type) {
        return present.stream().filter(label -> label.startsWith(type + ".")).toList();
    }

    /** Components that nobody here knows: perhaps another bundle does. */
    public Map<String, Map<?, ?>> unknown() {
        return unknown;
    }

    public SettingValues values(String label) {
        SettingValues found = values.get(label);
        if (found == null) {
            throw new IllegalArgumentException("no section " + label);
        }
        return found;
    }

    /** The values of every known section, as they are now. */
    Map<String, SettingValues> allValues() {
        Map<String, SettingValues> copies = new LinkedHashMap<>();
        values.forEach((label, section) -> copies.put(label, section.copy()));
        return copies;
    }

    /** The environment variable that decides a key of a section before the file does; empty = the file decides. */
    public String variable(Section section, SettingKey key) {
        String name = key.variable(section.variablePrefix());
        boolean read = section.fromEnvironment() || present.contains(section.label());
        return read && environment.containsKey(name) ? name : "";
    }

    /** Null only when there are faults. */
    public @Nullable IdentityFile identity() {
        return identity;
    }
}
