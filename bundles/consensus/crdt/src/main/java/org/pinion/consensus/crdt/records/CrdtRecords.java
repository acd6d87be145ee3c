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
package org.pinion.consensus.crdt.records;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.common.Waits;
import org.pinion.consensus.common.EngineGate;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.StoredRecords;
import org.pinion.consensus.common.SwappableEngine;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.RecordSync;
import org.pinion.toolkit.internal.MemberAgreement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the cluster records while the CRDT consensus is configured. They have their own lane and protocol, and share only
 * the cluster's name and its trusted peers with the pin set.
 *
 * @spec bundles/state/cluster-records.md
 */
@Component(
        name = "org.pinion.consensus.crdt.records",
        service = {
            ClusterRecords.class,
            RecordSync.class,
            RecordQuorum.class,
            RecordCommits.class,
            SwappableEngine.class,
            ProblemSource.class,
            FigureSource.class
        },
        immediate = true,
        configurationPid = "org.pinion.consensus.crdt",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class CrdtRecords extends StoredRecords
        implements RecordSync, SwappableEngine, ProblemSource, FigureSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final String BEHIND = "records-behind";
    private static final Duration BEHIND_PATIENCE = Duration.ofMinutes(1);
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(10);
    private static final Duration LANE_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_TASKS = 1024;
    private static final String STARTING =
            "cluster records are unavailable while the consensus or the datastore is starting; try again";

    private final Host host;
    private final Executors executors;
    private final Lane lane;
    private final Parts parts;
    private final EngineGate gate;
    private final Part<Datastore> datastore;
    private final Part<TrustPolicy> trust;
    private final Part<NamedCluster> cluster;
    private final Part<ClusterConfig> config;
    private final Part<MemberAgreement> agreement;
    private final PendingRecords pending;
    private final LastingProblem behind;
    private final RecordCoordinator coordinator;

    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.MULTIPLE)
    private volatile List<RecordListener> listeners = List.of();

    private final RecordFeed feed = new RecordFeed(() -> listeners);
    private volatile @Nullable RecordReplica replica;
    private volatile @Nullable String openFailure;
    private volatile boolean follower;
    private volatile boolean joined;
    private volatile boolean closed;

    // Confined to the lane.
    private boolean configured;
    private @Nullable Dependencies used;
    private Cancellable reopening = () -> {};

    private record Dependencies(Datastore store, TrustPolicy trust, NamedCluster cluster) {}

    /** Synchronization starts once the datastore, the consensus and the cluster section are available. */
    @Activate
    public CrdtRecords(
            BundleContext context,
            @Reference(target = "(pinion.host=cluster)") Host host,
            @Reference Executors executors) {
        this.host = host;
        this.executors = executors;
        lane = executors.lane("consensus.crdt.records", MAX_TASKS);
        pending = new PendingRecords(lane, this::write);
        behind = new LastingProblem(BEHIND, BEHIND_PATIENCE, executors);
        parts = new Parts(context);
        gate = new EngineGate(CrdtSettings.ENGINE, parts);
        datastore = parts.of(Datastore.class);
        trust = parts.of(TrustPolicy.class);
        cluster = parts.of(NamedCluster.class);
        config = parts.of(ClusterConfig.class);
        agreement = parts.of(MemberAgreement.class);
        coordinator =
                new RecordCoordinator(new OpenLog(), new Voters(host.id(), parts, this::agentOf), parts, executors);
        serveOnceConnected();
        Part<JoinState> join = parts.of(JoinState.class);
        join.listen(() -> awaitJoin(join.now()));
        awaitJoin(join.now());
        parts.listen(() -> lane.executeAlways(this::open));
        lane.executeAlways(this::open);
    }

    /** The queries have to be served before the other peer has learned that this one is a member. */
    private void serveOnceConnected() {
        Runnable serve = coordinator::peerConnected;
        Registration events = host.listen(new HostListener() {
            @Override
            public void peerConnected(PeerId peer) {
                lane.executeAlways(serve);
            }
        });
        parts.untilClosed(events::close);
        if (!host.connections().isEmpty()) {
            serve.run();
        }
    }

    private void awaitJoin(@Nullable JoinState state) {
        if (state != null) {
            state.joined().thenRun(() -> {
                joined = true;
                trustChanged();
            });
        }
    }

    /** The trusted peers may have changed. */
    @Modified
    void modified() {
        trustChanged();
    }

    @Override
    public boolean hasReceived() {
        RecordReplica running = replica;
        return running != null && running.log().hasReceived();
    }

    @Override
    public boolean isRefused() {
        RecordReplica running = replica;
        return running != null && running.status().distrust() != null;
    }

    @Override
    public boolean isOfferedBy(PeerId peer) {
        return host.peerstore().protocols(peer).contains(RecordProtocol.ID);
    }

    @Override
    public void trustChanged() {
        RecordReplica running = replica;
        if (running != null) {
            running.maintainSoon();
        }
    }

    private void open() {
        Dependencies now = closed ? null : dependencies();
        if (Objects.equals(now, used)) {
            return;
        }
        RecordReplica old = replica;
        replica = null;
        used = null;
        openFailure = null;
        reopening.cancel();
        if (old != null) {
            old.close();
        }
        if (now == null) {
            return;
        }
        try {
            RecordLog log = new RecordLog(
                    now.store(),
                    new RecordTrust(host.id(), now.trust(), agreement::now, () -> joined),
                    feed.counters());
            replica = new RecordReplica(
                    new RecordSession(lane, log, now.trust(), now.cluster().name(), executors::nanoTime, () -> joined),
                    host,
                    feed,
                    coordinator);
            used = now;
        } catch (RuntimeException e) {
            openFailure = "the cluster records cannot be opened: "
                    + ClusterException.of(e).getMessage() + "; check the disk";
            LOG.warn("{}", openFailure);
            reopening = lane.schedule(REOPEN_DELAY, this::open);
        }
    }

    /** Returns null while one is missing, and for a follower, which neither serves nor requests records. */
    private @Nullable Dependencies dependencies() {
        // While the cluster section is unavailable, its last value stays in effect.
        ClusterConfig section = config.now();
        if (section != null) {
            follower = section.settings().followerMode();
            configured = true;
            if (!follower && !section.joining().closedUntilJoined()) {
                joined = true;
            }
        }
        if (!configured || follower) {
            return null;
        }
        Datastore store = datastore.now();
        TrustPolicy policy = trust.now();
        NamedCluster named = cluster.now();
        // During a swap, Raft's policy is the preferred one until Raft has stopped.
        boolean isForeign =
                policy instanceof SwappableEngine other && !other.engine().equals(engine());
        return store == null || policy == null || named == null || isForeign || !mayRun(store)
                ? null
                : new Dependencies(store, policy, named);
    }

    private boolean mayRun(Datastore store) {
        try {
            return gate.mayRun(store);
        } catch (ClusterException reportedByThePinSet) {
            return false;
        }
    }

    @Override
    protected EngineGate gate() {
        return gate;
    }

    @Override
    public String engine() {
        return CrdtSettings.ENGINE;
    }

    @Override
    public CompletionStage<Void> refresh() {
        return CompletableFuture.runAsync(this::open, lane::executeAlways);
    }

    @Override
    public Optional<String> pendingWork() {
        RecordReplica running = replica;
        if (running == null) {
            return Optional.of("has not opened its records");
        }
        return isBehind()
                        || running.log().hasUncheckedRecords()
                        || running.status().following() + 1 < voters()
                ? Optional.of("is not receiving the records of all members")
                : Optional.empty();
    }

    private RecordReplica running() {
        RecordReplica running = replica;
        if (running == null) {
            throw PendingRecords.stopping();
        }
        return running;
    }

    private List<List<LogEntry>> write(List<RecordCommit> commits) {
        RecordReplica running = running();
        List<List<LogEntry>> written =
                running.log().write(commits, executors.clock().millis());
        running.sender().sendCommits();
        running.changed(
                written.stream().flatMap(List::stream).map(LogEntry::change).toList());
        return written;
    }

    private final class OpenLog implements LogAccess {
        @Override
        public @Nullable RecordLog now() {
            RecordReplica running = replica;
            return running == null ? null : running.log();
        }

        @Override
        public RecordLog joined() {
            RecordLog log = now();
            if (log == null || !joined) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        unavailable().orElse("this peer has not joined its cluster yet; try again"));
            }
            return log;
        }

        @Override
        public void change(Function<RecordLog, List<RecordChange>> task) {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletionStage<Void> done =
                    turn.thenRun(() -> running().changed(task.apply(running().log())));
            if (!lane.executeAlways(() -> turn.complete(null))) {
                throw PendingRecords.stopping();
            }
            Waits.await(done, LANE_TIMEOUT, "the log of the cluster records");
        }

        @Override
        public void sendNow(PeerId reader, LogProgress.End end) {
            RecordReplica running = replica;
            if (running != null) {
                running.sender().sendNow(reader, end);
            }
        }

        @Override
        public CompletableFuture<Boolean> acknowledged(PeerId reader, LogProgress.End end) {
            CompletableFuture<Boolean> isFinal = new CompletableFuture<>();
            Runnable await = () -> {
                RecordReplica running = replica;
                // An end of another run says nothing about this log.
                if (running == null || running.log().progress().end().nextEpoch() != end.nextEpoch()) {
                    isFinal.complete(false);
                } else {
                    running.sender().acknowledged(reader, end).thenAccept(isFinal::complete);
                }
            };
            if (!lane.executeAlways(await)) {
                isFinal.complete(false);
            }
            return isFinal;
        }
    }

    @Override
    protected void checkReadable(String table) {
        coordinator.checkComplete(table, store());
    }

    @Override
    protected void checkWhole() {
        CatchUpState.incompleteTables(store()).forEach(this::checkReadable);
    }

    @Override
    protected Datastore store() {
        return gate.store(datastore);
    }

    @Override
    protected RecordFeed recordFeed() {
        return feed;
    }

    @Override
    protected CompletionStage<RecordCommit.Outcome> submit(RecordCommit commit) {
        return pending.submit(commit).thenCompose(entries -> acknowledge(entries, commit.durability()));
    }

    private CompletionStage<RecordCommit.Outcome> acknowledge(
            List<LogEntry> entries, RecordCommit.Durability durability) {
        CompletionStage<RecordCommit.Outcome> outcome = coordinator.majority().acknowledge(entries, durability);
        if (durability != RecordCommit.Durability.LOCAL) {
            pending.inFlightUntil(outcome);
        }
        return outcome;
    }

    @Override
    public CompletionStage<RecordReader> barrier() {
        RecordReader local = RecordReader.of(this);
        return gate.readBarrier(local, () -> coordinator.barrier(local));
    }

    @Override
    public boolean isBehind() {
        return coordinator.isBehind();
    }

    private String agentOf(PeerId peer) {
        return host.peerstore().info(peer).map(info -> info.agentVersion()).orElse("");
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return gate.barrier(
                RecordQuorum.class,
                RecordQuorum::catchUp,
                () -> coordinator.majority().catchUp(),
                () -> null);
    }

    @Override
    public CompletionStage<Void> replicate() {
        return gate.barrier(
                RecordQuorum.class,
                RecordQuorum::replicate,
                () -> coordinator.majority().replicate(),
                () -> null);
    }

    @Override
    public int voters() {
        return coordinator.voters().count();
    }

    @Override
    public boolean checksConditions() {
        return voters() == 1;
    }

    @Override
    public Optional<String> unavailable() {
        if (gate.defersWrites()) {
            return Optional.empty();
        }
        RecordReplica running = replica;
        if (running == null) {
            return Optional.of(follower ? FOLLOWER : Objects.requireNonNullElse(openFailure, STARTING));
        }
        return Optional.ofNullable(running.status().distrust());
    }

    @Override
    public List<Problem> problems() {
        RecordReplica running = replica;
        String failure = running == null ? openFailure : running.status().failure();
        List<Problem> problems = new ArrayList<>(behind.look(failure == null ? coordinator.resyncFailure() : failure));
        problems.addAll(coordinator.problems());
        return problems;
    }

    @Override
    public List<Figure> figures() {
        RecordReplica running = replica;
        List<Figure> figures = new ArrayList<>(feed.figures(this));
        figures.add(Figure.gauge(
                "pinion_records_sources",
                "Peers from which this peer receives cluster records",
                running == null ? 0 : running.status().following()));
        return figures;
    }

    /** Sets the listeners in tests; in a running peer the framework injects them. */
    void setListeners(List<RecordListener> some) {
        listeners = List.copyOf(some);
    }

    /** Writes what is queued, and ends all streams. */
    @Deactivate
    public void close() {
        gate.close();
        lane.executeAlways(pending::flush);
        closed = true;
        lane.executeAlways(this::open);
        lane.close();
        pending.failAll();
        parts.close();
    }
}
