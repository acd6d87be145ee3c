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

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.WriteConflictException;
import org.pinion.cluster.owners.OwnerSources;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.cluster.placement.PinMover;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.GuardAbsentException;
import org.pinion.toolkit.guard.Guards;

/**
 * The one write path of the pin set: reads the owners of a CID, lets a caller change them, and writes the derived pin on condition that
 * nothing has changed meanwhile. Changes of one CID on this peer take turns. Any thread but event loops.
 */
public final class PinWriter {
    private static final Duration MAX_CONTENTION = Duration.ofSeconds(30);

    private final Executors executors;
    private final Workers workers;
    private final Part<ClusterConfig> config;
    private final Denylist denylist;
    private final NonBlockingCalls calls;
    private final ConsensusGateway gateway;
    private final PinAllocator allocator;
    private final PinMover mover;
    private final OwnerSources sources;

    /** The end of the last change of each CID that has some under way. */
    private final Map<Cid, CompletableFuture<Boolean>> turns = new ConcurrentHashMap<>();

    /** How a pin gets its holders. */
    public enum Placing {
        /** It has valid allocations, or is allocated now. */
        ALLOCATE,
        /** As {@link #ALLOCATE}, but it keeps its holders if its replication and rules stay, even while they are unreachable. */
        KEEP,
        /** As {@link #KEEP}, but it also keeps them if there are too few peers, so that its other terms take effect. */
        BEST_EFFORT,
        /** It is allocated, starting from the allocations that it brings, and keeps those if there are too few peers. */
        RESTORE,
        /** It is written as it is. */
        AS_GIVEN
    }

    PinWriter(LocalPeer peer, ConsensusGateway gateway, PlacementModule placement, OwnerSources sources) {
        executors = peer.executors();
        workers = peer.workers();
        config = peer.part(ClusterConfig.class);
        denylist = new Guards(peer.parts()).denylistWithoutWaiting();
        calls = new NonBlockingCalls(
                peer,
                config,
                peer.part(PinState.class),
                peer.part(Consensus.class),
                peer.part(Monitor.class),
                peer.part(Allocator.class));
        this.gateway = gateway;
        allocator = placement.allocator();
        mover = placement.mover();
        this.sources = sources;
    }

    public OwnerSources sources() {
        return sources;
    }

    NonBlockingCalls calls() {
        return calls;
    }

    public Ownership read(Cid cid) {
        return sources.read(gateway.read(cid));
    }

    /** Whether a change of the CID is under way on this peer. Never blocks. */
    boolean isChanging(Cid cid) {
        return turns.containsKey(cid);
    }

    /** Runs a change that ends in {@link #put} or {@link #remove}, and runs it again after a conflict. */
    public <T> CompletionStage<T> change(Cid cid, Function<Ownership, CompletionStage<T>> change) {
        long deadlineNanos = executors.nanoTime() + MAX_CONTENTION.toNanos();
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = turns.put(cid, turn);
        CompletionStage<T> done = earlier == null
                ? attempt(cid, change, deadlineNanos)
                : earlier.thenCompose(over -> onWorker(() -> attempt(cid, change, deadlineNanos)));
        // The caller gets a copy, because cancelling this stage would skip its action.
        return done.whenComplete((result, failure) -> {
                    turns.remove(cid, turn);
                    turn.complete(true);
                })
                .toCompletableFuture()
                .copy();
    }

    private <T> CompletionStage<T> attempt(
            Cid cid, Function<Ownership, CompletionStage<T>> change, long deadlineNanos) {
        return calls.<T>callWithRetry(PinWriter::isOverSoon, () -> {
                    PinRules.checkWritable(config.get().settings());
                    return change.apply(read(cid));
                })
                .exceptionallyCompose(
                        failure -> WriteConflictException.caused(failure) && executors.nanoTime() - deadlineNanos < 0
                                ? onWorker(() -> attempt(cid, change, deadlineNanos))
                                : CompletableFuture.failedFuture(failure));
    }

    /** Continues where blocking is allowed, which it is not in the completion of a write. */
    <T> CompletionStage<T> onWorker(Supplier<CompletionStage<T>> next) {
        return workers.<CompletionStage<T>>call("too many concurrent changes of pins", next::get)
                .thenCompose(stage -> stage);
    }

    /** See {@link PinDerivation#derive}. */
    public Pin derive(Ownership ownership, Pin shape) {
        ClusterSettings settings = config.get().settings();
        Pin pin = PinDerivation.derive(
                ownership, shape, new PinTerms(settings.replicationMin(), settings.replicationMax(), null));
        // Holders report copies by creation time, and a direct copy must not count for a recursive pin.
        return ownership.isShared() && shape.maxDepth() == 0 && pin.maxDepth() != 0
                ? pin.withTimestamp(executors.clock().instant())
                : pin;
    }

    /** As {@link #derive}, for a write that renews the parts too, so that sharded content can get the highest minimum of its owners. */
    Pin deriveWithParts(Ownership ownership, Pin shape) {
        return derive(
                ownership,
                shape.type() == PinType.META && ownership.isShared()
                        ? PinDerivation.withAtLeast(shape, highestMinimum(ownership))
                        : shape);
    }

    int highestMinimum(Ownership ownership) {
        return PinDerivation.highestMinimum(ownership, config.get().settings());
    }

    /** A pin that exists can still be changed, for example to let it expire. */
    void refuseIfBlocked(Ownership ownership) {
        if (ownership.stored() == null) {
            denylist.check(ownership.cid());
        }
    }

    /** A bare CID is left to the write, which knows whether its pin exists. */
    void refuseIfBlocked(IpfsPath path) {
        if (path.bareCid().isEmpty()) {
            denylist.check(path);
        }
    }

    private static boolean isOverSoon(ClusterException failure) {
        return PinAllocator.isWaitingForMetrics(failure) || GuardAbsentException.isRecent(failure);
    }

    /** A derived pin with the allocations of one owner's pin if they suit the combined terms. Otherwise their peers are preferred. */
    static Pin placedLike(Pin derived, Pin given) {
        PinTerms terms = PinTerms.of(derived.options());
        if (!given.allocations().isEmpty()
                && !derived.isEverywhere()
                && terms.replicatedAs(PinTerms.of(given.options())).equals(terms)) {
            return derived.withAllocations(given.allocations());
        }
        return preferringPeersOf(derived, given);
    }

    static Pin preferringPeersOf(Pin derived, Pin given) {
        return preferring(
                derived, given.allocations().isEmpty() ? given.options().userAllocations() : given.allocations());
    }

    static Pin preferring(Pin pin, List<PeerId> peers) {
        return peers.equals(pin.options().userAllocations())
                ? pin
                : pin.withOptions(
                        pin.options().toBuilder().userAllocations(peers).build());
    }

    /** Writes a pin that was derived from these owners. */
    public CompletionStage<Pin> put(Ownership ownership, Pin derived, PinWrite.Intent intent, Placing placing) {
        return put(ownership, derived, intent, placing, InlinePermit.NONE);
    }

    /** Writes a pin that was derived from these owners, inline if the permit allows it. */
    CompletionStage<Pin> put(
            Ownership ownership, Pin derived, PinWrite.Intent intent, Placing placing, InlinePermit permit) {
        return write(ownership, validateAndPlace(ownership, derived, placing), intent, permit);
    }

    /** As {@link #put}, for one of several owners, whose own minimum does not depend on the terms and the holders of the others. */
    CompletionStage<Pin> putFor(
            OwnMinimum.Writer writer,
            Ownership ownership,
            Pin derived,
            PinWrite.Intent intent,
            Placing placing,
            InlinePermit permit) {
        if (derived.type() != PinType.DATA || derived.isEverywhere()) {
            return put(ownership, derived, intent, placing, permit);
        }
        OwnMinimum own = new OwnMinimum(allocator, mover, config.get().settings(), writer, ownership.stored());
        Function<Map<PeerId, CopyState>, CompletionStage<Pin>> write = states -> write(
                ownership,
                own.place(derived, () -> validateAndPlace(ownership, derived, placing), states),
                intent,
                permit);
        CompletableFuture<Map<PeerId, CopyState>> asked = own.askHolders().toCompletableFuture();
        return asked.isDone()
                ? write.apply(asked.join())
                : asked.thenCompose(states -> onWorker(() -> write.apply(states)));
    }

    /** A new pin with its holders, as {@link #put} would write it. */
    Pin placeNew(Ownership ownership, Pin derived) {
        return validateAndPlace(ownership, derived, Placing.ALLOCATE).pin();
    }

    private CompletionStage<Pin> write(
            Ownership ownership, PinAllocator.Allocated placed, PinWrite.Intent intent, InlinePermit permit) {
        return mover.write(
                new PinWrite(ownership.versions(), placed.pin(), intent), placed.candidates()::contains, permit);
    }

    private PinAllocator.Allocated validateAndPlace(Ownership ownership, Pin derived, Placing placing) {
        if (placing != Placing.ALLOCATE && placing != Placing.KEEP) {
            return place(ownership, derived, placing);
        }
        if (ownership.stored() == null && !derived.isEverywhere()) {
            allocator.requireStayingHolder(derived);
        }
        return place(ownership, allocator.validate(derived), placing);
    }

    private PinAllocator.Allocated place(Ownership ownership, Pin pin, Placing placing) {
        Pin stored = placing == Placing.RESTORE ? pin : ownership.stored();
        boolean keeps = placing == Placing.KEEP || placing == Placing.BEST_EFFORT;
        if (keeps && stored != null && MergeRules.keepsPlacement(pin, pin, stored)) {
            return unchanged(pin.withAllocations(stored.allocations()));
        }
        if (placing == Placing.AS_GIVEN
                || pin.type() == PinType.META
                || pin.isEverywhere()
                || (placing != Placing.RESTORE && !pin.allocations().isEmpty())) {
            return unchanged(pin);
        }
        try {
            return allocate(
                    pin, stored, keeps && stored != null && OwnerMarks.isMarked(stored) ? ownership.operators() : null);
        } catch (ClusterException e) {
            boolean lenient = placing == Placing.BEST_EFFORT || placing == Placing.RESTORE;
            if (e.code() != ErrorCode.NOT_ENOUGH_PEERS || !lenient || stored == null || stored.isEverywhere()) {
                throw e;
            }
            return unchanged(pin.withAllocations(stored.allocations()));
        }
    }

    private static PinAllocator.Allocated unchanged(Pin pin) {
        return new PinAllocator.Allocated(pin, Set.of());
    }

    /** When another owner's copies go, those that the operator had before stay. */
    private PinAllocator.Allocated allocate(Pin pin, @Nullable Pin stored, @Nullable Pin operators) {
        ClusterSettings settings = config.get().settings();
        if (stored == null || operators == null) {
            return allocator.allocate(pin, stored, Set.of(), settings);
        }
        List<PeerId> own = operators.allocations();
        List<PeerId> ownFirst = stored.allocations().stream()
                .sorted(Comparator.comparing(peer -> !own.contains(peer)))
                .toList();
        List<PeerId> preferred = Stream.concat(own.stream(), pin.options().userAllocations().stream())
                .distinct()
                .toList();
        return allocator.allocate(preferring(pin, preferred), stored.withAllocations(ownFirst), Set.of(), settings);
    }

    /** Removes the stored pin, but neither its shards nor the records of its owners. */
    CompletionStage<Pin> remove(Ownership ownership, InlinePermit permit) {
        return gateway.write(
                new PinWrite(ownership.versions(), Objects.requireNonNull(ownership.stored()), PinWrite.Intent.REMOVE),
                permit);
    }
}
