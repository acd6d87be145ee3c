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

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.common.features.FeatureChoice;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.listeners.ListenAddresses;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionNames;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ConfigFiles.Listener;
import org.pinion.spi.config.internal.ConfigFiles.Store;

/** Selects the components that run, and their values. Of a type that is not in {@link Schema#MANY}, exactly one runs. */
public final class ComponentSelection {

    /** What {@code --alloc} named in the 0.11 era, and the metric that stands for it. */
    private static final Map<String, String> STRATEGIES =
            Map.of("disk-freespace", "freespace", "disk-reposize", "reposize", "numpin", "numpin");

    /** A third-party component of these types runs only if the file has none of these sections. */
    private static final Set<String> PREFERRED = Set.of(
            "consensus.crdt",
            "consensus.raft",
            "pin_tracker.stateless",
            "pin_tracker.maptracker",
            "monitor.pubsubmon",
            "allocator.balanced");

    /** The properties that count as listen addresses in a section without a schema. */
    private static final List<String> LISTENING =
            List.of("http.listen.multiaddress", "listen.multiaddress", "listen.multiaddresses");

    private final LoadedConfig loaded;
    private final DaemonFlags flags;
    private final List<String> faults;
    private final Map<String, ActiveSection> active = new LinkedHashMap<>();
    private Optional<Store> store = Optional.empty();
    private List<Listener> listeners = List.of();
    private Map<String, String> needed = Map.of();

    private @Nullable FeatureSelection features;

    private ComponentSelection(LoadedConfig loaded, DaemonFlags flags, @Nullable FeatureSelection features) {
        this.features = features;
        this.loaded = loaded;
        this.flags = flags;
        this.faults = loaded.faults();
    }

    /** Selects the components and adds to the faults of {@code loaded}. If there are faults, nothing is active. */
    public static ComponentSelection of(LoadedConfig loaded, DaemonFlags flags) {
        return of(loaded, flags, null);
    }

    /** Does the same for a peer whose features are settled; with null, the settings choose them. */
    static ComponentSelection of(LoadedConfig loaded, DaemonFlags flags, @Nullable FeatureSelection features) {
        ComponentSelection selection = new ComponentSelection(loaded, flags, features);
        if (loaded.isRead()) {
            selection.select();
            selection.listeners = selection.findListeners();
            selection.needed = selection.findNeeded();
            if (selection.faults.isEmpty()) {
                loaded.environmentReader().noteIgnored(loaded.schema(), selection::uses, selection.features()::advice);
            }
        }
        if (!selection.faults.isEmpty()) {
            selection.active.clear();
        }
        return selection;
    }

    private boolean uses(String label) {
        return label.equals("cluster") || pidOf(label).isPresent();
    }

    private Optional<String> pidOf(String label) {
        for (ActiveSection section : active.values()) {
            if (section.label().equals(label)) {
                return Optional.of(section.pid());
            }
        }
        return Optional.empty();
    }

    private boolean hasActive(String type) {
        for (ActiveSection section : active.values()) {
            if (section.type().equals(type)) {
                return true;
            }
        }
        return false;
    }

    /** The sections that run, by PID. */
    public Map<String, ActiveSection> active() {
        return active;
    }

    /** Keeps the running components of these types, whichever ones the file names now. */
    void keep(ComponentSelection running, Set<String> types) {
        Map<String, ActiveSection> chosen = new LinkedHashMap<>(active);
        active.clear();
        for (ActiveSection old : running.active.values()) {
            if (types.contains(old.type())) {
                ActiveSection same = chosen.getOrDefault(old.pid(), old);
                active.put(old.pid(), same.label().equals(old.label()) ? same : old);
            }
        }
        for (ActiveSection section : chosen.values()) {
            if (!types.contains(section.type())) {
                active.put(section.pid(), section);
            }
        }
        store = running.store;
        listeners = findListeners();
    }

    /** The store that was asked for, also when there are faults. */
    public Optional<Store> store() {
        return store;
    }

    private void select() {
        applyFlags();
        String consensus = consensus();
        datastore(consensus);
        single("pin_tracker", "pin_tracker." + tracker());
        single("monitor", "monitor.pubsubmon");
        single("allocator", "allocator.balanced");
        connector();
        addRemainingSections();
        selectFeatures();
        for (Section section : loaded.schema().sections()) {
            if (Schema.runsByDefault(section.type(), section.name())
                    && !features().lacks(section.label())) {
                add(section.label());
            }
        }
        NodePrivacy.apply(loaded, active, store);
        if (!hasActive("informer") && !loaded.isFaulty("informer")) {
            faults.add(loaded.origin() + ": informer: no component, must be at least one, for example tags"
                    + " (error starting cluster: no informers are passed)");
        }
    }

    /** The features that are installed. A section of another feature stays active, so that it applies once that is installed. */
    public FeatureSelection features() {
        return features == null ? new FeatureSelection(FeatureChoice.ALL) : features;
    }

    private void selectFeatures() {
        List<String> labels = active.values().stream().map(ActiveSection::label).toList();
        FeatureChoice choice = FeatureSelection.read(loaded.values("cluster"), labels, loaded.origin(), faults);
        if (features == null && !loaded.isFaulty("cluster")) {
            features = new FeatureSelection(choice);
        }
        Set<String> asked = new LinkedHashSet<>(labels);
        if (flags.stats()) {
            asked.add("observations.metrics");
        }
        if (flags.tracing()) {
            asked.add("observations.tracing");
        }
        for (String label : asked) {
            features().advice(label).ifPresent(advice -> loaded.notes().add(EnvironmentReader.WARNING + advice));
        }
    }

    private void applyFlags() {
        if (flags.stats()) {
            loaded.values("observations.metrics").set("enable_stats", true);
        }
        if (flags.tracing()) {
            loaded.values("observations.tracing").set("enable_tracing", true);
        }
        if (flags.follow()) {
            // No environment variable can override these for a follower.
            loaded.values("cluster").set("follower_mode", true);
            loaded.values("observations.metrics").set("enable_stats", false);
            loaded.values("observations.tracing").set("enable_tracing", false);
        }
        String metric = STRATEGIES.getOrDefault(flags.alloc(), flags.alloc());
        List<String> allocateBy = loaded.ownValues("allocator.balanced").texts("allocate_by");
        if (!metric.isEmpty() && !allocateBy.contains(metric)) {
            faults.add("--alloc " + flags.alloc() + ": allocator.balanced.allocate_by of " + loaded.origin() + " is "
                    + allocateBy + "; change it there");
        }
        if (!Set.of("", "pubsub", "pubsubmon").contains(flags.monitor())) {
            faults.add("--monitor " + flags.monitor() + ": must be pubsubmon");
        }
    }

    private String consensus() {
        List<String> found = preferred("consensus");
        String wanted = flags.consensus();
        if (!wanted.isEmpty() && !Set.of("crdt", "raft").contains(wanted)) {
            faults.add("--consensus " + wanted + ": must be crdt or raft");
            return "crdt";
        }
        if (!wanted.isEmpty() && !found.contains("consensus." + wanted)) {
            faults.add("--consensus " + wanted + ": " + loaded.origin() + " has no section consensus." + wanted
                    + "; leave the flag out, or change the consensus: run \"state export\" if the peer has pins, put"
                    + " \"consensus\": {\"" + wanted + "\": "
                    + (wanted.equals("crdt") ? "{\"trusted_peers\": [...]}" : "{}")
                    + "} into that file, and run \"state import\"");
            return wanted;
        }
        if (wanted.isEmpty() && found.isEmpty() && !loaded.present("consensus").isEmpty()) {
            return ""; // addRemainingSections() selects the third-party consensus
        }
        if (wanted.isEmpty() && found.size() != 1 && loaded.isFaulty("consensus")) {
            return ""; // its fault is known
        }
        if (wanted.isEmpty() && found.size() != 1) {
            String reason = found.isEmpty()
                    ? "neither crdt nor raft is there, must be one"
                    : "crdt and raft are there; choose with --consensus";
            faults.add(loaded.origin() + ": consensus: " + reason
                    + " (error creating state manager: could not determine the consensus component)");
            return "crdt";
        }
        String name = wanted.isEmpty() ? found.get(0).substring("consensus.".length()) : wanted;
        trustBootstrap(name.equals("raft") ? "consensus.raft" : "consensus.crdt");
        add("consensus." + name);
        return name;
    }

    private void trustBootstrap(String section) {
        SettingValues consensus = loaded.values(section);
        List<String> trusted = consensus.texts("trusted_peers");
        if (flags.noTrust() || trusted.contains(SettingValues.ANY_PEER)) {
            return;
        }
        Set<String> more = new LinkedHashSet<>(trusted);
        for (Multiaddr address : flags.bootstrap()) {
            address.peerId().map(PeerId::toString).ifPresent(more::add);
        }
        consensus.set("trusted_peers", List.copyOf(more));
    }

    private void datastore(String consensus) {
        List<String> found = loaded.present("datastore");
        if (consensus.equals("crdt") && found.size() != 1) {
            if (loaded.isFaulty("datastore")) {
                return;
            }
            faults.add(loaded.origin() + ": datastore: " + (found.isEmpty() ? "no component" : String.join(", ", found))
                    + ", must be exactly one (error creating datastore: unknown datastore)");
            return;
        }
        String label = found.stream()
                .filter(one -> SectionNames.ENGINES.contains(SectionNames.engine(one.substring("datastore.".length()))))
                .findFirst()
                .orElse(found.isEmpty() ? "datastore." + SectionNames.DEFAULT_ENGINE : found.get(0));
        String name = label.substring("datastore.".length());
        String engine = SectionNames.engine(name);
        if (!SectionNames.ENGINES.contains(engine)) {
            return; // addRemainingSections() selects the third-party datastore
        }
        Map<Object, Object> json = new LinkedHashMap<>(loaded.unknown().getOrDefault(label, Map.of()));
        SettingValues values = loaded.values(label).copy();
        Path folder = folder(name, json.get("folder") instanceof String given ? given : values.text("folder"));
        values.set("folder", folder.toString());
        json.put("folder", folder.toString());
        ActiveSection section = add(label, values, json);
        store = Optional.of(new Store(name, engine, folder, section.properties()));
    }

    /**
     * Returns the folder in which the engine creates its own. IPFS Cluster's data is never opened, so a folder that was
     * configured for one of its datastores gets a sibling.
     */
    private Path folder(String name, String folder) {
        if (folder.isEmpty() || folder.equals(name)) {
            return PeerPaths.own(loaded.folder()).resolve("data");
        }
        Path chosen = loaded.folder().resolve(folder).normalize();
        return SectionNames.GO_DATASTORES.contains(name)
                ? chosen.resolveSibling(chosen.getFileName() + ".pinion")
                : chosen;
    }

    private String tracker() {
        String wanted = flags.pintracker();
        if (wanted.isEmpty() || wanted.equals("stateless")) {
            boolean onlyMap =
                    wanted.isEmpty() && loaded.has("pin_tracker.maptracker") && !loaded.has("pin_tracker.stateless");
            return onlyMap ? "maptracker" : "stateless";
        }
        if (!wanted.equals("map") && !wanted.equals("maptracker")) {
            faults.add("--pintracker " + wanted + ": must be stateless or map");
        }
        return "maptracker";
    }

    private void connector() {
        List<String> found = loaded.present("ipfs_connector");
        if (found.size() > 1) {
            faults.add(loaded.origin() + ": ipfs_connector: " + String.join(", ", found) + " are there, must be one");
        } else {
            add(found.isEmpty() ? "ipfs_connector.ipfshttp" : found.get(0));
        }
    }

    private List<String> preferred(String type) {
        return loaded.present(type).stream().filter(PREFERRED::contains).toList();
    }

    /** Adds Pinion's component, unless the file names only a third-party one. */
    private void single(String type, String label) {
        if (!preferred(type).isEmpty() || loaded.present(type).isEmpty()) {
            add(label);
        }
    }

    /** Adds all sections of the types in {@link Schema#MANY}, and the first third-party section of a type that has none yet. */
    private void addRemainingSections() {
        for (String type : Schema.TYPES) {
            for (String label : loaded.present(type)) {
                if (Schema.MANY.contains(type) || (!PREFERRED.contains(label) && !hasActive(type))) {
                    add(label);
                }
                note(label);
            }
        }
    }

    private void note(String label) {
        Optional<String> pid = pidOf(label);
        String origin = loaded.origin() + ": ";
        if (loaded.unknown().containsKey(label)) {
            loaded.notes()
                    .add(origin + "unknown component " + label
                            + pid.map(found -> " has no schema, so its keys are passed unchecked to the PID " + found)
                                    .orElse(" has no effect"));
        } else if (pid.isEmpty() && !PREFERRED.contains(label) && faults.isEmpty()) {
            loaded.notes().add(origin + label + " has no effect, because another component of its type is selected");
        }
    }

    private void add(String label) {
        add(label, loaded.values(label), loaded.unknown().getOrDefault(label, Map.of()));
    }

    /** Uses the validated values if the section has a schema, and its JSON otherwise. */
    private ActiveSection add(String label, SettingValues values, Map<?, ?> json) {
        Optional<Section> schema = loaded.schema().find(label);
        ActiveSection section =
                schema.isPresent() ? ActiveSection.of(schema.get(), values) : ActiveSection.ofUnknown(label, json);
        active.put(section.pid(), section);
        return section;
    }

    /**
     * Where the sections listen that were asked for, with the cluster host first. Addresses that are never served are left
     * out, and sections with faults.
     */
    public List<Listener> listeners() {
        return listeners;
    }

    /** PIDs of the components without which a peer does not start, by the names of their sections. */
    public Map<String, String> needed() {
        return needed;
    }

    private Map<String, String> findNeeded() {
        Map<String, String> pids = new HashMap<>();
        for (ActiveSection section : active.values()) {
            if (!Schema.MANY.contains(section.type())) {
                pids.put(section.label(), section.pid());
            }
        }
        return pids;
    }

    private List<Listener> findListeners() {
        List<Listener> listeners = new ArrayList<>();
        if (!loaded.isFaulty("cluster")) {
            addListeners(listeners, "cluster", loaded.values("cluster").texts("listen_multiaddress"));
        }
        for (ActiveSection section : active.values()) {
            if (loaded.isFaulty(section.label()) || features().lacks(section.label())) {
                continue;
            }
            for (String key : listenerProperties(section.label())) {
                if (section.properties().get(key) instanceof String[] addresses) {
                    addListeners(listeners, section.label(), List.of(addresses));
                }
            }
        }
        return listeners;
    }

    private List<String> listenerProperties(String label) {
        Section section = loaded.schema().find(label).orElse(null);
        if (section == null) {
            return LISTENING;
        }
        List<String> properties = new ArrayList<>();
        for (SettingKey key : section.keys()) {
            if (key.listener()) {
                properties.add(key.property());
            }
        }
        return properties;
    }

    private static void addListeners(List<Listener> listeners, String label, List<String> addresses) {
        boolean isHost = label.equals("cluster") || label.equals("ipfs_connector.embedded");
        for (String text : addresses) {
            Multiaddr address = Multiaddr.parse(text);
            if (isHost && !ListenAddresses.isBound(address)) {
                continue;
            }
            if (address.has("tcp") || address.has("unix")) {
                listeners.add(new Listener(label, address));
            }
        }
    }

    /** Whether OpenID Connect or an initial token makes the APIs require authentication. */
    public boolean configuresAuthenticator() {
        ActiveSection users = active.get(Schema.pid("access", "users"));
        return active.containsKey(Schema.pid("access", "oidc"))
                || (users != null
                        && !users.secrets().getOrDefault("initial_token", "").isEmpty());
    }
}
