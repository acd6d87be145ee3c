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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.features.FeatureChoice;
import org.pinion.config.check.UnauthenticatedListeners;
import org.pinion.config.check.UnauthenticatedListeners.Finding;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.load.ClusterSettingsReader;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.ConfigRevision.Change;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.FeatureFile;
import org.pinion.config.load.FeatureSelection;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.load.PeerMarks;
import org.pinion.config.policy.LocalEdit;
import org.pinion.config.policy.PolicyLayer;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.AssignedValues;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.config.schema.SettingValues;
import org.pinion.config.view.ClusterWideSettings;
import org.pinion.config.view.EffectiveSettings;
import org.pinion.config.view.RedactedConfig;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * The configuration of the running peer. Each change produces a whole document that is validated like a file, then published,
 * and rolled back if a component refuses it. Any thread; changes are serialized by this object's monitor.
 */
public final class RunningConfig implements LiveConfig {
    private static final String API = "api.";
    private static final Duration DELIVERY_LIMIT = Duration.ofSeconds(30);
    private static final Duration LISTEN_LIMIT = Duration.ofSeconds(2);

    private final Path folder;
    private final Targets targets;
    private final ComponentSwapper swapper;
    private final ConfigLog log;
    /** The sections that swaps removed, so that swapping back restores their values. */
    private final Map<String, Map<?, ?>> swappedOut = new LinkedHashMap<>();

    /** What {@link #set} began each added section with. Saving one key begins with the same, or the rest would count as unsaved. */
    private final Map<String, Map<?, ?>> addedAs = new LinkedHashMap<>();

    private DaemonFlags flags;
    private volatile ConfigRevision running;
    /** The file as it was when it was last read or written. */
    private volatile Map<String, @Nullable Object> file;

    /**
     * The receivers of changes.
     *
     * @param publisher publishes sections to components
     * @param cluster receives the validated cluster section
     * @param components observes how components react
     */
    public record Targets(SectionPublisher publisher, Consumer<ClusterConfig> cluster, ComponentWatch components) {}

    /** An accepted change, with warnings about what could not be confirmed. */
    record Applied(List<Change> changes, List<String> warnings) {}

    /** Nothing is published before {@link #start()}. */
    public RunningConfig(ConfigRevision first, DaemonFlags flags, Targets targets, ConfigLog log) {
        running = first;
        folder = first.loaded().folder();
        file = first.loaded().json();
        this.flags = flags;
        this.targets = targets;
        this.log = log;
        swapper = new ComponentSwapper(targets.publisher, targets.components, log);
    }

    /** Publishes the first revision without waiting for components. */
    public synchronized void start() {
        publish(running);
        unauthenticated().forEach(log::unauthenticated);
    }

    /** As {@link #unauthenticated()} for a caller that knows whether an authenticator has been in use; never blocks. */
    public List<Finding> unauthenticated(boolean hasUsers) {
        ConfigRevision now = running;
        return UnauthenticatedListeners.of(now.loaded(), now.selection(), hasUsers);
    }

    /** The listeners that accept writes without authentication now. */
    public List<Finding> unauthenticated() {
        ConfigRevision now = running;
        return UnauthenticatedListeners.of(now.loaded(), now.selection());
    }

    /** The running revision; never blocks. */
    public ConfigRevision current() {
        return running;
    }

    private ConfigRevision revisionOf(ConfigDocument document) {
        return revisionOf(document, running.loaded().policy().layer());
    }

    private ConfigRevision revisionOf(ConfigDocument document, PolicyLayer policy) {
        LoadedConfig loaded = running.loaded();
        return running.next(loaded.with(new ServiceFile.Raw(document.json(), loaded.origin()), policy), flags);
    }

    /** The running revision as it would be without the cluster policy, for what is copied into another peer's file. */
    public synchronized ConfigRevision withoutPolicy() {
        ConfigRevision own = revisionOf(running.document(), PolicyLayer.NONE);
        // The other peer must be neither more nor less private than this one when it starts.
        own.loaded()
                .values("cluster")
                .set("private", running.loaded().values("cluster").bool("private"));
        return own;
    }

    synchronized void changeMarks(UnaryOperator<PrivacyMarks> edit) {
        LoadedConfig loaded = running.loaded();
        PrivacyMarks changed = edit.apply(loaded.marks().marks());
        if (!changed.equals(loaded.marks().marks())) {
            apply(running.next(
                    loaded.with(new ServiceFile.Raw(running.document().json(), loaded.origin()), changed), flags));
        }
    }

    /**
     * Writes the marks into the datastore's folder too. The datastore then uses the disks that have them, so this must not happen while a
     * change is being applied. That folder is not created, because its absence shows that a datastore is lost or not mounted.
     */
    synchronized void saveMarks() throws IOException {
        saveMarks(running.selection().store());
    }

    private void saveMarks(Optional<ConfigFiles.Store> store) throws IOException {
        PrivacyMarks marks = running.loaded().marks().marks();
        if (marks.equals(PrivacyMarks.NONE)) {
            return;
        }
        PrivateFiles.createFolder(PeerPaths.own(folder));
        for (Path place : PeerMarks.folders(folder, store)) {
            if (Files.isDirectory(place) && !PrivacyMarks.read(place).equals(marks)) {
                marks.write(place);
            }
        }
    }

    Map<String, @Nullable Object> file() {
        return file;
    }

    synchronized void applyPolicy(String name, PolicyEntry entry) {
        apply(revisionOf(running.document(), running.loaded().policy().layer().with(name, entry)));
    }

    /**
     * Validates the running document against the schema of bundles that were installed, updated or removed, and republishes it.
     * It does not wait for components, because the caller is a synchronous bundle listener.
     */
    public synchronized void schemaChanged(Schema schema) {
        running.loaded().declare(schema);
        ConfigRevision next = running.redeclared(flags);
        Stream.concat(next.faults().stream(), next.loaded().deferredFaults().stream())
                .filter(fault -> !running.loaded().deferredFaults().contains(fault))
                .forEach(log::schemaDeferred);
        if (next.faults().isEmpty()) {
            try {
                publish(next);
            } catch (ClusterException | IllegalStateException e) {
                log.error("applying the schema of a bundle", e);
            }
        }
    }

    private void publish(ConfigRevision next) {
        running = next;
        try {
            saveMarks(Optional.empty());
        } catch (IOException e) {
            // A full disk must not keep the peer from starting or from becoming private. The cluster's job tries again.
            log.error("writing the privacy marks", e);
        }
        SettingValues values = next.loaded().values("cluster");
        targets.cluster.accept(new PublishedClusterConfig(
                ClusterSettingsReader.of(values, flags),
                ClusterSettingsReader.backups(values),
                ClusterSettingsReader.share(values),
                new Privacy(
                        values.bool("private"),
                        next.loaded().marks().configured().swarm()),
                values.bool("enable_relay_hop"),
                values.bool("port_mapping"),
                values.bool("prefer_tls"),
                values.bool("accept_plugins"),
                ClusterSettingsReader.joining(next, flags),
                next.selection().configuresAuthenticator(),
                UnauthenticatedListeners.hasPasswords(next.selection())));
        List<ActiveSection> sections = new ArrayList<>(next.selection().active().values());
        sections.add(ActiveSection.of(Schema.CLUSTER, values));
        try {
            targets.publisher.publish(sections);
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.INTERNAL, "cannot update Config Admin: " + e.getMessage(), e);
        }
    }

    /** Makes {@code next} the running revision, or throws {@code BAD_REQUEST} with the previous one in force. */
    private Applied apply(ConfigRevision next) {
        requireValid(next);
        ConfigRevision previous = running;
        List<Finding> wereOpen = unauthenticated();
        List<Change> changes = previous.changes(next);
        List<ActiveSection> changed = next.selection().active().values().stream()
                .filter(section -> changes.stream().anyMatch(change -> change.concerns(section.label()))
                        || isPrivate(section)
                                != isPrivate(previous.selection().active().get(section.pid())))
                .toList();
        List<String> warnings = new ArrayList<>();
        try (ComponentWatch.Reactions reactions = targets.components.record(changed)) {
            try {
                publish(next);
                if (!reactions.awaitDelivery(DELIVERY_LIMIT)) {
                    warnings.add("the components have not applied the change after " + DELIVERY_LIMIT.toSeconds()
                            + " s; cluster:components shows their state");
                } else {
                    requireNoRefusal(reactions.refusals());
                }
            } catch (RuntimeException e) {
                publish(previous);
                reactions.awaitDelivery(DELIVERY_LIMIT);
                throw e;
            }
            for (ActiveSection section : changed) {
                String label = section.label();
                if (label.startsWith(API) && (!previous.runs(label) || restarts(label, changes))) {
                    reactions
                            .listenerFailure(label.substring(API.length()), LISTEN_LIMIT)
                            .ifPresent(reason ->
                                    warnings.add(label + " cannot open its listeners and keeps retrying: " + reason));
                }
            }
        }
        changes.forEach(change -> log.changed(change.line()));
        unauthenticated().stream().filter(open -> !wereOpen.contains(open)).forEach(log::unauthenticated);
        return new Applied(changes, warnings);
    }

    private static boolean isPrivate(@Nullable ActiveSection section) {
        return section != null && section.properties().containsKey(ClusterConfig.PRIVATE_PROPERTY);
    }

    private static boolean restarts(String label, List<Change> changes) {
        return changes.stream().anyMatch(change -> change.concerns(label) && change.applies() == Applies.AGAIN);
    }

    private static void requireValid(ConfigRevision revision) {
        if (!revision.faults().isEmpty()) {
            throw invalid(String.join("\n", revision.faults()));
        }
    }

    private static void requireNoRefusal(List<String> refusals) {
        if (!refusals.isEmpty()) {
            throw invalid(String.join("\n", refusals) + "; the previous configuration stays in force");
        }
    }

    private static ClusterException invalid(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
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

    /** Applies an edit of {@link ConfigRevision#editable}; throws {@code BAD_REQUEST} if it is refused. */
    synchronized Applied change(String label, ConfigDocument edited) {
        return apply(revisionAfter(label, edited));
    }

    private ConfigRevision revisionAfter(String label, ConfigDocument edited) {
        LoadedConfig loaded = running.loaded();
        LocalEdit edit = LocalEdit.of(label, running.document(), edited, loaded.policy(), loaded.schema());
        return revisionOf(edit.document(), edit.layer());
    }

    /** Parses an assignment without applying it. */
    synchronized SettingAssignment assignment(String key, String value) {
        return new SettingAssignment(
                key, value, running, pid -> targets.components.pids().contains(pid));
    }

    /** The revision that an assignment would lead to; throws {@code BAD_REQUEST} if that is invalid. */
    synchronized ConfigRevision validated(SettingAssignment assignment) {
        ConfigRevision next = revisionAfter(assignment.label(), assignment.document());
        requireValid(next);
        return next;
    }

    private Applied assign(SettingAssignment assignment) {
        Applied applied = change(assignment.label(), assignment.document());
        assignment.added().ifPresent(initial -> addedAs.put(assignment.label(), initial));
        return applied;
    }

    /** Applies an assignment and writes it to service.json. If either fails, the previous values are in force. */
    synchronized Applied setAndSave(String key, String value) throws IOException {
        ConfigRevision before = running;
        Applied applied = assign(assignment(key, value));
        try {
            save(key, value);
        } catch (IOException | ClusterException e) {
            apply(revisionOf(before.document(), before.loaded().policy().layer()));
            throw e;
        }
        return applied;
    }

    @Override
    public synchronized String set(String key, String value) {
        SettingAssignment assignment = assignment(key, value);
        Applied applied = assign(assignment);
        return assignment.report(running, applied.changes, applied.warnings);
    }

    @Override
    public List<String> reload() {
        return reload(true);
    }

    private synchronized List<String> reload(boolean keepUnsaved) {
        LoadedConfig loaded = running.loaded().reread(flags);
        Map<String, @Nullable Object> read =
                ConfigDocument.copyOf(loaded.json()).json();
        UnsavedChanges unsaved =
                new UnsavedChanges(file, keepUnsaved ? running.document().json() : file, read, loaded.schema());
        if (loaded.faults().isEmpty()) {
            PolicyLayer policy = loaded.policy().layer();
            loaded = loaded.with(
                    new ServiceFile.Raw(unsaved.merged(), loaded.origin()),
                    keepUnsaved ? policy : policy.withoutOverrides());
            loaded.faults().addAll(unsaved.conflicts(loaded.origin()));
        }
        ConfigRevision next = running.next(loaded, flags);
        loaded.notes().forEach(log::note);
        Applied applied;
        try {
            applied = apply(next);
        } catch (ClusterException e) {
            // A reload by signal has no caller to report to.
            String.valueOf(e.getMessage()).lines().forEach(log::refused);
            throw e;
        }
        List<String> shadowed = EffectiveSettings.shadowedEdits(loaded, file, read);
        file = read;
        if (unsaved.kept().isEmpty()) {
            swappedOut.clear();
        }
        List<String> lines = new ArrayList<>();
        applied.changes.forEach(change -> lines.add(change.line()));
        unsaved.kept().forEach(key -> lines.add(key + ": unsaved change kept"));
        shadowed.forEach(line -> log.note(EnvironmentReader.WARNING + line));
        lines.addAll(shadowed);
        lines.addAll(applied.warnings);
        log.reloaded(unsaved.kept());
        return lines;
    }

    @Override
    public List<String> reset() {
        return reload(false);
    }

    /** Reloads for SIGUSR1; a refusal is only logged. */
    public void reloadBySignal() {
        try {
            reload();
        } catch (ClusterException e) {
            log.notReloaded(String.valueOf(e.getMessage()).lines().count());
        }
    }

    @Override
    public synchronized Path save() throws IOException {
        return save(running.document());
    }

    @Override
    public synchronized void save(String key, String value) throws IOException {
        String label = AssignedValues.label(key);
        ConfigDocument stored = ConfigDocument.copyOf(file);
        if (!key.equals(label) || !value.strip().equals("null")) {
            if (stored.section(label) == null) {
                stored.add(label, addedAs.getOrDefault(label, Map.of()));
            }
            Section section = running.loaded().schema().find(label).orElse(null);
            AssignedValues.parse(key, value, section)
                    .forEach((path, json) -> stored.set(label, path, SettingAssignment.written(section, path, json)));
        } else if (stored.section(label) != null) {
            stored.remove(label);
        }
        save(stored);
    }

    private Path save(ConfigDocument document) throws IOException {
        Path path = folder.resolve(ServiceFile.FILE);
        requireSavable(path);
        String text = JsonTree.pretty(document.json(), 2);
        // Parsed again, because a default and the same number read from a file may differ in class.
        Map<String, @Nullable Object> written = JsonTree.parseObject(text);
        if (!written.equals(file)) {
            Path real = path.toRealPath();
            Path copy = PrivateFiles.backUp(real);
            PrivateFiles.writeAtomically(real, text);
            file = written;
            log.saved(path, copy);
        }
        return path;
    }

    private void requireSavable(Path path) throws IOException {
        if (flags.follow()) {
            throw invalid(FollowerConfig.saveRefusal(folder, running.loaded().origin()));
        }
        ServiceFile.Raw raw = readFile(path);
        if (!raw.origin().equals(path.toString())) {
            throw invalid(path + ": the configuration is fetched from " + raw.origin() + "; change it there");
        }
        if (!raw.json().equals(file)) {
            throw invalid(path + " was changed since it was read: run cluster:config-reload first, which keeps the"
                    + " unsaved changes");
        }
    }

    /** Why service.json cannot be written now; empty if it can. */
    synchronized Optional<String> saveObstacle() {
        Path path = folder.resolve(ServiceFile.FILE);
        try {
            requireSavable(path);
            return Files.isWritable(path.toRealPath().getParent())
                    ? Optional.empty()
                    : Optional.of("the folder of " + path + " is read-only");
        } catch (IOException | ClusterException e) {
            return Optional.of(LoadedConfig.text(e));
        }
    }

    /**
     * Writes text keys of the section {@code cluster} that the caller applies itself, although they otherwise need a restart. An
     * empty value removes its key. Other unsaved changes stay unsaved.
     */
    synchronized void saveAsApplied(Map<String, String> values) throws IOException {
        Path path = folder.resolve(ServiceFile.FILE);
        requireSavable(path);
        String label = Schema.CLUSTER.label();
        ConfigDocument stored = ConfigDocument.copyOf(file);
        ConfigDocument document = running.document().copy();
        values.forEach((key, value) -> {
            stored.set(label, key, value.isEmpty() ? null : value);
            document.set(label, key, value.isEmpty() ? null : value);
        });
        ConfigRevision next = revisionOf(document);
        requireValid(next);
        PrivateFiles.writeAtomically(path.toRealPath(), JsonTree.pretty(stored.json(), 2));
        file = stored.json();
        values.forEach(next.loaded().values(label)::set);
        running = next;
    }

    /** As {@link #saveAsApplied} for the cluster secrets, but into the file that overrides the configured ones. */
    synchronized void overrideAsApplied(Map<String, String> secrets) throws IOException {
        running.loaded().rotatedSecrets().write(secrets);
        ConfigRevision next = revisionOf(running.document());
        requireValid(next);
        secrets.forEach(next.loaded().values(Schema.CLUSTER.label())::set);
        running = next;
    }

    synchronized FeatureFile featureFile() {
        return new FeatureFile(running.loaded(), flags);
    }

    /** Writes {@code cluster.features}. Unsaved changes stay unsaved, and edits of the file stay unread. */
    synchronized void saveFeatures(List<String> entries) throws IOException {
        featureFile().write(entries);
        ConfigDocument stored = ConfigDocument.copyOf(file);
        ConfigDocument document = running.document().copy();
        stored.set("cluster", "features", entries);
        document.set("cluster", "features", entries);
        file = stored.json();
        running.loaded().values("cluster").set("features", entries);
        running = new ConfigRevision(document, running.loaded(), running.wanted(), running.selection());
        useFeatures(running.selection().features().choice());
    }

    /** Publishes the sections that these features have by default, and withdraws those of the others. */
    synchronized void useFeatures(FeatureChoice choice) {
        ConfigRevision next = running.redeclared(flags, new FeatureSelection(choice));
        requireValid(next);
        publish(next);
    }

    private ServiceFile.Raw readFile(Path path) throws IOException {
        try {
            return ServiceFile.read(folder);
        } catch (IllegalArgumentException e) {
            if (Files.exists(path)) {
                throw invalid(String.valueOf(e.getMessage()));
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public synchronized String swap(String type, String implementation) {
        ComponentSwapper.Request request = swapper.request(type, implementation, running);
        ConfigDocument document = running.document().copy();
        Map<?, ?> old = document.section(request.type());
        if (old != null) {
            old.forEach((name, json) -> {
                if (json instanceof Map<?, ?> map) {
                    swappedOut.put(request.type() + "." + name, map);
                }
            });
        }
        document.only(request.type(), request.name(), sectionToSwapIn(request.type() + "." + request.name()));
        DaemonFlags before = flags;
        flags = flags.withoutTracker();
        try {
            ConfigRevision next = revisionOf(document);
            requireValid(next);
            ActiveSection to = Objects.requireNonNull(next.selection().active().get(request.pid()));
            String report = swapper.swap(request, to);
            running = next;
            return report + SettingAssignment.SAVE_HINT;
        } catch (RuntimeException e) {
            flags = before;
            throw e;
        }
    }

    /** The revision that would follow an edit which names another consensus. */
    synchronized ConfigRevision withConsensus(Consumer<ConfigDocument> edit) {
        ConfigDocument document = running.document().copy();
        edit.accept(document);
        LoadedConfig loaded = running.loaded();
        return running.nextWithConsensus(loaded.with(new ServiceFile.Raw(document.json(), loaded.origin())), flags);
    }

    /** Applies such an edit. If the new component does not start, the old one stays. */
    synchronized void replaceConsensus(Consumer<ConfigDocument> edit, ActiveSection from, String pid) {
        ConfigRevision next = withConsensus(edit);
        requireValid(next);
        ActiveSection to = Objects.requireNonNull(next.selection().active().get(pid));
        swapper.swap(new ComponentSwapper.Request(to.type(), to.label(), pid, from), to);
        publish(next);
    }

    /** Writes all sections of some types. Other unsaved changes stay unsaved. */
    synchronized void saveTypes(List<String> types) throws IOException {
        ConfigDocument stored = ConfigDocument.copyOf(file);
        running.document().copy().json().forEach((type, sections) -> {
            if (types.contains(type)) {
                stored.json().put(type, sections);
            }
        });
        save(stored);
    }

    private Map<?, ?> sectionToSwapIn(String label) {
        Map<?, ?> known = swappedOut.get(label);
        return known != null
                ? known
                : running.loaded()
                        .schema()
                        .find(label)
                        .map(section -> (Map<?, ?>) section.toJson(section.defaults(), false))
                        .orElse(Map.of());
    }
}
