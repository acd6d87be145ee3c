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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConsensusSettings;

/**
 * Replaces the consensus section of the running configuration. The section of an engine that was swapped out is kept as
 * {@code pinion/consensus-NAME.json}, so that swapping back restores its values. Any thread.
 */
public final class RunningConsensus implements ConsensusSettings {
    private static final String TYPE = "consensus";
    private static final String TRUSTED_PEERS = "trusted_peers";
    private static final String ADMIT_BY_SECRET = "admit_by_secret";
    private static final String CLUSTER_NAME = "cluster_name";

    private final RunningConfig config;
    private final DaemonFlags flags;
    private final ComponentWatch components;
    private final Consumer<String> startBundle;

    /** {@code startBundle} ends the standby of the bundle with a PID. */
    public RunningConsensus(
            RunningConfig config, DaemonFlags flags, ComponentWatch components, Consumer<String> startBundle) {
        this.config = config;
        this.flags = flags;
        this.components = components;
        this.startBundle = startBundle;
    }

    @Override
    public String engine() {
        return sectionOf(config.current()).label().substring(TYPE.length() + 1);
    }

    private static ActiveSection sectionOf(ConfigRevision revision) {
        return revision.selection().active().values().stream()
                .filter(section -> section.type().equals(TYPE))
                .findFirst()
                .orElseThrow(() -> new ClusterException(ErrorCode.UNAVAILABLE, "no consensus is configured"));
    }

    @Override
    public Optional<String> obstacle(String target) {
        if (!flags.consensus().isEmpty()) {
            return Optional.of("it was started with --consensus " + flags.consensus()
                    + ", which would keep it from starting again; restart it without that flag");
        }
        if (!components.pids().contains(Schema.pid(TYPE, target))) {
            return Optional.of(config.current()
                    .selection()
                    .features()
                    .advice(label(target))
                    .orElse("no bundle provides " + label(target) + "; install the feature pinion-consensus-"
                            + target));
        }
        try {
            ConfigRevision next = config.withConsensus(edit(target, List.of(), "pinion"));
            return next.faults().stream()
                    .findFirst()
                    .or(() -> overridden(next.loaded(), target))
                    .or(() -> changedByPolicy(next.loaded(), target))
                    .or(() -> config.saveObstacle().map(reason -> "it cannot save its settings: " + reason));
        } catch (ClusterException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** The cluster policy may still have a value from an earlier time under the target, which could open the admission again. */
    private Optional<String> changedByPolicy(LoadedConfig next, String target) {
        boolean admits = config.current().loaded().values(label(engine())).bool(ADMIT_BY_SECRET);
        String key = label(target) + "." + ADMIT_BY_SECRET;
        return next.values(label(target)).bool(ADMIT_BY_SECRET) == admits
                ? Optional.empty()
                : Optional.of("the cluster policy would change " + key + " to " + !admits + "; run \"config unset "
                        + key + "\"");
    }

    private static Optional<String> overridden(LoadedConfig loaded, String target) {
        return loaded.schema().find(label(target)).stream()
                .flatMap(section -> Stream.of(CLUSTER_NAME, TRUSTED_PEERS, ADMIT_BY_SECRET)
                        .flatMap(key -> section.key(key).stream())
                        .map(key -> loaded.variable(section, key)))
                .filter(variable -> !variable.isEmpty())
                .findFirst()
                .map(variable -> "the variable " + variable
                        + " would override what the swap writes to service.json; restart it without that variable");
    }

    @Override
    public Map<String, Object> load(String engine) {
        startBundle.accept(Schema.pid(TYPE, engine));
        return sectionOf(
                        engine.equals(engine())
                                ? config.current()
                                : config.withConsensus(edit(engine, List.of(), "pinion")))
                .properties();
    }

    @Override
    public void activate(String target, List<PeerId> members, String clusterName) {
        if (!engine().equals(target)) {
            config.replaceConsensus(
                    edit(target, members, clusterName), sectionOf(config.current()), Schema.pid(TYPE, target));
        }
    }

    /** Returns what makes a document name the target instead of the running engine. */
    private Consumer<ConfigDocument> edit(String target, List<PeerId> members, String clusterName) {
        ConfigRevision running = config.current();
        SettingValues old = running.loaded().values(label(engine()));
        Set<String> trusted = new LinkedHashSet<>(old.texts(TRUSTED_PEERS));
        if (!trusted.contains(SettingValues.ANY_PEER)) {
            members.forEach(member -> trusted.add(member.toString()));
        }
        Map<?, ?> kept = keptSection(target);
        return document -> {
            document.only(TYPE, target, kept);
            document.set(label(target), TRUSTED_PEERS, List.copyOf(trusted));
            document.set(label(target), ADMIT_BY_SECRET, old.bool(ADMIT_BY_SECRET));
            if (target.equals("crdt")) {
                document.set(label(target), CLUSTER_NAME, clusterName);
                // Raft also runs without a datastore section, or with several.
                running.selection().store().ifPresent(store -> {
                    Map<?, ?> section = document.section("datastore." + store.section());
                    document.only("datastore", store.section(), section == null ? Map.of() : section);
                });
            }
        };
    }

    private Map<?, ?> keptSection(String engine) {
        Map<?, ?> inFile = ConfigDocument.copyOf(config.file()).section(label(engine));
        if (inFile != null) {
            return inFile;
        }
        Path file = keptFile(engine);
        try {
            return Files.exists(file) ? JsonTree.parseObject(Files.readString(file)) : Map.of();
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    file + " cannot be read: " + LoadedConfig.text(e) + "; correct or delete it",
                    e);
        }
    }

    private Path keptFile(String engine) {
        return PeerPaths.own(config.current().loaded().folder()).resolve("consensus-" + engine + ".json");
    }

    @Override
    public void save() throws IOException {
        String engine = engine();
        Map<?, ?> saved = ConfigDocument.copyOf(config.file()).section(TYPE);
        for (Map.Entry<?, ?> old :
                Objects.<Map<?, ?>>requireNonNullElse(saved, Map.of()).entrySet()) {
            if (!engine.equals(old.getKey()) && List.of("crdt", "raft").contains(old.getKey())) {
                PrivateFiles.createFolder(
                        PeerPaths.own(config.current().loaded().folder()));
                PrivateFiles.writeAtomically(keptFile(old.getKey().toString()), JsonTree.pretty(old.getValue(), 2));
            }
        }
        config.saveTypes(List.of(TYPE, "datastore"));
    }

    private static String label(String engine) {
        return TYPE + "." + engine;
    }
}
