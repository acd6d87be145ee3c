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
package org.pinion.cluster.pinning;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.PinsetWriter;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.cluster.placement.PinMover;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.cluster.PinClaims;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.PinMerger;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.RequestedPinStore;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;

/** Implements {@link Pinset} and {@link PinMerger}: validates, allocates and writes pins, and removes them. */
public final class PinsetService implements Pinset, PinMerger {
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<PinState> state;
    private final Part<IpfsSwarm> swarm;
    private final Part<RequestedPins> requests;
    private final NonBlockingCalls calls;
    private final ShardedPins shards;
    private final Part<Denylist> denylist;
    private final PinsetWriter writer;
    private final PinAllocator allocator;
    private final PinMover mover;
    private final ClaimedPins claimed;

    public PinsetService(LocalPeer peer, PinsetWriter writer, PlacementModule placement) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        state = peer.part(PinState.class);
        swarm = peer.part(IpfsSwarm.class);
        requests = peer.part(RequestedPins.class);
        calls = new NonBlockingCalls(
                peer, config, state, peer.part(Consensus.class), peer.part(Monitor.class), peer.part(Allocator.class));
        shards = new ShardedPins(peer);
        denylist = peer.part(Denylist.class);
        this.writer = writer;
        allocator = placement.allocator();
        mover = placement.mover();
        claimed = new ClaimedPins(peer.part(PinClaims.class));
    }

    @Override
    public CompletionStage<Pin> pin(Pin pin) {
        return calls.callWithRetry(PinAllocator::isWaitingForMetrics, () -> {
            PinRules.checkWritable(config.get().settings());
            Cid source = pin.options().pinUpdate();
            Pin existing = state.get().get(pin.cid()).orElse(null);
            if (source == null || source.equals(pin.cid())) {
                return pin(claimed.takenOverUnlessClaimed(pin), existing);
            }
            Pin updated = PinRules.update(stored(source), pin.cid(), pin.options(), now());
            PinRules.checkStaysRecursive(updated, existing);
            refuseIfBlocked(updated, existing);
            Pin own = ClaimedPins.takenOver(RequestMetadata.strip(updated));
            return existing != null && RequestMetadata.isRequested(existing)
                    ? pin(own, existing)
                    : mover.write(own, existing);
        });
    }

    private CompletionStage<Pin> pin(Pin pin, @Nullable Pin existing) {
        ClusterSettings settings = config.get().settings();
        return place(withRequests(PinRules.prepare(pin, existing, settings, now()), existing), existing, settings);
    }

    /** An operator's pin neither brings requests of its own nor weakens those of the stored pin. */
    private Pin withRequests(Pin pin, @Nullable Pin existing) {
        Pin own = RequestMetadata.strip(pin);
        return existing != null && RequestMetadata.isRequested(existing)
                ? requests.get().withRequests(own, existing)
                : own;
    }

    /** Implements {@link RequestedPinStore#write}. */
    CompletionStage<Pin> writeRequested(Pin pin) {
        return calls.callWithRetry(PinAllocator::isWaitingForMetrics, () -> {
            ClusterSettings settings = config.get().settings();
            PinRules.checkWritable(settings);
            Pin existing = state.get().get(pin.cid()).orElse(null);
            Pin prepared = PinRules.prepare(pin, existing, settings, now());
            if (existing == null) {
                return place(prepared, null, settings);
            }
            Instant created = existing.timestamp();
            Pin changed = created == null || pin.maxDepth() != existing.maxDepth()
                    ? prepared
                    : prepared.withTimestamp(created);
            return change(pin, changed, existing, settings);
        });
    }

    /** A change such as a new name needs no allocation, so it succeeds while holders are unreachable. */
    private CompletionStage<Pin> change(Pin request, Pin changed, Pin existing, ClusterSettings settings) {
        return MergeRules.keepsPlacement(request, changed, existing)
                ? writer.logPin(allocator.validate(changed).withAllocations(existing.allocations()))
                : place(changed, existing, settings);
    }

    private CompletionStage<Pin> place(Pin pin, @Nullable Pin existing, ClusterSettings settings) {
        refuseIfBlocked(pin, existing);
        Pin prepared = allocator.validate(pin);
        if (prepared.type() == PinType.META || !prepared.allocations().isEmpty() || prepared.isEverywhere()) {
            return mover.write(prepared, existing);
        }
        return mover.write(allocator.allocate(prepared, existing, Set.of(), settings), existing);
    }

    @Override
    public CompletionStage<Result> merge(Pin pin, PinMerge merge) {
        return calls.callWithRetry(PinAllocator::isWaitingForMetrics, () -> {
            ClusterSettings settings = config.get().settings();
            PinRules.checkWritable(settings);
            Pin existing = state.get().get(pin.cid()).orElse(null);
            if (existing == null || existing.isExpired(now())) {
                return pin(pin).thenApply(written -> new Result(written, false));
            }
            Pin operators =
                    RequestMetadata.isRequested(existing) ? requests.get().operatorsPin(existing) : existing;
            Pin merged = withRequests(
                    ClaimedPins.takenOver(MergeRules.merge(pin, operators, merge, settings, now())), existing);
            return change(pin, merged, existing, settings).thenApply(written -> new Result(written, true));
        });
    }

    @Override
    public CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge) {
        return calls.call(() -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(unblocked(path)).thenCompose(cid -> merge(Pin.of(cid, options), merge));
        });
    }

    @Override
    public CompletionStage<Pin> pinPath(String path, PinOptions options) {
        return calls.call(() -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(unblocked(path)).thenCompose(cid -> pin(Pin.of(cid, options)));
        });
    }

    @Override
    public CompletionStage<Pin> unpinPath(String path) {
        return calls.call(() -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(path).thenCompose(this::unpin);
        });
    }

    CompletionStage<Cid> resolve(String path) {
        IpfsPath parsed = parse(path);
        Optional<Cid> bare = parsed.bareCid();
        return bare.isPresent()
                ? CompletableFuture.completedFuture(bare.get())
                : swarm.call(node -> node.resolve(parsed.toString()));
    }

    /** A pin that exists can still be changed, for example to let it expire. */
    private void refuseIfBlocked(Pin pin, @Nullable Pin existing) {
        Denylist rules = existing == null ? denylist.now() : null;
        if (rules != null) {
            rules.check(pin.cid());
        }
    }

    String unblocked(String path) {
        Denylist rules = denylist.now();
        if (rules != null && parse(path).bareCid().isEmpty()) {
            rules.check(parse(path));
        }
        return path;
    }

    private static IpfsPath parse(String path) {
        try {
            return IpfsPath.parse(path);
        } catch (InvalidPathException e) {
            String reason = e.cidError().orElse("it must start with /ipfs/, /ipns/, /ipld/ or a CID");
            throw new ClusterException(ErrorCode.BAD_REQUEST, "invalid path \"" + path + "\": " + reason, e);
        }
    }

    @Override
    public CompletionStage<Pin> unpin(Cid cid) {
        return calls.call(() -> {
            PinRules.checkWritable(config.get().settings());
            Pin pin = stored(cid);
            claimed.checkRemovable(cid);
            return RequestMetadata.isRequested(pin)
                    ? requests.call(all -> all.endAll(cid)).thenCompose(ended -> remove(pin))
                    : remove(pin);
        });
    }

    /** Unpins without ending requests, so that a request that has just been made gets its pin again. */
    CompletionStage<Pin> remove(Cid cid) {
        return calls.call(() -> {
            PinRules.checkWritable(config.get().settings());
            claimed.checkRemovable(cid);
            return remove(stored(cid));
        });
    }

    private CompletionStage<Pin> remove(Pin pin) {
        return switch (pin.type()) {
            case DATA, BAD -> writer.logUnpin(pin);
            case SHARD -> throw PinRules.refused("cannot unpin a shard directly. Unpin content root CID instead");
            case CLUSTER_DAG ->
                throw PinRules.refused("cannot unpin a Cluster DAG directly. Unpin content root CID instead");
            case META -> shards.unpin(pin);
        };
    }

    /** The operations on sharded content. */
    ShardedPins shards() {
        return shards;
    }

    private Pin stored(Cid cid) {
        return state.get().get(cid).orElseThrow(PinRules::notPinned);
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return state.get().get(cid);
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        return state.get().list(after);
    }

    @Override
    public CompletionStage<List<PeerId>> allocateBlocks(Pin pin) {
        return calls.call(() -> {
            ClusterSettings settings = config.get().settings();
            PinRules.checkWritable(settings);
            // The CID is that of an arbitrary block, so an existing pin of it is not the content that is being added.
            Pin prepared = allocator.validate(PinRules.prepare(pin, null, settings, now()));
            List<PeerId> peers =
                    prepared.isEverywhere() ? allocator.everywhere() : allocator.preview(prepared, settings);
            return CompletableFuture.completedFuture(peers);
        });
    }

    private Instant now() {
        return executors.clock().instant();
    }
}
