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
package org.pinion.consensus.crdt;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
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
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.common.EngineGate;
import org.pinion.consensus.common.SwappableEngine;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.gossip.HeadsTopic;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.RemoteChanges;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaStorage;
import org.pinion.consensus.crdt.replica.WithheldUnpinsCheck;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.consensus.crdt.support.CrdtSettings;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.consensus.crdt.transport.DagBlockstore;
import org.pinion.consensus.crdt.transport.DagStream;
import org.pinion.consensus.crdt.transport.DagStreamClient;
import org.pinion.consensus.crdt.transport.DagStreamServer;
import org.pinion.consensus.crdt.transport.SnapshotSender;
import org.pinion.consensus.crdt.writes.LocalWrites;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.ExchangeSettings;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.libp2p.api.PubSub;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.History;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pin set as a Merkle-CRDT that is compatible with the reference's. Heads are announced on a topic named after the
 * cluster, and nodes are fetched by block exchange on the cluster host. An operation completes only when it is durable
 * and visible in this peer's pin set.
 *
 * @spec bundles/consensus/crdt/README.md "CRDT consensus"
 */
@Component(
        name = "org.pinion.consensus.crdt",
        service = {
            Consensus.class,
            Membership.class,
            TrustPolicy.class,
            History.class,
            NamedCluster.class,
            RecordListener.class,
            SwappableEngine.class,
            ProblemSource.class,
            FigureSource.class
        },
        configurationPid = "org.pinion.consensus.crdt",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class CrdtConsensus
        implements Consensus,
                ConditionalConsensus,
                Membership,
                TrustSource,
                History,
                NamedCluster,
                RemovalState,
                RecordListener,
                SwappableEngine,
                ProblemSource,
                FigureSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    /** The problem code for a peer that lags behind the others. */
    private static final String BEHIND = "crdt-behind";

    private static final Duration BEHIND_PATIENCE = Duration.ofMinutes(1);
    private static final int MAX_TASKS = 8192;
    private static final int MAX_ANNOUNCEMENTS = 16;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final PeerId self;
    private final Host host;

    private final TrustedPeers trust;
    private final Lane lane;
    private final Workers workers;
    private final Workers streams;
    private final Answers answers;
    private final HeadsTopic topic;
    private final BlockExchange exchange;
    private final CrdtPeer peer;
    private final Function<Duration, CompactionJob> compactionJobs;
    private final Parts parts;
    private final EngineGate gate;
    private final Part<Datastore> datastore;
    private final Part<PinState> pins;
    private final Part<PinStateWriter> writer;
    private final Part<PinCodec> codec;
    private final Part<Monitor> monitor;
    private final Part<ClusterConfig> config;
    private final Part<MemberAgreement> agreement;
    private final WithheldUnpinsCheck withheld;

    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile CrdtSettings settings;
    private volatile boolean follower;
    private volatile boolean closed;
    private volatile @Nullable CompactionJob compaction;
    /** The storage that {@link #peer} currently uses. Confined to the lane. */
    private @Nullable ReplicaStorage storage;

    @Reference(policy = ReferencePolicy.DYNAMIC, cardinality = ReferenceCardinality.MULTIPLE)
    private volatile List<PinsetListener> listeners = List.of();

    /** Joins the topic. Replication starts once a datastore and a pin set are available. */
    @Activate
    public CrdtConsensus(
            BundleContext context,
            @Reference(target = "(pinion.host=cluster)") Host host,
            @Reference(target = "(pinion.host=cluster)") PubSub pubsub,
            @Reference BlockExchanges exchanges,
            @Reference Executors executors,
            @Reference Secrets secrets,
            Map<String, Object> properties) {
        this(
                new CrdtNetwork(host, pubsub, exchanges),
                context,
                executors,
                secrets.peerId(),
                CrdtSettings.of(properties));
    }

    CrdtConsensus(CrdtNetwork network, BundleContext context, Executors executors, PeerId self, CrdtSettings settings) {
        this.self = self;
        this.settings = settings;
        host = network.host();

        trust = new TrustedPeers(self, settings.trust());
        FaultLog faults = new FaultLog(executors::nanoTime);
        lane = executors.lane("consensus.crdt", MAX_TASKS);
        workers = executors.workers("consensus.crdt.announce", 1, MAX_ANNOUNCEMENTS);
        // One thread for the inbound stream and one for each outbound stream.
        streams = executors.workers("consensus.crdt.streams", 1 + DagStreamServer.MAX_STREAMS, 1);
        answers = new Answers(executors, "consensus.crdt.answers");
        parts = new Parts(context);
        gate = new EngineGate(CrdtSettings.ENGINE, parts);
        datastore = parts.of(Datastore.class);
        trust.loadInvited(datastore.now());
        pins = parts.of(PinState.class);
        writer = parts.of(PinStateWriter.class);
        codec = parts.of(PinCodec.class);
        monitor = parts.of(Monitor.class);
        config = parts.of(ClusterConfig.class);
        agreement = parts.of(MemberAgreement.class);
        withheld = new WithheldUnpinsCheck(agreement::now, executors);
        topic = new HeadsTopic(network.pubsub(), settings.clusterName(), trust, faults);
        try {
            exchange = network.exchanges()
                    .open(network.host(), new DagBlockstore(datastore::now), ExchangeSettings.DEFAULT);
        } catch (RuntimeException e) {
            topic.close();
            lane.close();
            workers.close();
            streams.close();
            answers.close();
            parts.close();
            throw e;
        }
        SplittableRandom random = new SplittableRandom(executors.nanoTime() ^ self.hashCode());
        peer = new CrdtPeer(
                new CrdtPeer.Context(
                        lane,
                        workers,
                        topic.topic(),
                        exchange,
                        new DagStreamClient(host, trust::isTrusted, streams, lane),
                        () -> listeners,
                        answers,
                        random,
                        faults,
                        new LastingProblem(BEHIND, BEHIND_PATIENCE, executors),
                        trust,
                        agreement::now),
                settings);
        peer.configure(settings, false);
        DagStreamServer source = new DagStreamServer(datastore::now, streams, executors::nanoTime);
        SnapshotSender sets = new SnapshotSender(datastore::now, peer::snapshot);
        host.handle(DagStream.PROTOCOL, source::accept);
        host.handle(SnapshotRows.PROTOCOL, stream -> source.accept(stream, sets::send));
        compactionJobs =
                interval -> new CompactionJob(new Parts(context), executors, peer, topic, interval, this::otherPeers);
        parts.listen(this::partsChanged);
        config.listen(this::configChanged);
        partsChanged();
        configChanged();
        updateCompactionJob();
        parts.provide(RemovalState.class, this);
    }

    /** There is a job while compaction is automatic or the history is pruned. */
    private synchronized void updateCompactionJob() {
        Duration interval = settings.compactionInterval();
        boolean needed = !closed && (!interval.isZero() || isHistoryPruned());
        CompactionJob before = compaction;
        if (needed && before != null && before.interval().equals(interval)) {
            return;
        }
        if (before != null) {
            before.close();
        }
        compaction = needed ? compactionJobs.apply(interval) : null;
    }

    /** Applies changed intervals, limits, batching and trusted peers immediately. */
    @Modified
    public void modified(Map<String, Object> properties) {
        CrdtSettings changed = CrdtSettings.of(properties);
        if (!changed.clusterName().equals(settings.clusterName())) {
            LOG.warn("crdt.cluster_name: {} takes effect at the next start", changed.clusterName());
        }
        settings = changed;
        trust.configure(changed.trust());
        topic.trustChanged(peer::received);
        peer.configure(changed, follower);
        updateCompactionJob();
    }

    private void partsChanged() {
        try {
            lane.execute(this::useStorage);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: {}", e.getMessage());
        }
    }

    private void useStorage() {
        Datastore store = datastore.now();
        PinState state = pins.now();
        PinStateWriter changes = writer.now();
        PinCodec form = codec.now();
        ReplicaStorage now = store == null || state == null || changes == null || form == null || !mayRun(store)
                ? null
                : new ReplicaStorage(store, state, changes, form);
        if (Objects.equals(now, storage)) {
            return;
        }
        storage = now;
        peer.use(null);
        if (now == null) {
            return;
        }
        try {
            Replica replica = new Replica(now);
            LOG.info(
                    "the CRDT has {} heads, the highest at {}, and {} pins",
                    replica.heads().cids().size(),
                    Long.toUnsignedString(replica.heads().maxHeight()),
                    now.pins().size());
            peer.use(replica);
            // Subscribe last, so that the heads which peers announce in response can be merged.
            topic.subscribe(peer::received, peer::joined);
            ready.complete(null);
            if (replica.pruned().any()) {
                updateCompactionJob();
            }
        } catch (RuntimeException e) {
            cannotOpen(e);
        }
    }

    private boolean mayRun(Datastore store) {
        try {
            trust.loadInvited(store);
            return gate.mayRun(store);
        } catch (RuntimeException e) {
            cannotOpen(e);
            return false;
        }
    }

    private void cannotOpen(RuntimeException e) {
        LOG.error("the CRDT cannot be opened: {}", e.getMessage());
        ready.completeExceptionally(ClusterException.of(e));
    }

    @Override
    public String engine() {
        return CrdtSettings.ENGINE;
    }

    @Override
    public CompletionStage<Void> refresh() {
        return CompletableFuture.runAsync(this::useStorage, lane::executeAlways);
    }

    @Override
    public void flush() {
        peer.flush();
    }

    @Override
    public Optional<String> pendingWork() {
        if (peer.replica() == null) {
            return Optional.of("has not opened its pin set");
        }
        if (digest().equals(PENDING)) {
            return Optional.of("is undoing the changes of a removed peer");
        }
        return isCaughtUp() ? Optional.empty() : Optional.of("is catching up with the pin set");
    }

    @Override
    public CompletionStage<Void> logPin(Pin pin) {
        return gate.logPin(pin, () -> withCodec(form -> peer.submit(SetKey.of(pin.cid()), form.encode(pin))));
    }

    private <T> CompletionStage<T> withCodec(Function<PinCodec, CompletionStage<T>> write) {
        if (closed) {
            return LocalWrites.closing();
        }
        return follower ? refused() : codec.call(write);
    }

    @Override
    public CompletionStage<Void> logUnpin(Pin pin) {
        return gate.logUnpin(pin, () -> follower ? refused() : peer.submit(SetKey.of(pin.cid()), null));
    }

    @Override
    public PinVersions read(Cid cid) {
        Replica replica = peer.replica();
        // A write waits for the replica, which rejects it if there are further versions.
        return replica == null ? PinVersions.of(cid, pins.get().get(cid).orElse(null)) : replica.versions(cid);
    }

    @Override
    public CompletionStage<Boolean> write(PinWrite write) {
        return write(write, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<Boolean> write(PinWrite write, InlinePermit permit) {
        return gate.write(write, () -> withCodec(form -> peer.submit(PinOperation.of(write, form), permit)));
    }

    @Override
    public boolean isCaughtUp() {
        Replica replica = peer.replica();
        return !closed && replica != null && !replica.unpins().isDeferring();
    }

    private static <T> CompletionStage<T> refused() {
        return CompletableFuture.failedFuture(new ClusterException(
                ErrorCode.FORBIDDEN, "this peer is configured to be in follower mode. Write operations are disabled"));
    }

    @Override
    public List<PeerId> peers() {
        TreeSet<PeerId> peers = new TreeSet<>();
        peers.add(self);
        Monitor present = monitor.now();
        if (present != null) {
            present.latest(settings.peersetMetric()).stream().map(Metric::peer).forEach(peers::add);
        }
        return List.copyOf(peers);
    }

    @Override
    public String name() {
        return topic.name();
    }

    @Override
    public Affiliation affiliation(PeerId other) {
        return gate.swapMembers().contains(other) ? Affiliation.SAME : topic.affiliation(other);
    }

    @Override
    public boolean isHistoryPruned() {
        Replica here = peer.replica();
        return here != null && here.pruned().any();
    }

    @Override
    public Optional<PeerId> leader() {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Void> ready() {
        return ready.minimalCompletionStage();
    }

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(peer.problems());
        problems.addAll(withheld.problems(peer.replica()));
        return problems;
    }

    @Override
    public String digest() {
        RemoteChanges remote = peer.remote();
        return remote == null ? PENDING : remote.digest();
    }

    @Override
    public boolean agreesWith(String digest) {
        RemoteChanges remote = peer.remote();
        return remote != null && remote.agreesWith(digest);
    }

    @Override
    public boolean hasMerged(String history) {
        RemoteChanges remote = peer.remote();
        return remote != null && remote.hasMerged(history);
    }

    @Override
    public String acceptedHistory() {
        Replica replica = peer.replica();
        if (replica == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the pin set is not open yet; try again");
        }
        return Removals.encodeHeads(replica.heads().lastWritten());
    }

    @Override
    public List<Figure> figures() {
        return peer.figures();
    }

    @Override
    public CompletionStage<HistoryReport> compact(boolean dryRun, boolean force) {
        Set<PeerId> others = otherPeers();
        CompactionJob automatic = compaction;
        if (automatic != null) {
            others.addAll(automatic.readers());
            if (force && !dryRun) {
                automatic.forgetReaders();
            }
        }
        return new CompactionRequest(peer, host.peerstore(), datastore::now, streams)
                .run(others, dryRun, force)
                .whenComplete((report, failure) -> updateCompactionJob());
    }

    private Set<PeerId> otherPeers() {
        Set<PeerId> others = new TreeSet<>(peers());
        settings.trustedPeers().stream().filter(trust::isTrusted).forEach(others::add);
        others.remove(self);
        return others;
    }

    @Override
    public CompletionStage<Void> addPeer(PeerId added) {
        return gate.write(Membership.class, next -> next.addPeer(added), () -> CompletableFuture.completedFuture(null));
    }

    @Override
    public CompletionStage<Void> removePeer(PeerId removed) {
        return CompletableFuture.failedFuture(
                new ClusterException(ErrorCode.INTERNAL, "crdt consensus component cannot remove peers"));
    }

    @Override
    public TrustInForce inForce() {
        return trust.inForce();
    }

    @Override
    public void trust(PeerId trusted) {
        trust.trust(trusted);
        topic.trustChanged(peer::received);
        host.peerstore().addAddresses(trusted, host.peerstore().addresses(trusted), Peerstore.PERMANENT);
    }

    @Override
    public void distrust(PeerId distrusted) {
        trust.distrust(distrusted);
    }

    @Override
    public void changed(String table, String key) {
        Datastore store = TrustRecord.dependsOn(table) ? datastore.now() : null;
        if (store != null) {
            trust.loadInvited(store);
            topic.trustChanged(peer::received);
            RemoteChanges remote = peer.remote();
            if (remote != null && table.equals(TrustRecord.REMOVALS_TABLE)) {
                remote.removalsChanged();
            }
        }
    }

    /** Sets the listeners in tests; in a running peer the framework injects them. */
    void setListeners(List<PinsetListener> some) {
        listeners = List.copyOf(some);
    }

    /** While the cluster section is unavailable, its last value stays in effect. */
    private void configChanged() {
        ClusterConfig now = config.now();
        if (now != null) {
            follow(now.settings().followerMode());
        }
    }

    /** Switches follower mode, in which this peer accepts no writes and announces nothing. */
    void follow(boolean only) {
        follower = only;
        peer.configure(settings, only);
    }

    /** Flushes pending writes, then leaves the topic and closes the block exchange. */
    @Deactivate
    public void close() {
        gate.close();
        closed = true;
        updateCompactionJob();
        host.unhandle(DagStream.PROTOCOL);
        host.unhandle(SnapshotRows.PROTOCOL);
        topic.unsubscribe();
        peer.close(CLOSE_TIMEOUT);
        answers.close();
        streams.close();
        workers.close();
        exchange.close();
        topic.close();
        parts.close();
        ready.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, "the consensus component was stopped"));
    }
}
