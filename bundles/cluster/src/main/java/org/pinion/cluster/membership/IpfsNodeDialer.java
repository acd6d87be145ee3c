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

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.IpfsId;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsconnector.internal.MemberLinks;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PinRetries;
import org.pinion.spi.query.PeerNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this peer's IPFS node to those of the members, because it fetches content from connected nodes. A node that
 * is not connected is redialled with backoff, and then reported. All methods but {@link #problems} are called in the lane that the constructor gets.
 */
final class IpfsNodeDialer implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    /** The most rounds between two attempts. */
    private static final int LONGEST_PAUSE = 30;

    /** A node is reported after so many failed dials, which take about a minute. */
    private static final int REPORTED_FAILURES = 4;

    private final LocalPeer peer;
    private final Part<PeerNames> names;
    private final Part<IpfsConnector> connector;
    private final MemberSnapshots snapshots;
    private final LastingProblem apart;
    private final Part<PinTracker> tracker;
    private final Part<IpfsSwarm> swarm;
    private final Executor lane;
    private final Map<PeerId, Node> nodes = new HashMap<>();
    /** The members whose node is not known to be connected, each with the number of failed dials. */
    private final Map<PeerId, Integer> unconnected = new HashMap<>();

    /** The members to ask again, because their node may have stopped or moved. */
    private final Set<PeerId> doubted = new HashSet<>();

    private long round;
    private boolean nodeResponds;
    private volatile List<Problem> problems = List.of();

    /** An IPFS node. Each of its addresses ends in its id. */
    private record Node(PeerId id, List<Multiaddr> addresses) {}

    IpfsNodeDialer(LocalPeer peer, Executor lane) {
        this.peer = peer;
        names = peer.part(PeerNames.class);
        connector = peer.part(IpfsConnector.class);
        snapshots = MemberSnapshots.of(peer);
        apart = new LastingProblem("ipfs-apart", Duration.ZERO, peer.executors());
        tracker = peer.part(PinTracker.class);
        swarm = peer.part(IpfsSwarm.class);
        this.lane = lane;
    }

    /** Whether the IPFS node of a member is known. */
    boolean knows(PeerId member) {
        return nodes.containsKey(member) && !doubted.contains(member);
    }

    /** Forgets the node of a member that has disconnected. */
    void forget(PeerId member) {
        snapshots.observeNode(member, false);
        nodes.remove(member);
        doubted.remove(member);
        unconnected.remove(member);
    }

    /** Records and dials the node that a member reports, or forgets it if it is not running. */
    void learn(PeerId member, @Nullable IpfsId reported) {
        PeerId id = reported == null ? null : reported.id();
        if (reported == null
                || id == null
                || reported.addresses().isEmpty()
                || !reported.error().isEmpty()) {
            forget(member);
            return;
        }
        Node node = new Node(id, dialable(id, reported.addresses()));
        doubted.remove(member);
        Node before = nodes.put(member, node);
        if (!node.equals(before)) {
            if (before != null && !before.id().equals(id)) {
                snapshots.observeNode(member, false);
            }
            introduceMembers();
            unconnected.putIfAbsent(member, 0);
            dial(member, node);
        }
    }

    private void introduceMembers() {
        if (swarm.now() instanceof MemberLinks links) {
            ClusterMembership now = snapshots.refreshed(nodes.keySet());
            List<MemberLinks.Member> members = new ArrayList<>();
            for (Map.Entry<PeerId, Node> one : nodes.entrySet()) {
                members.add(new MemberLinks.Member(
                        one.getKey(),
                        one.getValue().id(),
                        one.getValue().addresses(),
                        now.of(one.getKey()).trusted(),
                        now.keepsContentPrivate(one.getKey())));
            }
            links.setMembers(members);
        }
    }

    private boolean isTrusted(PeerId member) {
        return snapshots.covering(Set.of(member)).of(member).trusted();
    }

    /** Dials all nodes, because this peer's IPFS node was replaced and has no connections. */
    void dialAll() {
        introduceMembers();
        nodes.forEach((member, node) -> {
            unconnected.put(member, 0);
            dial(member, node);
        });
    }

    /** Called once a round: redials the nodes whose backoff has elapsed. */
    void redialDue() {
        round++;
        introduceMembers();
        IpfsSwarm ours = swarm.now();
        // Listing the peers of a daemon is expensive.
        if (ours != null
                && !nodes.isEmpty()
                && (ours instanceof MemberLinks || !problems.isEmpty() || round % LONGEST_PAUSE == 0)) {
            ours.swarmPeers().thenAccept(connected -> lane.execute(() -> compareWith(connected)));
        }
        problems = apart.look(unconnected.isEmpty() ? null : describeUnreachable());

        for (Map.Entry<PeerId, Integer> waiting : Map.copyOf(unconnected).entrySet()) {
            Node node = nodes.get(waiting.getKey());
            int tries = waiting.getValue();
            if (node != null && tries > 0 && round % Math.min(tries, LONGEST_PAUSE) == 0) {
                dial(waiting.getKey(), node);
            }
        }
    }

    private void compareWith(List<PeerId> connected) {
        nodes.forEach((member, node) -> {
            if (!connected.contains(node.id())) {
                // A follower redials from its side, and a connection manager may have dropped it on purpose.
                if (isTrusted(member) && unconnected.putIfAbsent(member, 0) == null) {
                    dial(member, node, () -> unconnected.remove(member));
                }
            } else if (unconnected.containsKey(member)) {
                reached(member);
            }
        });
    }

    /** Untrusted peers are left out, because nobody here can open a volunteer's ports. */
    private @Nullable String describeUnreachable() {
        ClusterMembership now = snapshots.covering(nodes.keySet());
        // A member that may not hold content has a problem of its own.
        List<PeerId> members = unconnected.keySet().stream()
                .filter(member -> unconnected.getOrDefault(member, 0) >= REPORTED_FAILURES && isTrusted(member))
                .filter(member -> !now.of(member).writes() || now.of(member).mayHoldContent())
                .sorted()
                .toList();
        Node node = members.isEmpty() ? null : nodes.get(members.get(0));
        if (node == null || !nodeResponds) {
            return null;
        }
        String other = name(members.get(0));

        String ports = node.addresses().stream()
                .flatMap(address -> address.value("tcp").stream())
                .distinct()
                .limit(3)
                .collect(Collectors.joining(" or "));
        return "the IPFS nodes of " + name(peer.id()) + " and " + other + " cannot connect, so they cannot copy content"
                + (members.size() > 1 ? " (nor can " + (members.size() - 1) + " more)" : "")
                + "; open " + (ports.isEmpty() ? "the IPFS port" : "TCP port " + ports) + " of " + other
                + ", and check the addresses that its node announces and filters";
    }

    private String name(PeerId member) {
        PeerNames known = names.now();
        return known == null ? member.toString() : known.name(member);
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    /** Not for a connection that is merely renewed, because it retries all failed pins. */
    private void reached(PeerId member) {
        snapshots.observeNode(member, nodes.containsKey(member));
        unconnected.remove(member);
        if (tracker.now() instanceof PinRetries retries) {
            retries.nodeCame();
        }
    }

    /** Several peers can share one daemon. */
    private CompletableFuture<Boolean> isOwn(Node node) {
        IpfsConnector ours = connector.now();
        return ours == null
                ? CompletableFuture.completedFuture(false)
                : ours.id().thenApply(id -> Objects.equals(node.id(), id.id()));
    }

    /** The addresses of an IPFS node, each ending in its id. */
    static List<Multiaddr> dialable(PeerId node, List<Multiaddr> addresses) {
        return addresses.stream()
                .map(address -> address.peerId().isPresent() ? address : address.withPeerId(node))
                .toList();
    }

    private void dial(PeerId member, Node node) {
        dial(member, node, () -> reached(member));
    }

    private void dial(PeerId member, Node node, Runnable onSuccess) {
        IpfsSwarm ours = swarm.now();
        if (ours == null) {
            return; // dialAll is called when an IPFS connector appears
        }
        ours.connect(node.addresses())
                .thenCompose(tried -> ours.swarmPeers())
                .thenCompose(connected ->
                        connected.contains(node.id()) ? CompletableFuture.completedFuture(true) : isOwn(node))
                .whenComplete((connected, failure) -> lane.execute(() -> {
                    nodeResponds = failure == null;
                    if (failure == null && connected) {
                        onSuccess.run();
                    } else if (unconnected.computeIfPresent(member, (same, tries) -> tries + 1) != null) {
                        doubted.add(member);
                        LOG.debug("the IPFS node of {} is not connected yet", member, failure);
                    }
                }));
    }
}
