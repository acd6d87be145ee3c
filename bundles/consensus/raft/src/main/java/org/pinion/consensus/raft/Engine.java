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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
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
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.observations.Figure;

/** Apache Ratis as this peer needs it: one group, peers named by their ids, failures in our words. Any thread. */
final class Engine implements AutoCloseable {
    /** The same on all peers: whoever has the cluster's secret is in one group. */
    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.nameUUIDFromBytes("pinion".getBytes(StandardCharsets.US_ASCII)));

    private final RaftPeerId self;
    private final RaftServer server;
    private final RaftServer.Division division;
    /** The division without the thread that the server puts before it, only to wait for that thread. */
    private final RaftClientAsynchronousProtocol direct;

    private final Admission admission;
    private final Appends appends;

    private final PinMachine machine;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    private Engine(RaftPeerId self, RaftServer server, PinMachine machine, Settings settings) throws IOException {
        this.self = self;
        this.server = server;

        this.machine = machine;
        division = server.getDivision(GROUP);
        direct = (RaftClientAsynchronousProtocol) division;
        admission = new Admission(division);
        appends =
                new Appends(((RaftServerAsynchronousProtocol) division)::appendEntriesAsync, settings.networkTimeout());
    }

    /**
     * Starts the engine.
     *
     * @param founders the first members, if there never was a log; empty = wait until a leader adds this peer
     * @param fresh whether there is no log yet
     */
    static Engine start(
            PeerId self,
            Collection<PeerId> founders,
            boolean fresh,
            Path folder,
            Settings settings,
            HostRpc rpc,
            PinMachine machine)
            throws IOException {
        Parameters parameters = new Parameters();
        parameters.put(HostRpcType.RPC, rpc, HostRpc.class);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // the engine finds its own classes by name, with the loader of the thread that uses it first
        thread.setContextClassLoader(Engine.class.getClassLoader());
        RaftServer server = null;
        try {
            server = RaftServer.newBuilder()
                    .setServerId(id(self))
                    .setGroup(RaftGroup.valueOf(
                            GROUP, founders.stream().map(Engine::peer).toList()))
                    .setOption(fresh ? StartupOption.FORMAT : StartupOption.RECOVER)
                    .setStateMachine(machine)
                    .setProperties(EngineSettings.of(settings, folder))
                    .setParameters(parameters)
                    .build();
            server.start();
            return new Engine(id(self), server, machine, settings);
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

    /** The directory of the log's segments in a data folder. */
    static Path logDirectory(Path folder) {
        return folder.resolve(GROUP.getUuid().toString()).resolve("current");
    }

    /** The file in which the engine records the members. */
    static Path membersFile(Path folder) {
        return logDirectory(folder).resolve("raft-meta.conf");
    }

    /** The members that an engine which does not run noted last in its folder. */
    static List<PeerId> membersIn(Path folder) throws IOException {
        Path noted = membersFile(folder);
        return LogEntryProto.parseFrom(Files.readAllBytes(noted)).getConfigurationEntry().getPeersList().stream()
                .map(member -> PeerId.parse(member.getId().toStringUtf8()))
                .toList();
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

    /** Answers another peer's engine. */
    CompletionStage<byte[]> answer(PeerId asking, Question question, byte[] content) throws IOException {
        return HostRpc.answer(server, appends, admission, asking, question, content);
    }

    /** Whether it still works; it ends by itself when its log cannot be written. */
    boolean isAlive() {
        return division.getInfo().isAlive() && !appends.hasFailed();
    }

    /** Who leads, as far as this peer knows; null = nobody, or somebody who is not ready yet. */
    @Nullable
    PeerId leader() {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.isLeader() ? info.isLeaderReady() ? self : null : info.getLeaderId();
        return leader == null || leader.toString().isEmpty() ? null : peer(leader);
    }

    /** See {@link Admission#takeStranger}. */
    @Nullable
    PeerId takeStranger() {
        return admission.takeStranger();
    }

    /** Whether this peer leads. */
    boolean leads() {
        return division.getInfo().isLeaderReady();
    }

    /** The last entry that this peer has and knows as agreed. */
    long committed() {
        return division.getRaftLog().getLastCommittedIndex();
    }

    /** The members, sorted. */
    List<PeerId> members() {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(member -> peer(member.getId()))
                .sorted()
                .toList();
    }

    /** Index of the entry with the members. */
    long membersSince() {
        return division.getRaftConf().getLogEntryIndex();
    }

    /** How this peer sees the cluster. */
    PeerView view() {
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        PeerId leader = leader();
        return new PeerView(
                info.getCurrentTerm(),
                leader == null ? "" : leader.toString(),
                Math.max(log.getNextIndex() - 1, log.getSnapshotIndex()),
                committed(),
                info.getLastAppliedIndex(),
                log.getSnapshotIndex(),
                membersSince(),
                members(),
                admission.isWaiting());
    }

    /** The newest entry that any member is known to have as agreed on; this peer may not have it yet. */
    long agreed() {
        return division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }

    /** Numbers for whoever watches many peers. */
    List<Figure> figures() {
        DivisionInfo info = division.getInfo();
        long applied = info.getLastAppliedIndex();
        return List.of(
                Figure.gauge("pinion_raft_term", "Term of raft: how many elections there were", info.getCurrentTerm()),
                Figure.gauge("pinion_raft_leader", "1 when this peer leads", leads() ? 1 : 0),
                Figure.gauge("pinion_raft_index", "Last entry of raft that is in the pin set of this peer", applied),
                Figure.gauge(
                        "pinion_raft_lag",
                        "Entries that were agreed on and are not in the pin set of this peer",
                        Math.max(0, agreed() - applied)));
    }

    /**
     * Agrees on an entry, once, however often the same number of the same client comes. Only a leader can; gives its index.
     *
     * @param from who asks; random for each start of a peer
     * @param number of that client's request
     */
    CompletableFuture<Long> agree(UUID from, long number, byte[] entry) {
        return reply(() -> direct.submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.valueOf(from))
                        .setServerId(self)
                        .setGroupId(GROUP)
                        .setCallId(number)
                        .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                        .setType(RaftClientRequest.writeRequestType())
                        .build()))
                .thenApply(RaftClientReply::getLogIndex);
    }

    /** Makes these the members. Only a leader can. */
    CompletableFuture<Void> setMembers(Collection<PeerId> members) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                client,
                self,
                GROUP,
                calls.incrementAndGet(),
                members.stream().map(Engine::peer).toList());
        return reply(() -> server.setConfigurationAsync(request)).thenApply(done -> null);
    }

    /** Makes sure that there is a snapshot for a peer that comes. */
    CompletableFuture<Void> takeSnapshot(Duration atMost) {
        return reply(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        client, self, GROUP, calls.incrementAndGet(), atMost.toMillis(), 1)))
                .thenApply(done -> null);
    }

    /** Hands leadership over. */
    CompletableFuture<Void> transferTo(PeerId next, Duration atMost) {
        return reply(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        client, self, GROUP, calls.incrementAndGet(), id(next), atMost.toMillis())))
                .thenApply(done -> null);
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

    /** Another leader can do it, or the same one a little later: that is told from what stays wrong. */
    private static ClusterException failure(Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof java.util.concurrent.CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE, "another peer is being added or removed; try again after that", cause);
        }
        if (cause instanceof ReconfigurationTimeoutException) {
            return new ClusterException(
                    ErrorCode.UNAVAILABLE, "the new peer stopped answering before it had the pins", cause);
        }
        boolean later = cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof ServerNotReadyException;
        return new ClusterException(
                later ? ErrorCode.UNAVAILABLE : ErrorCode.INTERNAL, "raft: " + cause.getMessage(), cause);
    }

    /** Completes when that entry is in the pin set of this peer. */
    CompletableFuture<Void> applied(long index) {
        return machine.applied(index);
    }

    @Override
    public void close() {
        machine.stopSoon();
        try {
            server.close();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
