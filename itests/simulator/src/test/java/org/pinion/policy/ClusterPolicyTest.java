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
package org.pinion.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Constants;
import org.pinion.access.audit.AuditComponent;
import org.pinion.config.init.MemberTemplate;
import org.pinion.config.live.RunningConfig;
import org.pinion.config.policy.PolicyCache;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.records.ClusterRecords;

class ClusterPolicyTest {
    private static final String RETENTION = "maintenance.trash.retention";
    private static final String MIN = "cluster.replication_factor_min";
    private static final String MAX = "cluster.replication_factor_max";
    private static final String OIDC =
            "{\"issuer\":\"https://id.example\",\"audience\":\"pins\",\"client_id\":\"console\",\"client_secret\":\"hunter2\"}";

    private SimulatedCluster cluster;

    private void start() {
        start(SimulatedCluster.Mode.CRDT);
    }

    private void start(SimulatedCluster.Mode mode) {
        cluster = new SimulatedCluster(mode, 1).start(3);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String set(int peer, String key, String value) {
        return cluster.peer(peer)
                .operator()
                .call("SetPolicy", "key=" + key, "value=" + value)
                .toString();
    }

    private String unset(int peer, String key) {
        return cluster.peer(peer).operator().call("UnsetPolicy", "key=" + key).toString();
    }

    private String get(int peer, String key) {
        Map<?, ?> row =
                cluster.peer(peer).operator().lines("GetPolicy", "key=" + key).get(0);
        return (row.get("value") + " from " + row.get("source"))
                .replace("\"", "")
                .replaceAll("/.*/", "");
    }

    private List<String> all(String key) {
        return cluster.peers.stream().map(peer -> get(peer.index, key)).toList();
    }

    private void store(String name, String row) {
        SimulatedCluster.await(cluster.peer(0)
                .get(ClusterRecords.class)
                .put(ClusterPolicy.TABLE, name, row.getBytes(StandardCharsets.UTF_8)));
        cluster.settle();
    }

    @ParameterizedTest
    @EnumSource
    void presentOfflineAndFuturePeersFollowASetAndAnUnset(SimulatedCluster.Mode mode) {
        start(mode);
        cluster.peer(2).kill();
        cluster.settle();
        assertThat(set(0, "cluster", "{\"replication_factor_min\":2,\"replication_factor_max\":2}"))
                .contains("applied=2, members=3", "peer2: it is offline");
        cluster.peer(2).start();
        cluster.start(1).settle();
        assertThat(all(MIN)).hasSize(4).containsOnly("2 from cluster policy");
        assertThat(cluster.peer(3)
                        .operator()
                        .pin(Pin.of(cid(1), PinOptions.NONE))
                        .allocations())
                .hasSize(2);

        cluster.peer(2).kill();
        assertThat(unset(1, MIN)).contains(MIN, MAX);
        cluster.peer(2).start();
        cluster.settle();
        assertThat(all(MAX)).containsOnly("-1 from service.json");
    }

    @Test
    void concurrentChangesConvergeOnAValidPairAndKeepIndependentKeys() {
        start();
        set(0, "cluster", "{\"replication_factor_min\":1,\"replication_factor_max\":3}");
        cluster.partition(0);
        set(0, MIN, "3");
        set(0, "maintenance.repair.max_moves", "5");
        set(1, MAX, "2");
        set(1, "maintenance.repair.grace_period", "1m");
        cluster.partition();
        cluster.settle();
        assertThat(all(MIN)).containsOnly("1 from cluster policy");
        assertThat(all(MAX)).containsOnly("2 from cluster policy");
        assertThat(all("maintenance.repair.max_moves")).containsOnly("5 from cluster policy");
        assertThat(all("maintenance.repair.grace_period")).containsOnly("1m0s from cluster policy");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cluster.replication_factor_min|2|replication_factor",
                "cluster.secret|hunter2|not a setting of the cluster policy",
                "cluster|{\"peername\":\"a\"}|cluster.peername is not",
                "nothing|1|not a setting",
                "maintenance.trash.retention|soon|must be",
                "maintenance.repair|{\"grace_period\":\"1m\",\"max_moves\":-1}|max_moves",
                "maintenance.scrub.interval|100h|refused the change",
                "access.oidc|{\"client_secret\":hunter2}|JSON object",
                "access.oidc.client_secret|hunter2|issuer",
                "access.oidc|null|config unset"
            })
    void aRefusedChangeLeavesNoTrace(String key, String value, String reason) {
        start();
        cluster.peer(0).refusing.add("maintenance.scrub");
        assertThatThrownBy(() -> set(0, key, value))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
        assertThat(cluster.peer(0).get(PolicySettings.class).entries()).isEmpty();
        assertThat(cluster.peer(0).get(ClusterRecords.class).tables()).doesNotContain(ClusterPolicy.TABLE);
    }

    @Test
    void aChangeWithoutAQuorumIsRolledBack() {
        start(SimulatedCluster.Mode.RAFT);
        cluster.partition(0);
        assertThatThrownBy(() -> set(0, RETENTION, "1h")).isInstanceOf(ClusterException.class);
        assertThat(all(RETENTION)).containsOnly("0s from default");
    }

    @Test
    void aPeerThatCannotApplyAValueKeepsThePreviousOneReportsItAndRetries() {
        start();
        set(0, RETENTION, "1h");
        cluster.peer(1).refusing.add("maintenance.trash");
        assertThat(set(0, RETENTION, "2h")).contains("applied=2", "peer1: maintenance.trash refused");
        assertThat(set(0, "maintenance.scrub.automatic", "true")).contains("applied=3");
        assertThat(get(1, RETENTION)).startsWith("1h");
        assertThat(cluster.peer(1).problems()).contains(ClusterPolicy.NOT_APPLIED);
        cluster.peer(1).refusing.clear();
        cluster.run(Duration.ofMinutes(2));
        assertThat(get(1, RETENTION)).startsWith("2h");
        assertThat(cluster.peer(1).problems()).isEmpty();
    }

    @Test
    void aVariableOverridesThePolicyOnItsPeerOnly() {
        start();
        cluster.peer(0).environment.put("CLUSTER_TRASH_RETENTION", "5s");
        cluster.peer(0).start();
        cluster.settle();
        assertThat(set(0, RETENTION, "9s")).contains("applied=2", "overridden by CLUSTER_TRASH_RETENTION");
        assertThat(all(RETENTION))
                .containsExactly("5s from CLUSTER_TRASH_RETENTION", "9s from cluster policy", "9s from cluster policy");
    }

    @Test
    void aLocalChangeLastsUntilItIsDiscardedOrThePolicyChangesAndNeitherIsSaved() throws IOException {
        start();
        set(0, RETENTION, "77s");
        set(0, "access.oidc", OIDC);
        RunningConfig local = (RunningConfig) cluster.peer(1).get(LiveConfig.class);
        assertThat(local.set("maintenance.trash", "{\"retention\":\"0s\"}")).contains("overrides the cluster policy");
        local.set("access.oidc.audience", "other");
        local.set("cluster.peername", "renamed");
        assertThatThrownBy(() -> local.set("access.oidc", "null")).hasMessageContaining("config unset access.oidc");
        assertThatThrownBy(() -> local.set(RETENTION, "-1s")).hasMessageContaining("must be");
        assertThat(local.save()).content().contains("renamed").doesNotContain("retention", "oidc");
        local.reload();
        assertThat(get(1, RETENTION)).isEqualTo("0s from local change");
        assertThat(cluster.peer(1).problems()).contains(ClusterPolicy.NOT_APPLIED);
        assertThat(set(0, RETENTION, "78s")).contains("applied=3");
        assertThat(MemberTemplate.of(local.withoutPolicy(), Map.of(), List.of()).toJson())
                .doesNotContain("1m18s", "id.example");

        Path file = local.save();
        ObjectNode json = (ObjectNode) new ObjectMapper().readTree(file.toFile());
        json.withObject("/maintenance/trash").put("retention", "3s");
        Files.writeString(file, json.toString());
        assertThat(local.reset()).anyMatch(line -> line.startsWith(RETENTION + ": the edit has no effect"));
        assertThat(cluster.peer(1).problems()).isEmpty();
    }

    @Test
    void thePolicyIsInForceAtAStartWithoutTheBundleAndADamagedCopyIsRebuilt() throws IOException {
        start();
        set(0, RETENTION, "7s");
        cluster.settle();
        SimulatedPeer peer = cluster.peer(1);
        peer.features.remove(Feature.POLICY);
        peer.start();
        assertThat(peer.process().section("maintenance.trash")).containsEntry("retention", "7s");
        cluster.settle();
        assertThat(set(0, RETENTION, "8s")).contains("peer1: it keeps its own settings");
        Path copy = Files.writeString(PolicyCache.file(peer.folder()), "{\"torn");
        peer.features.add(Feature.POLICY);
        peer.start();
        cluster.settle();
        assertThat(get(1, RETENTION)).isEqualTo("8s from cluster policy");
        assertThat(copy).content().contains("8s");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)))
                .isEqualTo("rw-------");
    }

    @Test
    void theTrashAndTheAuditLogKeepEverythingUntilThePolicyIsInForce() throws IOException {
        start();
        set(0, RETENTION, "24h");
        set(0, "access.audit.max_age", "9000h");
        SimulatedPeer peer = cluster.peer(1);
        peer.operator().pin(Pin.of(cid(1), PinOptions.NONE));
        cluster.settle();
        peer.operator().unpin(cid(1));
        startAudit(peer).record(new AuditEntry(Caller.operator("root", "token"), "", "shell", "Old", "", 200, ""));
        cluster.settle();

        Files.delete(PolicyCache.file(peer.folder()));
        peer.features.remove(Feature.POLICY);
        peer.clockOffset = Duration.ofDays(100);
        peer.start();
        startAudit(peer);
        cluster.run(Duration.ofMinutes(3));
        assertThat(peer.node.copies).contains(cid(1));
        assertThat(peer.operator().column("action", "AuditSearch")).contains("Old");

        peer.clockOffset = Duration.ZERO;
        peer.process().start(Feature.POLICY);
        cluster.settle();
        assertThat(peer.node.copies).contains(cid(1));
        unset(1, RETENTION);
        cluster.settle();
        assertThat(peer.node.copies).isEmpty();
    }

    private static AuditLog startAudit(SimulatedPeer peer) {
        SimulatedProcess process = peer.process();
        return new AuditComponent(process.services.context(), process.section("access.audit"), process.executors());
    }

    @Test
    void aCopyIsKeptWhileThePeerMayStillBeWaitingForTheRecords() throws IOException {
        start();
        PolicyCache.write(
                cluster.peer(0).folder(),
                Map.of(RETENTION, new PolicyEntry("maintenance.trash", Map.of("retention", "\"7s\""), Map.of())));
        cluster.peer(0).start();
        cluster.peer(0).get(ClusterPolicy.class).catchUp();
        assertThat(get(0, RETENTION)).startsWith("7s");
        cluster.settle();
        assertThat(get(0, RETENTION)).startsWith("0s");
    }

    @Test
    void aSecretIsSealedInTheRecordsAndSurvivesOtherChanges() {
        start();
        assertThat(set(0, "access.oidc", OIDC))
                .contains("applied=3", "client_secret = ***")
                .doesNotContain("hunter2");
        assertThat(set(1, "access.oidc.roles.admin", "ops")).contains("ops").doesNotContain("issuer");
        unset(1, "access.oidc.roles");
        assertThat(cluster.peer(2)
                        .get(ClusterRecords.class)
                        .get(ClusterPolicy.TABLE, ClusterPolicy.OIDC_ROW)
                        .orElseThrow())
                .asString()
                .doesNotContain("hunter2", "ops");
        assertThat(cluster.peer(2)
                        .get(PolicySettings.class)
                        .entries()
                        .get("access.oidc")
                        .secrets())
                .containsValue("\"hunter2\"");
        assertThat(all("access.oidc.client_secret")).containsOnly("*** from cluster policy");
    }

    @Test
    void aSectionAppliesWithoutASecretThatHasNotArrivedAndGetsItLater() {
        start();
        SimulatedPeer peer = cluster.peer(2);
        Sealer real = peer.get(Sealer.class);
        peer.override(Sealer.class, "open", value -> Optional.empty());
        assertThat(set(0, "access.oidc", OIDC)).contains("peer2: access.oidc.client_secret cannot be decrypted");
        assertThat(get(2, "access.oidc.audience")).isEqualTo("pins from cluster policy");
        assertThatThrownBy(() -> set(2, "access.oidc.audience", "other")).hasMessageContaining("would drop it");
        peer.process().services.add(Sealer.class, () -> real, Map.of(Constants.SERVICE_RANKING, 2));
        cluster.run(Duration.ofSeconds(1));
        assertThat(get(2, "access.oidc.client_secret")).startsWith("***");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "garbage",
                "{\"section\":\"maintenance.trash\",\"values\":{\"retention\":\"\\\"1s\\\"\",\"later\":\"1\"},\"sealed\":{}}"
            })
    void aRowThatThisReleaseCannotReadKeepsThePreviousValueUntilItIsUnset(String row) {
        start();
        set(0, RETENTION, "7s");
        store(RETENTION, row);
        assertThat(all(RETENTION)).containsOnly("7s from cluster policy");
        assertThat(cluster.peer(1).problems()).contains(ClusterPolicy.NOT_APPLIED);
        assertThat(unset(1, RETENTION)).contains("applied=3");
        assertThat(all(RETENTION)).containsOnly("0s from default");
    }

    @Test
    void theSectionOfAnAbsentBundleIsReportedAndCanBeUnset() {
        start();
        store("maintenance.other.key", "{\"section\":\"maintenance.other\",\"values\":{\"key\":\"1\"},\"sealed\":{}}");
        assertThat(cluster.peer(1).problems()).contains(ClusterPolicy.NOT_APPLIED);
        unset(0, "maintenance.other");
        assertThat(cluster.peer(1).problems()).isEmpty();
    }

    @Test
    void aPeerWithAFullDiskCanShortenTheRetention() {
        start();
        cluster.peer(0).diskFull = true;
        assertThat(set(0, RETENTION, "1s")).contains("applied=3");
    }
}
