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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.check.UnauthenticatedListeners;
import org.pinion.config.check.UnauthenticatedListeners.Finding;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.load.ClusterSettingsReader;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.ConfigRevision.Change;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.config.schema.SettingValues;
import org.pinion.config.view.ClusterWideSettings;
import org.pinion.config.view.RedactedConfig;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ConfigReset;
import org.pinion.spi.config.LiveConfig;

/**
 * What runs, and how it changes: each change becomes a whole document that is checked like a file before any component hears
 * of it. Any thread; one change at a time.
 */
public final class RunningConfig implements LiveConfig, ConfigReset {
    private static final String API = "api.";
    /** How long an answer waits for an API's listeners. */
    private static final Duration OPENING = Duration.ofSeconds(2);

    private static final String SAVE = "; cluster:config-save writes it to service.json";

    private final Path folder;
    private final SectionPublisher publisher;
    private final Consumer<ClusterConfig> cluster;
    private final ComponentSwapper swapper;
    private final ComponentWatch presence;
    private final ConfigLog events;
    /** Sections that a swap took out of the document, for the way back. */
    private final Map<String, Map<?, ?>> parked = new LinkedHashMap<>();

    private DaemonFlags flags;
    private volatile ConfigRevision running;
    /** The file as it was when it was last read or written. */
    private Map<String, @Nullable Object> file;

    /**
     * Where changes go.
     *
     * @param publisher hands sections to components
     * @param cluster takes the checked cluster section
     * @param presence which components are there
     */
    public record Ends(SectionPublisher publisher, Consumer<ClusterConfig> cluster, ComponentWatch presence) {}

    public RunningConfig(ConfigRevision first, DaemonFlags flags, Ends ends, ConfigLog events) {
        running = first;
        folder = first.loaded().folder();
        file = first.loaded().json();
        this.flags = flags;
        this.events = events;
        publisher = ends.publisher;
        cluster = ends.cluster;
        presence = ends.presence;
        swapper = new ComponentSwapper(publisher, presence, events);
    }

    /** Publishes what the peer starts with. */
    public synchronized void start() throws IOException {
        publish(running);
        unauthenticated().forEach(events::unauthenticated);
    }

    /** The listeners that accept writes without authentication now; never blocks. */
    public List<Finding> unauthenticated() {
        ConfigRevision now = running;
        return UnauthenticatedListeners.of(now.loaded(), now.selection());
    }

    /** The configuration that runs now; never blocks. */
    public ConfigRevision current() {
        return running;
    }

    private ConfigRevision candidate(ConfigDocument document) {
        LoadedConfig loaded = running.loaded();
        return running.next(loaded.with(new ServiceFile.Raw(document.json(), loaded.origin())), flags);
    }

    /** Validates the running document against the schema of bundles that were installed, updated or removed, and republishes it. */
    public synchronized void schemaChanged(Schema schema) {
        running.loaded().declare(schema);
        ConfigRevision next = running.redeclared(flags);
        Stream.concat(next.faults().stream(), next.loaded().deferredFaults().stream())
                .filter(fault -> !running.loaded().deferredFaults().contains(fault))
                .forEach(events::schemaDeferred);
        if (next.faults().isEmpty()) {
            try {
                publish(next);
                running = next;
            } catch (IOException | IllegalStateException e) {
                events.broken("applying the schema of a bundle", e);
            }
        }
    }

    private void publish(ConfigRevision next) throws IOException {
        SettingValues values = next.loaded().values("cluster");
        cluster.accept(new PublishedClusterConfig(
                ClusterSettingsReader.of(values, flags),
                ClusterSettingsReader.backups(values),
                ClusterSettingsReader.share(values),
                values.bool("enable_relay_hop"),
                values.bool("port_mapping")));
        List<ActiveSection> sections = new ArrayList<>(next.selection().active().values());
        sections.add(ActiveSection.of(Schema.CLUSTER, next.loaded().values("cluster")));
        publisher.publish(sections);
    }

    private List<Change> accept(ConfigRevision next) {
        List<Change> changes = running.changes(next);
        try {
            publish(next);
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.INTERNAL, "configurations cannot be changed: " + e.getMessage(), e);
        }
        List<Finding> wereOpen = unauthenticated();
        running = next;
        changes.forEach(change -> events.changed(change.line()));
        unauthenticated().stream().filter(open -> !wereOpen.contains(open)).forEach(events::unauthenticated);
        return changes;
    }

    private static ClusterException bad(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
    }

    private static ClusterException bad(List<String> faults) {
        return bad(String.join("\n", faults));
    }

    @Override
    public String show(String section) {
        return new RedactedConfig(running).text(section);
    }

    @Override
    public SortedMap<String, String> shared() {
        return ClusterWideSettings.of(running);
    }

    @Override
    public List<String> keys() {
        return new RedactedConfig(running).keys();
    }

    @Override
    public synchronized String set(String key, String value) {
        ConfigDocument document = running.document().copy();
        List<SettingAssignment> wanted = SettingAssignment.of(key, value, running, swapper::isProvided);
        for (SettingAssignment one : wanted) {
            Section section = one.section();
            if (section != null && document.section(one.label()) == null) {
                section.toJson(running.wanted(one.label()), false)
                        .forEach((name, json) -> document.set(one.label(), name, json));
            }
            document.set(one.label(), one.path(), one.json());
        }
        ConfigRevision next = candidate(document);
        if (!next.faults().isEmpty()) {
            throw bad(next.faults());
        }
        try (ComponentWatch.Listeners listeners = presence.listeners()) {
            List<Change> changes = accept(next);
            return wanted.stream()
                    .map(one -> answer(one, changes, next.runs(one.label())) + deaf(one.label(), changes, listeners))
                    .distinct()
                    .collect(Collectors.joining("; "));
        }
    }

    /** What the checks could not know: that an API's listeners cannot be opened as its section says now. */
    private static String deaf(String label, List<Change> changes, ComponentWatch.Listeners listeners) {
        boolean opens = label.startsWith(API)
                && changes.stream()
                        .anyMatch(change -> change.key().startsWith(label) && change.applies() == Applies.AGAIN);
        return opens
                ? listeners
                        .failure(label.substring(API.length()), OPENING)
                        .map(reason -> ", but its listeners cannot be opened: " + reason + "; they are tried again")
                        .orElse("")
                : "";
    }

    private static String answer(SettingAssignment one, List<Change> changes, boolean runs) {
        return changes.stream()
                .filter(change ->
                        change.key().equals(one.name()) || change.key().equals(one.label()))
                .reduce((first, last) -> last)
                .map(change -> change.applies() == Applies.RESTART ? change.line() + SAVE : change.line())
                .orElse(one.name() + (runs ? ": nothing differs" : ": kept; " + one.label() + " does not run"));
    }

    @Override
    public List<String> reload() {
        return reload(true);
    }

    @Override
    public List<String> reset() {
        return reload(false);
    }

    private synchronized List<String> reload(boolean keepUnsaved) {
        LoadedConfig loaded = running.loaded().reread(flags);
        Map<String, @Nullable Object> read =
                ConfigDocument.copyOf(loaded.json()).json();
        UnsavedChanges unsaved =
                new UnsavedChanges(file, keepUnsaved ? running.document().json() : file, read, loaded.schema());
        if (loaded.faults().isEmpty()) {
            loaded = loaded.with(new ServiceFile.Raw(unsaved.merged(), loaded.origin()));
            loaded.faults().addAll(unsaved.conflicts(loaded.origin()));
        }
        ConfigRevision next = running.next(loaded, flags);
        loaded.notes().forEach(events::note);
        if (!next.faults().isEmpty()) {
            next.faults().forEach(events::refused);
            throw bad(next.faults());
        }
        List<String> lines = new ArrayList<>();
        accept(next).forEach(change -> lines.add(change.line()));
        file = read;
        if (unsaved.kept().isEmpty()) {
            parked.clear();
        }
        unsaved.kept().forEach(key -> lines.add(key + ": unsaved change kept"));
        events.reloaded(unsaved.kept());
        return lines;
    }

    /** What the signal does: the log has the faults, nobody waits for them. */
    public void reloadBySignal() {
        try {
            reload();
        } catch (ClusterException e) {
            events.notReloaded(String.valueOf(e.getMessage()).lines().count());
        }
    }

    @Override
    public synchronized Path save() throws IOException {
        Path path = folder.resolve(ServiceFile.FILE);
        if (flags.follow()) {
            throw bad(FollowerConfig.saveRefusal(folder, running.loaded().origin()));
        }
        ServiceFile.Raw raw = readAgain(path);
        if (!raw.origin().equals(path.toString())) {
            throw bad(path + ": source = " + raw.origin() + ": the configuration comes from there, change it there");
        }
        if (!raw.json().equals(file)) {
            throw bad(path + " was changed since it was read: take its changes with cluster:config-reload first,"
                    + " which keeps the unsaved ones");
        }
        Map<String, @Nullable Object> wanted = running.document().json();
        if (!wanted.equals(file)) {
            Path real = path.toRealPath();
            Path copy = PrivateFiles.backUp(real);
            PrivateFiles.writeAtomically(real, JsonTree.pretty(wanted, 2));
            file = ConfigDocument.copyOf(wanted).json();
            events.saved(path, copy);
        }
        return path;
    }

    private static ServiceFile.Raw readAgain(Path path) throws IOException {
        try {
            return ServiceFile.read(Objects.requireNonNull(path.getParent()));
        } catch (IllegalArgumentException e) {
            if (Files.exists(path)) {
                throw bad(String.valueOf(e.getMessage()));
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public synchronized String swap(String type, String implementation) {
        ComponentSwapper.Wish wish = swapper.wish(type, implementation, running);
        ConfigDocument document = running.document().copy();
        Map<?, ?> old = document.section(wish.type());
        if (old != null) {
            old.forEach((name, json) -> {
                if (json instanceof Map<?, ?> map) {
                    parked.put(wish.type() + "." + name, map);
                }
            });
        }
        document.only(wish.type(), wish.name(), component(wish));
        DaemonFlags before = flags;
        flags = flags.withoutTracker();
        ConfigRevision next = candidate(document);
        try {
            if (!next.faults().isEmpty()) {
                throw bad(next.faults());
            }
            ActiveSection to = Objects.requireNonNull(next.selection().active().get(wish.pid()));
            String done = swapper.swap(wish, to);
            running = next;
            return done + SAVE;
        } catch (RuntimeException e) {
            flags = before;
            throw e;
        }
    }

    private Map<?, ?> component(ComponentSwapper.Wish wish) {
        String label = wish.type() + "." + wish.name();
        Map<?, ?> json = running.document().section(label);
        Map<?, ?> kept = json == null ? parked.get(label) : json;
        return kept != null
                ? kept
                : running.loaded()
                        .schema()
                        .find(label)
                        .map(section -> (Map<?, ?>) section.toJson(section.defaults(), false))
                        .orElse(Map.of());
    }

    /** Somebody changed a component's configuration: it counts, or is put back with the reason. */
    synchronized void edited(String pid) {
        Map<String, Object> before = publisher.published(pid);
        if (!publisher.isOurs(pid)) {
            return;
        }
        try {
            Dictionary<String, Object> properties = publisher.current(pid);
            if (properties == null || SectionPublisher.isSame(before, properties)) {
                return;
            }
            SectionPublisher.forgetFile(pid, properties);
            ConfigDocument document = running.document().copy();
            ConfigEdits.apply(document, section(pid), before, properties, running.loaded());
            ConfigRevision next = candidate(document);
            if (next.faults().isEmpty()) {
                accept(next);
            } else {
                events.putBack(pid, String.join("; ", next.faults()));
            }
            publisher.putBack(pid);
        } catch (IllegalArgumentException e) {
            events.putBack(pid, running.loaded().origin() + ": " + e.getMessage());
            putBack(pid);
        } catch (IOException | IllegalStateException | ClusterException e) {
            events.broken("taking a change of " + pid, e);
        }
    }

    /** Somebody deleted a component's configuration: one of many goes, the only one of its type comes back. */
    synchronized void deleted(String pid) {
        if (!publisher.isOurs(pid)) {
            return;
        }
        ActiveSection section = section(pid);
        if (Schema.MANY.contains(section.type())) {
            ConfigDocument document = running.document().copy();
            document.remove(section.label());
            ConfigRevision next = candidate(document);
            if (next.faults().isEmpty()) {
                accept(next);
                return;
            }
            events.putBack(pid, String.join("; ", next.faults()));
        } else {
            events.putBack(pid, section.label() + " is needed; cluster:swap puts another one in its place");
        }
        putBack(pid);
    }

    private void putBack(String pid) {
        try {
            publisher.putBack(pid);
        } catch (IOException | IllegalStateException e) {
            events.broken("putting back " + pid, e);
        }
    }

    private ActiveSection section(String pid) {
        ActiveSection section = running.selection().active().get(pid);
        return section != null
                ? section
                : ActiveSection.of(Schema.CLUSTER, running.loaded().values("cluster"));
    }
}
