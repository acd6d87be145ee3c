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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.TestSection;
import org.pinion.ipfsconnector.embedded.RealNodes.Node;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.ipfsconnector.internal.MemberLinks.Member;

/** Real nodes beside real cluster hosts. A node that is introduced without addresses can be reached only through its peer. */
class MemberTunnelsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Map<String, Object> PRIVATE = Map.of(ClusterConfig.PRIVATE_PROPERTY, true);

    private final List<Host> hosts = new ArrayList<>();
    private RealNodes nodes;

    private record Peer(Host host, Node node) {
        EmbeddedIpfs ipfs() {
            return node.ipfs();
        }

        List<Multiaddr> addresses() {
            return ipfs().id().join().addresses();
        }

        Member member(boolean trusted) {
            return new Member(host.id(), ipfs().nodeId(), List.of(), trusted, trusted);
        }

        void connectById(PeerId other) {
            ipfs().connect(List.of(Multiaddr.parse("/p2p/" + other))).join();
        }

        List<Boolean> linksAreTunnels() {
            return ipfs().links().stream()
                    .map(link -> link.address().has("p2p-circuit"))
                    .toList();
        }
    }

    @BeforeEach
    void open(@TempDir Path folder) {
        nodes = new RealNodes(folder);
    }

    @AfterEach
    void close() {
        nodes.close();
        hosts.forEach(Host::close);
    }

    /** Every peer but the first only dials out. */
    private Peer peer(Map<String, Object> settings) throws IOException {
        Host host = RealNodes.load(HostFactory.class)
                .open(HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                        .withListen(hosts.isEmpty() ? List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")) : List.of()));
        hosts.add(host);
        TestServices services = new TestServices();
        services.add(Host.class, () -> host, Map.of("pinion.host", "cluster"));
        services.put(Secrets.class, stub(Secrets.class, Map.of("value", arguments -> Optional.of("ab".repeat(32)))));
        Peer peer = new Peer(host, nodes.node("node" + hosts.size(), settings, services));
        if (hosts.size() > 1) {
            Host first = hosts.get(0);
            host.connect(first.id(), first.addresses()).toCompletableFuture().join();
            await(
                    "the hosts have identified each other",
                    () -> !first.peerstore().protocols(host.id()).isEmpty()
                            && !host.peerstore().protocols(first.id()).isEmpty());
        }
        return peer;
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private static void assertCopies(Peer from, Peer to, int seed) throws Exception {
        List<Block> file = TestNode.file(seed, 2 << 20, ImportOptions.DEFAULT);
        to.ipfs().pin(TestNode.recursive(from.node().add(seed, 2 << 20))).join();
        assertThat(file).allMatch(block -> Arrays.equals(to.ipfs().get(block.cid()), block.data()));
    }

    @Test
    @Tag("slow")
    void contentIsCopiedBothWaysThroughATunnelUntilADirectConnectionReplacesIt() throws Exception {
        Peer a = peer(Map.of());
        Peer b = peer(Map.of());
        a.ipfs().setMembers(List.of(b.member(false)));
        a.connectById(b.ipfs().nodeId());

        assertCopies(a, b, 1);
        assertCopies(b, a, 2);
        assertThat(a.linksAreTunnels()).containsExactly(true);

        await("the tunnel is replaced", () -> {
            a.ipfs().setMembers(List.of(new Member(b.host().id(), b.ipfs().nodeId(), b.addresses(), false, false)));
            return a.linksAreTunnels().equals(List.of(false));
        });
        assertCopies(a, b, 3);
        assertCopies(b, a, 4);
    }

    @Test
    void aPeerThatClaimsAnotherPeersNodeDoesNotKeepItFromConnecting() throws Exception {
        Peer a = peer(Map.of());
        Peer liar = peer(Map.of());
        Peer b = peer(Map.of());
        a.ipfs()
                .setMembers(List.of(
                        new Member(liar.host().id(), b.ipfs().nodeId(), List.of(), true, true), b.member(true)));

        a.connectById(b.ipfs().nodeId());

        assertThat(a.ipfs().swarmPeers().join()).containsExactly(b.ipfs().nodeId());
        b.host().disconnect(a.host().id());
        await(
                "the tunnel ends with the cluster's connection",
                () -> a.ipfs().links().isEmpty());
    }

    @Test
    @Tag("slow")
    void aPrivateNodeServesAPeerOnlyWhileItIsTrusted() throws Exception {
        Peer a = peer(PRIVATE);
        Peer b = peer(Map.of("pin.timeout", "2s"));
        a.ipfs().setMembers(List.of(b.member(true)));
        b.ipfs().setMembers(List.of(a.member(true)));
        b.connectById(a.ipfs().nodeId());
        await("the trusted peer is connected", () -> a.ipfs().links().size() == 1);

        a.ipfs().setMembers(List.of(b.member(false)));
        Cid secret = a.node().add(1, 100);
        b.ipfs().connect(a.addresses()).join();

        assertThatThrownBy(() -> b.ipfs().pin(TestNode.recursive(secret)).join())
                .hasMessageContaining("no block was received");
        assertThatThrownBy(() -> a.ipfs().dial(b.ipfs().nodeId(), b.addresses()).join())
                .hasMessageContaining("cluster.private");
        assertThat(a.ipfs().links()).isEmpty();
    }

    @Test
    void aNodeWithASwarmKeyConnectsOnlyToNodesWithThatKey() throws Exception {
        Map<String, Object> withKey = Map.of(ClusterConfig.SWARM_KEY_PROPERTY, true);
        Peer a = peer(withKey);
        Peer inside = peer(withKey);
        Peer outside = peer(Map.of());
        a.ipfs().setMembers(List.of(inside.member(true), outside.member(true)));

        a.ipfs().connect(outside.addresses()).join();
        a.connectById(inside.ipfs().nodeId());

        assertThat(a.ipfs().swarmPeers().join()).containsExactly(inside.ipfs().nodeId());
        assertCopies(a, inside, 1);
    }

    @Test
    void aFollowerFetchesItsTemplateFromTheNetworkOfItsSwarmKey(@TempDir Path folder) throws Exception {
        Peer a = peer(Map.of(ClusterConfig.SWARM_KEY_PROPERTY, true));
        Cid cid = a.node().add(1, 100);
        Map<String, Object> section = new HashMap<>(TestSection.of(
                "ipfs_connector.embedded", Map.of("routing", "none", "bootstrap", new String[] {
                    a.addresses().get(0).toString()
                })));
        section.put("swarm_key", "ab".repeat(32));

        try (var node = new TemporaryEmbeddedNodes().open(section, folder, nodes.executors)) {
            assertThat(node.fetchBlock(cid, LIMIT).join()).isEqualTo(a.ipfs().get(cid));
        }
    }
}
