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
package org.pinion.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.FakeIpfs;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.host.FakeHost;
import org.pinion.cluster.host.Mismatch;
import org.pinion.cluster.host.RoutedHost;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsSwarm;

class MembershipModuleTest {
    private final Fakes fakes = new Fakes();
    private final FakeHost host = new FakeHost();
    private final FakeIpfs ipfs = new FakeIpfs();
    private final List<String> shutdowns = new ArrayList<>();
    private final MembershipModule membership = new MembershipModule(
            fakes.peer, new HeartbeatModule(fakes.peer), fakes.writer, () -> {}, () -> shutdowns.add("now"));
    private final Peers peers = registeredPeers();

    private Peers registeredPeers() {
        membership.register(new Registrations(fakes.services.context()), () -> true);
        return fakes.peer.part(Peers.class).get();
    }

    @Test
    void nodesOfAllMembersAreConnectedSomeTimeAfterThePeerIsReadyAndAfterAJoin() {
        FakeSwarm swarm = new FakeSwarm();
        fakes.host(host);
        fakes.services.put(IpfsSwarm.class, swarm);
        fakes.services.put(IpfsConnector.class, ipfs);
        fakes.consensus.peers.addAll(List.of(peer(2), peer(3)));
        fakes.rpc.answers.put(peer(2), method -> identity(peer(2)));
        fakes.rpc.answers.put(peer(3), method -> PeerInfo.failed(peer(3), "away"));
        membership.peerReady();
        fakes.executors.advance(Duration.ofSeconds(29));
        assertThat(swarm.connected).isEmpty();
        fakes.executors.advance(Duration.ofSeconds(1));
        assertThat(swarm.connected)
                .containsExactly(
                        Multiaddr.parse("/ip4/127.0.0.1/tcp/4001/p2p/" + peer(9)),
                        Multiaddr.parse("/ip4/10.0.0.9/tcp/4001/p2p/" + peer(9)),
                        Multiaddr.parse("/ip4/10.0.0.9/tcp/4001/p2p/" + peer(9)));

        host.reachable.add(peer(2));
        Multiaddr address = Multiaddr.parse("/ip4/10.0.0.2/tcp/1/p2p/" + peer(2));
        Fakes.now(peers.join(address));
        Fakes.now(peers.join(address));
        fakes.executors.advance(Duration.ofSeconds(15));
        assertThat(swarm.connected).hasSize(6);

        swarm.delay = Duration.ZERO;
        membership.peerReady();
        fakes.executors.advance(Duration.ofHours(1));
        assertThat(swarm.connected).hasSize(6);
    }

    @Test
    void joinByNameTriesThePeersBehindItOneAfterAnother() {
        fakes.host(host);
        host.names.put(
                "/dnsaddr/example.com",
                List.of(
                        Multiaddr.parse("/ip4/10.0.0.1/tcp/1/p2p/" + Fakes.SELF),
                        Multiaddr.parse("/ip4/10.0.0.7/tcp/1/p2p/" + peer(7)),
                        Multiaddr.parse("/ip4/10.0.0.8/tcp/1/p2p/" + peer(8))));
        host.reachable.add(peer(8));
        fakes.rpc.answers.put(peer(8), method -> PeerInfo.failed(peer(8), ""));
        assertThat(peers.join(Multiaddr.parse("/dnsaddr/example.com"))).isCompleted();
        assertThat(host.dialled).containsExactly(peer(7), peer(8));
        assertThat(fakes.rpc.calls).singleElement().asString().contains("PeerAdd");
    }

    @Test
    void joinNeedsAPeerIdOrAName() {
        fakes.host(host);
        assertThat(peers.join(Multiaddr.parse("/dns4/example.com/tcp/9096")))
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("must end in /p2p/<peer id>");
        assertThat(peers.join(Multiaddr.parse("/dnsaddr/nowhere.example")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("cannot look up /dnsaddr/nowhere.example");
    }

    @Test
    void peersWithAnotherSecretAreListedWithThatAsTheirError() {
        fakes.host(new RoutedHost(host, () -> Map.of(peer(5), new Mismatch("secret-differs", "secret differs"))));
        assertThat(Fakes.drain(peers.list()))
                .filteredOn(info -> info.id().equals(peer(5)))
                .singleElement()
                .satisfies(info -> assertThat(info.error()).isEqualTo("secret differs"));
    }

    @Test
    void peerThatWasRemovedEnds() {
        membership.peerReady();
        fakes.consensus.peers.clear();
        fakes.consensus.peers.add(peer(2));
        fakes.executors.advance(Duration.ofSeconds(5));
        assertEndsAfterTheGrace();
    }

    @Test
    void peerThatWasRemovedEndsAlsoWhenItNeverGetsReady() {
        membership.partsChanged();
        fakes.executors.advance(Duration.ofSeconds(15));
        assertThat(shutdowns).isEmpty();

        fakes.consensus.peers.clear();
        fakes.consensus.peers.add(peer(2));
        fakes.executors.advance(Duration.ofSeconds(5));
        assertEndsAfterTheGrace();
    }

    /** The remover needs the time to have this peer erase its secrets. */
    private void assertEndsAfterTheGrace() {
        assertThat(shutdowns).isEmpty();
        fakes.executors.advance(Duration.ofSeconds(5));
        assertThat(shutdowns).containsExactly("now");
    }

    @Test
    void identityNamesThisPeerAndItsNode() {
        fakes.host(host);
        fakes.consensus.peers.add(peer(2));
        host.addAddresses(peer(2), List.of(Multiaddr.parse("/ip4/10.0.0.2/tcp/1")), Duration.ofHours(1));
        PeerInfo id = Fakes.now(peers.id());
        assertThat(id.ipfs().error()).isEqualTo("no IPFS connector is available");

        fakes.services.put(IpfsConnector.class, ipfs);
        id = Fakes.now(peers.id());

        assertThat(id.id()).isEqualTo(SELF);
        assertThat(id.addresses()).containsExactly(Multiaddr.parse("/ip4/127.0.0.1/tcp/9096/p2p/" + SELF));
        assertThat(id.clusterPeers()).containsExactly(SELF, peer(2));
        assertThat(id.clusterPeerAddresses()).containsExactly(Multiaddr.parse("/ip4/10.0.0.2/tcp/1/p2p/" + peer(2)));
        assertThat(id.version()).isEqualTo(Versions.FULL);
        assertThat(id.peername()).isEqualTo("peer-one");
        assertThat(id.ipfs().id()).isEqualTo(peer(9));
    }

    @Test
    void identityNeverWaitsForTheNodeAndManyCallersAskItOnce() {
        fakes.host(host);
        fakes.services.put(IpfsConnector.class, ipfs);
        assertThat(Fakes.now(peers.id()).ipfs().id()).isEqualTo(peer(9));
        fakes.executors.advance(Duration.ofSeconds(2));
        ipfs.slow = new CompletableFuture<>();
        int before = ipfs.questions;
        for (int i = 0; i < 50; i++) {
            assertThat(peers.id())
                    .isCompletedWithValueMatching(id -> peer(9).equals(id.ipfs().id()));
            fakes.executors.advance(Duration.ofSeconds(1));
        }
        assertThat(ipfs.questions).isEqualTo(before + 1);

        ipfs.slow.completeExceptionally(new IllegalStateException("connection refused"));
        ipfs.slow = null;
        ipfs.down = true;
        IpfsId away = Fakes.now(peers.id()).ipfs();
        assertThat(away.id()).isEqualTo(peer(9));
        assertThat(away.error()).isEqualTo("connection refused");
        ipfs.down = false;
        fakes.executors.advance(Duration.ofSeconds(1));
        assertThat(Fakes.now(peers.id()).ipfs().error()).isEmpty();
    }

    @Test
    void membersThatFailAreListedWithTheirError() {
        fakes.host(host);
        fakes.consensus.peers.addAll(List.of(peer(2), peer(3)));
        fakes.rpc.answers.put(peer(2), method -> identity(peer(2)));
        fakes.rpc.answers.put(peer(3), method -> {
            throw new IllegalStateException("no route");
        });
        List<PeerInfo> all = Fakes.drain(peers.list());
        assertThat(all).extracting(PeerInfo::id).containsExactly(SELF, peer(2), peer(3));
        assertThat(all.get(2).error()).isEqualTo("no route");
    }

    @Test
    void joinMakesTheOtherPeerAMemberAtOnce() {
        fakes.host(host);
        host.reachable.add(peer(2));
        fakes.rpc.answers.put(peer(2), method -> identity(SELF));
        Fakes.now(peers.join(Multiaddr.parse("/ip4/10.0.0.2/tcp/1/p2p/" + peer(2))));
        assertThat(fakes.rpc.calls).containsExactly("Cluster.PeerAdd " + peer(2));
        assertThat(fakes.monitor.latest("ping")).extracting(Metric::peer).containsExactly(peer(2));
        assertThatThrownBy(() -> Fakes.now(peers.join(Multiaddr.parse("/ip4/10.0.0.2/tcp/1"))))
                .hasMessageContaining("/p2p/");
    }

    @Test
    void joinOfADeadPeerFails() {
        fakes.host(host);
        assertThatThrownBy(() -> Fakes.now(peers.join(Multiaddr.parse("/ip4/10.0.0.2/tcp/1/p2p/" + peer(2)))))
                .hasMessageContaining("connection refused");
        assertThat(fakes.monitor.latest("ping")).isEmpty();
    }

    @Test
    void identifiedPeerIntroducesItsMembersAndItsNode() {
        FakeSwarm swarm = new FakeSwarm();
        fakes.host(host);
        fakes.services.put(IpfsSwarm.class, swarm);
        membership.partsChanged();
        membership.start();
        fakes.rpc.answers.put(peer(2), method -> identity(peer(2)));
        host.reachable.add(peer(5));
        host.reachable.add(peer(2));
        host.connect(peer(2), List.of());

        host.identify(peer(2));

        assertThat(fakes.monitor.latest("ping")).extracting(Metric::peer).containsExactly(peer(2));
        assertThat(host.connections).containsOnlyKeys(peer(2), peer(5));
        assertThat(swarm.connected).containsExactly(Multiaddr.parse("/ip4/10.0.0.9/tcp/4001/p2p/" + peer(9)));
        fakes.executors.advance(Duration.ofSeconds(30));
        assertThat(fakes.rpc.calls).containsExactly("Cluster.ID " + peer(2));
    }

    private static PeerInfo identity(PeerId peer) {
        return new PeerInfo(
                peer,
                List.of(),
                List.of(peer),
                List.of(Multiaddr.parse("/ip4/10.0.0.5/tcp/1/p2p/" + peer(5))),
                "1.1.6",
                "",
                Versions.RPC_PROTOCOL,
                "",
                new IpfsId(peer(9), List.of(Multiaddr.parse("/ip4/10.0.0.9/tcp/4001")), ""),
                "other");
    }

    private static final class FakeSwarm implements IpfsSwarm {
        private final List<Multiaddr> connected = new ArrayList<>();
        private Duration delay = Duration.ofSeconds(30);

        @Override
        public Duration connectDelay() {
            return delay;
        }

        @Override
        public CompletableFuture<List<PeerId>> swarmPeers() {
            return CompletableFuture.completedFuture(connected.stream()
                    .flatMap(address -> address.peerId().stream())
                    .toList());
        }

        @Override
        public CompletableFuture<Void> connect(List<Multiaddr> addresses) {
            connected.addAll(addresses);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Cid> resolve(String path) {
            return CompletableFuture.failedFuture(new IllegalStateException(path));
        }
    }
}
