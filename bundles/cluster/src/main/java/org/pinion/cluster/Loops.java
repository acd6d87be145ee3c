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
package org.pinion.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.informer.Informer.Reading;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a ready peer tells the others again and again, and whether a peer is still a
 * member. Fields belong to the lane.
 */
final class Loops {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final String PING = "ping";
    private static final Duration FALLBACK = Duration.ofSeconds(15);
    private static final int MAX_QUEUED = 4096;

    private final PeerId self;
    private final Executors executors;
    private final ProblemSources problems;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<Monitor> monitor;
    private final Part<IpfsConnector> ipfs;
    private final Part<Datastore> datastore;
    private final Lane lane;
    private final Upkeep upkeep;
    private final Runnable shutdown;
    private final OwnMetrics metrics;
    private final Measuring measuring;
    private final OwnNode node;
    private final ClusterBoundary boundary;
    private boolean started;
    private Cancellable nextPing = () -> {};
    private Cancellable nextWatch = () -> {};
    /** The intervals that were planned with: changed settings count at once. */
    private Duration plannedPing = Duration.ZERO;

    private Duration plannedWatch = Duration.ZERO;
    /** What metrics come from and go to, as it was when it was looked at last. */
    private List<@Nullable Object> sources = List.of();

    private volatile Runnable whenJoined = () -> {};

    /**
     * Nothing runs yet.
     *
     * @param shutdown ends the process when this peer was removed
     */
    Loops(LocalPeer peer, Upkeep upkeep, Runnable shutdown) {
        self = peer.id();
        executors = peer.executors();
        problems = peer.problems();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        monitor = peer.part(Monitor.class);
        ipfs = peer.part(IpfsConnector.class);
        datastore = peer.part(Datastore.class);
        this.upkeep = upkeep;
        this.shutdown = shutdown;
        metrics = new OwnMetrics(peer);
        measuring = new Measuring(peer, metrics);
        node = new OwnNode(peer);
        boundary = new ClusterBoundary(peer);
        lane = executors.lane("cluster.loops", MAX_QUEUED);
    }

    /** What lets the informers measure. */
    Measuring measuring() {
        return measuring;
    }

    /** This peer's IPFS node. */
    OwnNode node() {
        return node;
    }

    /** What else follows a join. */
    void whenJoined(Runnable listener) {
        whenJoined = listener;
    }

    /** The peer is ready. */
    void start() {
        lane.execute(() -> {
            started = true;
            ping();
            lookAtSources();
            watch();
        });
        measuring.start();
        upkeep.start();
    }

    /** Some part came or went. */
    void partsChanged() {
        measuring.partsChanged();
        lane.execute(() -> {
            if (started) {
                lookAtSources();
                followSettings();
            } else if (!watchInterval().equals(plannedWatch)) {
                planWatch(); // who was removed while it was away never gets ready
            }
        });
    }

    /** This peer joined another: it is told everything at once, and what is missing here is pinned. */
    void joined(PeerId peer) {
        bookPing(peer);
        lane.execute(() -> {
            if (started) {
                publishPing();
            }
        });
        measuring.measureSoon();
        upkeep.recoverSoon();
        whenJoined.run();
    }

    /** Counts a peer that was reached as a member until its own pings come. */
    void bookPing(PeerId peer) {
        Monitor monitor = this.monitor.now();
        Instant now = now();
        if (monitor != null
                && monitor.latest(PING, peer)
                        .filter(metric -> !metric.isDiscardable(now))
                        .isEmpty()) {
            monitor.log(metrics.metric(
                    new Reading(PING, "", 0, false, true), peer, pingInterval().multipliedBy(2)));
        }
    }

    /** Something that pings say changed. */
    void pingNow() {
        lane.execute(() -> {
            if (started) {
                publishPing();
            }
        });
    }

    private void ping() {
        node.look().thenRun(() -> lane.execute(this::publishPing));
        plannedPing = pingInterval();
        nextPing.cancel();
        nextPing = lane.schedule(plannedPing, this::ping);
    }

    private void publishPing() {
        String value = PingValue.of(peername(), node.now(), problems.forOthers())
                .withReachability(problems.reachability())
                .withProfile(profile())
                .toJson();
        metrics.publish(
                List.of(new Reading(PING, value, 0, false, true)),
                pingInterval().multipliedBy(2));
    }

    /** After one of them was replaced everything is measured and told at once: metrics of before may be lost. */
    private void lookAtSources() {
        List<@Nullable Object> now = Arrays.asList(this.monitor.now(), ipfs.now(), datastore.now());
        if (now.equals(sources)) {
            return;
        }
        boolean first = sources.isEmpty();
        sources = now;
        if (!first && this.monitor.now() != null) {
            publishPing();
            measuring.measureSoon();
        }
    }

    private void watch() {
        Consensus consensus = this.consensus.now();
        if (consensus != null) {
            List<PeerId> members = members(consensus);
            if (!members.isEmpty() && !members.contains(self)) {
                ClusterEvents.removed();
                shutdown.run();
                return;
            }
        }
        planWatch();
    }

    private static List<PeerId> members(Consensus consensus) {
        try {
            return consensus.peers();
        } catch (RuntimeException e) {
            LOG.debug("members are not known now", e);
            return List.of();
        }
    }

    private void planWatch() {
        plannedWatch = watchInterval();
        nextWatch.cancel();
        nextWatch = lane.schedule(plannedWatch, this::watch);
    }

    /** Changed intervals count from now on, not when the old ones are over. */
    private void followSettings() {
        if (this.config.now() == null) {
            return;
        }
        if (!pingInterval().equals(plannedPing)) {
            ping();
        }
        if (!watchInterval().equals(plannedWatch)) {
            planWatch();
        }
    }

    private Duration watchInterval() {
        ClusterConfig config = this.config.now();
        return config == null ? FALLBACK : config.settings().peerWatchInterval();
    }

    private Duration pingInterval() {
        ClusterConfig config = this.config.now();
        return config == null ? FALLBACK : config.settings().monitorPingInterval();
    }

    private MemberProfile profile() {
        ClusterConfig config = this.config.now();
        return config == null ? MemberProfile.UNKNOWN : MemberProfile.of(boundary.own(), config.settings());
    }

    private String peername() {
        @Nullable ClusterConfig config = this.config.now();
        return config == null ? "" : config.settings().peername();
    }

    private Instant now() {
        return executors.clock().instant();
    }

    void close() {
        measuring.close();
        lane.close();
    }
}
