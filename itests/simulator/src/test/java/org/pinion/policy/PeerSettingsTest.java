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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.LiveConfig;

class PeerSettingsTest {
    private static final String TTL = "informer.disk.metric_ttl";
    private static final String SHELL = "ipfs-cluster-service shell -c 'cluster:config-set ";

    private SimulatedCluster cluster;

    private void start(int peers) {
        cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1).start(peers);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Sends a change to the first peer, and returns a line for each peer. */
    private List<String> set(String peers, String key, String value) {
        return results(
                cluster.peer(0).operator().call("SetPeerSetting", selection(peers), "key=" + key, "value=" + value));
    }

    private List<String> unset(String peers, String key) {
        return results(cluster.peer(0).operator().call("UnsetPeerSetting", selection(peers), "key=" + key));
    }

    private static String selection(String peers) {
        return peers.equals("all") ? "all=true" : "peer=" + peers;
    }

    private static List<String> results(Object response) {
        return ((List<?>) ((Map<?, ?>) response).get("peers"))
                .stream()
                        .map(peer -> (Map<?, ?>) peer)
                        .map(peer -> peer.get("peername") + " " + peer.get("status") + " " + peer.get("message") + " "
                                + peer.get("warnings"))
                        .toList();
    }

    private String get(String peers, String key) {
        return cluster.peer(0)
                .operator()
                .call("GetPeerSettings", selection(peers), "key=" + key)
                .toString();
    }

    private Path file(int peer) {
        return cluster.peer(peer).folder().resolve("service.json");
    }

    private LiveConfig shell(int peer) {
        return cluster.peer(peer).get(LiveConfig.class);
    }

    @Test
    void aChangeReachesOnlyTheNamedPeersSurvivesARestartAndIsAudited() {
        start(3);
        assertThat(set("peer1,peer2,peer1", TTL, "77s"))
                .containsExactly(
                        "peer1 in_force " + TTL + ": \"30s\" -> \"1m17s\" []",
                        "peer2 in_force " + TTL + ": \"30s\" -> \"1m17s\" []");
        assertThat(cluster.peer(1).audited)
                .extracting(entry -> entry.caller().credential() + " " + entry.target())
                .contains("peer peer0 " + TTL + "=77s");
        cluster.peer(1).start();
        cluster.settle();
        assertThat(get("peer1", TTL)).contains("1m17s", "service.json");
        assertThat(get("", TTL)).contains("peer0", "30s");

        assertThat(unset("all", TTL)).hasSize(3).allMatch(line -> line.contains("in_force"));
        assertThat(get("all", TTL)).doesNotContain("1m17s");
        assertThat(file(2)).content().doesNotContain("77s");
    }

    @Test
    void onlyALonePeerNeedsNoName() {
        start(1);
        assertThat(set("", TTL, "1m")).singleElement().asString().startsWith("peer0 in_force");
        cluster.start(1).settle();
        cluster.peer(1).kill();
        cluster.settle();
        assertThatThrownBy(() -> set("", TTL, "2m"))
                .hasMessageEndingWith("ipfs-cluster-ctl config set --peer peer0 " + TTL + " VALUE");
        assertThatThrownBy(() -> unset("", TTL))
                .hasMessageEndingWith("ipfs-cluster-ctl config unset --peer peer0 " + TTL);
        assertThatThrownBy(() -> set("", TTL, "0s"))
                .hasMessageContaining("must be")
                .hasMessageNotContaining("--peer");
        assertThatThrownBy(() -> set("", "cluster.accept_plugins", "true"))
                .hasMessageContaining(SHELL)
                .hasMessageNotContaining("--peer");
        assertThat(shell(0).show("informer.disk")).contains("1m0s");
    }

    @Test
    void aKeyThatNeedsARestartSaysSoUntilThePeerHasRestarted() {
        start(2);
        String key = "consensus.raft.commit_retries";
        assertThat(set("peer1", key, "7").get(0)).contains("needs_restart");
        assertThat(set("peer1", key, "7").get(0)).contains("needs_restart", "unchanged");
        assertThat(get("peer1", key)).contains("value=1,", "after_restart=7");
        cluster.peer(1).start();
        cluster.settle();
        assertThat(set("peer1", key, "7").get(0)).contains("in_force");
        assertThat(set("peer1", "consensus.raft.commit_timeout", "1s").get(0)).contains("no_effect");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "cluster.secret|hunter2|" + SHELL + "cluster.secret SECRET; cluster:config-save'",
                "api.restapi|{\"basic_auth_credentials\":{\"a\":\"hunter2\"}}|" + SHELL + "api.restapi SECRET;",
                "cluster.accept_plugins|true|" + SHELL + "cluster.accept_plugins VALUE;",
                "cluster|{\"backup\":{\"folder\":\"/tmp\"}}|may change cluster.backup.folder",
                "api.gateway.http_log_file|x|" + SHELL,
                "api.gateway.authentication|none|" + SHELL,
                "api.gateway.http_listen_multiaddress|/unix/tmp/x|Unix socket",
                "api.ssh|{}|may change api.ssh",
                "api.webui.change_settings|anyone|" + SHELL,
                "consensus.raft.trusted_peers|*|" + SHELL,
                "consensus.crdt.repair_interval|1h|does not run consensus.crdt",
                "cluster.private|false|without --peer: ipfs-cluster-ctl config set cluster.private VALUE",
                "cluster|{\"replication_factor_min\":2,\"replication_factor_max\":3}|ipfs-cluster-ctl config set cluster VALUE",
                "cluster|{\"private\":true,\"peername\":\"x\"}|ipfs-cluster-ctl config set cluster.private VALUE",
                "access.oidc.client_secret|hunter2|config set access.oidc.client_secret -",
                "informer.disk.metric_ttl|0s|must be",
                "informer.disk.colour|red|no key colour",
                "maintenance.scrub.bytes_per_second|5000000|refused the change"
            })
    void aRefusedChangeLeavesNoTrace(String key, String value, String reason) throws IOException {
        start(2);
        cluster.peer(1).refusing.add("maintenance.scrub");
        String stored = Files.readString(file(1));
        String running = shell(1).show("");
        assertThatThrownBy(() -> set("peer1", key, value))
                .hasMessageStartingWith("peer1: ")
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
        assertThat(file(1)).hasContent(stored);
        assertThat(shell(1).show("")).isEqualTo(running);
        assertThat(cluster.peer(1).audited.toString()).contains("status=400").doesNotContain("hunter2");
    }

    @Test
    void secretsAreNeitherShownNorRemovedWithTheirSection() {
        start(2);
        shell(1).set(
                        "api.pinsvcapi",
                        "{\"basic_auth_credentials\":{\"a\":\"hunter2\"},\"headers\":{\"X-Token\":[\"hunter2\"]}}");
        assertThat(get("peer1", ""))
                .contains("api.pinsvcapi.basic_auth_credentials", "***")
                .doesNotContain("hunter2");
        assertThatThrownBy(() -> unset("peer1", "api.pinsvcapi")).hasMessageContaining(SHELL + "api.pinsvcapi null;");
    }

    @Test
    void theOwnerCanLockAllSettings() {
        start(2);
        shell(1).set("api.webui.change_settings", "nobody");
        assertThat(set("all", TTL, "1m").get(1)).contains("peer1 refused", "\"nobody\"", SHELL);
        assertThatThrownBy(() -> unset("peer1", "api.webui")).hasMessageContaining("\"nobody\"");
    }

    @Test
    void aPeerHasItsOwnValueOfAPolicyKeyOnlyWhileThePolicyDoesNotSetIt() {
        start(2);
        String key = "api.webui.gateway_url";
        assertThat(set("peer0", key, "https://own.example").get(0)).contains("in_force");
        cluster.peer(0).operator().call("SetPolicy", "key=" + key, "value=https://all.example");
        assertThatThrownBy(() -> set("peer0", key, "https://other.example"))
                .hasMessageContaining("is set by the cluster policy");

        assertThat(set("peer1", "api.webui", "{}").get(0)).contains("in_force", "api.webui: added");
        assertThat(get("peer1", key)).contains("all.example", "cluster policy");
        assertThat(file(1)).content().contains("webui").doesNotContain("all.example");
        assertThat(shell(1).reload()).isEmpty();
    }

    @Test
    void eachPeerThatCannotFollowSaysWhy() throws IOException {
        start(6);
        cluster.peer(1).kill();
        cluster.peer(2).process().stop(Feature.POLICY);
        cluster.peer(3).environment.put("CLUSTER_DISK_METRICTTL", "9s");
        cluster.peer(3).start();
        Files.setPosixFilePermissions(file(4), PosixFilePermissions.fromString("r--------"));
        cluster.settle();
        cluster.peer(5).ignoresCalls = true;
        List<String> results = set("all", TTL, "77s");
        assertThat(results.get(0)).startsWith("peer0 in_force");
        assertThat(results.get(1)).startsWith("peer1 offline");
        assertThat(results.get(2)).startsWith("peer2 unsupported");
        assertThat(results.get(3)).startsWith("peer3 refused").contains("CLUSTER_DISK_METRICTTL");
        assertThat(results.get(4)).startsWith("peer4 refused").contains("read-only");
        assertThat(results.get(5)).startsWith("peer5 unknown").contains("the old or the new value");
        assertThat(shell(4).show("informer.disk")).contains("30s");
        assertThat(get("peer1", TTL)).contains("error=it is offline");
        assertThatThrownBy(() -> set("peer1", TTL, "1m"))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }

    @Test
    void aChangeThatCannotBeWrittenIsUndone() throws IOException {
        start(1);
        Files.createDirectories(cluster.peer(0).folder().resolve(".service.json.new/occupied"));
        assertThatThrownBy(() -> set("", TTL, "77s")).hasMessageContaining("the change was undone");
        assertThat(shell(0).show("informer.disk")).contains("30s");
    }

    @Test
    void aFollowerNeitherGivesNorTakesOrders() {
        start(3);
        cluster.peer(2).follower = true;
        cluster.peer(2).start();
        cluster.settle();
        assertThat(set("all", TTL, "77s")).hasSize(2);
        assertThatThrownBy(() -> set("peer2", TTL, "77s")).hasMessageContaining("belong to its owner");
        assertThatThrownBy(
                        () -> cluster.peer(2).operator().call("SetPeerSetting", "peer=peer1", "key=" + TTL, "value=5s"))
                .hasMessageContaining("does not count the contacted peer as a member");
    }

    @Test
    void onlyAnotherMemberMayCloseTheRestApiOfAPeer() {
        start(2);
        String key = "api.restapi.http_listen_multiaddress";
        String port = "/tcp/" + TestPeer.freePort();
        shell(0).set(key, "/ip4/127.0.0.1" + port);
        shell(1).set(key, "/ip4/127.0.0.1" + port);
        assertThatThrownBy(() -> set("peer0", key, "/ip4/127.0.0.1/tcp/" + TestPeer.freePort()))
                .hasMessageContainingAll("cut you off", SHELL);
        assertThatThrownBy(() -> set("peer0", "api.restapi.allowed_hosts", "a.example"))
                .hasMessageContaining("cut you off");
        assertThat(set("peer0", key, "/ip4/0.0.0.0" + port).get(0))
                .contains("in_force", "accepts writes without authentication");
        assertThat(unset("all", "api.restapi"))
                .satisfiesExactly(
                        own -> assertThat(own).contains("peer0 refused", "cut you off"),
                        other -> assertThat(other).contains("peer1 in_force", "removed"));
    }
}
