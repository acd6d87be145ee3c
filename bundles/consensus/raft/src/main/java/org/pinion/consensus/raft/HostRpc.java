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
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** The engine's own calls, as questions over {@link Transport}. */
final class HostRpc implements ServerFactory, RaftServerRpc {
    private static final RpcType TYPE = new HostRpcType();
    private static final Duration SNAPSHOT_PAUSE = Duration.ofMillis(200);

    private final Transport transport;
    private final Duration timeout;
    private final Map<PeerId, Appender> appenders = new ConcurrentHashMap<>();

    /**
     * Says nothing yet.
     *
     * @param timeout of one call; a leader says nothing else to that follower meanwhile
     */
    HostRpc(Transport transport, Duration timeout) {
        this.transport = transport;
        this.timeout = timeout;
    }

    /** Answers what the engine of another peer asks; it speaks for itself only. */
    static CompletionStage<byte[]> answer(
            RaftServer server, Appends appends, Admission admission, PeerId asking, Question question, byte[] content)
            throws IOException {
        return switch (question) {
            case VOTE -> {
                RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(content);
                check(asking, request.getServerRequest());
                yield done(server.requestVote(request));
            }
            case APPEND -> {
                AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(content);
                check(asking, request.getServerRequest());
                admission.check(asking, request);
                yield appends.append(request).thenApply(reply -> reply.toByteArray());
            }
            case SNAPSHOT -> {
                InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(content);
                check(asking, request.getServerRequest());
                admission.check(asking, request);
                yield done(server.installSnapshot(request));
            }
            case ELECTION -> {
                StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(content);
                check(asking, request.getServerRequest());
                yield done(server.startLeaderElection(request));
            }
            default -> throw new ClusterException(ErrorCode.NOT_SUPPORTED, question + " is no call of the engine");
        };
    }

    private static CompletionStage<byte[]> done(AbstractMessageLite<?, ?> reply) {
        return CompletableFuture.completedFuture(reply.toByteArray());
    }

    private static void check(PeerId asking, RaftRpcRequestProto request) {
        String name = request.getRequestorId().toStringUtf8();
        if (!name.equals(asking.toString())) {
            throw new ClusterException(ErrorCode.FORBIDDEN, asking + " speaks for " + name);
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
        Appender appender = new Appender(server, state, follower);
        appenders.put(Engine.peer(follower.getId()), appender);
        return appender;
    }

    /**
     * Something was agreed: followers hear of it now, not with the next regular heartbeat. Also one that still has to answer
     * for an entry, as the message with it left before the others had agreed.
     *
     * @param only this one; null = all
     */
    void tellCommit(@Nullable PeerId only) {
        appenders.forEach((follower, appender) -> {
            if (appender.isStopped()) {
                appenders.remove(follower, appender);
            } else if (only == null || follower.equals(only)) {
                appender.tellCommit();
            }
        });
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return RequestVoteReplyProto.parseFrom(ask(Question.VOTE, request.getServerRequest(), request));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        Appender appender = appenders.get(recipient(request.getServerRequest()));
        if (appender != null) {
            appender.sending(request.getLeaderCommit());
        }
        return AppendEntriesReplyProto.parseFrom(ask(Question.APPEND, request.getServerRequest(), request));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(ask(Question.SNAPSHOT, request.getServerRequest(), request));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(ask(Question.ELECTION, request.getServerRequest(), request));
    }

    private static PeerId recipient(RaftRpcRequestProto head) {
        return PeerId.parse(head.getReplyId().toStringUtf8());
    }

    private byte[] ask(Question question, RaftRpcRequestProto head, AbstractMessageLite<?, ?> request)
            throws IOException {
        PeerId peer = recipient(head);
        CompletableFuture<byte[]> answer = transport.ask(peer, question, request.toByteArray(), timeout);
        try {
            return (question == Question.SNAPSHOT ? failSlowly(answer) : answer).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(question + " to " + peer + " was interrupted");
        } catch (ExecutionException e) {
            throw new IOException(ClusterException.of(e).getMessage(), e);
        }
    }

    /** The engine sends a snapshot again at once, however often a peer that is away does not get it. */
    private static CompletableFuture<byte[]> failSlowly(CompletableFuture<byte[]> answer) {
        return answer.exceptionallyCompose(failure -> new CompletableFuture<byte[]>()
                .completeOnTimeout(new byte[0], SNAPSHOT_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(over -> CompletableFuture.failedFuture(failure)));
    }

    /** Nobody dials an address: peers are found by their ids. */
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
