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
package org.pinion.config.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.PeerDir;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.FollowerTemplate;

/** The template for followers, from a peer's configuration and what it knows of the other peers. */
class FollowerTemplateBuilderTest {
    private static final String SELF = "12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5";
    private static final String OTHER = "QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN";
    private static final String VOLUNTEER = "QmQCU2EcMqAqQPR2i9bChDtGNJchTbq5TbXJJ16u19uLTa";

    @TempDir
    Path root;

    private PeerDir owner;
    private Map<PeerId, Boolean> invited = Map.of();
    private List<String> ownAddresses =
            List.of("/ip4/127.0.0.1/tcp/9096", "/ip4/10.0.0.5/tcp/9096", "/dns4/a.example.org/tcp/9096");
    private CompletableFuture<List<SettingDifference>> differences = CompletableFuture.completedFuture(List.of());

    @BeforeEach
    void configure() {
        owner = PeerDir.fresh(root.resolve("owner"))
                .set("consensus/crdt/trusted_peers", "[\"" + OTHER + "\"]")
                .set("consensus/crdt/cluster_name", "\"pictures\"")
                .set("cluster/pin_only_on_trusted_peers", "true");
    }

    private static ConfigRevision candidate(Path folder, Map<String, String> flags) {
        DaemonFlags daemon = DaemonFlags.of(flags::get);
        ConfigRevision candidate = ConfigRevision.first(LoadedConfig.of(folder, Map.of(), daemon), daemon);
        assertThat(candidate.faults()).isEmpty();
        assertThat(candidate.loaded().notes()).isEmpty();
        return candidate;
    }

    private FollowerTemplate template() {
        List<Multiaddr> own = ownAddresses.stream()
                .map(address -> Multiaddr.parse(address + "/p2p/" + SELF))
                .toList();
        List<Multiaddr> others = Stream.of(
                        "/ip4/10.0.0.6/tcp/9096/p2p/" + OTHER, "/ip4/192.0.2.7/tcp/1/p2p/" + VOLUNTEER)
                .map(Multiaddr::parse)
                .toList();
        PeerInfo self = new PeerInfo(PeerId.parse(SELF), own, List.of(), others, "", "", "", "", null, "owner");
        Peers peers = (Peers) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Peers.class},
                (proxy, method, arguments) ->
                        method.getName().equals("id") ? CompletableFuture.completedFuture(self) : differences);
        return new FollowerTemplateBuilder(candidate(owner.path(), Map.of()), invited)
                .create(peers)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aFollowerOfTheTemplateAgreesWithTheCluster() throws IOException {
        owner.set("allocator/balanced/allocate_by", "[\"tag:region\", \"reposize\"]")
                .set("informer/tags/tags", "{\"region\": \"eu\"}")
                .set("informer/disk/metric_type", "\"reposize\"")
                .set("cluster/monitor_ping_interval", "\"7s\"");
        FollowerTemplate template = template();
        PeerDir folder = PeerDir.fresh(root.resolve("follower"));
        Files.writeString(folder.service(), template.json());

        ConfigRevision follower = candidate(folder.path(), Map.of("pinion.follow", "true"));
        ConfigRevision cluster = candidate(owner.path(), Map.of());
        SortedMap<String, String> expected = ClusterWideSettings.of(cluster);
        expected.put("consensus.crdt.trusted_peers", JsonTree.compact(List.of(SELF, OTHER)));
        assertThat(ClusterWideSettings.of(follower)).isEqualTo(expected);
        SettingValues values = follower.loaded().values("cluster");
        assertThat(values.text("secret"))
                .hasSize(64)
                .isEqualTo(cluster.loaded().values("cluster").text("secret"));
        assertThat(values.texts("peer_addresses"))
                .containsExactly("/dns4/a.example.org/tcp/9096/p2p/" + SELF, "/ip4/10.0.0.6/tcp/9096/p2p/" + OTHER);
        assertThat(follower.loaded().values("informer.tags").get("tags")).isEqualTo(Map.of("region", "default"));
        assertThat(template.warnings()).isEmpty();
    }

    @Test
    void followersTrustInvitedPeersUntilThatTrustIsWithdrawn() {
        invited = Map.of(PeerId.parse(VOLUNTEER), true, PeerId.parse(OTHER), false);

        assertThat(template().json()).contains(SELF, VOLUNTEER).doesNotContain(OTHER);
    }

    @Test
    void credentialsAndSettingsOfTheOwnersMachineStayOut() {
        owner.set("api/restapi/basic_auth_credentials", "{\"me\": \"hush\"}")
                .set("ipfs_connector/ipfshttp/node_authorization", "\"bearer:hush\"")
                .set("cluster/peername", "\"hush\"")
                .set("cluster/announce_multiaddress", "[\"/dns4/hush.example.org/tcp/1\"]");

        assertThat(template().json()).doesNotContain("hush", "private_key", "\"api\"", "ipfs_connector");
    }

    @Test
    void eachTrustedPeerThatMayAllocateToFollowersIsNamed() {
        owner.set("cluster/pin_only_on_trusted_peers", "false");
        assertThat(template().warnings()).hasSize(2).allMatch(line -> line.contains("pin_only_on_trusted_peers"));
        assertThat(template().json()).contains("\"pin_only_on_trusted_peers\": true");

        differences = CompletableFuture.completedFuture(
                List.of(new SettingDifference("cluster.pin_only_on_trusted_peers", "false", "true")));
        assertThat(template().warnings()).singleElement().asString().contains(SELF);
    }

    @Test
    void anUnreachablePeerAndPrivateAddressesAreWarnedOf() {
        ownAddresses = List.of("/ip4/192.168.1.2/tcp/9096", "/ip6/fd00::1/tcp/9096", "/ip4/100.64.0.1/tcp/9096");
        differences = CompletableFuture.failedFuture(new ClusterException(ErrorCode.TIMEOUT, "dial failed"));

        assertThat(template().warnings())
                .satisfiesExactly(
                        line -> assertThat(line).contains(OTHER, "dial failed"),
                        line -> assertThat(line).contains("announce_multiaddress"));
    }

    @Test
    void aClusterInWhichTheSecretAllowsWritesIsRefused() {
        differences = CompletableFuture.completedFuture(
                List.of(new SettingDifference("consensus.crdt.trusted_peers", "[]", "[\"*\"]")));
        assertThatThrownBy(this::template).hasMessageContaining("peer " + OTHER + " trusts everybody");

        owner.set("consensus/crdt/trusted_peers", "[\"*\"]");
        assertThatThrownBy(this::template).hasMessageContaining("peer " + SELF + " trusts everybody");

        owner = PeerDir.fresh(root.resolve("raft"), "raft");
        assertThatThrownBy(this::template).hasMessageContaining("under raft");
    }
}
