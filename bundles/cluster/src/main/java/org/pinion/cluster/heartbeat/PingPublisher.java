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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.ReceiptSupport;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.informer.Informer.Reading;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.RemovalState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** Publishes this peer's ping every {@code monitor_ping_interval} once the peer is ready. Fields belong to the lane. */
final class PingPublisher {
    private static final String PING = "ping";
    private static final Duration FALLBACK = Duration.ofSeconds(15);
    private static final int MAX_QUEUED = 4096;

    private final Executors executors;
    private final ProblemSources problems;
    private final Part<ClusterConfig> config;
    private final Part<Monitor> monitor;
    private final Part<IpfsConnector> ipfs;
    private final Part<Datastore> datastore;
    private final Part<ApiAuthentication> authentication;
    private final Part<PolicySettings> settings;
    private final Part<RemovalState> removals;
    private final Lane lane;
    private final Job job;
    private final MetricPublisher metrics;
    private final InformerScheduler informers;
    private final IpfsIdCache node;
    private final MemberSnapshots members;
    private final ReceiptSupport receipts;
    private final String runId;
    private volatile List<String> jobs = List.of();
    private Duration scheduled = Duration.ZERO;
    private boolean started;
    private boolean announcedReceipts;
    private String announcedCluster = "";

    /** The monitor, IPFS connector and datastore that were last seen, to detect their replacement. */
    private List<@Nullable Object> sources = List.of();

    PingPublisher(LocalPeer peer, MetricPublisher metrics, InformerScheduler informers, IpfsIdCache node) {
        executors = peer.executors();
        problems = peer.problems();
        config = peer.part(ClusterConfig.class);
        monitor = peer.part(Monitor.class);
        ipfs = peer.part(IpfsConnector.class);
        datastore = peer.part(Datastore.class);
        authentication = peer.part(ApiAuthentication.class);
        settings = peer.part(PolicySettings.class);
        removals = peer.part(RemovalState.class);
        receipts = new ReceiptSupport(peer);
        this.metrics = metrics;
        this.informers = informers;
        this.node = node;
        members = MemberSnapshots.of(peer);
        runId = Long.toHexString(executors.random().nextLong());
        lane = executors.lane("cluster.loops", MAX_QUEUED);
        job = peer.job("peers.ping", JobScope.EVERY_PEER).on(lane).build(run -> ping());
    }

    /** Starts pinging; called when the peer is ready. */
    void start() {
        lane.execute(() -> {
            started = true;
            scheduled = interval();
            job.wake();
            republishAfterSwap();
        });
    }

    /** Called when a component was added, removed or replaced, or the settings changed. */
    void partsChanged() {
        lane.execute(() -> {
            if (started) {
                republishAfterSwap();
                if (config.now() != null && !interval().equals(scheduled)) {
                    job.wake();
                } else if (announcedReceipts != receipts.isIssuing() || hasChangedCluster()) {
                    publishPing();
                }
            }
        });
    }

    /**
     * Records an empty ping for a peer that was just reached, so that it counts as alive until its own pings arrive.
     */
    void assumeAlive(PeerId peer) {
        Monitor monitor = this.monitor.now();
        Instant now = executors.clock().instant();
        if (monitor != null
                && monitor.latest(PING, peer)
                        .filter(metric -> !metric.isDiscardable(now))
                        .isEmpty()) {
            monitor.log(metrics.metric(
                    new Reading(PING, "", 0, false, true), peer, interval().multipliedBy(2)));
        }
    }

    /** Publishes a ping ahead of schedule. */
    void pingNow() {
        lane.execute(() -> {
            if (started) {
                publishPing();
            }
        });
    }

    void offerJobs(List<String> offers) {
        if (!offers.equals(jobs)) {
            jobs = offers;
            pingNow();
        }
    }

    /** It does not wait for the IPFS node, because a slow one would stretch the interval until the pings expire. */
    private Next ping() {
        node.refresh().thenRun(this::pingNow);
        scheduled = interval();
        return Next.after(scheduled);
    }

    private Duration interval() {
        ClusterConfig current = config.now();
        return current == null ? FALLBACK : current.settings().monitorPingInterval();
    }

    /** After a swap of the consensus, the others would take this peer for one of another cluster until its next ping. */
    private boolean hasChangedCluster() {
        String cluster = members.ownCluster();
        return !cluster.isEmpty() && !announcedCluster.isEmpty() && !cluster.equals(announcedCluster);
    }

    private void publishPing() {
        announcedCluster = members.ownCluster();
        announcedReceipts = receipts.isIssuing();
        String value = PingValue.of(peername(), node.current(), problems.forPings())
                .withReachability(problems.reachability())
                .withProfile(profile())
                .toJson();
        metrics.publish(
                List.of(new Reading(PING, value, 0, false, true)), interval().multipliedBy(2));
    }

    /**
     * Publishes the ping and all metrics at once after a component was replaced, because earlier metrics may be lost.
     */
    private void republishAfterSwap() {
        List<@Nullable Object> now = Arrays.asList(this.monitor.now(), ipfs.now(), datastore.now());
        if (now.equals(sources)) {
            return;
        }
        boolean first = sources.isEmpty();
        sources = now;
        if (!first && this.monitor.now() != null) {
            publishPing();
            informers.measureSoon();
        }
    }

    private MemberProfile profile() {
        ClusterConfig config = this.config.now();
        ApiAuthentication authentication = this.authentication.now();
        return config == null
                ? MemberProfile.UNKNOWN.withRun(runId)
                : MemberProfile.of(members.ownCluster(), config.settings())
                        .withAuthentication(authentication != null && authentication.isInUse())
                        .withJobs(jobs)
                        .withReceipts(announcedReceipts)
                        .withRun(runId)
                        .withRemovals(removalsDigest())
                        .withSettings(MemberProfile.digest(settings.now()));
    }

    private String removalsDigest() {
        RemovalState state = removals.now();
        return state == null ? "" : state.digest();
    }

    private String peername() {
        @Nullable ClusterConfig config = this.config.now();
        return config == null ? "" : config.settings().peername();
    }

    void close() {
        lane.close();
    }
}
