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
package org.pinion.config.live;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;

/**
 * Publishes each active section as one Config Admin configuration, and updates only those that differ. Its owner calls it
 * from one thread at a time; only {@code isPublished} is safe from any thread.
 */
public final class SectionPublisher {
    /** Counts the changes of a section's secrets, so that its component is notified although they are no properties. */
    static final String SECRETS = "pinion.secrets";

    /** The property in which Karaf records the file of a configuration. */
    private static final String FILE = "felix.fileinstall.filename";

    private static final List<String> FRAMEWORK_PREFIXES =
            List.of("service.pid", "service.factoryPid", "service.bundleLocation", "felix.", "org.apache.felix.");

    private final ConfigurationAdmin admin;
    private final ConfigLog log;
    private final PeerSecrets secrets;
    private final Consumer<String> beforePut;
    /** The properties that each configuration should have, by PID. */
    private final Map<String, Map<String, Object>> published = new ConcurrentHashMap<>();

    private final Map<String, Long> revisions = new HashMap<>();

    /** Writes properties to {@code admin} and secret values to {@code secrets}, after passing the PID to {@code beforePut}. */
    public SectionPublisher(ConfigurationAdmin admin, PeerSecrets secrets, ConfigLog log, Consumer<String> beforePut) {
        this.beforePut = beforePut;
        this.admin = admin;
        this.secrets = secrets;
        this.log = log;
    }

    /** Makes these sections the active ones. A replacement is published before the section that it replaces is removed. */
    void publish(Collection<ActiveSection> sections) throws IOException {
        List<String> pids = sections.stream().map(ActiveSection::pid).toList();
        List<String> first = new ArrayList<>();
        List<String> last = new ArrayList<>();
        for (Configuration old : existing()) {
            if (!pids.contains(old.getPid())) {
                // An API may hold the port that a new one needs.
                (Schema.MANY.contains(type(old)) ? first : last).add(old.getPid());
            }
        }
        for (String pid : first) {
            remove(pid);
        }
        for (ActiveSection section : sections) {
            put(section);
        }
        for (String pid : last) {
            remove(pid);
        }
    }

    private static String type(Configuration configuration) {
        Dictionary<String, Object> properties = configuration.getProperties();
        String label = properties == null ? "" : String.valueOf(properties.get(ActiveSection.SECTION));
        int dot = label.indexOf('.');
        return dot < 0 ? label : label.substring(0, dot);
    }

    /** Creates or updates one configuration. */
    void put(ActiveSection section) throws IOException {
        String pid = section.pid();
        beforePut.accept(pid);
        boolean changed = secrets.accept(section);
        long revision = revisions.merge(pid, changed && revisions.containsKey(pid) ? 1L : 0L, Long::sum);
        Map<String, Object> wanted = new TreeMap<>(section.properties());
        if (revision > 0) {
            wanted.put(SECRETS, revision);
        }
        Map<String, Object> before = published.put(pid, wanted);
        // An edit in Config Admin has the new values already, but its component has not been notified yet.
        boolean edited = before != null && !isSame(before, new Hashtable<>(wanted));
        if (edited || !isSame(wanted, current(pid))) {
            admin.getConfiguration(pid, "?").update(new Hashtable<>(wanted));
            log.published(pid, section.label());
        }
    }

    /** Writes the published properties again if the configuration has others. */
    void restore(String pid) throws IOException {
        Map<String, Object> wanted = published(pid);
        if (!isSame(wanted, current(pid))) {
            admin.getConfiguration(pid, "?").update(new Hashtable<>(wanted));
        }
    }

    /** Deletes a configuration. */
    void remove(String pid) throws IOException {
        published.remove(pid);
        admin.getConfiguration(pid, "?").delete();
    }

    /** The properties that a configuration should have; empty if it belongs to no section. */
    Map<String, Object> published(String pid) {
        return published.getOrDefault(pid, Map.of());
    }

    boolean isPublished(String pid) {
        return published.containsKey(pid);
    }

    /** The properties that a configuration has now; null if it has none. */
    @Nullable
    Dictionary<String, Object> current(String pid) throws IOException {
        return admin.getConfiguration(pid, "?").getProperties();
    }

    /** Compares properties, ignoring those that the framework adds. */
    static boolean isSame(Map<String, Object> wanted, @Nullable Dictionary<String, Object> properties) {
        if (properties == null) {
            return false;
        }
        int counted = 0;
        if (properties.get(FILE) != null) {
            return false; // The file must be detached, because service.json is the only source.
        }
        for (var names = properties.keys(); names.hasMoreElements(); ) {
            String name = names.nextElement();
            if (isFrameworkProperty(name)) {
                continue;
            }
            counted++;
            if (!Objects.deepEquals(wanted.get(name), properties.get(name))) {
                return false;
            }
        }
        return counted == wanted.size();
    }

    /** Deletes the file that Karaf's shell wrote for a change, because it would be applied again at the next start. */
    static void deleteKarafFile(String pid, Dictionary<String, Object> properties) throws IOException {
        if (properties.get(FILE) instanceof String name && name.startsWith("file:") && name.endsWith(pid + ".cfg")) {
            Files.deleteIfExists(Path.of(URI.create(name)));
        }
    }

    /** Whether a property comes from Config Admin or Karaf rather than from a section. */
    static boolean isFrameworkProperty(String name) {
        return FRAMEWORK_PREFIXES.stream().anyMatch(name::startsWith);
    }

    private List<Configuration> existing() throws IOException {
        try {
            Configuration[] found = admin.listConfigurations("(" + ActiveSection.SECTION + "=*)");
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
