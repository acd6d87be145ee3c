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
package org.pinion.cluster.health;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Quorum;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.ReplicaController;

/**
 * The members whose pings have stopped. A peer stays listed until it returns, is removed, or a day has passed. Any
 * thread.
 */
final class UnreachablePeers implements AlertListener {
    /**
     * A CRDT cluster has no member list, so a peer that is unreachable for longer than this counts as gone for good.
     */
    static final Duration RETENTION = Duration.ofDays(1);

    private static final int MAX_PEERS = 1000;

    private final PeerId self;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Monitor> monitor;
    private final Part<Consensus> consensus;
    private final Part<Quorum> quorum;
    private final Part<ReplicaController> controller;
    /** When each peer became unreachable; guarded by itself. */
    private final Map<PeerId, Instant> since = new LinkedHashMap<>();

    UnreachablePeers(LocalPeer peer) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        monitor = peer.part(Monitor.class);
        consensus = peer.part(Consensus.class);
        quorum = peer.part(Quorum.class);
        controller = peer.part(ReplicaController.class);
    }

    @Override
    public void alert(Alert alert) {
        PeerId peer = alert.metric().peer();
        if (alert.metric().name().equals("ping") && !peer.equals(self)) {
            synchronized (since) {
                if (since.size() < MAX_PEERS) {
                    since.putIfAbsent(peer, alert.triggeredAt());
                }
            }
        }
    }

    /** The text of the problem for a peer that became unreachable at {@code when}. */
    String text(Instant when) {
        return "unreachable since " + when.truncatedTo(ChronoUnit.SECONDS)
                + "; start it, or check the network between the peers. " + RepinningAdvice.of(config.now());
    }

    /** The peers that are unreachable now, each with the time when it became so. */
    Map<PeerId, Instant> current() {
        Monitor monitor = this.monitor.now();
        Consensus consensus = this.consensus.now();
        Instant now = executors.clock().instant();
        synchronized (since) {
            since.entrySet()
                    .removeIf(away -> monitor != null && isAlive(monitor, away.getKey(), now)
                            || quorum.now() != null
                                    && consensus != null
                                    && !consensus.peers().contains(away.getKey())
                            || hasLeft(away.getKey())
                            || now.isAfter(away.getValue().plus(RETENTION)));
            return new LinkedHashMap<>(since);
        }
    }

    /** A peer that is draining or retired is expected to stop, unless a quorum still counts on it. */
    private boolean hasLeft(PeerId peer) {
        ReplicaController present = controller.now();
        return quorum.now() == null && present != null && present.isLeaving(peer);
    }

    private static boolean isAlive(Monitor monitor, PeerId peer, Instant now) {
        return monitor.latest("ping", peer)
                .filter(ping -> !ping.isDiscardable(now))
                .isPresent();
    }
}
