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
package org.pinion.consensus.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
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
import org.pinion.consensus.common.EngineGate;
import org.pinion.consensus.common.RaftMemberMark;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.common.StoredRecords;
import org.pinion.consensus.common.SwappableEngine;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.DataFolder;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.membership.BootstrapJoin;
import org.pinion.consensus.raft.membership.JoinDecision;
import org.pinion.consensus.raft.membership.RaftTrust;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.QuorumRecovery;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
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
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.FounderFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pin set and the cluster records, replicated with Raft. An operation completes when it is durable on a quorum of the members and applied to
 * this peer's pin set. The engine runs while a datastore and a pin set are available.
 */
@Component(
        name = "org.pinion.consensus.raft",
        service = {
            Consensus.class,
            Membership.class,
            TrustPolicy.class,
            Quorum.class,
            QuorumRecovery.class,
            ClusterRecords.class,
            RecordQuorum.class,
            RecordCommits.class,
            SwappableEngine.class,
            ProblemSource.class,
            FigureSource.class
        },
        configurationPid = "org.pinion.consensus.raft",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RaftConsensus extends StoredRecords
        implements Consensus,
                ConditionalConsensus,
                Membership,
                TrustSource,
                Quorum,
                QuorumRecovery,
                SwappableEngine,
                ProblemSource,
                FigureSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration SUPERVISION_INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_START_WAIT = Duration.ofSeconds(5);

    private final PeerId self;
    private final Host host;
    private final Executors executors;
    private final RaftSettings settings;
    private final Path folder;
    private final RaftMemberMark member;
    private final BootstrapJoin bootstrap;
    private final StartFailures failures;
    private final Lane lane;
    private final Parts parts;
    private final EngineGate gate;
    private final Part<Datastore> datastore;
    private final Part<PinState> pins;
    private final Part<PinStateWriter> writer;
    private final Part<PinCodec> codec;
    private final Part<ClusterConfig> cluster;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean closed;
    /** The storage that {@link #node} currently uses. Confined to the lane. */
    private @Nullable PinStorage storage;

    /** Whether {@code --new-store} was given and no start has used it yet. Confined to the lane. */
    private boolean newStore;

    /** Whether the operator has allowed this peer to found a cluster and no start has used that yet. Confined to the lane. */
    private boolean mayFound;

    private volatile @Nullable RaftNode node;

    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.MULTIPLE)
    private volatile List<PinsetListener> listeners = List.of();

    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.MULTIPLE)
    private volatile List<RecordListener> recordListeners = List.of();

    private final RaftTrust trust;
    private final RecordFeed recordFeed;

    /** Raft starts once a datastore, a pin set and the cluster section are available. */
    @Activate
    public RaftConsensus(
            BundleContext context,
            @Reference(target = "(pinion.host=cluster)") Host host,
            @Reference Executors executors,
            @Reference Secrets secrets,
            @Reference PeerFolder peerFolder,
            Map<String, Object> properties) {
        this(context, host, executors, secrets.peerId(), peerFolder.root(), RaftSettings.of(properties));
    }

    RaftConsensus(
            BundleContext context,
            Host host,
            Executors executors,
            PeerId self,
            Path peerFolder,
            RaftSettings settings) {
        this.self = self;
        this.host = host;
        this.executors = executors;
        this.settings = settings;
        folder = settings.folderIn(peerFolder);
        newStore = Boolean.parseBoolean(context.getProperty("pinion.new.store"));
        member = new RaftMemberMark(peerFolder);
        // The file is deleted as soon as this service is registered.
        mayFound = new FounderFile(peerFolder.resolve("pinion"), self).isFromOperator();
        bootstrap = new BootstrapJoin(host, self);
        failures = new StartFailures(folder, executors.clock());
        lane = executors.lane("consensus.raft.component", 1024);
        parts = new Parts(context);
        gate = new EngineGate(RaftSettings.ENGINE, parts);
        datastore = parts.of(Datastore.class);
        pins = parts.of(PinState.class);
        writer = parts.of(PinStateWriter.class);
        codec = parts.of(PinCodec.class);
        cluster = parts.of(ClusterConfig.class);
        trust = new RaftTrust(self, settings.trust(), datastore::now, this::configuration);
        recordFeed = new RecordFeed(() -> trust.ahead(recordListeners));
        parts.listen(this::partsChanged);
        partsChanged();
        lane.schedule(SUPERVISION_INTERVAL, this::supervise);
    }

    private void partsChanged() {
        // Writes that wait for the engine can fill the lane.
        lane.executeAlways(this::useStorage);
    }

    /** Restarts an engine that stopped on its own, for example on a full disk, unless this peer was removed. */
    private void supervise() {
        RaftNode running = node;
        if (running != null && !running.isAlive() && !running.members().isRemoved()) {
            LOG.warn("raft stopped unexpectedly and is being restarted");
            closeNode();
        }
        if (!closed) {
            useStorage();
        }
        lane.schedule(SUPERVISION_INTERVAL, this::supervise);
    }

    private void useStorage() {
        Datastore store = datastore.now();
        PinState state = pins.now();
        PinStateWriter changes = writer.now();
        PinCodec form = codec.now();
        ClusterConfig config = cluster.now();
        PinStorage now =
                store == null || state == null || changes == null || form == null || config == null || !mayRun(store)
                        ? null
                        : new PinStorage(store, state, changes, form);
        if (Objects.equals(now, storage)) {
            return;
        }
        closeNode();
        if (now != null && config != null && !closed) {
            start(now, config.settings().bootstrap());
        }
    }

    private boolean mayRun(Datastore store) {
        try {
            return gate.mayRun(store);
        } catch (ClusterException e) {
            cannotStart(e);
            return false;
        }
    }

    private void cannotStart(ClusterException e) {
        LOG.error("raft cannot start: {}", e.getMessage());
        ready.completeExceptionally(e);
    }

    @Override
    protected EngineGate gate() {
        return gate;
    }

    @Override
    public String engine() {
        return RaftSettings.ENGINE;
    }

    @Override
    public CompletionStage<Void> refresh() {
        return CompletableFuture.runAsync(this::useStorage, lane::executeAlways);
    }

    @Override
    public Optional<String> pendingWork() {
        return isBehind() ? Optional.of("has no leader, or has not caught up with it") : Optional.empty();
    }

    private void start(PinStorage now, List<Multiaddr> addresses) {
        try {
            trust.reload();
            DataFolder data = new DataFolder(folder, settings.backupsRotate());
            if (!newStore) {
                data.requirePresent(now);
            }
            if (mayFound) {
                member.delete();
                data.abandonJoin(now);
            }
            boolean arrives = !addresses.isEmpty() && !BootstrapJoin.isDone(now) && !data.awaitsFirstEntry(now);
            JoinDecision arrival = arrives
                    ? bootstrap.decide(addresses, data.members(now), now.pins().size())
                    : JoinDecision.AS_MEMBER;
            if (arrival == JoinDecision.UNKNOWN) {
                return; // The supervision timer tries again.
            }
            List<PeerId> named = addresses.stream()
                    .flatMap(address -> address.peerId().stream())
                    .filter(peer -> !peer.equals(self))
                    .toList();
            List<PeerId> fellows = formerMembers(named);
            boolean joins =
                    arrival == JoinDecision.AS_NEW_MEMBER || (!fellows.isEmpty() && data.needsRejoin(now, founders()));
            trust.setFormerMembers(fellows);
            RaftNode started = new RaftNode(
                    new RaftNode.Context(
                            self,
                            new RaftTransport(host, executors),
                            executors,
                            () -> listeners,
                            recordFeed,
                            trust,
                            member,
                            Stream.concat(fellows.stream(), named.stream()).toList()),
                    settings,
                    now,
                    data,
                    joins);
            if (arrives) {
                BootstrapJoin.done(now.store());
            }
            storage = now;
            node = started;
            newStore = false;
            mayFound = false;
            failures.started();
            started.ready().thenRun(() -> ready.complete(null));
        } catch (ClusterException e) {
            cannotStart(e);
        } catch (IOException | RuntimeException e) {
            failures.failed(e);
        }
    }

    /** None if {@code --bootstrap} names only strangers, because this peer then moves to another cluster. */
    private List<PeerId> formerMembers(List<PeerId> named) {
        try {
            List<PeerId> others = member.others();
            return named.isEmpty() || !Collections.disjoint(named, others) ? others : List.of();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "cannot read the former members in {}, so this peer needs --bootstrap if it has no log: {}",
                    member.peerFolder(),
                    e.toString());
            return List.of();
        }
    }

    private int founders() {
        return 1
                + (int) settings.initPeerset().stream()
                        .filter(peer -> !peer.equals(self))
                        .count();
    }

    @Override
    public CompletionStage<Void> logPin(Pin pin) {
        return gate.logPin(
                pin,
                () -> asWriter(
                        running -> codec.call(form -> running.write(new PinCommand(pin.cid(), form.encode(pin))))));
    }

    @Override
    public CompletionStage<Void> logUnpin(Pin pin) {
        return gate.logUnpin(pin, () -> asWriter(running -> running.write(new PinCommand(pin.cid(), null))));
    }

    @Override
    public PinVersions read(Cid cid) {
        return PinVersions.of(cid, pins.get().get(cid).orElse(null));
    }

    @Override
    public CompletionStage<Boolean> write(PinWrite write) {
        return write(write, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<Boolean> write(PinWrite write, InlinePermit permit) {
        return gate.write(
                write,
                () -> asWriter(
                        running -> codec.call(form -> running.write(ConditionalCommand.of(write, form), permit))));
    }

    @Override
    public boolean isCaughtUp() {
        RaftNode running = node;
        return !closed && running != null && running.isCaughtUp() && !recordFeed.isHalfInstalled();
    }

    @Override
    protected Datastore store() {
        return gate.store(datastore);
    }

    @Override
    protected void checkWhole() {
        if (recordFeed.isHalfInstalled()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is installing a snapshot of the leader; try again, or ask another peer");
        }
    }

    @Override
    protected RecordFeed recordFeed() {
        return recordFeed;
    }

    @Override
    protected CompletionStage<RecordCommit.Outcome> submit(RecordCommit commit) {
        return withNode(running -> running.write(commit));
    }

    @Override
    public CompletionStage<RecordReader> barrier() {
        RecordReader local = RecordReader.of(this);
        return gate.readBarrier(local, () -> withNode(running -> running.reads().barrier(local)));
    }

    @Override
    public boolean isBehind() {
        RaftNode running = node;
        return running == null || !isCaughtUp() || running.reads().isBehind();
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return gate.barrier(
                RecordQuorum.class,
                RecordQuorum::catchUp,
                () -> withNode(running -> running.reads().catchUp()),
                () -> null);
    }

    /** Every record that this peer has is committed. */
    @Override
    public CompletionStage<Void> replicate() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public int voters() {
        return peers().size();
    }

    @Override
    public boolean checksConditions() {
        return true;
    }

    @Override
    public boolean commitsPins() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        if (gate.defersWrites()) {
            return Optional.empty();
        }
        if (node == null) {
            return Optional.of("cluster records cannot be written while raft is starting or stopping; try again");
        }
        return isFollower() ? Optional.of(FOLLOWER) : Optional.empty();
    }

    private boolean isFollower() {
        ClusterConfig config = cluster.now();
        return config != null && config.settings().followerMode();
    }

    private <T> CompletionStage<T> asWriter(Function<RaftNode, CompletionStage<T>> task) {
        if (isFollower()) {
            return CompletableFuture.failedFuture(new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "this peer is configured to be in follower mode. Write operations are disabled"));
        }
        return withNode(task);
    }

    private <T> CompletionStage<T> withNode(Function<RaftNode, CompletionStage<T>> task) {
        RaftNode running = node;
        if (closed) {
            return CompletableFuture.failedFuture(RaftNode.notRunning());
        }
        return running == null ? startedNode().thenCompose(task) : task.apply(running);
    }

    /** The lane starts the engine, so a write that arrives during a swap waits there instead of being refused. */
    private CompletionStage<RaftNode> startedNode() {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        try {
            lane.execute(() -> turn.complete(null));
        } catch (RejectedExecutionException fullOrClosed) {
            turn.complete(null);
        }
        return ThreadClock.current().completeOnTimeout(turn, MAX_START_WAIT).thenApply(over -> {
            RaftNode running = node;
            if (running == null || closed) {
                throw RaftNode.notRunning();
            }
            return running;
        });
    }

    @Override
    public List<PeerId> peers() {
        RaftNode running = node;
        if (running != null) {
            return running.members().current();
        }
        return gate.swapMembers().isEmpty() ? List.of(self) : gate.swapMembers();
    }

    @Override
    public Optional<PeerId> leader() {
        RaftNode running = node;
        return running == null ? Optional.empty() : Optional.ofNullable(running.leader());
    }

    @Override
    public CompletionStage<Void> ready() {
        return ready.minimalCompletionStage();
    }

    @Override
    public CompletionStage<Void> addPeer(PeerId added) {
        return gate.write(
                Membership.class,
                next -> next.addPeer(added),
                () -> withNode(running -> running.members().add(added)));
    }

    @Override
    public CompletionStage<Void> removePeer(PeerId removed) {
        return gate.write(
                Membership.class,
                next -> next.removePeer(removed),
                () -> withNode(running -> running.members().remove(removed)));
    }

    @Override
    public CompletionStage<QuorumState> state() {
        RaftNode running = node;
        return running == null
                ? CompletableFuture.failedFuture(RaftNode.notRunning())
                : running.members().state();
    }

    @Override
    public CompletionStage<List<PeerId>> lostMembers() {
        return withNode(running -> running.recovery().lostMembers());
    }

    @Override
    public CompletionStage<List<PeerId>> recover() {
        return withNode(running -> running.recovery().recover());
    }

    @Override
    public List<Problem> problems() {
        RaftNode running = node;
        return running == null ? failures.problems() : running.problems();
    }

    @Override
    public List<Figure> figures() {
        RaftNode running = node;
        List<Figure> figures = new ArrayList<>(running == null ? List.of() : running.figures());
        figures.addAll(recordFeed.figures(this));
        return figures;
    }

    /** Applies changed trusted peers immediately. */
    @Modified
    public void modified(Map<String, Object> properties) {
        trust.configure(RaftSettings.of(properties).trust());
    }

    private @Nullable List<PeerId> configuration() {
        RaftNode running = node;
        if (running != null) {
            return running.configuration();
        }
        return gate.swapMembers().isEmpty() ? null : gate.swapMembers();
    }

    @Override
    public TrustInForce inForce() {
        return trust.inForce();
    }

    @Override
    public void trust(PeerId trusted) {
        trust.trust(trusted);
    }

    @Override
    public void distrust(PeerId distrusted) {
        trust.distrust(distrusted);
    }

    /** Sets the listeners in tests; in a running peer the framework injects them. */
    void setListeners(List<PinsetListener> some, RecordListener ofRecords) {
        listeners = List.copyOf(some);
        recordListeners = List.of(ofRecords);
    }

    /** Transfers leadership and stops. The data of a removed peer is moved to a backup. */
    @Deactivate
    public void close() {
        gate.close();
        closed = true;
        lane.executeAlways(this::closeNode);
        lane.close(Duration.ofSeconds(20));
        parts.close();
        ready.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, "the consensus component was stopped"));
    }

    private void closeNode() {
        RaftNode running = node;
        PinStorage used = storage;
        node = null;
        storage = null;
        if (running == null) {
            return;
        }
        // In a swap all members stop together, so none could take over the leadership.
        running.close(!gate.defersWrites());
        if (running.members().isRemoved() && used != null) {
            forget(used);
        }
    }

    /** The content of a removed peer stays pinned on its IPFS node. */
    private void forget(PinStorage used) {
        try {
            if (member.exists()) {
                // It must not ask to be added again at its next start.
                member.record(List.of());
            }
            new DataFolder(folder, settings.backupsRotate()).clean(used);
            PinRemovals.keepingContent(used).removeAll((batch, changes) -> {
                used.store().write(batch, Durability.LATER);
                used.writer().written();
            });
            new RecordStorage(used, recordFeed).clear(batch -> used.store().write(batch, Durability.LATER));
            used.store().syncLogged(Duration.ZERO);
        } catch (IOException | RuntimeException e) {
            used.writer().discarded();
            LOG.error("could not clean up the data of this removed peer; delete {}: {}", folder, e.toString());
        }
    }
}
