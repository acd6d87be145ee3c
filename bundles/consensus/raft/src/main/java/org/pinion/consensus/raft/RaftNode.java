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
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.common.Answers;
import org.pinion.consensus.common.ChangeFeed;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.common.RaftMemberMark;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.consensus.raft.engine.CommitNotices;
import org.pinion.consensus.raft.engine.LeaderForwarder;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.log.ConditionalCommand;
import org.pinion.consensus.raft.log.ConditionalCommit;
import org.pinion.consensus.raft.log.DataFolder;
import org.pinion.consensus.raft.log.LogCommand;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.membership.JoinRequests;
import org.pinion.consensus.raft.membership.MajorityRecovery;
import org.pinion.consensus.raft.membership.MemberManager;
import org.pinion.consensus.raft.membership.RaftReadiness;
import org.pinion.consensus.raft.membership.RaftTrust;
import org.pinion.consensus.raft.membership.TrustGate;
import org.pinion.consensus.raft.membership.VoteGate;
import org.pinion.consensus.raft.reads.RecordReads;
import org.pinion.consensus.raft.replication.Libp2pRaftRpc;
import org.pinion.consensus.raft.statemachine.PinStateMachine;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.consensus.raft.writes.CommitQueue;
import org.pinion.consensus.raft.writes.CommitSender;
import org.pinion.consensus.raft.writes.ConditionalResponse;
import org.pinion.consensus.raft.writes.ConditionalSender;
import org.pinion.consensus.raft.writes.GroupCommit;
import org.pinion.consensus.raft.writes.LeaderWrites;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.internal.QuorumRecovery;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.records.RecordCommit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of the Raft engine: wires its parts together, and routes writes to the leader. */
final class RaftNode implements GroupCommit.Peer, PinStateMachine.Observer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final int MAX_TASKS = 8192;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration RELEASE_PAUSE = Duration.ofMillis(2);
    private static final Duration RELEASE_RETRY = Duration.ofSeconds(5);

    private final PeerId self;
    private final RaftTransport transport;
    private final Lane lane;
    private final Answers answers;
    private final ChangeFeed feed;
    private final PinStateMachine machine;
    private final RatisEngine engine;
    private final LeaderForwarder forwarder;
    private final GroupCommit writes;
    private final GroupCommit recordWrites;
    private final GroupCommit conditionalWrites;
    private final ConditionalSender conditionalSender;
    private final LeaderWrites leaderWrites;
    private final CommitQueue conditionalCommits;
    private final CommitSender commits;
    private final RecordReads reads;
    private final VoteGate votes;
    private final MemberManager members;
    private final RaftReadiness readiness;
    private final MajorityRecovery recovery;
    private final Executors executors;
    private final RecordFeed recordFeed;
    private final RaftMemberMark member;
    /** Guards against callbacks that the engine makes before the constructor has finished. */
    private volatile boolean started;
    /** The log accepts no more entries, even if disk space is freed. The rest of the engine does not notice that. */
    private volatile boolean logFailed;

    /**
     * The collaborators of a node.
     *
     * @param self this peer
     * @param transport connects to the other peers; the node closes it
     * @param executors provides its threads
     * @param listeners supplies the current listeners for changes of the pin set
     * @param recordFeed reports changes of the records
     * @param trust decides which peers may join and send requests
     * @param member the others with whom this peer has been in a cluster
     * @param contacts the peers to ask while this one is no member
     */
    record Context(
            PeerId self,
            RaftTransport transport,
            Executors executors,
            Supplier<List<PinsetListener>> listeners,
            RecordFeed recordFeed,
            RaftTrust trust,
            RaftMemberMark member,
            List<PeerId> contacts) {}

    /** Starts the engine. */
    RaftNode(Context context, RaftSettings settings, PinStorage storage, DataFolder folder, boolean join)
            throws IOException {
        self = context.self();
        transport = context.transport();
        executors = context.executors();
        member = context.member();
        recordFeed = context.recordFeed();
        feed = new ChangeFeed(context.listeners());
        lane = context.executors().lane("consensus.raft", MAX_TASKS);
        answers = Answers.atOnce(context.executors(), "consensus.raft.answers");
        Libp2pRaftRpc rpc;
        RecordStorage records;
        try {
            TreeSet<PeerId> founders = new TreeSet<>(settings.initPeerset());
            founders.add(self);
            DataFolder.Start start = join
                    ? folder.join(storage)
                    : folder.open(storage, List.copyOf(founders), member, this, context.recordFeed());
            records = new RecordStorage(storage, recordFeed);
            recordFeed.startCaching(storage.store());
            votes = new VoteGate(self, member.exists(), transport, storage, lane);
            rpc = new Libp2pRaftRpc(transport, settings.networkTimeout(), this::isNoCandidate);
            machine = new PinStateMachine(storage, records, start.founders().size(), this);
            boolean isAlone = start.founders().size() == 1 && !member.exists();
            engine = RatisEngine.start(
                    self, start.founders(), start.fresh(), isAlone, folder.path(), settings, rpc, machine);
        } catch (IOException | RuntimeException e) {
            recordFeed.stopCaching();
            lane.close();
            answers.close();
            transport.close();
            throw e;
        }
        CommitNotices notices = new CommitNotices(engine, transport, lane);
        forwarder = new LeaderForwarder(notices, engine);
        writes = new GroupCommit(lane, this, settings, answers, context.executors()::nanoTime);
        recordWrites = new GroupCommit(lane, this, settings, answers, context.executors()::nanoTime);
        leaderWrites = new LeaderWrites(engine, storage, records, settings.networkTimeout());
        conditionalSender = new ConditionalSender(self, this, leaderWrites, forwarder, lane);
        conditionalWrites = new GroupCommit(lane, conditionalSender, settings, answers, context.executors()::nanoTime);
        members = new MemberManager(self, engine, transport, forwarder, context.trust(), settings, executors);
        readiness = new RaftReadiness(engine, members, votes, lane, settings);
        Duration timeout = settings.networkTimeout();

        reads = new RecordReads(self, engine, machine, transport, notices, storage.store());
        conditionalCommits =
                new CommitQueue(lane, group -> checkAtLeader(group, timeout), executors::nanoTime, timeout);
        commits = new CommitSender(engine, recordWrites, conditionalCommits, records, storage.codec(), reads, timeout);
        recovery = new MajorityRecovery(self, engine, transport, lane);
        RaftRequestHandler requests = new RaftRequestHandler(
                engine, rpc, leaderWrites, members, recovery, votes, reads, notices, storage.pins());
        transport.serve(
                new TrustGate(self, context.trust(), engine, transport, executors::nanoTime).guard(requests::handle));
        votes.watch(engine);
        new JoinRequests(self, engine, members, transport, lane, context.contacts()).schedule();
        readiness.check();
        started = true;
        readiness.ready().thenRun(() -> lane.executeAlways(this::releaseUnpins));
    }

    private boolean isNoCandidate() {
        return !started || votes.isAbstaining() || members.isYielding();
    }

    private void releaseUnpins() {
        try {
            if (machine.releaseUnpins()) {
                lane.schedule(RELEASE_PAUSE, this::releaseUnpins);
            }
        } catch (ClusterException e) {
            LOG.debug("the unpins that were deferred during the catch-up have to wait: {}", e.getMessage());
            lane.schedule(RELEASE_RETRY, this::releaseUnpins);
        }
    }

    @Override
    public void changed(List<PinChange> changes) {
        feed.synced(changes);
    }

    @Override
    public void entryApplied(RequestId id, long index, List<PinCommand> changes) {
        if (started) {
            conditionalSender.entryApplied(id, index, changes);
        }
    }

    @Override
    public void snapshotInstalled() {
        if (started) {
            conditionalSender.snapshotInstalled();
        }
    }

    @Override
    public void leaderChanged() {
        if (started) {
            lane.executeAlways(forwarder::failStale); // The engine holds its locks during this callback.
        }
    }

    /** Each new leader commits the configuration again, so a failure here is repeated. */
    @Override
    public void configurationCommitted(List<PeerId> committed) {
        try {
            if (committed.contains(self) && (committed.size() > 1 || member.exists())) {
                member.record(
                        committed.stream().filter(peer -> !peer.equals(self)).toList());
            }
        } catch (IOException e) {
            LOG.warn("cannot record in {} that this peer is a member: {}", member.peerFolder(), e.toString());
        }
    }

    /** Transfers leadership. A leader responds only after applying an entry, so its disk would block all writes. */
    @Override
    public void applyBlocked() {
        if (started) {
            members.stepDownAsync();
        }
    }

    @Override
    public void stopped(String reason) {
        LOG.error("raft is stopping: {}", reason);
        logFailed = true;
    }

    /** Submits a pin or an unpin. */
    CompletionStage<Void> write(PinCommand change) {
        return writes.submit(change);
    }

    /** Submits a conditional change, and completes with its outcome. */
    CompletionStage<Boolean> write(ConditionalCommand change, InlinePermit permit) {
        return conditionalWrites.submit(change, permit).thenCompose(done -> change.accepted());
    }

    /** Submits a commit of records. */
    CompletionStage<RecordCommit.Outcome> write(RecordCommit commit) {
        CompletableFuture<RecordCommit> onLane = new CompletableFuture<>();
        CompletionStage<RecordCommit.Outcome> written = onLane.thenCompose(commits::send);
        return lane.executeAlways(() -> onLane.complete(commit))
                ? written
                : CompletableFuture.failedFuture(notRunning());
    }

    private CompletionStage<ConditionalResponse> checkAtLeader(List<ConditionalCommit> group, Duration timeout) {
        PeerId leader = CommitSender.requireLeader(engine);
        return leader.equals(self)
                ? leaderWrites.commit(group)
                : forwarder
                        .forward(leader, RequestType.CONDITIONAL_COMMIT, ConditionalCommit.encodeAll(group), timeout)
                        .thenApply(ConditionalResponse::decode);
    }

    RecordReads reads() {
        return reads;
    }

    /** Returns the current health problems. */
    List<Problem> problems() {
        return members.problems(votes.isAbstaining());
    }

    @Override
    public @Nullable PeerId leader() {
        return engine.leader();
    }

    @Override
    public CompletionStage<Long> commit(
            PeerId leader, RequestId id, List<? extends LogCommand> changes, Duration timeout) {
        byte[] entry = LogCommand.encode(changes);
        return leader.equals(self)
                ? leaderWrites.commit(id, entry)
                : forwarder
                        .forward(leader, RequestType.WRITE, id.prependTo(entry), timeout)
                        .thenApply(index -> ByteBuffer.wrap(index).getLong());
    }

    @Override
    public CompletableFuture<Void> applied(long index, Duration timeout) {
        return engine.applied(index, timeout);
    }

    @Override
    public CompletableFuture<Void> shown(long index, Duration timeout) {
        return engine.shown(index, timeout);
    }

    @Override
    public CompletableFuture<Void> readable(long index, Duration timeout) {
        return reads.readable(index);
    }

    /** Returns the members in the newest configuration of the log. */
    List<PeerId> configuration() {
        return engine.members();
    }

    QuorumRecovery recovery() {
        return recovery;
    }

    /** Returns the membership manager. */
    MemberManager members() {
        return members;
    }

    /** Completes when this peer is a member and has caught up. */
    CompletionStage<Void> ready() {
        return readiness.ready();
    }

    boolean isCaughtUp() {
        return isAlive() && readiness.isReady() && leader() != null;
    }

    /** Returns true while the engine works. */
    boolean isAlive() {
        return engine.isAlive() && !logFailed;
    }

    /** Returns the Raft metrics. */
    List<Figure> figures() {
        return engine.figures();
    }

    /**
     * Rejects new writes and stops. Writes that wait for a leader fail. Blocks for a few seconds.
     */
    void close(boolean transferLeadership) {
        recordFeed.stopCaching();
        writes.stopAccepting();
        recordWrites.stopAccepting();
        conditionalWrites.stopAccepting();
        drainWrites();
        if (transferLeadership) {
            members.stepDown();
        }
        readiness.close();
        lane.close(Duration.ofSeconds(2));
        writes.failAll();
        recordWrites.failAll();
        conditionalWrites.failAll();
        conditionalCommits.failAll(notRunning());
        members.close();
        transport.stopServing(); // Before closing the engine, which would log every request during shutdown.
        stopEngine();
        transport.close();
        answers.close();
    }

    /** Closes the engine with a timeout, because Ratis waits for its threads without one. */
    private void stopEngine() {
        try (Workers ending = executors.workers("consensus.raft.end", 1, 1)) {
            CompletableFuture<?> stopped = ending.call("the raft engine cannot be stopped", () -> {
                engine.close();
                return null;
            });
            Waits.await(stopped, STOP_TIMEOUT, "closing it");
        } catch (ClusterException e) {
            LOG.warn("the raft engine did not stop cleanly: {}", e.getMessage());
        }
    }

    /** Gives the writes in flight a short time to complete. */
    private void drainWrites() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        completeWhenIdle(idle);
        if (Waits.pause(Duration.ofSeconds(2), idle)) {
            LOG.debug("some writes are still under way");
        }
    }

    private void completeWhenIdle(CompletableFuture<Void> idle) {
        lane.executeAlways(() -> {
            if (writes.isIdle() && recordWrites.isIdle() && conditionalWrites.isIdle() && conditionalCommits.isIdle()) {
                idle.complete(null);
            } else if (!idle.isDone()) {
                lane.schedule(Duration.ofMillis(5), () -> completeWhenIdle(idle));
            }
        });
    }

    /** Returns the failure that callers get while Raft is not running. */
    static ClusterException notRunning() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "raft is not running: this peer is starting or stopping, or the datastore is unavailable");
    }
}
