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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.IpfsId;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinRetries;
import org.pinion.spi.pintracker.PinTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this peer's IPFS node to those of the members, because it fetches content from connected nodes. A node that
 * is not connected is redialled with backoff. All methods are called in the lane that the constructor gets.
 */
final class IpfsNodeDialer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    /** The most rounds between two attempts. */
    private static final int LONGEST_PAUSE = 30;

    private final Part<PinTracker> tracker;
    private final Part<IpfsSwarm> swarm;
    private final Executor lane;
    private final Map<PeerId, Node> nodes = new HashMap<>();
    /** The members whose node is not known to be connected, each with the number of failed dials. */
    private final Map<PeerId, Integer> unconnected = new HashMap<>();

    private long round;

    /** An IPFS node. Each of its addresses ends in its id. */
    private record Node(PeerId id, List<Multiaddr> addresses) {}

    IpfsNodeDialer(LocalPeer peer, Executor lane) {
        tracker = peer.part(PinTracker.class);
        swarm = peer.part(IpfsSwarm.class);
        this.lane = lane;
    }

    /** Whether the IPFS node of a member is known. */
    boolean knows(PeerId member) {
        return nodes.containsKey(member);
    }

    /** Forgets the node of a member that has disconnected. */
    void forget(PeerId member) {
        nodes.remove(member);
        unconnected.remove(member);
    }

    /**
     * Records and dials the node that a member reports. Does nothing if the member does not know its node's addresses
     * yet.
     */
    void learn(PeerId member, @Nullable IpfsId reported) {
        PeerId id = reported == null ? null : reported.id();
        if (reported == null || id == null || reported.addresses().isEmpty()) {
            return;
        }
        Node node = new Node(id, dialable(id, reported.addresses()));
        nodes.put(member, node);
        unconnected.put(member, 0);
        dial(member, node);
    }

    /** Dials all nodes, because this peer's IPFS node was replaced and has no connections. */
    void dialAll() {
        nodes.forEach((member, node) -> {
            unconnected.put(member, 0);
            dial(member, node);
        });
    }

    /** Called once a round: redials the nodes whose backoff has elapsed. */
    void redialDue() {
        round++;
        for (Map.Entry<PeerId, Integer> waiting : Map.copyOf(unconnected).entrySet()) {
            Node node = nodes.get(waiting.getKey());
            int tries = waiting.getValue();
            if (node != null && tries > 0 && round % Math.min(tries, LONGEST_PAUSE) == 0) {
                dial(waiting.getKey(), node);
            }
        }
    }

    /** The addresses of an IPFS node, each ending in its id. */
    static List<Multiaddr> dialable(PeerId node, List<Multiaddr> addresses) {
        return addresses.stream()
                .map(address -> address.peerId().isPresent() ? address : address.withPeerId(node))
                .toList();
    }

    private void dial(PeerId member, Node node) {
        IpfsSwarm ours = swarm.now();
        if (ours == null) {
            return; // dialAll is called when an IPFS connector appears
        }
        ours.connect(node.addresses())
                .thenCompose(tried -> ours.swarmPeers())
                .whenComplete((connected, failure) -> lane.execute(() -> {
                    if (failure == null && connected != null && connected.contains(node.id())) {
                        unconnected.remove(member);
                        if (this.tracker.now() instanceof PinRetries tracker) {
                            tracker.nodeCame();
                        }
                    } else if (unconnected.computeIfPresent(member, (same, tries) -> tries + 1) != null) {
                        LOG.debug("the IPFS node of {} is not connected yet", member, failure);
                    }
                }));
    }
}
