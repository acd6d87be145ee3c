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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.ClusterLog;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PluginCalls;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.IpfsId;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.start.internal.StartProgress;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.GuardMemory;

/**
 * Follows the two steps of a start. The peer is operational, and takes part in the cluster, once consensus is ready, the IPFS node
 * has responded and the other required components exist. It is ready once its remaining bundles and its API listeners have started,
 * too, and it has joined its cluster. Fields belong to the lane.
 */
final class PeerReadiness {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int MAX_QUEUED = 1024;

    private final PeerId self;
    private final Executors executors;
    private final Part<Consensus> consensus;
    private final Part<IpfsConnector> ipfs;
    private final Part<Datastore> datastore;
    private final List<Part<?>> needed;
    private volatile boolean hadDatastore;
    private final Guards guards;
    private final Lane lane;
    private final Part<StartProgress> progress;
    private final Part<JoinState> join;
    private final Runnable whenOperational;
    private final Runnable whenReady;
    private @Nullable Consensus asked;
    private boolean consensusReady;
    private boolean ipfsReady;
    private boolean askingIpfs;
    private boolean loggedWaiting;
    private @Nullable StartProgress awaited;
    private volatile boolean operational;
    private volatile boolean ready;
    private volatile String waitsFor = "consensus is not ready yet";

    /**
     * Checks nothing until {@link #partsChanged}.
     *
     * @param whenOperational called once, in this object's lane
     * @param whenReady called once after that, in the same lane
     */
    PeerReadiness(LocalPeer peer, Runnable whenOperational, Runnable whenReady) {
        self = peer.id();
        executors = peer.executors();
        consensus = peer.part(Consensus.class);
        ipfs = peer.part(IpfsConnector.class);
        datastore = peer.part(Datastore.class);
        needed = List.of(
                peer.part(ClusterConfig.class),
                peer.host(),
                peer.part(RpcClient.class),
                consensus,
                peer.part(PinState.class),
                peer.part(PinTracker.class),
                peer.part(Monitor.class),
                peer.part(Allocator.class),
                ipfs);
        guards = new Guards(peer.parts());
        progress = peer.part(StartProgress.class);
        join = peer.part(JoinState.class);
        this.whenOperational = whenOperational;
        this.whenReady = whenReady;
        lane = executors.lane("cluster.ready", MAX_QUEUED);
    }

    /** Whether the peer has ever been operational. */
    boolean wasOperational() {
        return operational;
    }

    /** The reasons why the peer is not ready now; empty if it is ready. */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        unavailable().forEach(part -> missing.add(part.name() + " is not available"));
        if (datastore.now() instanceof ProblemSource store) {
            store.problems().stream()
                    .filter(problem -> problem.code().equals(StoreFaults.UNWRITABLE))
                    .forEach(problem -> missing.add("the datastore cannot write: " + problem.text()));
        }
        guards.absentForContent().map(GuardMemory::describeAbsence).ifPresent(missing::add);
        if (!isAnnounced()) {
            Optional.ofNullable(join.now()).flatMap(JoinState::waiting).ifPresent(missing::add);
            String waiting = waitsFor;
            if (!waiting.isEmpty()) {
                missing.add(waiting);
            }
            StartProgress start = progress.now();
            if (start != null) {
                missing.addAll(start.pending());
            }
            if (missing.isEmpty()) {
                missing.add("the peer is finishing its start");
            }
        }
        return missing;
    }

    /** Shares a lock with {@link #announce}, so that the log and the readiness probe never disagree. */
    private synchronized boolean isAnnounced() {
        return ready;
    }

    private synchronized void announce() {
        ClusterLog.ready();
        ready = true;
    }

    /**
     * The required components that are unavailable. The datastore counts only once it was seen, because a third-party
     * consensus and tracker may need none.
     */
    private List<Part<?>> unavailable() {
        List<Part<?>> away = new ArrayList<>();
        for (Part<?> part : needed) {
            if (part.now() == null) {
                away.add(part);
            }
        }
        if (datastore.now() != null) {
            hadDatastore = true;
        } else if (hadDatastore) {
            away.add(datastore);
        }
        return away;
    }

    /** Called when a component was added, removed or replaced. */
    void partsChanged() {
        if (!ready) {
            lane.execute(this::advance);
        }
    }

    private void advance() {
        if (ipfsReady) {
            finish();
        } else if (consensusReady) {
            askIpfs();
        } else {
            askConsensus();
        }
    }

    /** Consensus and the IPFS node have responded. */
    private void finish() {
        if (ready || !unavailable().isEmpty()) {
            return;
        }
        if (!operational) {
            operational = true;
            whenOperational.run();
        }
        JoinState joining = join.now();
        if (joining != null && joining.waiting().isPresent()) {
            joining.joined().thenRun(() -> lane.executeAlways(this::finish));
            return;
        }
        // A peer can run without the supervision bundle, which reports the progress.
        StartProgress start = progress.now();
        if (start == null || start.pending().isEmpty()) {
            announce();
            whenReady.run();
        } else if (!start.equals(awaited)) {
            awaited = start;
            start.finished().thenRun(() -> lane.executeAlways(this::finish));
        }
    }

    private void askConsensus() {
        Consensus consensus = this.consensus.now();
        if (consensus == null || consensus.equals(asked)) {
            return;
        }
        asked = consensus;
        PluginCalls.call(consensus::ready)
                .whenComplete((nothing, failure) -> lane.execute(() -> {
                    if (!consensus.equals(this.consensus.now())) {
                        asked = null;
                        advance();
                    } else if (failure != null) {
                        ClusterLog.consensusFailed(
                                String.valueOf(ClusterException.of(failure).getMessage()));
                    } else {
                        consensusReady = true;
                        waitsFor = "the IPFS node has not responded yet";
                        ClusterLog.members(self, consensus.peers());
                        askIpfs();
                    }
                }));
    }

    private void askIpfs() {
        IpfsConnector ipfs = this.ipfs.now();
        if (operational || askingIpfs || ipfs == null) {
            return;
        }
        askingIpfs = true;
        PluginCalls.call(ipfs::id).whenComplete((id, failure) -> lane.execute(() -> answered(id, failure)));
    }

    private void answered(@Nullable IpfsId id, @Nullable Throwable failure) {
        PeerId node = id == null ? null : id.id();
        if (failure == null && node != null) {
            ClusterLog.ipfsReady(node);
            ipfsReady = true;
            waitsFor = "";
            finish();
            return;
        }
        if (!loggedWaiting) {
            loggedWaiting = true;
            ClusterLog.waitingForIpfs();
        }
        lane.schedule(RETRY, () -> {
            askingIpfs = false;
            askIpfs();
        });
    }

    void close() {
        lane.close();
    }
}
