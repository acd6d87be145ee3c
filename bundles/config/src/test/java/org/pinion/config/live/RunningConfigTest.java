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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.pinion.config.FakeFramework;
import org.pinion.config.PeerDir;
import org.pinion.config.PeerFiles;
import org.pinion.config.check.UnauthenticatedListeners;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SchemaBuilder;
import org.pinion.config.schema.SchemaSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.ConsensusSettings;

class RunningConfigTest {
    private static final String TAGS = "org.pinion.informer.tags";
    private static final String REST = "org.pinion.api.restapi";
    private static final String GATEWAY = "org.pinion.api.gateway";
    private static final String STATELESS = "org.pinion.pintracker.stateless";
    private static final String MAP = "org.pinion.pintracker.map";

    @TempDir
    Path dir;

    private final FakeFramework framework = new FakeFramework();
    private final List<ClusterConfig> offered = new ArrayList<>();
    private final Set<String> installed = new TreeSet<>(Set.of(
            STATELESS,
            MAP,
            "org.pinion.monitor.pubsubmon",
            "org.pinion.monitor.other",
            "org.pinion.allocator.mine",
            GATEWAY,
            "org.pinion.informer.numpin"));
    /** Why APIs cannot listen, by name. */
    private final Map<String, String> listenerFailures = new HashMap<>();

    private final List<String> order = new ArrayList<>();
    private PeerSecrets secrets;
    private String failure = "";
    private boolean delivered = true;
    /** Sections whose components throw when they are changed. */
    private final Set<String> refusing = new TreeSet<>();

    private RunningConfig start(PeerDir peer) throws Exception {
        return start(peer, Map.of(), DaemonFlags.NONE);
    }

    private RunningConfig start(PeerDir peer, Map<String, String> environment, DaemonFlags flags) throws Exception {
        LoadedConfig loaded = LoadedConfig.of(peer.path(), environment);
        ConfigLog events = new ConfigLog();
        secrets = new PeerSecrets(loaded.identity(), new ClusterSecrets("", "", ""));
        ConfigRevision first = ConfigRevision.first(loaded, flags);
        assertThat(first.faults()).isEmpty();
        SectionPublisher publisher = new SectionPublisher(framework.admin(), secrets, events, pid -> {});
        RunningConfig running = new RunningConfig(
                first, flags, new RunningConfig.Targets(publisher, offered::add, new FakeComponents()), events);
        running.start();
        framework
                .context()
                .registerService(
                        SynchronousConfigurationListener.class,
                        new ConfigAdminListener(running, publisher, events),
                        null);
        framework.changes().clear();
        return running;
    }

    /** Components that come and go at once, unless they are to fail. */
    private final class FakeComponents implements ComponentWatch {
        @Override
        public List<String> pids() {
            return List.copyOf(installed);
        }

        @Override
        public Lease awaitActive(ActiveSection section, Duration limit) {
            if (!failure.isEmpty()) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, failure);
            }
            order.add("+" + section.label());
            return () -> order.add("held");
        }

        @Override
        public boolean awaitStopped(ActiveSection section, Duration limit) {
            order.add("-" + section.label());
            return true;
        }

        @Override
        public Reactions record(List<ActiveSection> sections) {
            return new Reactions() {
                @Override
                public boolean awaitDelivery(Duration limit) {
                    return delivered;
                }

                @Override
                public List<String> refusals() {
                    return sections.stream()
                            .map(ActiveSection::label)
                            .filter(refusing::contains)
                            .map(label -> label + " refused the change")
                            .toList();
                }

                @Override
                public Optional<String> listenerFailure(String api, Duration limit) {
                    return Optional.ofNullable(listenerFailures.get(api));
                }

                @Override
                public void close() {}
            };
        }
    }

    private String file() throws Exception {
        return Files.readString(dir.resolve("service.json"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3", "gateway", "pinsvcapi"})
    void aSectionThatWasAddedAndSavedHasNoUnsavedChanges(String api) throws Exception {
        String label = "api." + api;
        installed.add("org.pinion." + label);
        PeerDir peer = PeerDir.fresh(dir).set("api/" + api, "null");
        RunningConfig running = start(peer);
        String json = "{\"http_listen_multiaddress\":\"/ip4/127.0.0.1/tcp/0\"}";
        running.set(label, json);
        running.save(label, json);
        running.set(label + ".cors_max_age", "null");
        running.save(label + ".cors_max_age", "null");
        assertThat(running.reload()).isEmpty();

        peer.set("api/" + api + "/idle_timeout", "\"77s\"");
        assertThat(running.reload()).singleElement().asString().contains("idle_timeout", "1m17s");
    }

    private PeerDir asTheReferenceWritesIt() {
        return PeerDir.fresh(dir).set("maintenance", "null").set("cluster/disable_repinning", "true");
    }

    private boolean isRepairOff() {
        return offered.get(offered.size() - 1).settings().disableRepinning();
    }

    @Test
    void repairIsOnInTheReferencesFileAlsoAfterARepairSettingIsSaved() throws Exception {
        RunningConfig running = start(asTheReferenceWritesIt());
        assertThat(isRepairOff()).isFalse();
        assertThat(file()).contains("\"disable_repinning\": true");

        running.setAndSave("maintenance.repair.max_moves", "5");
        running.reset();

        assertThat(isRepairOff()).isFalse();
    }

    @Test
    void repairStaysOffOnceThatIsSaved() throws Exception {
        RunningConfig running = start(asTheReferenceWritesIt());

        running.setAndSave("cluster.disable_repinning", "true");

        assertThat(running.reload()).isEmpty();
        running.reset();
        assertThat(isRepairOff()).isTrue();
    }

    @Test
    void repairCanBeSwitchedOffInANewFileAndByAVariable() throws Exception {
        start(PeerDir.fresh(dir).set("cluster/disable_repinning", "true"));
        assertThat(isRepairOff()).isTrue();

        start(
                new PeerDir(dir).set("maintenance", "null"),
                Map.of("CLUSTER_DISABLEREPINNING", "true"),
                DaemonFlags.NONE);
        assertThat(isRepairOff()).isTrue();
    }

    private Object property(String pid, String key) {
        return framework.configurations().get(pid).get(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway", "ipfsproxy", "kuborpc", "pinsvcapi", "restapi"})
    void anApiIsTheSameWhetherItIsSetLiveOrReadFromTheFile(String api) throws Exception {
        String pid = "org.pinion.api." + api;
        installed.add(pid);
        RunningConfig running = start(PeerDir.fresh(dir).set("api", "{}"));
        running.set("api." + api + ".idle_timeout", "77s");
        Map<String, Object> live = shown(pid);
        running.save();
        start(new PeerDir(dir));
        assertThat(shown(pid)).isEqualTo(live).containsEntry("idle.timeout", "1m17s");
    }

    private Map<String, Object> shown(String pid) {
        Map<String, Object> all = new TreeMap<>();
        framework
                .configurations()
                .get(pid)
                .forEach((key, value) -> all.put(key, value instanceof Object[] array ? List.of(array) : value));
        return all;
    }

    @Test
    void rotatedSecretsAreStoredWithoutOtherUnsavedChangesAndSurviveAReload() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        running.set("informer.tags.metric_ttl", "77s");
        ServiceFileSecrets store = new ServiceFileSecrets(running, secrets);
        ClusterSecrets rotated =
                new ClusterSecrets("ab".repeat(32), "", store.read().current());

        store.write(rotated);

        assertThat(file()).contains(rotated.current(), "previous_secret").doesNotContain("next_secret", "77s");
        assertThat(secrets.otherClusterSecrets()).hasSize(1);
        assertThat(running.reload()).containsExactly("informer.tags.metric_ttl: unsaved change kept");
        assertThatThrownBy(() -> store.write(new ClusterSecrets(rotated.current(), "not hex", "")))
                .hasMessageContaining("next_secret");
        assertThat(store.read()).isEqualTo(rotated);
        assertThat(running.show("cluster")).doesNotContain(rotated.current(), rotated.previous());
    }

    @Test
    void aSecretFromAVariableIsRotatedInThePeersFolderUntilTheVariableChanges() throws Exception {
        Map<String, String> deployed =
                Map.of("CLUSTER_SECRET", "11".repeat(32), "CLUSTER_PREVIOUSSECRET", "00".repeat(32));
        RunningConfig running = start(PeerDir.fresh(dir), deployed, DaemonFlags.NONE);
        ServiceFileSecrets store = new ServiceFileSecrets(running, secrets);
        ClusterSecrets rotated = new ClusterSecrets("22".repeat(32), "", "");
        Path kept = dir.resolve("pinion/cluster-secret.json");
        String before = file();

        assertThat(store.obstacle()).isEmpty();
        store.write(new ClusterSecrets(rotated.current(), "", "11".repeat(32)));
        store.write(rotated);

        assertThat(running.reload()).isEmpty();
        assertThat(store.read()).isEqualTo(rotated);
        assertThat(file()).isEqualTo(before);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
                .isEqualTo("rw-------");
        assertThat(secretsAtStart(deployed)).isEqualTo(rotated);
        assertThat(secretsAtStart(Map.of("CLUSTER_SECRET", "11".repeat(32), "CLUSTER_NEXTSECRET", "33".repeat(32))))
                .isEqualTo(new ClusterSecrets(rotated.current(), "33".repeat(32), ""));

        assertThat(secretsAtStart(Map.of("CLUSTER_SECRET", "44".repeat(32))))
                .isEqualTo(new ClusterSecrets("44".repeat(32), "", ""));
        assertThat(kept).doesNotExist();
    }

    @Test
    void aDamagedRotatedSecretIsAFaultAndARemovalErasesIt() throws Exception {
        Map<String, String> deployed = Map.of("CLUSTER_SECRET", "11".repeat(32));
        RunningConfig running = start(PeerDir.fresh(dir), deployed, DaemonFlags.NONE);
        new ServiceFileSecrets(running, secrets).write(new ClusterSecrets("22".repeat(32), "", ""));
        Path kept = dir.resolve("pinion/cluster-secret.json");
        Files.writeString(kept, "{}");

        assertThat(LoadedConfig.of(dir, deployed).faults())
                .singleElement()
                .asString()
                .contains("cluster-secret.json");

        new FolderErasure(running).erase();
        assertThat(kept).doesNotExist();
    }

    private ClusterSecrets secretsAtStart(Map<String, String> environment) throws Exception {
        LoadedConfig loaded = LoadedConfig.of(dir, environment);
        loaded.rotatedSecrets().deleteIfSuperseded();
        return ServiceFileSecrets.of(loaded);
    }

    @Test
    void aKeyIsSetAtOnceAndTheFileStaysUntilItIsSaved() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        String before = file();

        assertThat(running.set("informer.tags.metric_ttl", "1m"))
                .isEqualTo("informer.tags.metric_ttl: \"30s\" -> \"1m0s\", applied at once");
        assertThat(property(TAGS, "metric.ttl")).isEqualTo("1m0s");
        assertThat(framework.changes()).containsExactly(TAGS);
        assertThat(file()).isEqualTo(before);

        assertThat(running.save()).isEqualTo(dir.resolve("service.json"));
        assertThat(file()).isEqualTo(before.replaceFirst("(\"tags\": \\{\\s*\"metric_ttl\": )\"30s\"", "$1\"1m\""));
        assertThat(Files.readString(dir.resolve("service.json.old.0"))).isEqualTo(before);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("service.json"))))
                .isEqualTo("rw-------");
        assertThat(running.reload()).isEmpty();
    }

    @Test
    void everyKindOfValueIsTakenAsJsonOrAsTyped() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        running.set("informer.tags.tags", "{\"group\":\"x\",\"zone\":\"1\"}");
        running.set("pin_tracker.stateless.concurrent_pins", "33");
        running.set("allocator.balanced.allocate_by", "tag:zone,freespace");
        running.set("api.restapi.cors_allowed_origins", "[\"https://a.example\"]");
        running.set("api.restapi.cors_allow_credentials", "false");
        running.set("cluster.peername", "alice");
        running.set("cluster.connection_manager.high_water", "500");

        assertThat(property(TAGS, "tags")).isEqualTo("{\"group\":\"x\",\"zone\":\"1\"}");
        assertThat(property(STATELESS, "concurrent.pins")).isEqualTo(33L);
        assertThat((String[]) property("org.pinion.allocator.balanced", "allocate.by"))
                .containsExactly("tag:zone", "freespace");
        assertThat((String[]) property(REST, "cors.allowed.origins")).containsExactly("https://a.example");
        assertThat(property(REST, "cors.allow.credentials")).isEqualTo(false);
        ClusterSettings last = offered.get(offered.size() - 1).settings();
        assertThat(last.peername()).isEqualTo("alice");
        assertThat(last.connections().high()).isEqualTo(500);
        running.set("pin_tracker.stateless.concurrent_pins", "null");
        assertThat(property(STATELESS, "concurrent.pins")).isEqualTo(10L);
    }

    @Test
    void keysThatHaveToAgreeAreSetTogether() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        assertThat(running.set("cluster", "{\"replication_factor_min\":2,\"replication_factor_max\":3}"))
                .isEqualTo("cluster.replication_factor_min: -1 -> 2, applied at once;"
                        + " cluster.replication_factor_max: -1 -> 3, applied at once");
        running.set("cluster.connection_manager", "{\"high_water\":50,\"low_water\":20}");
        ClusterSettings last = offered.get(offered.size() - 1).settings();
        assertThat(List.of(last.replicationMin(), last.replicationMax())).containsExactly(2, 3);
        assertThat(last.connections().low()).isEqualTo(20);
        assertThatThrownBy(() -> running.set("cluster.connection_manager", "5"))
                .hasMessageContaining("holds several keys");
        assertThatThrownBy(() -> running.set("cluster", "{\"colour\":1}")).hasMessageContaining("no key colour");
    }

    @Test
    void aWrongValueIsRefusedWithFileKeyValueAndRange() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        assertThatThrownBy(() -> running.set("informer.tags.metric_ttl", "0s"))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining(dir + "/service.json: informer.tags.metric_ttl = \"0s\": must be more than 0s");
        assertThatThrownBy(() -> running.set("consensus.crdt.repair_interval", "soon"))
                .hasMessageContaining("consensus.crdt.repair_interval = soon: must be a duration");
        assertThatThrownBy(() -> running.set("pin_tracker.stateless.concurrent_pins", "many"))
                .hasMessageContaining("concurrent_pins = many: must be a whole number");
        assertThatThrownBy(() -> running.set("cluster.connection_manager.low_water", "500"))
                .hasMessageContaining("low_water = 500: must be at most high_water = 400");
        assertThatThrownBy(() -> running.set("informer.tagz.metric_ttl", "5s"))
                .hasMessageContaining("no section informer.tagz");
        assertThatThrownBy(() -> running.set("informer.tags.ttl", "5s"))
                .hasMessageContaining("no key ttl in informer.tags; there are [metric_ttl, tags]");
        assertThatThrownBy(() -> running.set("api.restapi.basic_auth_credentials", "s3cret"))
                .hasMessageContaining("(hidden)")
                .hasMessageNotContaining("s3cret");
        assertThat(framework.changes()).isEmpty();
        assertThat(running.reload()).isEmpty();
    }

    @Test
    void whatNeedsARestartIsKeptForTheFileAndNotGivenToComponents() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        assertThat(running.set("consensus.crdt.cluster_name", "other"))
                .contains("\"ipfs-cluster\" -> \"other\", needs a restart of the peer; cluster:config-save");
        assertThat(running.set("cluster.secret", "ab".repeat(32)))
                .startsWith("cluster.secret: changed, needs a restart of the peer")
                .doesNotContain("abab");
        assertThat(property("org.pinion.consensus.crdt", "cluster.name")).isEqualTo("ipfs-cluster");
        running.set("consensus.crdt.rebroadcast_interval", "5s");
        assertThat(property("org.pinion.consensus.crdt", "cluster.name")).isEqualTo("ipfs-cluster");
        running.save();
        assertThat(file()).contains("\"cluster_name\": \"other\"", "abab");
    }

    @Test
    void changedCredentialsReachTheirComponentAndStayHidden() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        assertThat(property(REST, SectionPublisher.SECRETS)).isNull();

        assertThat(running.set("api.restapi.basic_auth_credentials", "{\"u\":\"c0ffee\"}"))
                .isEqualTo("api.restapi.basic_auth_credentials: changed, applied at once");
        assertThat(secrets.value(REST, "basic_auth_credentials")).contains("{\"u\":\"c0ffee\"}");
        assertThat(property(REST, SectionPublisher.SECRETS)).isEqualTo(1L);
        running.set("api.restapi.basic_auth_credentials", "{\"u\":\"tea\"}");
        assertThat(property(REST, SectionPublisher.SECRETS)).isEqualTo(2L);
        assertThat(framework.configurations().toString()).doesNotContain("tea", "c0ffee");
        assertThat(running.show("api.restapi"))
                .contains("\"basic_auth_credentials\": \"***\"")
                .doesNotContain("tea");
    }

    @Test
    void reloadAppliesWhatDiffersAndSaysSo() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        peer.set("informer/tags/tags", "{\"group\":\"new\"}")
                .set("cluster/peername", "\"bob\"")
                .set("cluster/secret", "\"" + "cd".repeat(32) + "\"")
                .set("api/pinsvcapi", "")
                .set("informer/numpin", "{}")
                .set("datastore", "{\"rocksdb\":{}}");

        assertThat(running.reload())
                .anyMatch(line -> line.startsWith("cluster.peername: ") && line.endsWith("\"bob\", applied at once"))
                .contains(
                        "cluster.secret: changed, needs a restart of the peer",
                        "api.pinsvcapi: removed, applied at once",
                        "informer.numpin: added, applied at once",
                        "datastore: [pebble] -> [rocksdb], needs a restart of the peer",
                        "informer.tags.tags: {\"group\":\"default\"} -> {\"group\":\"new\"}, applied at once")
                .hasSize(6);
        assertThat(property("org.pinion.datastore.rocksdb", "pinion.section")).isEqualTo("datastore.pebble");
        assertThat(framework.configurations())
                .containsKey("org.pinion.informer.numpin")
                .doesNotContainKey("org.pinion.api.pinsvcapi");
        assertThat(running.reload()).isEmpty();
    }

    @Test
    void aReloadKeepsUnsavedChangesAndASaveThenWritesBoth() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        running.set("api.restapi.basic_auth_credentials", "{\"u\":\"c0ffee\"}");
        running.swap("pintracker", "map");
        peer.set("api/restapi/cors_max_age", "\"1m\"");

        assertThat(running.reload())
                .containsExactlyInAnyOrder(
                        "api.restapi.cors_max_age: \"0s\" -> \"1m0s\", applied at once",
                        "api.restapi.basic_auth_credentials: unsaved change kept",
                        "pin_tracker.stateless: unsaved change kept",
                        "pin_tracker.maptracker: unsaved change kept");
        assertThat(secrets.value(REST, "basic_auth_credentials")).isPresent();
        assertThat(framework.configurations()).containsKey(MAP).doesNotContainKey(STATELESS);

        running.save();
        assertThat(file()).contains("c0ffee", "\"cors_max_age\": \"1m\"", "maptracker");
        assertThat(running.reload()).isEmpty();
    }

    @Test
    void aReloadIsRefusedWhileTheFileContradictsAnUnsavedChange() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        running.set("api.restapi.basic_auth_credentials", "{\"u\":\"c0ffee\"}");
        running.set("pin_tracker.stateless.concurrent_pins", "33");
        framework.changes().clear();
        peer.set("api/restapi/basic_auth_credentials", "{\"other\":\"tea\"}")
                .set("pin_tracker/stateless/concurrent_pins", "33");

        assertThatThrownBy(running::reload)
                .hasMessageContaining("api.restapi.basic_auth_credentials was edited")
                .hasMessageNotContainingAny("c0ffee", "tea", "concurrent_pins");
        running.reloadBySignal();
        assertThat(framework.changes()).isEmpty();

        peer.set("api/restapi/basic_auth_credentials", "null")
                .set("api/restapi/http_listen_multiaddress", "\"/ip4/0.0.0.0/tcp/9094\"");
        assertThat(running.reset()).contains("api.restapi.basic_auth_credentials: removed, applied at once");
        assertThat(running.unauthenticated())
                .extracting(UnauthenticatedListeners.Finding::place)
                .containsExactly("api.restapi at /ip4/0.0.0.0/tcp/9094");
        assertThat(secrets.value(REST, "basic_auth_credentials")).isEmpty();
    }

    @Test
    void anAddressThatCannotBeOpenedIsRefusedAndTheOldOneStays() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (String address : List.of(
                    "/ip4/127.0.0.1/tcp/" + other.getLocalPort(),
                    "/unix" + dir + "/" + "x".repeat(110),
                    "/ip4/0.0.0.0/tcp/9097")) {
                assertThatThrownBy(() -> running.set("api.restapi.http_listen_multiaddress", address))
                        .isInstanceOf(ClusterException.class)
                        .hasMessageStartingWith("creating REST API component: listen ");
                peer.set("api/restapi/http_listen_multiaddress", "\"" + address + "\"");
                assertThatThrownBy(running::reload).isInstanceOf(ClusterException.class);
            }
        }
        assertThat(framework.changes()).isEmpty();
        assertThat(running.show("api.restapi")).contains("/ip4/127.0.0.1/tcp/9094");

        peer.set("api/restapi/http_listen_multiaddress", "\"/ip4/0.0.0.0/tcp/9094\"");
        assertThat(running.reload()).hasSize(1);
    }

    @Test
    void aReloadWithFaultsNamesAllOfThemAndChangesNothing() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        peer.set("informer/tags/metric_ttl", "\"0s\"")
                .set("cluster/dial_peer_timeout", "\"-1s\"")
                .set("cluster/peername", "\"bob\"");

        assertThatThrownBy(running::reload)
                .hasMessageContaining("informer.tags.metric_ttl = \"0s\": must be more than 0s")
                .hasMessageContaining("cluster.dial_peer_timeout = \"-1s\"");
        assertThat(framework.changes()).isEmpty();
        assertThat(running.show("cluster")).doesNotContain("bob");
    }

    @Test
    void changesByTheShellArePartOfWhatIsShownAndSaved() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        framework.update(STATELESS, "concurrent.pins", "20");
        framework.update("org.pinion.config.cluster", "replication.factor.max", "3");
        framework.update("org.pinion.consensus.crdt", "cluster.name", "other");
        framework.update("org.pinion.config.cluster", "peername", "carol");

        assertThat(property(STATELESS, "concurrent.pins")).isEqualTo(20L);
        assertThat(property("org.pinion.config.cluster", "replication.factor.max"))
                .as("min is still -1")
                .isEqualTo(-1L);
        assertThat(property("org.pinion.consensus.crdt", "cluster.name")).isEqualTo("ipfs-cluster");
        assertThat(offered.get(offered.size() - 1).settings().peername()).isEqualTo("carol");
        running.save();
        assertThat(file()).contains("\"concurrent_pins\": 20", "\"peername\": \"carol\"", "\"ipfs-cluster\"");
    }

    @Test
    void theFileThatTheShellWritesBesideAChangeIsForgotten() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        Path written = Files.writeString(dir.resolve(TAGS + ".cfg"), "metric.ttl = 8s");

        framework
                .configurations()
                .get(TAGS)
                .put("felix.fileinstall.filename", written.toUri().toString());
        framework.update(TAGS, "metric.ttl", "8s");

        assertThat(written).doesNotExist();
        assertThat(framework.configurations().get(TAGS))
                .containsEntry("metric.ttl", "8s")
                .doesNotContainKey("felix.fileinstall.filename");
        assertThat(running.show("informer.tags")).contains("8s");
    }

    @Test
    void aDeletedConfigurationGoesWhereManyAreWantedAndComesBackWhereOneIs() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        framework.delete("org.pinion.api.pinsvcapi");
        framework.delete(STATELESS);

        assertThat(running.show("")).doesNotContain("pinsvcapi");
        assertThat(property(STATELESS, "concurrent.pins")).isEqualTo(10L);
    }

    @Test
    void whatTheEnvironmentDecidesIsNotChangedBehindItsBack() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir), Map.of("CLUSTER_TAGS_METRICTTL", "9s"), DaemonFlags.NONE);

        assertThatThrownBy(() -> running.set("informer.tags.metric_ttl", "5s"))
                .hasMessageContaining("CLUSTER_TAGS_METRICTTL overrides this key");
        framework.update(TAGS, "metric.ttl", "5s");
        assertThat(property(TAGS, "metric.ttl")).isEqualTo("9s");
        assertThat(running.show("informer.tags")).contains("\"metric_ttl\": \"9s\"");
    }

    @Test
    void unknownKeysAndOrderSurviveASave() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        peer.set("note", "\"mine\"")
                .set("informer/tags/colour", "\"red\"")
                .set("informer/weather", "{\"station\":{\"id\":7},\"metric_ttl\":\"3s\"}");
        RunningConfig running = start(peer);
        String before = file();

        running.set("cluster.peername", "alice");
        running.save();

        assertThat(file())
                .isEqualTo(before.replaceFirst("\"peername\": \"[^\"]*\"", "\"peername\": \"alice\""))
                .contains("\"note\": \"mine\"", "\"colour\": \"red\"");
    }

    @Test
    void somebodyElsesSectionIsConfiguredLikeOurs() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        peer.set(
                "informer/weather",
                "{\"station\":{\"id\":7,\"on\":true},\"metric_ttl\":\"3s\",\"places\":[\"a\",\"b\"]}");
        RunningConfig running = start(peer);
        String pid = "org.pinion.informer.weather";

        assertThat(property(pid, "station.id")).isEqualTo(7L);
        assertThat(property(pid, "station.on")).isEqualTo(true);
        assertThat((String[]) property(pid, "places")).containsExactly("a", "b");
        running.set("informer.weather.station.id", "8");
        assertThat(property(pid, "station.id")).isEqualTo(8L);
        framework.update(pid, "station.id", "9");
        assertThat(property(pid, "station.id")).isEqualTo(9L);
        framework.update(pid, "station.on", "false");
        assertThat(property(pid, "station.on")).isEqualTo(false);
        assertThat(running.keys()).contains("informer.weather.station.id", "informer.disk.metric_ttl");
        assertThat(running.show("informer.weather")).contains("\"id\": 9", "\"on\": false");
    }

    @Test
    void aSectionOfAManyComesWithItsFirstKey() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        assertThat(running.set("informer.numpin.metric_ttl", "5s"))
                .isEqualTo("informer.numpin: added, applied at once");
        assertThat(property("org.pinion.informer.numpin", "metric.ttl")).isEqualTo("5s");
    }

    @Test
    void anEmptyObjectAddsASectionNullRemovesItAndASaveKeepsEither() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        String address = "{\"http_listen_multiaddress\":\"/ip4/127.0.0.1/tcp/0\"}";

        assertThat(running.set("informer.numpin", "{}")).isEqualTo("informer.numpin: added, applied at once");
        assertThat(running.set("informer.numpin", "{}")).isEqualTo("informer.numpin: unchanged");
        assertThat(running.set("api.gateway", address)).isEqualTo("api.gateway: added, applied at once");
        assertThat(property("org.pinion.informer.numpin", "metric.ttl")).isEqualTo("10s");
        assertThat(property(GATEWAY, "read.header.timeout")).isEqualTo("5s");
        running.save();
        assertThat(file()).contains("\"gateway\"", "\"numpin\"");

        assertThat(running.set("api.gateway", "null")).isEqualTo("api.gateway: removed, applied at once");
        assertThat(running.set("api.gateway", "null")).isEqualTo("api.gateway: unchanged");
        assertThat(framework.configurations()).doesNotContainKey(GATEWAY);
        assertThat(running.reload()).containsExactly("api.gateway: unsaved change kept");
        running.save();
        assertThat(file()).doesNotContain("\"gateway\"");
    }

    @Test
    void aSectionWithoutAnInstalledBundleIsNotAdded() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        installed.remove(GATEWAY);

        assertThatThrownBy(() -> running.set("api.gateway", "{}"))
                .hasMessageEndingWith("no section api.gateway, and no installed bundle provides it");
        assertThatThrownBy(() -> running.set("api.gatway", "null")).hasMessageContaining("no section api.gatway");
    }

    @Test
    void sectionsThatThePeerNeedsAreNotRemoved() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir).set("informer", "{\"tags\":{}}"));

        assertThatThrownBy(() -> running.set("pin_tracker.stateless", "null"))
                .hasMessageContaining("cannot run without a section of type pin_tracker; cluster:swap");
        for (String section : List.of("cluster", "consensus.crdt", "datastore.pebble", "ipfs_connector.ipfshttp")) {
            assertThatThrownBy(() -> running.set(section, "null")).hasMessageContaining(section + " cannot be removed");
        }
        assertThatThrownBy(() -> running.set("informer.tags", "null")).hasMessageContaining("at least one");
        assertThat(framework.changes()).isEmpty();
    }

    @Test
    void nullResetsKeysThatAFileMustNotOmit() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        running.set("informer.disk.metric_ttl", "1m");
        running.set("cluster.connection_manager", "{\"high_water\":50,\"low_water\":20}");

        assertThat(running.set("informer.disk.metric_ttl", "null")).contains("\"1m0s\" -> \"30s\"");
        assertThat(running.set("cluster.connection_manager", "null")).contains("50 -> 400", "20 -> 100");
        running.save();
        assertThat(new PeerFiles().read(dir, Map.of(), Map.of()).faults()).isEmpty();
    }

    @Test
    void aChangeThatOneComponentRefusesIsRolledBackForAll() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        String before = running.show("");
        refusing.addAll(List.of("informer.tags", "informer.numpin"));

        assertThatThrownBy(() -> running.set("informer.numpin", "{}")).hasMessageContaining("numpin refused");
        framework.update(TAGS, "metric.ttl", "8s");
        peer.set("informer/tags/metric_ttl", "\"7s\"")
                .set("api/restapi/basic_auth_credentials", "{\"u\":\"tea\"}")
                .set("api/pinsvcapi", "");
        assertThatThrownBy(running::reload)
                .hasMessage("informer.tags refused the change; the previous configuration stays in force");

        assertThat(running.show("")).isEqualTo(before);
        assertThat(property(TAGS, "metric.ttl")).isEqualTo("30s");
        assertThat(secrets.value(REST, "basic_auth_credentials")).isEmpty();
        assertThat(framework.configurations())
                .containsKey("org.pinion.api.pinsvcapi")
                .doesNotContainKey("org.pinion.informer.numpin");
    }

    @Test
    void aChangeThatConfigAdminRejectsIsRolledBack() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        String before = running.show("");
        peer.set("informer/tags/metric_ttl", "\"7s\"").set("observations/mine", "{\"ttl\":1,\"TTL\":2}");

        assertThatThrownBy(running::reload).hasMessageContaining("case variants");

        assertThat(running.show("")).isEqualTo(before);
        assertThat(property(TAGS, "metric.ttl")).isEqualTo("30s");
        assertThat(running.set("informer.tags.metric_ttl", "1m")).endsWith("applied at once");
    }

    @Test
    void aKeyThatAnUpdatedBundleRequiresCanBeSet() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir).set("informer/cores", "{}"));
        String ttl = "'ttl': {'type': 'duration', 'description': 'TTL.'}";
        String url = "'url': {'type': 'string', 'not_empty': true, 'description': 'URL.'}";
        running.schemaChanged(withCores(ttl));
        running.schemaChanged(withCores(ttl + "," + url));
        assertThat(running.current().loaded().deferredFaults()).hasSize(1);

        refusing.add("informer.cores");
        assertThatThrownBy(() -> running.set("informer.cores.url", "wrong")).hasMessageContaining("cores refused");
        refusing.clear();

        assertThat(running.set("informer.cores.url", "right")).startsWith("informer.cores: changed");
        assertThat(property("org.pinion.informer.cores", "url")).isEqualTo("right");
        assertThat(running.current().loaded().deferredFaults()).isEmpty();
    }

    private static Schema withCores(String keys) {
        SchemaBuilder builder = new SchemaBuilder();
        JarSchemas.ofDistribution(builder::add);
        String text = "{'sections': {'informer.cores': {'keys': {" + keys + "}}}}";
        builder.add(new SchemaSource("org.example.cores", "cores.jar", text.replace('\'', '"')));
        return builder.build();
    }

    @Test
    void theRemovalOfAnInactiveSectionIsReported() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir).set("monitor/other", "{}"));

        assertThat(running.set("monitor.other", "null")).isEqualTo("monitor.other: removed; it was not active");
        assertThat(running.set("monitor.other", "null")).isEqualTo("monitor.other: unchanged");
    }

    @Test
    void aChangeThatComponentsHaveNotProcessedInTimeSaysSo() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        delivered = false;

        assertThat(running.set("informer.tags.metric_ttl", "1m")).contains("have not applied the change after 30 s");
    }

    @Test
    void anEditedFileIsNotOverwritten() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        running.set("cluster.peername", "alice");
        peer.set("informer/tags/metric_ttl", "\"7s\"");

        assertThatThrownBy(running::save).hasMessageContaining("was changed since it was read");
        assertThat(file()).contains("7s");
    }

    @Test
    void theNewTrackerIsThereBeforeTheOldOneGoes() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        running.set("pin_tracker.stateless.concurrent_pins", "12");

        assertThat(running.swap("pintracker", "map"))
                .startsWith("pin_tracker.maptracker replaced pin_tracker.stateless");
        assertThat(order).containsExactly("+pin_tracker.maptracker", "-pin_tracker.stateless", "held");
        assertThat(framework.configurations()).containsKey(MAP).doesNotContainKey(STATELESS);
        assertThat(running.show("pin_tracker")).contains("maptracker").doesNotContain("stateless");
        running.save();
        assertThat(new PeerFiles().read(dir, Map.of(), Map.of()).faults()).isEmpty();
        assertThat(ConfigRevision.first(LoadedConfig.of(dir, Map.of()), DaemonFlags.NONE)
                        .runs("pin_tracker.maptracker"))
                .isTrue();

        running.swap("pin_tracker", "stateless");
        assertThat(property(STATELESS, "concurrent.pins"))
                .as("its section was kept for the way back")
                .isEqualTo(12L);
    }

    @Test
    void aMonitorGoesBeforeItsSuccessorComes() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        running.swap("monitor", "other");

        assertThat(order).containsExactly("-monitor.pubsubmon", "+monitor.other", "held");
        running.swap("monitor", "pubsubmon");
        assertThat(property("org.pinion.monitor.pubsubmon", "check.interval")).isEqualTo("15s");
    }

    @Test
    void aComponentThatDoesNotStartLeavesTheOldOneInItsPlace() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        failure = "pin_tracker.maptracker does not start: it broke";

        assertThatThrownBy(() -> running.swap("pintracker", "map"))
                .hasMessage("pin_tracker.stateless stays active: " + failure);
        assertThat(framework.configurations()).containsKey(STATELESS).doesNotContainKey(MAP);
        assertThat(running.show("pin_tracker")).contains("stateless").doesNotContain("maptracker");
        assertThatThrownBy(() -> running.swap("monitor", "other")).hasMessageContaining("monitor.pubsubmon stays");
        assertThat(framework.configurations()).containsKey("org.pinion.monitor.pubsubmon");
    }

    private ConsensusSettings consensusOf(RunningConfig running, DaemonFlags flags) {
        installed.addAll(List.of("org.pinion.consensus.crdt", "org.pinion.consensus.raft"));
        return new RunningConsensus(running, flags, new FakeComponents(), pid -> {});
    }

    @Test
    void aSwappedConsensusKeepsTheTrustAndGetsItsOwnSettingsBack() throws Exception {
        PeerId listed = IdentityFile.generate().id();
        PeerId member = IdentityFile.generate().id();
        RunningConfig running = start(PeerDir.fresh(dir)
                .set(
                        "consensus",
                        "{\"crdt\":{\"trusted_peers\":[\"" + listed
                                + "\"],\"admit_by_secret\":true,\"rebroadcast_interval\":\"77s\"}}"));
        running.set("informer.tags.metric_ttl", "88s");
        ConsensusSettings consensus = consensusOf(running, DaemonFlags.NONE);
        assertThat(consensus.obstacle("raft")).isEmpty();

        consensus.activate("raft", List.of(member), "unused");
        consensus.activate("raft", List.of(member), "unused");
        consensus.save();

        assertThat(order).containsExactly("+consensus.raft", "-consensus.crdt", "held");
        assertThat(file()).doesNotContain("\"crdt\"", "88s");
        consensus = consensusOf(start(new PeerDir(dir)), DaemonFlags.NONE);
        assertThat(shown("org.pinion.consensus.raft"))
                .containsEntry("trusted.peers", List.of(listed.toString(), member.toString()))
                .containsEntry("admit.by.secret", true);

        consensus.activate("crdt", List.of(member), "pinion-2");
        assertThat(shown("org.pinion.consensus.crdt"))
                .containsEntry("cluster.name", "pinion-2")
                .containsEntry("rebroadcast.interval", "1m17s");
    }

    @Test
    void aPeerThatCouldNotKeepAnotherConsensusSaysWhy() throws Exception {
        PeerDir peer = PeerDir.fresh(dir).set("consensus", "{\"raft\":{}}");
        DaemonFlags flag = DaemonFlags.of(Map.of("pinion.consensus", "raft")::get);
        assertThat(consensusOf(start(peer, Map.of(), flag), flag).obstacle("crdt"))
                .get()
                .asString()
                .contains("without that flag");

        RunningConfig overridden = start(peer, Map.of("CLUSTER_CRDT_CLUSTERNAME", "old"), DaemonFlags.NONE);
        assertThat(consensusOf(overridden, DaemonFlags.NONE).obstacle("crdt"))
                .get()
                .asString()
                .contains("CLUSTER_CRDT_CLUSTERNAME");

        ConsensusSettings edited = consensusOf(start(peer), DaemonFlags.NONE);
        peer.set("cluster.peername", "\"edited\"");
        assertThat(edited.obstacle("crdt"))
                .get()
                .asString()
                .contains("cannot save its settings", "cluster:config-reload");
    }

    @Test
    void whatCannotBeSwappedSaysWhatToDo() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));

        assertThatThrownBy(() -> running.swap("consensus", "raft")).hasMessageContaining("peers swap consensus");
        assertThatThrownBy(() -> running.swap("datastore", "mvstore")).hasMessageContaining("restart the peer");
        assertThatThrownBy(() -> running.swap("informer", "disk"))
                .hasMessageContaining("several components of type informer");
        assertThatThrownBy(() -> running.swap("pintracker", "best"))
                .hasMessage("no bundle provides pintracker best; installed: map, stateless");
        assertThatThrownBy(() -> running.swap("pintracker", "stateless")).hasMessageContaining("is already active");
        assertThatThrownBy(() -> running.swap("engine", "x")).hasMessageContaining("no type engine");
    }

    @Test
    void theFlagThatChoseATrackerNoLongerCountsAfterASwap() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        peer.set("pin_tracker/maptracker", "{}");
        DaemonFlags flags = DaemonFlags.of(Map.of("pinion.pintracker", "map")::get);
        RunningConfig running = start(peer, Map.of(), flags);
        assertThat(framework.configurations()).containsKey(MAP);

        running.swap("pintracker", "stateless");
        running.set("cluster.peername", "x");
        assertThat(framework.configurations()).containsKey(STATELESS).doesNotContainKey(MAP);
    }

    @Test
    void theAnswerTellsWhenAnApiCannotListenAsItsSectionSaysNow() throws Exception {
        RunningConfig running = start(PeerDir.fresh(dir));
        assertThat(running.set("api.restapi.idle_timeout", "3m")).endsWith("component started again");
        listenerFailures.put("restapi", "listen /ip4/127.0.0.1/tcp/9094: count is there with another idle_timeout");
        assertThat(running.set("api.restapi.idle_timeout", "4m"))
                .endsWith("api.restapi cannot open its listeners and keeps retrying: listen /ip4/127.0.0.1/tcp/9094:"
                        + " count is there with another idle_timeout");
        assertThat(running.set("api.restapi.cors_allow_credentials", "false")).doesNotContain("listeners");
    }

    @Test
    void whatIsShownIsWholeAndHidesSecrets() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        peer.set("cluster/secret", "\"" + "ab".repeat(32) + "\"")
                .set("informer/weather", "{\"token\":\"t0p\"}")
                .set("api/restapi", "{}");
        RunningConfig running = start(peer);

        assertThat(running.show("")).contains("\"secret\": \"***\"").doesNotContain("abab", "t0p");
        assertThat(running.show("api.restapi")).contains("/ip4/127.0.0.1/tcp/9094");
        assertThatThrownBy(() -> running.show("informer.none")).hasMessageContaining("no section informer.none");
    }

    @Test
    void aChangeOfFeaturesIsSavedFirstAndLeavesOtherEditsWhereTheyAre() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningConfig running = start(peer);
        running.set("cluster.peername", "unsaved");
        peer.set("informer/disk/metric_ttl", "\"7s\"");

        new RunningFeatures(running)
                .change(
                        List.of("-self-healing"),
                        () -> assertThat(Files.readString(peer.service()))
                                .contains("-self-healing", "7s")
                                .doesNotContain("unsaved"));

        assertThat(running.current().runs("maintenance.trash")).isFalse();
        assertThatThrownBy(() -> running.set("maintenance.trash.retention", "1h"))
                .hasMessageContaining("feature:install pinion-maintenance-trash");
        assertThat(running.reload()).hasSize(2);
        assertThat(running.save()).content().contains("-self-healing", "7s", "unsaved");
    }

    @Test
    void aFailedDeploymentIsNotRecorded() throws Exception {
        PeerDir peer = PeerDir.fresh(dir);
        RunningFeatures features = new RunningFeatures(start(peer));

        assertThatThrownBy(() -> features.change(List.of("-console"), () -> {
                    throw new IllegalStateException("unresolved");
                }))
                .hasMessage("unresolved");

        assertThat(features.current().entries()).isEmpty();
        assertThat(peer.service()).content().doesNotContain("-console");
    }

    @Test
    void aChangeOfFeaturesThatCannotBeSavedSaysSo() throws Exception {
        RunningFeatures features =
                new RunningFeatures(start(PeerDir.fresh(dir), Map.of("CLUSTER_FEATURES", "-users"), DaemonFlags.NONE));

        assertThat(features.change(List.of("-console"), () -> ""))
                .singleElement()
                .asString()
                .contains("not saved", "CLUSTER_FEATURES overrides", "-users,-console");
        assertThat(features.current().features()).doesNotContain("pinion-api-webui");
    }

    @Test
    void aChangeOfTheDisksIsSavedAloneAndOnlyIfTheDatastoreTakesIt() throws Exception {
        // A Raft peer's file has no section for the datastore.
        PeerDir peer = PeerDir.fresh(dir, "raft");
        RunningConfig running = start(peer);
        ServiceFileDisks disks = new ServiceFileDisks(running);
        running.set("informer.tags.metric_ttl", "47s");

        disks.change(items -> List.of("/mnt/a=4TB"));
        assertThatThrownBy(() -> disks.change(items -> List.of("/mnt/b=much"))).hasMessageContaining("must be a size");
        refusing.add("datastore.rocksdb");
        assertThatThrownBy(() -> disks.change(items -> List.of("/mnt/b"))).hasMessageContaining("refused the change");

        assertThat(peer.service()).content().contains("/mnt/a=4TB").doesNotContain("47s", "/mnt/b");
        assertThat(running.reload()).containsExactly("informer.tags.metric_ttl: unsaved change kept");
    }
}
