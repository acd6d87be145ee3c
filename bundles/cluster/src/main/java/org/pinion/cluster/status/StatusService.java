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
package org.pinion.cluster.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.pinning.PinRules;
import org.pinion.cluster.pinning.ShardedPins;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.InlineCapable;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethod;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.state.internal.PinState;

/** Implements {@link PinStatuses}: status and recovery, from this peer's tracker and those of the other peers. */
public final class StatusService implements PinStatuses, InlineCapable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private final PeerId self;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<Host> host;
    private final Part<RpcClient> rpc;
    private final Part<Consensus> consensus;
    private final Part<PinState> state;
    private final Part<PinTracker> tracker;
    private final Part<PeerNames> names;
    private final Part<MemberList> memberList;
    private final NonBlockingCalls calls;
    private final ShardedPins shards;
    private final PeerDirectory directory;
    private final PinsByHolder byHolder;
    private final PendingPins pending;
    private final Part<MemberSnapshots> snapshots;
    private final Workers workers;
    private final InlinePermit permit;

    public StatusService(LocalPeer peer, ShardedPins shards) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        host = peer.host();
        rpc = peer.part(RpcClient.class);
        consensus = peer.part(Consensus.class);
        state = peer.part(PinState.class);
        tracker = peer.part(PinTracker.class);
        names = peer.part(PeerNames.class);
        memberList = peer.part(MemberList.class);
        calls = new NonBlockingCalls(peer, config, state, consensus, tracker);
        this.shards = shards;
        directory = new PeerDirectory(peer);
        byHolder = new PinsByHolder(peer);
        pending = new PendingPins(peer);
        snapshots = peer.part(MemberSnapshots.class);
        workers = peer.workers();
        permit = InlinePermit.NONE;
    }

    private StatusService(StatusService shared, InlinePermit permit) {
        self = shared.self;
        executors = shared.executors;
        snapshots = shared.snapshots;
        config = shared.config;
        host = shared.host;
        rpc = shared.rpc;
        consensus = shared.consensus;
        state = shared.state;
        tracker = shared.tracker;
        names = shared.names;
        memberList = shared.memberList;
        calls = shared.calls;
        shards = shared.shards;
        directory = shared.directory;
        byHolder = shared.byHolder;
        pending = shared.pending;
        workers = shared.workers;
        this.permit = permit;
    }

    @Override
    public StatusService withPermit(InlinePermit permit) {
        return new StatusService(this, permit);
    }

    @Override
    public CompletionStage<GlobalPinInfo> status(Cid cid) {
        return pending.afterArrival(
                cid, () -> ofAll(cid, tracker -> tracker.status(cid, permit), RpcMethods.TRACKER_STATUS));
    }

    @Override
    public CompletionStage<GlobalPinInfo> recover(Cid cid) {
        return ofAll(cid, tracker -> tracker.recover(cid), RpcMethods.TRACKER_RECOVER);
    }

    @Override
    public CompletionStage<PinInfo> statusLocal(Cid cid) {
        return tracker.call(local -> local.status(cid, permit))
                .thenCompose(info -> info.status().status() != TrackerStatus.UNPINNED
                        ? CompletableFuture.completedFuture(info)
                        : pending.isWanted(cid).thenApply(isWanted -> isWanted ? queued(info) : info));
    }

    private PinInfo queued(PinInfo info) {
        return PinInfo.of(Pin.of(info.cid(), PinOptions.NONE), self, PendingPins.queued(info.status()));
    }

    @Override
    public CompletionStage<PinInfo> recoverLocal(Cid cid) {
        return calls.call(() -> {
            Pin pin = state.get().get(cid).orElseThrow(PinRules::notPinned);
            if (pin.type() != PinType.META) {
                return this.tracker.get().recover(cid);
            }
            return shards.all(pin).thenCompose(this::recoverEach);
        });
    }

    private CompletionStage<PinInfo> recoverEach(List<Pin> pins) {
        PinTracker tracker = this.tracker.get();
        CompletionStage<PinInfo> last = tracker.recover(pins.get(0).cid());
        for (Pin pin : pins.subList(1, pins.size())) {
            last = last.thenCompose(before -> tracker.recover(pin.cid()));
        }
        return last;
    }

    @Override
    public Cursor<PinInfo> statusAllLocal(StatusFilter filter) {
        return this.tracker.get().statusAll(filter);
    }

    @Override
    public Cursor<PinInfo> recoverAllLocal() {
        return this.tracker.get().recoverAll();
    }

    @Override
    public Cursor<GlobalPinInfo> statusAll(StatusFilter filter) {
        List<PeerId> asked = online(listed());
        Cursor<GlobalPinInfo> answers =
                merged(asked, tracker -> tracker.statusAll(filter), remote -> remote.statusAll(filter));
        try {
            MemberList list = memberList.now();
            // Pins are read only while some peer is missing.
            if (list == null
                    || isFollower()
                    || !filter.matches(TrackerStatus.CLUSTER_ERROR)
                    || asked.containsAll(list.snapshot().remembered())) {
                return answers;
            }
            return new AbsentPeers(
                            directory, asked, members(), executors.clock().instant())
                    .addTo(answers, byHolder);
        } catch (RuntimeException e) {
            answers.close();
            throw e;
        }
    }

    @Override
    public Cursor<GlobalPinInfo> recoverAll() {
        return merged(online(listed()), PinTracker::recoverAll, RemoteStatuses::recoverAll);
    }

    private Cursor<GlobalPinInfo> merged(
            List<PeerId> peers,
            Function<PinTracker, Cursor<PinInfo>> local,
            Function<RemoteStatuses, Cursor<PinInfo>> remote) {
        Map<PeerId, CompletableFuture<Cursor<PinInfo>>> streams = new LinkedHashMap<>();
        for (PeerId peer : peers) {
            Supplier<Cursor<PinInfo>> opener =
                    peer.equals(self) ? () -> local.apply(this.tracker.get()) : () -> sorted(peer, remote);
            streams.put(peer, workers.call("too many concurrent calls", opener));
        }
        return new StatusMerge(streams, directory, executors.clock()).map(new ExcludedFollowers(snapshots)::mark);
    }

    private Cursor<PinInfo> sorted(PeerId peer, Function<RemoteStatuses, Cursor<PinInfo>> stream) {
        RemoteStatuses remote = new RemoteStatuses(rpc.get(), host.get(), peer);
        return remote.sorted(stream.apply(remote));
    }

    private boolean isFollower() {
        return config.get().settings().followerMode();
    }

    /** The peers that the consensus lists; a follower asks only itself. */
    private List<PeerId> listed() {
        return isFollower()
                ? List.of(self)
                : consensus.get().peers().stream()
                        .filter(peer -> peer.equals(self) || !directory.wasRemoved(peer))
                        .toList();
    }

    /** The listed peers and the members that are offline. */
    private Set<PeerId> members() {
        Set<PeerId> all = new TreeSet<>(listed());
        PeerNames members = names.now();
        if (members != null && !isFollower()) {
            all.addAll(members.offline());
        }
        return all;
    }

    /** Leaves out the peers for which a call could only run into its timeout. */
    private List<PeerId> online(List<PeerId> peers) {
        return peers.stream()
                .filter(peer -> directory.offlineSince(peer).isEmpty())
                .toList();
    }

    private CompletionStage<GlobalPinInfo> ofAll(
            Cid cid, Function<PinTracker, CompletionStage<PinInfo>> local, RpcMethod<Cid, PinInfo> remote) {
        return calls.call(() -> {
            Pin pin = state.get().get(cid).orElse(null);
            Instant now = executors.clock().instant();
            if (pin == null) {
                return pending.isWanted(cid)
                        .thenApply(isWanted ->
                                withoutPin(cid, isWanted ? TrackerStatus.PIN_QUEUED : TrackerStatus.UNPINNED, now));
            }
            TreeMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
            TreeSet<PeerId> asked = new TreeSet<>(online(pin.isEverywhere() ? listed() : pin.allocations()));
            Set<PeerId> members = members();
            for (PeerId member : members) {
                if (!asked.contains(member)) {
                    peers.put(member, directory.status(member, TrackerStatus.REMOTE, now, ""));
                }
            }
            if (isFollower()) {
                asked.retainAll(List.of(self));
            } else {
                peers.putAll(new AbsentPeers(directory, asked, members, now).holders(pin));
            }
            // The other peers are asked first, because this peer may respond in the caller's thread.
            List<PeerId> inTurn = new ArrayList<>(asked);
            if (inTurn.remove(self)) {
                inTurn.add(self);
            }
            return ask(cid, inTurn, local, remote).thenApply(answers -> {
                peers.putAll(answers);
                if (pending.isOnItsWay(pin)) {
                    peers.replaceAll((peer, status) -> PendingPins.queued(status));
                }
                return new ExcludedFollowers(snapshots).mark(info(pin, peers));
            });
        });
    }

    static GlobalPinInfo info(Pin pin, SortedMap<PeerId, PeerPinStatus> peers) {
        PinOptions options = pin.options();
        return new GlobalPinInfo(
                pin.cid(),
                options.name(),
                pin.allocations(),
                options.origins(),
                pin.timestamp(),
                options.metadata(),
                peers);
    }

    private GlobalPinInfo withoutPin(Cid cid, TrackerStatus status, Instant now) {
        TreeMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        for (PeerId member : listed()) {
            peers.put(member, directory.status(member, status, now, ""));
        }
        return new GlobalPinInfo(cid, "", List.of(), List.of(), now, new TreeMap<>(), peers);
    }

    private CompletionStage<Map<PeerId, PeerPinStatus>> ask(
            Cid cid,
            Iterable<PeerId> peers,
            Function<PinTracker, CompletionStage<PinInfo>> local,
            RpcMethod<Cid, PinInfo> remote) {
        BiFunction<PeerId, Cid, CompletionStage<@Nullable PinInfo>> call = (peer, argument) -> peer.equals(self)
                ? tracker.call(local)
                : rpc.call(client -> client.call(peer, remote, argument, CALL_TIMEOUT));
        Map<PeerId, PeerPinStatus> answers = Collections.synchronizedMap(new TreeMap<>());
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (PeerId peer : peers) {
            CompletionStage<Void> one = call.apply(peer, cid).handle((info, failure) -> {
                PeerPinStatus status =
                        failure == null ? status(peer, info) : failed(peer, ClusterException.of(failure));
                if (status != null) {
                    answers.put(peer, status);
                }
                return null;
            });
            all = all.thenCombine(one, (first, second) -> null);
        }
        return all.thenApply(done -> answers);
    }

    private PeerPinStatus status(PeerId peer, @Nullable PinInfo info) {
        return info == null ? directory.status(peer, TrackerStatus.UNDEFINED, null, "") : info.status();
    }

    private @Nullable PeerPinStatus failed(PeerId peer, ClusterException failure) {
        return RpcFailures.isUnauthorized(failure)
                ? null
                : directory.status(
                        peer, TrackerStatus.CLUSTER_ERROR, executors.clock().instant(), RpcFailures.reason(failure));
    }
}
