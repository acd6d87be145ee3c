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
package org.pinion.consensus.raft.replication;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.AbstractMessageLite;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Carries the RPCs of Ratis over {@link org.pinion.consensus.raft.transport.RaftTransport}. */
public final class Libp2pRaftRpc implements ServerFactory, RaftServerRpc {
    private static final RpcType TYPE = new Libp2pRpcType();

    private final RaftTransport transport;
    private final Duration timeout;
    private final BooleanSupplier abstaining;
    private final Map<String, FollowerAppender> appenders = new ConcurrentHashMap<>();

    /**
     * Creates the RPC layer.
     *
     * @param timeout the timeout of one call; a leader sends nothing else to that follower in the meantime
     * @param abstaining whether this peer must not request votes, because a candidate counts its own
     */
    public Libp2pRaftRpc(RaftTransport transport, Duration timeout, BooleanSupplier abstaining) {
        this.transport = transport;
        this.timeout = timeout;
        this.abstaining = abstaining;
    }

    /** Handles an RPC from another peer, after checking that the sender in the request is the authenticated peer. */
    public static CompletionStage<byte[]> handle(
            RaftServer server,
            SerialAppends appends,
            ReplicationGuard admission,
            PeerId sender,
            RequestType type,
            byte[] content)
            throws IOException {
        return switch (type) {
            case VOTE -> {
                RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(content);
                check(sender, request.getServerRequest());
                admission.check(sender, request);
                yield done(server.requestVote(request));
            }
            case APPEND -> {
                AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(content);
                check(sender, request.getServerRequest());
                admission.check(sender, request);
                yield appends.append(request).thenApply(reply -> reply.toByteArray());
            }
            case SNAPSHOT -> {
                InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(content);
                check(sender, request.getServerRequest());
                admission.check(sender, request);
                yield done(server.installSnapshot(request));
            }
            case ELECTION -> {
                StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(content);
                check(sender, request.getServerRequest());
                yield done(server.startLeaderElection(request));
            }
            default -> throw new ClusterException(ErrorCode.NOT_SUPPORTED, type + " is not a Raft RPC");
        };
    }

    private static CompletionStage<byte[]> done(AbstractMessageLite<?, ?> reply) {
        return CompletableFuture.completedFuture(reply.toByteArray());
    }

    private static void check(PeerId sender, RaftRpcRequestProto request) {
        String name = request.getRequestorId().toStringUtf8();
        if (!name.equals(sender.toString())) {
            throw new ClusterException(ErrorCode.FORBIDDEN, sender + " speaks for " + name);
        }
    }

    @Override
    public RpcType getRpcType() {
        return TYPE;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return this;
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        PeerId peer = PeerId.parse(follower.getId().toString());
        SnapshotTransfer transfer = new SnapshotTransfer(() -> call(peer, RequestType.STATUS, new byte[0]));
        FollowerAppender appender = new FollowerAppender(server, state, follower, transfer);
        appenders.values().removeIf(FollowerAppender::isStopped);
        appenders.put(follower.getId().toString(), appender);
        return appender;
    }

    /**
     * Sends the new commit index to a follower at once, or as soon as the request in flight has ended.
     */
    public void notifyCommit(PeerId follower) {
        FollowerAppender appender = appenders.get(follower.toString());
        if (appender != null && !appender.isStopped()) {
            appender.notifyCommit();
        }
    }

    /** The followers that have not accepted a request for some time. */
    public List<PeerId> silentFollowers(Duration time) {
        return appenders.values().stream()
                .filter(appender -> !appender.isStopped()
                        && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() > time.toMillis())
                .map(FollowerAppender::peer)
                .toList();
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        if (abstaining.getAsBoolean()) {
            throw new IOException("this peer is no candidate until it has caught up");
        }
        return RequestVoteReplyProto.parseFrom(call(RequestType.VOTE, request.getServerRequest(), request));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        FollowerAppender appender =
                appenders.get(request.getServerRequest().getReplyId().toStringUtf8());
        if (appender != null) {
            appender.sending(request.getLeaderCommit());
        }
        return AppendEntriesReplyProto.parseFrom(call(RequestType.APPEND, request.getServerRequest(), request));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(call(RequestType.SNAPSHOT, request.getServerRequest(), request));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(call(RequestType.ELECTION, request.getServerRequest(), request));
    }

    private PeerId recipient(RaftRpcRequestProto head) {
        String name = head.getReplyId().toStringUtf8();
        FollowerAppender appender = appenders.get(name);
        return appender == null ? PeerId.parse(name) : appender.peer();
    }

    private byte[] call(RequestType type, RaftRpcRequestProto head, AbstractMessageLite<?, ?> request)
            throws IOException {
        return call(recipient(head), type, request.toByteArray());
    }

    private byte[] call(PeerId peer, RequestType type, byte[] content) throws IOException {
        try {
            return transport.call(peer, type, content, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(type + " to " + peer + " was interrupted");
        } catch (ExecutionException e) {
            throw new IOException(ClusterException.of(e).getMessage(), e);
        }
    }

    /** A placeholder: peers are dialed by ID, never by this address. */
    @Override
    public InetSocketAddress getInetSocketAddress() {
        return InetSocketAddress.createUnresolved("cluster-host", 0);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {}

    @Override
    public void handleException(RaftPeerId server, Exception failure, boolean reconnect) {}

    @Override
    public void start() {}

    @Override
    public void close() {}
}
