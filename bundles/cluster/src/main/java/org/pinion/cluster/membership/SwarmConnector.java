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
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.ClusterException;
import org.pinion.spi.IpfsId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.Peers;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this peer's IPFS node to those of all members: a configured delay after the peer became ready, and one ping
 * interval after it joined a cluster. This covers the nodes that {@link MemberDiscovery} could not connect because they
 * were offline. Fields belong to the lane.
 */
final class SwarmConnector {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration FALLBACK = Duration.ofSeconds(15);
    private static final int MAX_QUEUED = 64;

    private final Part<ClusterConfig> config;
    private final Part<IpfsSwarm> swarm;
    private final Peers peers;
    private final Workers workers;
    private final Lane lane;
    private @Nullable Cancellable planned;

    /** Schedules nothing until {@link #start} or {@link #joined}. */
    SwarmConnector(LocalPeer peer, Peers peers) {
        config = peer.part(ClusterConfig.class);
        swarm = peer.part(IpfsSwarm.class);
        this.peers = peers;
        workers = peer.workers();
        lane = peer.executors().lane("cluster.swarms", MAX_QUEUED);
    }

    /** Schedules the first round; called when the peer is ready. */
    void start() {
        IpfsSwarm swarm = this.swarm.now();
        lane.execute(() -> {
            Duration delay = swarm == null ? Duration.ZERO : swarm.connectDelay();
            if (!delay.isZero()) {
                lane.schedule(delay, this::connect);
            }
        });
    }

    /** Schedules a round after this peer has joined a cluster. Joins in quick succession share one round. */
    void joined() {
        ClusterConfig config = this.config.now();
        Duration delay = config == null ? FALLBACK : config.settings().monitorPingInterval();
        lane.execute(() -> {
            Cancellable old = planned;
            if (old != null) {
                old.cancel();
            }
            planned = lane.schedule(delay, this::connect);
        });
    }

    private void connect() {
        try {
            workers.execute(this::connectAll);
        } catch (RejectedExecutionException full) {
            LOG.warn("cannot connect to the IPFS nodes of the members: all workers are busy");
        }
    }

    private void connectAll() {
        List<Multiaddr> addresses = new ArrayList<>();
        try (Cursor<PeerInfo> members = peers.list()) {
            for (PeerInfo member = members.next(); member != null; member = members.next()) {
                IpfsId node = member.ipfs();
                if (member.error().isEmpty() && node != null && node.id() != null) {
                    addresses.addAll(IpfsNodeDialer.dialable(node.id(), node.addresses()));
                }
            }
        } catch (ClusterException e) {
            LOG.warn("cannot connect to the IPFS nodes of the members: {}", e.getMessage());
            return;
        }
        IpfsSwarm swarm = this.swarm.now();
        if (swarm != null) {
            swarm.connect(addresses);
        }
    }

    void close() {
        lane.close();
    }
}
