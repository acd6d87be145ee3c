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
package org.pinion.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Constants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.Deployments;
import org.pinion.toolkit.internal.InformerMetrics;

/** Rollouts through failures, absences and removals. The records, jobs and pins are real, and the deploy folders simulated. */
@Tag("slow")
class PluginRolloutTest {
    private static final Caller ADMIN = Caller.user("ada", Role.ADMIN, "token ada");
    private static final Duration A_WHILE = Duration.ofSeconds(90);

    @AutoClose
    private SimulatedCluster cluster;

    private final Map<SimulatedPeer, SimulatedDeployments> folders = new HashMap<>();
    private final List<String> installations = new ArrayList<>();
    private final List<Instant> times = new ArrayList<>();
    private final Set<Integer> declining = new HashSet<>();

    private void start(SimulatedCluster.Mode mode) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.joining = mode == SimulatedCluster.Mode.CRDT;
        cluster.start(3).peers.forEach(this::startBundle);
        cluster.run(A_WHILE);
    }

    private void startBundle(SimulatedPeer peer) {
        TestServices services = peer.process().services;
        SimulatedDeployments folder = folders.computeIfAbsent(peer, any -> new SimulatedDeployments());
        folder.onDeploy = version -> {
            installations.add(peer.index + ":" + version);
            times.add(cluster.now());
        };
        services.put(Deployments.class, folder);
        services.put(Components.class, List::of);
        services.put(
                ServiceComponentRuntime.class,
                stub(ServiceComponentRuntime.class, Map.of("getComponentDescriptionDTOs", none -> List.of())));
        services.add(
                Health.class,
                () -> stub(Health.class, Map.of("isReady", none -> true)),
                Map.of(Constants.SERVICE_RANKING, 1));
        peer.override(ClusterConfig.class, "acceptsPlugins", none -> !declining.contains(peer.index));
        TargetedAdder real = peer.get(TargetedAdder.class);
        peer.override(TargetedAdder.class, "addingTo", target -> (Adder) (source, params, output) -> {
            byte[] data = source.next().content().readAllBytes();
            Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(data));
            cluster.content.blocks.put(cid, data);
            return real.addingTo((AddTarget) target[0])
                    .add(new SimulatedUpload(Pin.of(cid, params.pin()), false), params, output);
        });
        var unused = new PluginsComponent(
                services.context(),
                stub(Secrets.class, Map.of("peerId", none -> peer.id)),
                peer.get(PeerFolder.class),
                peer.process().executors());
    }

    private void restart(int index) {
        cluster.peer(index).start();
        startBundle(cluster.peer(index));
    }

    private static byte[] bundle(String version) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            JarEntry manifest = new JarEntry(JarFile.MANIFEST_NAME);
            manifest.setTime(0);
            jar.putNextEntry(manifest);
            jar.write(("Bundle-SymbolicName: greeter\nBundle-Version: " + version + "\n")
                    .getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private Cursor<?> begin(int peer, String version, String... options) {
        return (Cursor<?>) cluster.peer(peer)
                .as(ADMIN)
                .call(
                        "PluginAdd",
                        bundle(version),
                        Stream.concat(Stream.of("file=greeter-" + version + ".jar"), Stream.of(options))
                                .toArray(String[]::new));
    }

    private String add(int peer, String version, String... options) {
        return SimulatedCluster.drain(begin(peer, version, options)).toString();
    }

    private List<String> versions() {
        return cluster.peers.stream()
                .map(peer -> String.join(",", folders.get(peer).files.values()))
                .toList();
    }

    private List<String> states() {
        return cluster.peer(0).as(ADMIN).column("state", "PluginList");
    }

    private List<String> pinNames() {
        cluster.run(A_WHILE);
        return cluster.peer(0).operator().list().stream()
                .map(pin -> pin.options().name())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void theMembersInstallOneAtATimeAndAFailureTakesAllBack(SimulatedCluster.Mode mode) {
        start(mode);
        add(2, "1");
        folders.get(cluster.peer(1)).failingVersions.add("2");

        assertThatThrownBy(() -> add(2, "2"))
                .hasMessageContainingAll("rolled back", "on " + cluster.peer(1), "constructor threw");

        assertThat(installations).containsExactly("0:1", "1:1", "2:1", "0:2", "1:2", "1:1", "0:1");
        for (int i = 1; i < times.size(); i++) {
            assertThat(times.get(i)).isAfterOrEqualTo(times.get(i - 1).plusSeconds(3));
        }
        assertThat(states()).containsExactly("active", "active", "active");
        assertThat(pinNames()).containsExactly("plugin greeter 1");
        assertThat(cluster.peer(1).audited).extracting(AuditEntry::action).contains("PluginInstall", "PluginRevert");
    }

    @Test
    void aPluginOwnsItsLastTwoFilesUntilItIsRemoved() {
        start(SimulatedCluster.Mode.CRDT);
        List.of("1", "2", "3").forEach(version -> add(0, version));
        assertThat(pinNames()).containsExactlyInAnyOrder("plugin greeter 2", "plugin greeter 3");
        SimulatedClient operator = cluster.peer(1).operator();
        assertThatThrownBy(() -> operator.unpin(operator.list().get(0).cid()))
                .hasMessageContaining("plugins rm greeter");

        cluster.peer(1).as(ADMIN).lines("PluginRollback", "name=greeter");
        assertThat(versions()).containsOnly("2");
        cluster.peer(1).as(ADMIN).lines("PluginRemove", "name=greeter");

        assertThat(versions()).containsOnly("");
        assertThat(pinNames()).isEmpty();
        assertThat(states()).isEmpty();
    }

    @Test
    void repeatingAnAddChangesNothing() {
        start(SimulatedCluster.Mode.CRDT);
        List.of("1", "2").forEach(version -> add(0, version));
        installations.clear();

        assertThat(add(1, "2")).contains("nothing has changed");

        assertThat(installations).isEmpty();
        assertThat(cluster.peer(1)
                        .get(ClusterRecords.class)
                        .scan(PluginStore.TABLE_NAME, "")
                        .take(9))
                .hasSize(2);
        assertThat(pinNames()).containsExactlyInAnyOrder("plugin greeter 1", "plugin greeter 2");
        cluster.peer(1).as(ADMIN).lines("PluginRollback", "name=greeter");
        assertThat(versions()).containsOnly("1");
    }

    @Test
    void aRolloutThatBeginsAtTheEndOfALongPartitionWaitsToHearTheMembers() {
        start(SimulatedCluster.Mode.CRDT);
        cluster.partition(0);
        cluster.run(A_WHILE);
        cluster.partition();

        add(0, "1");
        cluster.run(A_WHILE);

        assertThat(versions()).containsOnly("1");
    }

    @Test
    void repeatingAnAddRetriesAMemberThatHasFailedAndKeepsThePreviousVersion() {
        start(SimulatedCluster.Mode.CRDT);
        add(0, "1");
        cluster.peer(2).kill();
        add(0, "2");
        folders.get(cluster.peer(2)).failingVersions.add("2");
        restart(2);
        cluster.run(A_WHILE.multipliedBy(2));
        folders.get(cluster.peer(2)).failingVersions.clear();

        add(0, "2");

        assertThat(versions()).containsOnly("2");
        assertThat(installations).containsOnlyOnce("0:2", "1:2");
        assertThat(pinNames()).containsExactlyInAnyOrder("plugin greeter 1", "plugin greeter 2");
        cluster.peer(1).as(ADMIN).lines("PluginRollback", "name=greeter");
        assertThat(versions()).containsOnly("1");
    }

    /** Version 1 of the plugin is the only source of a metric. */
    private void measureInVersionOne(String metric) {
        for (SimulatedPeer peer : cluster.peers) {
            InformerMetrics measured = bundles -> bundles.test(SimulatedDeployments.BUNDLE_ID)
                            && folders.get(peer).files.containsValue("1")
                    ? Set.of(metric)
                    : Set.of();
            peer.process().services.add(InformerMetrics.class, () -> measured, Map.of(Constants.SERVICE_RANKING, 1));
        }
    }

    private void remove() {
        cluster.peer(0).as(ADMIN).lines("PluginRemove", "name=greeter");
    }

    private void save(int peer, String json) throws IOException {
        Path root =
                Files.createDirectories(cluster.peer(peer).get(PeerFolder.class).root());
        Files.writeString(root.resolve("service.json"), json);
    }

    @Test
    void neitherARemovalNorAnUpdateTakesAwayAMetricThatTheAllocatorNeeds() {
        start(SimulatedCluster.Mode.CRDT);
        measureInVersionOne("freespace");
        add(0, "1");

        assertThatThrownBy(this::remove).hasMessageContainingAll("needs its metric freespace", "allocate_by");
        assertThatThrownBy(() -> add(0, "2")).hasMessageContainingAll("does not measure", "freespace");

        assertThat(versions()).containsOnly("1");
    }

    @Test
    void aPluginStaysWhileTheSavedSettingsOfOneMemberNeedIt() throws IOException {
        start(SimulatedCluster.Mode.CRDT);
        measureInVersionOne("cores");
        add(0, "1");
        Components.Row unused = new Components.Row(
                "pintracker", "greeter", "", SimulatedDeployments.BUNDLE_ID, Components.State.OFF, Instant.EPOCH, "");
        cluster.peer(1).override(Components.class, "list", none -> List.of(unused));

        save(1, "{\"allocator\": {\"balanced\": {\"allocate_by\": [\"cores\"]}}}");
        assertThatThrownBy(this::remove).hasMessageContaining("needs its metric cores");
        save(1, "{\"pin_tracker\": {\"greeter\": {}}}");
        assertThatThrownBy(this::remove).hasMessageContaining("service.json names its pintracker greeter");
        save(1, "{\"pin_tracker\": ");
        assertThatThrownBy(this::remove).hasMessageContaining("cannot tell whether");
        assertThat(versions()).containsOnly("1");

        save(1, "{\"pin_tracker\": {\"stateless\": {}, \"greeter\": {}}}");
        remove();
        assertThat(versions()).containsOnly("");
    }

    @Test
    void aDatastoreThatIsInUseCannotBeRemoved() {
        start(SimulatedCluster.Mode.CRDT);
        add(0, "1");
        Components.Row used = new Components.Row(
                "datastore", "greeter", "", SimulatedDeployments.BUNDLE_ID, Components.State.ACTIVE, Instant.EPOCH, "");
        cluster.peer(0).override(Components.class, "list", none -> List.of(used));
        assertThatThrownBy(this::remove).hasMessageContaining("its datastore greeter is in use");
    }

    @Test
    void aMemberThatWasAwayCatchesUpAndItsFailureStaysItsOwn() {
        start(SimulatedCluster.Mode.CRDT);
        cluster.peer(2).kill();
        assertThat(add(0, "1")).contains("catches up later");
        restart(2);
        cluster.run(A_WHILE);
        assertThat(versions()).containsOnly("1");

        cluster.peer(2).kill();
        add(0, "2");
        folders.get(cluster.peer(2)).failingVersions.add("2");
        restart(2);
        cluster.run(A_WHILE.multipliedBy(2));

        assertThat(versions()).containsExactly("2", "2", "1");
        assertThat(installations).containsOnlyOnce("2:2");
        assertThat(states()).containsExactly("active", "active", "failed");
        assertThat(cluster.peer(2).problems()).contains("plugin-not-installed");
    }

    /** One of the three is the coordinator. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aPluginThatEndsAProcessGoesNoFurther(int victim) {
        start(SimulatedCluster.Mode.CRDT);
        add(0, "1");
        Cursor<?> rollout = begin((victim + 1) % 3, "2");
        cluster.runUntil(A_WHILE, () -> installations.contains(victim + ":2"));
        cluster.peer(victim).kill();

        assertThatThrownBy(() -> SimulatedCluster.drain(rollout)).hasMessageContaining("on " + cluster.peer(victim));
        restart(victim);
        assertThat(versions()).as("before the start deploys anything").doesNotContain("2");
        cluster.run(A_WHILE);

        assertThat(installations).doesNotContain((victim + 1) + ":2");
        assertThat(versions()).containsOnly("1");
    }

    @Test
    void twoCommandsAtOnceLeaveOneVersionEverywhere() {
        start(SimulatedCluster.Mode.CRDT);
        cluster.partition(0);
        begin(0, "1").close();
        begin(1, "2").close();
        assertThatThrownBy(() -> begin(1, "3")).hasMessageContaining("still being rolled out");
        cluster.partition();
        cluster.run(A_WHILE.multipliedBy(3));

        assertThat(Set.copyOf(versions())).singleElement().isIn("1", "2");
        assertThat(states()).containsOnly("active");
    }

    @Test
    void onlyThePeersThatAcceptPluginsAndHaveTheTagsTakePart() {
        declining.add(0);
        start(SimulatedCluster.Mode.CRDT);
        assertThatThrownBy(() -> add(0, "1", "tag=region=eu")).hasMessageContaining("no peer has installed it");
        for (int index : List.of(0, 1)) {
            cluster.peer(index).override(LiveConfig.class, "show", section -> "{\"tags\": {\"region\": \"eu\"}}");
        }

        add(0, "1", "tag=region=eu");
        add(0, "2");
        assertThat(versions()).containsExactly("", "2", "");
        assertThat(states()).containsExactly("excluded", "active", "excluded");
        add(0, "2", "all-peers=true");
        assertThat(versions()).containsExactly("", "2", "2");
    }

    @Test
    void itIsRefusedWithoutCredentialsAndWhereEverybodyIsTrusted() {
        start(SimulatedCluster.Mode.CRDT);
        assertThatThrownBy(() -> cluster.peer(0).operator().call("PluginAdd", bundle("1"), "file=a.jar"))
                .hasMessageContaining("authenticated administrator");
        cluster.peer(1).trusts = anybody -> true;
        cluster.peer(2).follower = true;
        restart(1);
        restart(2);
        cluster.run(A_WHILE);

        assertThatThrownBy(() -> add(1, "1")).hasMessageContaining("trusts everybody");
        assertThatThrownBy(() -> add(2, "1")).hasMessageContaining("follower");
        add(0, "1");
        assertThat(versions()).containsExactly("1", "", "");
    }

    @Test
    void aRaftClusterThatTrustsEverybodyRefusesWithAdviceForRaft() {
        start(SimulatedCluster.Mode.RAFT);
        cluster.peers.forEach(peer -> peer.trusts = anybody -> true);

        assertThatThrownBy(() -> add(0, "1"))
                .hasMessageContaining("consensus.raft.trusted_peers")
                .hasMessageNotContaining("crdt");
        assertThat(installations).isEmpty();
    }

    @Test
    void aRemovedPeersRecordInstallsNothingOnAMemberThatHasMissedTheRemoval() {
        start(SimulatedCluster.Mode.CRDT);
        cluster.peer(1).kill();
        cluster.peer(2).kill();
        cluster.run(A_WHILE);
        cluster.peer(0).operator().forceRemoval(cluster.peer(2).id.toString());
        cluster.peer(0).kill();
        restart(1);
        restart(2);
        cluster.run(A_WHILE);
        Cid file = Cid.v1(Cid.RAW, Multihash.sha256(bundle("6")));
        cluster.content.blocks.put(file, bundle("6"));
        PluginRevision finished = new PluginRevision(
                "greeter",
                "00000001-00000000",
                new PluginRelease(file, "jar", "6", "", Map.of()),
                cluster.peer(0).id,
                "",
                Rollout.NEW.finished(),
                false);

        PluginStore.TABLE.open(cluster.peer(2).process().parts).put(finished.key(), finished);
        cluster.run(A_WHILE);
        assertThat(PluginStore.TABLE.open(cluster.peer(1).process().parts).isEmpty())
                .isFalse();
        restart(0);
        cluster.run(A_WHILE.multipliedBy(2));

        assertThat(installations).doesNotContain("0:6", "1:6");
        assertThat(states()).isEmpty();
    }

    @Test
    void onlyTheLastEightObsoleteRevisionsKeepTheirRows() {
        start(SimulatedCluster.Mode.CRDT);
        IntStream.rangeClosed(1, 12).forEach(version -> add(0, Integer.toString(version)));
        cluster.run(Duration.ofMinutes(4));

        assertThat(pinNames()).containsExactlyInAnyOrder("plugin greeter 11", "plugin greeter 12");
        assertThat(cluster.peer(2)
                        .get(ClusterRecords.class)
                        .scan(PluginStore.TABLE_NAME, "")
                        .take(20))
                .hasSize(10)
                .first()
                .matches(row -> row.key().startsWith("greeter/00000003"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSavedPinOfARevisionThatHasEndedBecomesTheOperators(boolean hasRow) {
        start(SimulatedCluster.Mode.CRDT);
        add(0, "1");
        SimulatedClient operator = cluster.peer(0).operator();
        Pin saved = operator.list().get(0);
        List.of("2", "3").forEach(version -> add(0, version));
        assertThat(pinNames()).doesNotContain("plugin greeter 1");
        if (!hasRow) {
            ClusterRecords records = cluster.peer(0).get(ClusterRecords.class);
            SimulatedCluster.await(records.delete(
                    PluginStore.TABLE_NAME,
                    records.scan(PluginStore.TABLE_NAME, "").take(1).get(0).key()));
        }

        operator.importPins(List.of(saved), false);

        assertThat(pinNames()).contains("plugin greeter 1");
        assertThat(OwnerMarks.isMarked(cluster.peer(1).pin(saved.cid()).orElseThrow()))
                .isFalse();
    }
}
