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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;

/** The real configuration layers of a simulated peer, over a service.json with the defaults and without Config Admin. */
public final class SimulatedConfig {
    private static final Schema SCHEMA = JarSchemas.of(Path.of("target"));
    private static final String IDENTITY = IdentityFile.generate().toFile();
    private static final String SERVICE = service();

    public final RunningConfig running;
    public final PolicySettings policy;
    public final LocalPrivacy privacy;

    /** Reads the peer's folder. {@code changed} is called after each change. */
    public SimulatedConfig(SimulatedPeer peer, Runnable changed) {
        create(peer.folder());
        Map<String, String> environment = new HashMap<>(peer.environment);
        if (peer.cluster.joining) {
            environment.putAll(Map.of("CLUSTER_RAFT_TRUSTEDPEERS", "", "CLUSTER_RAFT_ADMITBYSECRET", "true"));
        }
        LoadedConfig loaded = LoadedConfig.of(peer.folder(), environment, DaemonFlags.NONE, SCHEMA);
        ConfigRevision first = ConfigRevision.first(loaded, DaemonFlags.NONE);
        assertThat(first.faults()).isEmpty();
        Configuration discarding =
                stub(Configuration.class, Map.of("getProperties", none -> null, "update", properties -> null));
        ConfigurationAdmin admin = stub(
                ConfigurationAdmin.class,
                Map.of("listConfigurations", filter -> null, "getConfiguration", pid -> discarding));
        ConfigLog log = new ConfigLog();
        RunningConfig.Targets targets = new RunningConfig.Targets(
                new SectionPublisher(
                        admin, new PeerSecrets(loaded.identity(), new ClusterSecrets("", "", "")), log, pid -> {}),
                cluster -> changed.run(),
                components(peer));
        running = new RunningConfig(first, DaemonFlags.NONE, targets, log);
        policy = new RunningPolicy(running, targets);
        privacy = new RunningPrivacy(running);
    }

    private static String service() {
        Map<String, Object> json = new LinkedHashMap<>();
        for (String label : List.of("cluster", "consensus.raft", "informer.disk")) {
            Section section = SCHEMA.get(label);
            Section.put(json, label, section.toJson(section.defaults(), false));
        }
        Section.put(json, "cluster.peername", "simulated");
        return JsonTree.compact(json);
    }

    private static void create(Path folder) {
        try {
            if (Files.notExists(folder.resolve(ServiceFile.FILE))) {
                Files.createDirectories(folder);
                Files.writeString(folder.resolve(ServiceFile.FILE), SERVICE);
                Files.writeString(folder.resolve(IdentityFile.FILE), IDENTITY);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ComponentWatch components(SimulatedPeer peer) {
        return stub(
                ComponentWatch.class,
                Map.of(
                        "pids",
                        none -> SCHEMA.sections().stream().map(Section::pid).toList(),
                        "record",
                        sections -> reactions(peer, (List<?>) sections[0])));
    }

    private static ComponentWatch.Reactions reactions(SimulatedPeer peer, List<?> sections) {
        List<String> refusals = sections.stream()
                .map(section -> ((ActiveSection) section).label())
                .filter(peer.refusing::contains)
                .map(label -> label + " refused the change")
                .toList();
        return stub(
                ComponentWatch.Reactions.class,
                Map.of(
                        "awaitDelivery",
                        limit -> true,
                        "refusals",
                        none -> refusals,
                        "listenerFailure",
                        api -> Optional.empty(),
                        "close",
                        none -> null));
    }

    /** Who gets the peer's content, as its components are told. */
    public Privacy published() {
        LoadedConfig loaded = running.current().loaded();
        return new Privacy(
                loaded.values("cluster").bool("private"),
                loaded.marks().configured().swarm());
    }

    /** Writes the service.json of a peer with the embedded node, which it needs to be private. */
    public static void writeEmbedded(Path folder, boolean isPrivate, String swarmKey) throws IOException {
        create(folder);
        Map<String, Object> json = JsonTree.parseObject(SERVICE);
        Section.put(json, "cluster.secret", "ab".repeat(32));
        Section.put(json, "cluster.private", isPrivate);
        Section.put(json, "ipfs_connector.embedded", Map.of("routing", "none", "swarm_key", swarmKey));
        Files.writeString(folder.resolve(ServiceFile.FILE), JsonTree.compact(json));
    }

    /** The properties of a section that the policy sets. */
    public Map<String, Object> policyOf(String label) {
        LoadedConfig loaded = running.current().loaded();
        Section section = SCHEMA.get(label);
        Map<String, Object> properties =
                new HashMap<>(ActiveSection.of(section, loaded.values(label)).properties());
        properties
                .keySet()
                .retainAll(section.keys().stream()
                        .filter(key ->
                                loaded.policy().source(label + "." + key.path()).isPresent())
                        .map(SettingKey::property)
                        .toList());
        return properties;
    }
}
