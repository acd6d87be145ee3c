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
package org.pinion.rpc;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.rpc.Frames.ServiceId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.BootstrapListener;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PinReconciler;
import org.pinion.spi.pintracker.internal.RetainedCopies;
import org.pinion.spi.replication.BlockPush;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.spi.rpc.PeerIds;
import org.pinion.spi.rpc.RpcException;
import org.pinion.spi.rpc.RpcMethod;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.rpc.SharedSettings;
import org.pinion.spi.rpc.Version;

/**
 * What each method does on this peer. Names that are closed to the network are known too, so that callers get the
 * reference's answers.
 *
 * @spec bundles/rpc/README.md "Services"
 */
final class ServerMethods {
    private static final Map<String, List<String>> CLOSED = Map.of(
            "Cluster",
            List.of(
                    "Alerts",
                    "BandwidthByProtocol",
                    "BlockAllocate",
                    "ConnectGraph",
                    "IPFSID",
                    "Join",
                    "PeersWithFilter",
                    "Pin",
                    "PinGet",
                    "PinPath",
                    "UnpinPath",
                    "Pins",
                    "Recover",
                    "RecoverAll",
                    "RepoGC",
                    "SendInformerMetrics",
                    "SendInformersMetrics",
                    "Status",
                    "StatusAll",
                    "StatusAllLocal",
                    "StatusLocal",
                    "Unpin"),
            "PinTracker",
            List.of("PinQueueSize", "RecoverAll", "Track", "Untrack"),
            "IPFSConnector",
            List.of("BlockGet", "ConfigKey", "Pin", "Unpin", "PinLs", "PinLsCid", "Resolve"),
            "Consensus",
            List.of("Peers"),
            "PeerMonitor",
            List.of("LatestMetrics", "MetricNames"));

    private final Map<ServiceId, Unary<?, ?>> unary = new HashMap<>();
    private final Map<ServiceId, Streaming<?, ?>> streaming = new HashMap<>();
    private final Set<String> services = new HashSet<>(CLOSED.keySet());
    private final Set<ServiceId> closedHere = new HashSet<>();

    /** One argument, one result. */
    record Unary<A, R>(RpcMethod<A, R> method, Function<A, CompletionStage<R>> body) {}

    /** Many arguments, many results; the body is also given the caller. */
    record Streaming<A, R>(RpcMethod<A, R> method, BiFunction<PeerId, Cursor<A>, Cursor<R>> body) {}

    ServerMethods(Parts parts) {
        ofCluster(parts);
        ofPins(parts);
        ofNode(parts);
    }

    /** Closes a method to all callers. Must be called before the first call is served. */
    void close(RpcMethod<?, ?> method) {
        ServiceId id = ServiceId.of(method);
        unary.remove(id);
        streaming.remove(id);
        closedHere.add(id);
    }

    private void ofCluster(Parts parts) {
        Part<Peers> peers = parts.of(Peers.class);
        Part<PinStatuses> statuses = parts.of(PinStatuses.class);
        Part<Health> health = parts.of(Health.class);
        Part<LiveConfig> config = parts.of(LiveConfig.class);
        unary(RpcMethods.CLUSTER_ID, none -> peers.call(Peers::id));
        Part<BootstrapListener> admission = parts.of(BootstrapListener.class);
        unary(
                RpcMethods.CLUSTER_PEER_ADD,
                peer -> peers.call(all -> {
                    Optional.ofNullable(admission.now()).ifPresent(listener -> listener.requested(peer));
                    return all.add(peer);
                }));
        unary(RpcMethods.CLUSTER_VERSION, none -> CompletableFuture.completedFuture(new Version(Versions.FULL)));
        unary(
                RpcMethods.CLUSTER_SHARED_SETTINGS,
                none -> CompletableFuture.completedFuture(
                        new SharedSettings(config.get().shared())));
        unary(RpcMethods.CLUSTER_PEER_REMOVE, peer -> peers.call(all -> all.remove(peer)));
        unary(RpcMethods.CLUSTER_RECOVER_LOCAL, cid -> statuses.call(pins -> pins.recoverLocal(cid)));
        unary(RpcMethods.CLUSTER_REPO_GC_LOCAL, none -> health.call(Health::collectGarbageLocal));
        streaming(RpcMethods.CLUSTER_ID_STREAM, none -> one(peers.call(Peers::id)));
        streaming(RpcMethods.CLUSTER_PEERS, none -> peers.get().list());
        streaming(RpcMethods.CLUSTER_RECOVER_ALL_LOCAL, none -> statuses.get().recoverAllLocal());
    }

    private void ofPins(Parts parts) {
        Part<PinTracker> tracker = parts.of(PinTracker.class);
        Part<Consensus> consensus = parts.of(Consensus.class);
        Part<Membership> membership = parts.of(Membership.class);
        unary(RpcMethods.TRACKER_STATUS, cid -> tracker.call(pins -> pins.status(cid)));
        unary(RpcMethods.TRACKER_VERIFIED_STATUS, cid -> tracker.call(pins -> PinReconciler.verifiedStatus(pins, cid)));
        streaming(RpcMethods.TRACKER_RETAINED, none -> RetainedCopies.of(tracker.get()));
        unary(RpcMethods.TRACKER_RECOVER, cid -> tracker.call(pins -> pins.recover(cid)));
        unary(RpcMethods.CONSENSUS_LOG_PIN, pin -> consensus.call(log -> log.logPin(pin)));
        unary(RpcMethods.CONSENSUS_LOG_UNPIN, pin -> consensus.call(log -> log.logUnpin(pin)));
        unary(RpcMethods.CONSENSUS_ADD_PEER, peer -> membership.call(members -> members.addPeer(peer)));
        unary(RpcMethods.CONSENSUS_RM_PEER, peer -> membership.call(members -> members.removePeer(peer)));
        streaming(RpcMethods.TRACKER_STATUS_ALL, filters -> statusAll(tracker, filters));
        streaming(RpcMethods.TRACKER_STATUS_ROWS, filters -> new StatusBatches(statusAll(tracker, filters)));
    }

    private void ofNode(Parts parts) {
        Part<IpfsRepo> repo = parts.of(IpfsRepo.class);
        Part<IpfsSwarm> swarm = parts.of(IpfsSwarm.class);
        Part<IpfsBlocks> blocks = parts.of(IpfsBlocks.class);
        Part<BlockPush> push = parts.of(BlockPush.class);
        unary(RpcMethods.IPFS_PUSH_TICKET, sender -> {
            BlockPush node = push.now();
            if (node == null) {
                throw new ClusterException(ErrorCode.NOT_SUPPORTED, "this peer runs no embedded IPFS node");
            }
            return CompletableFuture.completedFuture(node.issueTicket(sender));
        });
        unary(RpcMethods.IPFS_REPO_STAT, none -> repo.call(IpfsRepo::stat));
        unary(
                RpcMethods.IPFS_SWARM_PEERS,
                none -> swarm.call(node -> node.swarmPeers().thenApply(PeerIds::new)));
        streaming(RpcMethods.IPFS_BLOCK_STREAM, nodes -> {
            NodeWithMeta first = nodes.next();
            if (first == null) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "BlockStream: no blocks to peek in blocks channel");
            }
            Cursor<Block> all = following(first, nodes).map(node -> new Block(node.cid(), node.data()));
            wait(blocks.get().putBlocks(all));
            return Cursor.empty();
        });
    }

    private static Cursor<PinInfo> statusAll(Part<PinTracker> tracker, Cursor<StatusFilter> filters) {
        StatusFilter filter = filters.next();
        return tracker.get().statusAll(filter == null ? StatusFilter.ALL : filter);
    }

    /** The unary method of that name. */
    @Nullable
    Unary<?, ?> unary(ServiceId id) {
        return unary.get(id);
    }

    /** The streaming method of that name. */
    @Nullable
    Streaming<?, ?> streaming(ServiceId id) {
        return streaming.get(id);
    }

    /** Why a call of something that is not served is refused. */
    RpcException unknown(ServiceId id) {
        if (isClosed(id)) {
            return forbidden(id);
        }
        return new RpcException(
                RpcException.Kind.SERVER,
                services.contains(id.service())
                        ? "rpc: can't find method " + id.method()
                        : "rpc: can't find service " + id.service());
    }

    static RpcException forbidden(ServiceId id) {
        return new RpcException(RpcException.Kind.AUTHORIZATION, "client does not have permissions to call " + id);
    }

    static boolean allows(RpcMethod<?, ?> method, PeerId caller, @Nullable TrustPolicy trust) {
        return switch (method.access()) {
            case OPEN -> true;
            case TRUSTED -> trust != null && trust.isTrusted(caller);
            case CLOSED -> false;
        };
    }

    boolean isClosed(ServiceId id) {
        return closedHere.contains(id)
                || CLOSED.getOrDefault(id.service(), List.of()).contains(id.method());
    }

    private <A, R> void unary(RpcMethod<A, R> method, Function<A, CompletionStage<R>> body) {
        unary.put(ServiceId.of(method), new Unary<>(method, body));
    }

    private <A, R> void streaming(RpcMethod<A, R> method, Function<Cursor<A>, Cursor<R>> body) {
        streaming.put(ServiceId.of(method), new Streaming<>(method, (caller, arguments) -> body.apply(arguments)));
    }

    /** Serves the queries of bundles. Must be called before the first call is served. */
    void serveQueries(BiFunction<PeerId, QueryFrame, Cursor<QueryFrame>> answer) {
        streaming.put(
                ServiceId.of(QueryFrame.METHOD),
                new Streaming<>(
                        QueryFrame.METHOD,
                        (caller, requests) -> answer.apply(caller, Codecs.required(requests.next(), "a query"))));
    }

    private static <R> Cursor<R> one(CompletionStage<R> result) {
        return Cursor.of(List.of(wait(result)));
    }

    /** The values of a cursor with one before them. */
    private static <T> Cursor<T> following(T first, Cursor<T> others) {
        return new Cursor<>() {
            private @Nullable T head = first;

            @Override
            public @Nullable T next() {
                T value = head;
                head = null;
                return value == null ? others.next() : value;
            }

            @Override
            public void close() {
                others.close();
            }
        };
    }

    /** Waits on a worker thread for a method of a component, which has time limits of its own. */
    static <R> R wait(CompletionStage<R> result) {
        try {
            return result.toCompletableFuture().get();
        } catch (InterruptedException interrupted) {
            result.toCompletableFuture().cancel(true);
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the call was cancelled, or the RPC server is closing");
        } catch (ExecutionException failed) {
            throw ClusterException.of(failed);
        }
    }
}
