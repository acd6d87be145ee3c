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
package org.pinion.consensus.raft.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionControl;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.log.RatisFiles;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.replication.Libp2pRaftRpc;
import org.pinion.consensus.raft.replication.Libp2pRpcType;
import org.pinion.consensus.raft.replication.ReplicationGuard;
import org.pinion.consensus.raft.replication.SerialAppends;
import org.pinion.consensus.raft.statemachine.PinStateMachine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.support.RaftSettings;
import org.pinion.consensus.raft.support.Recoveries;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.observations.Figure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The adapter to Apache Ratis: one Raft group, members named by peer ID, and failures as {@link ClusterException}.
 * Thread-safe.
 */
public final class RatisEngine implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");

    private final RaftPeerId self;
    private final RaftServer server;
    private final RaftServer.Division division;

    /** Every read of the membership snapshot asks for the members, so their IDs are parsed once for each configuration. */
    private volatile @Nullable ParsedMembers parsed;

    private record ParsedMembers(RaftConfiguration configuration, List<PeerId> members) {}

    /** Calls the division directly. The server would hand each request to a thread that only waits for the result. */
    private final RaftClientAsynchronousProtocol direct;

    private final ReplicationGuard admission;
    private final SerialAppends appends;
    private final Libp2pRaftRpc rpc;

    private final PinStateMachine machine;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /** Spares each write the decoding of the leader's ID. */
    private volatile @Nullable PeerId lastLeader;

    private RatisEngine(
            RaftPeerId self, RaftServer server, Libp2pRaftRpc rpc, PinStateMachine machine, RaftSettings settings)
            throws IOException {
        this.rpc = rpc;
        this.self = self;
        this.server = server;

        this.machine = machine;
        division = server.getDivision(RatisFiles.GROUP);
        direct = (RaftClientAsynchronousProtocol) division;
        admission = new ReplicationGuard(division);
        appends = new SerialAppends(
                ((RaftServerAsynchronousProtocol) division)::appendEntriesAsync, settings.networkTimeout());
    }

    /**
     * Starts the engine.
     *
     * @param founders the initial members if there is no log yet; empty to wait until a leader adds this peer
     * @param fresh whether there is no log yet
     * @param isAlone whether this peer is probably the only member
     */
    public static RatisEngine start(
            PeerId self,
            Collection<PeerId> founders,
            boolean fresh,
            boolean isAlone,
            Path folder,
            RaftSettings settings,
            Libp2pRaftRpc rpc,
            PinStateMachine machine)
            throws IOException {
        Parameters parameters = new Parameters();
        parameters.put(Libp2pRpcType.RPC, rpc, Libp2pRaftRpc.class);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Ratis loads its classes by name, with the context class loader of the thread that uses it first.
        thread.setContextClassLoader(RatisEngine.class.getClassLoader());
        RaftServer server = null;
        try {
            server = RaftServer.newBuilder()
                    .setServerId(id(self))
                    .setGroup(RaftGroup.valueOf(
                            RatisFiles.GROUP,
                            founders.stream().map(RatisEngine::peer).toList()))
                    .setOption(fresh ? StartupOption.FORMAT : StartupOption.RECOVER)
                    .setStateMachine(machine)
                    .setProperties(RatisProperties.of(settings, folder, isAlone))
                    .setParameters(parameters)
                    .build();
            server.start();
            return new RatisEngine(id(self), server, rpc, machine, settings);
        } catch (IOException | RuntimeException e) {
            machine.stopSoon();
            if (server != null) {
                server.close();
            }
            throw e;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static RaftPeerId id(PeerId peer) {
        return RaftPeerId.valueOf(peer.toString());
    }

    private static RaftPeer peer(PeerId peer) {
        return RaftPeer.newBuilder().setId(id(peer)).setAddress("/p2p/" + peer).build();
    }

    static PeerId peer(RaftPeerId id) {
        return PeerId.parse(id.toString());
    }

    /** Handles a Raft RPC from another peer. */
    public CompletionStage<byte[]> handle(PeerId sender, RequestType type, byte[] content) throws IOException {
        return Libp2pRaftRpc.handle(server, appends, admission, sender, type, content);
    }

    /** Returns false if the engine has stopped, as it does when its log cannot be written. */
    public boolean isAlive() {
        return division.getInfo().isAlive() && !appends.hasFailed();
    }

    /** Returns the leader as this peer knows it, or null if there is none or it is not ready yet. */
    public @Nullable PeerId leader() {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.isLeader() ? info.isLeaderReady() ? self : null : info.getLeaderId();
        if (leader == null || leader.toString().isEmpty()) {
            return null;
        }
        PeerId known = lastLeader;
        if (known == null || !known.toString().equals(leader.toString())) {
            known = peer(leader);
            lastLeader = known;
        }
        return known;
    }

    /** See {@link org.pinion.consensus.raft.replication.ReplicationGuard#takeForeignLeader}. */
    public @Nullable PeerId takeForeignLeader() {
        return admission.takeForeignLeader();
    }

    /** See {@link ReplicationGuard#checkNotAlone}. */
    public void checkNotAlone(PeerId leader) {
        admission.checkNotAlone(leader);
    }

    /** Returns true if this peer is the leader and is ready. */
    public boolean isLeader() {
        return division.getInfo().isLeaderReady();
    }

    /** Throws {@code UNAVAILABLE} unless this peer leads in {@code term} and has applied all earlier terms. */
    public void requireLeader(long term) {
        if (!isLeader() || term() != term || machine.getLastAppliedTermIndex().getTerm() != term) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, self + " is not the leader, or is not ready yet");
        }
    }

    public long term() {
        return division.getInfo().getCurrentTerm();
    }

    /** Returns the index of the last entry.  */
    public long lastIndex() {
        RaftLog log = division.getRaftLog();
        return Math.max(log.getNextIndex() - 1, log.getSnapshotIndex());
    }

    public long appliedIndex() {
        return machine.getLastAppliedTermIndex().getIndex();
    }

    /** Returns this peer's commit index. */
    public long commitIndex() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** What this peer may tell a follower about its commit index. */
    public CommitNotice commitNotice() {
        long term = term();
        // The term is the same before and after, so this peer has led in that one.
        boolean leads = isLeader() && term() == term;
        long index = commitIndex();
        return leads && hasEntry(term, index) ? new CommitNotice(term, index) : CommitNotice.NONE;
    }

    private boolean hasEntry(long term, long index) {
        return index >= 0
                && TermIndex.valueOf(term, index).equals(division.getRaftLog().getTermIndex(index));
    }

    /**
     * Commits the stored entries that a leader's notice covers, by the heartbeat which that leader would send. An entry of its term is the
     * one in its own log, and so are all before it. Waits for the engine's lock.
     */
    public void learn(PeerId leader, CommitNotice notice) {
        try {
            long index = Math.min(notice.index(), division.getRaftLog().getFlushIndex());
            if (index <= commitIndex() || term() != notice.term() || !hasEntry(notice.term(), index)) {
                return;
            }
            // The heartbeat would end the election that a transfer of the leadership has just started here.
            if (!division.getInfo().isFollower()) {
                return;
            }
            var unused = ((RaftServerAsynchronousProtocol) division)
                    .appendEntriesAsync(AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(RaftRpcRequestProto.newBuilder()
                                    .setRequestorId(id(leader).toByteString())
                                    .setReplyId(self.toByteString())
                                    .setRaftGroupId(
                                            RaftGroupIdProto.newBuilder().setId(RatisFiles.GROUP.toByteString())))
                            .setLeaderTerm(notice.term())
                            .setPreviousLog(
                                    TermIndex.valueOf(notice.term(), index).toProto())
                            .setLeaderCommit(index)
                            // Only the leader's own requests end the staging of a new member.
                            .setInitializing(true)
                            .build());
        } catch (IOException | IllegalStateException stopping) {
            LOG.debug("the commit index has to come with the next heartbeat: {}", stopping.toString());
        }
    }

    /** Returns the members, sorted. During a change they include the one that joins or leaves, because an election may need it. */
    public List<PeerId> members() {
        RaftConfiguration configuration = division.getRaftConf();
        ParsedMembers known = parsed;
        if (known == null || !known.configuration.equals(configuration)) {
            known = new ParsedMembers(
                    configuration,
                    configuration.getAllPeers().stream()
                            .map(member -> peer(member.getId()))
                            .sorted()
                            .toList());
            parsed = known;
        }
        return known.members;
    }

    /** Whether a member is being added or removed. */
    public boolean isChangingMembers() {
        return DivisionControl.isChangingMembers(division);
    }

    /** At the leader, the followers that have not accepted a request for some time; otherwise none. */
    public List<PeerId> silentFollowers(Duration time) {
        return division.getInfo().isLeader() ? rpc.silentFollowers(time) : List.of();
    }

    /** The last entry, which a snapshot may have replaced. */
    public TermIndex lastEntry() {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last == null ? machine.getLastAppliedTermIndex() : last;
    }

    /** Has this peer stand for election among the survivors alone. Returns false if there is a leader. */
    public boolean continueWith(List<PeerId> survivors) throws IOException {
        return DivisionControl.replaceMembers(
                division, survivors.stream().map(RatisEngine::peer).toList(), Recoveries.nextTerm(term()));
    }

    /** Returns the index of the configuration entry that lists the current members. */
    public long membersSince() {
        return division.getRaftConf().getLogEntryIndex();
    }

    /** Returns this peer's view of the cluster. */
    public MemberStatus view() {
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        // In this order, a leader that is deposed meanwhile cannot claim the later term.
        long term = info.getCurrentTerm();
        PeerId leader = leader();
        return new MemberStatus(
                term,
                leader == null ? "" : leader.toString(),
                lastIndex(),
                commitIndex(),
                info.getLastAppliedIndex(),
                log.getSnapshotIndex(),
                membersSince(),
                members(),
                admission.isWaiting());
    }

    /** Returns the highest commit index known of any member. This peer may not have that entry yet. */
    public long highestCommitIndex() {
        return division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }

    /** Returns the Raft metrics. */
    public List<Figure> figures() {
        DivisionInfo info = division.getInfo();
        long applied = info.getLastAppliedIndex();
        return List.of(
                Figure.gauge("pinion_raft_term", "Current Raft term", info.getCurrentTerm()),
                Figure.gauge("pinion_raft_leader", "1 if this peer is the Raft leader", isLeader() ? 1 : 0),
                Figure.gauge(
                        "pinion_raft_index", "Index of the last Raft entry applied to this peer's pin set", applied),
                Figure.gauge(
                        "pinion_raft_lag",
                        "Committed Raft entries not yet applied to this peer's pin set",
                        Math.max(0, highestCommitIndex() - applied)));
    }

    /** Commits an entry and returns its index. A retry with the same ID is committed only once. Leader only. */
    public CompletableFuture<Long> commit(RequestId id, byte[] entry) {
        return reply(() -> direct.submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.valueOf(id.client()))
                        .setServerId(self)
                        .setGroupId(RatisFiles.GROUP)
                        .setCallId(id.number())
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .setType(RaftClientRequest.writeRequestType())
                        .build()))
                .thenApply(RaftClientReply::getLogIndex);
    }

    /** Changes the configuration to these members. Leader only. */
    public CompletableFuture<Void> setMembers(Collection<PeerId> members) {
        dropFormerFollowers();
        SetConfigurationRequest request = new SetConfigurationRequest(
                client,
                self,
                RatisFiles.GROUP,
                calls.incrementAndGet(),
                members.stream().map(RatisEngine::peer).toList());
        return reply(() -> server.setConfigurationAsync(request)).thenApply(done -> null);
    }

    /** See {@link DivisionControl#dropFormerFollowers}. */
    public void dropFormerFollowers() {
        DivisionControl.dropFormerFollowers(division);
    }

    /** Ensures that there is a snapshot to send to a new member. */
    public CompletableFuture<Void> takeSnapshot(Duration timeout) {
        return reply(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        client, self, RatisFiles.GROUP, calls.incrementAndGet(), timeout.toMillis(), 1)))
                .thenApply(done -> null);
    }

    /**
     * Transfers leadership.
     *
     * @param next null makes this peer a follower, which causes an election and works before the leader is ready
     */
    public CompletableFuture<Void> transferTo(@Nullable PeerId next, Duration timeout) {
        RaftPeerId successor = next == null ? null : id(next);
        return reply(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        client, self, RatisFiles.GROUP, calls.incrementAndGet(), successor, timeout.toMillis())))
                .thenApply(done -> null);
    }

    /** Returns true if this peer has won an election, but has yet to apply the entries before its term. */
    public boolean isLeaderWithoutBeingReady() {
        return division.getInfo().isLeader() && !isLeader();
    }

    @FunctionalInterface
    private interface Request {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    private static CompletableFuture<RaftClientReply> reply(Request request) {
        CompletableFuture<RaftClientReply> sent;
        try {
            sent = request.send();
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(failure(e));
        }
        return sent.handle((reply, thrown) -> {
            Throwable failure = thrown == null ? reply.getException() : thrown;
            if (failure != null) {
                throw failure(failure);
            }
            return reply;
        });
    }

    /**
     * Maps a Ratis failure to an error code. {@code UNAVAILABLE} means that a retry, perhaps with a new leader, can
     * succeed.
     */
    private static ClusterException failure(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE, "another peer is being added or removed; try again after that", cause);
        }
        if (cause instanceof ReconfigurationTimeoutException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE, "the new peer stopped responding before it had caught up", cause);
        }
        boolean later = cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof ServerNotReadyException;
        return new ClusterException(
                later ? ErrorCode.UNAVAILABLE : ErrorCode.INTERNAL, "raft: " + cause.getMessage(), cause);
    }

    /** Completes when the entry has been applied to this peer's pin set. */
    public CompletableFuture<Void> applied(long index) {
        return machine.applied(index);
    }

    /** As {@link #applied(long)}, but fails with {@code UNAVAILABLE} after the timeout. */
    public CompletableFuture<Void> applied(long index, Duration timeout) {
        return within(applied(index), timeout);
    }

    /** As {@link #applied(long, Duration)}, but a withdrawal that is applied ahead of its turn counts too. */
    public CompletableFuture<Void> shown(long index, Duration timeout) {
        return within(machine.shown(index), timeout);
    }

    private static CompletableFuture<Void> within(CompletableFuture<Void> applied, Duration timeout) {
        return applied.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    throw failure instanceof TimeoutException
                            ? new ClusterException(
                                    ErrorCode.UNAVAILABLE,
                                    "this peer has not caught up with the leader within " + timeout.toSeconds()
                                            + " s; try again, or ask another peer")
                            : ClusterException.of(failure);
                });
    }

    @Override
    public void close() {
        machine.stopSoon();
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
