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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.exec.internal.InlineCapable;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.GuardAbsentException;
import org.pinion.toolkit.internal.UploadTerms;

/** Implements {@link Pinset} and {@link PinMerger}: the operator's commands, which change only the operator's terms. */
public final class PinsetService implements Pinset, PinMerger, PinReplacer, InlineCapable {
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<PinState> state;
    private final Part<IpfsSwarm> swarm;

    private final NonBlockingCalls calls;
    private final ShardedPins shards;
    private final PinWriter pins;
    private final PinAllocator allocator;
    private final PinRemover remover;
    private final InlinePermit permit;

    PinsetService(LocalPeer peer, PinWriter pins, PinRemover remover, ShardedPins shards, PinAllocator allocator) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        state = peer.part(PinState.class);
        swarm = peer.part(IpfsSwarm.class);
        calls = pins.calls();
        this.pins = pins;
        this.remover = remover;
        this.shards = shards;
        this.allocator = allocator;
        permit = InlinePermit.NONE;
    }

    private PinsetService(PinsetService shared, InlinePermit permit) {
        executors = shared.executors;
        config = shared.config;
        state = shared.state;
        swarm = shared.swarm;
        calls = shared.calls;
        shards = shared.shards;
        pins = shared.pins;
        allocator = shared.allocator;
        remover = shared.remover;
        this.permit = permit;
    }

    @Override
    public PinsetService withPermit(InlinePermit permit) {
        return new PinsetService(this, permit);
    }

    @Override
    public CompletionStage<Pin> pin(Pin pin) {
        return pins.change(pin.cid(), ownership -> pin(OwnerMarks.strip(pin), ownership));
    }

    @Override
    public CompletionStage<Result> replace(Pin pin) {
        return pins.change(pin.cid(), ownership -> reported(ownership, pin(OwnerMarks.strip(pin), ownership)));
    }

    private CompletionStage<Result> reported(Ownership ownership, CompletionStage<Pin> write) {
        return write.thenApply(written -> {
            Pin before = ownership.operators();
            Pin after = OwnerMarks.of(written).operators();
            return before == null || after == null || before.isExpired(now())
                    ? new Result(written, ownership.stored() != null)
                    : Result.replacing(written, before, after);
        });
    }

    @Override
    public CompletionStage<Result> upload(Pin pin, @Nullable PinMerge merge) {
        return pins.change(pin.cid(), ownership -> upload(OwnerMarks.strip(pin), merge, ownership));
    }

    private CompletionStage<Result> upload(Pin pin, @Nullable PinMerge merge, Ownership ownership) {
        Pin stored = ownership.stored();
        // The parts of sharded content last as long as their root, whatever expiry they show.
        boolean isRoot = pin.type() == PinType.DATA || pin.type() == PinType.META;
        if (stored == null || (isRoot && stored.isExpired(now()))) {
            return reported(ownership, pin(pin, ownership));
        }
        ClusterSettings settings = config.get().settings();
        Pin own = ownership.operators();
        PinOptions options;
        if (own == null || (isRoot && own.isExpired(now()))) {
            PinOptions shared = inherited(stored).options();
            options = UploadTerms.beside(
                    shared, settings.withDefaults(merge == null ? pin.options() : merge.apply(pin.options(), shared)));
        } else {
            options = UploadTerms.over(
                    own.options(),
                    settings.withDefaults(merge == null ? pin.options() : merge.apply(pin.options(), own.options())));
        }
        Pin kept = pin.withOptions(options);
        if (merge != null) {
            // The options are complete, but a merge would take "never" for "as before".
            Set<String> cleared = new HashSet<>(merge.cleared());
            cleared.add("expire-at");
            return merge(kept, new PinMerge(cleared, false), ownership);
        }
        if (MergeRules.hasSamePlacement(options, settings.withDefaults(pin.options()))) {
            return reported(ownership, pin(kept, ownership));
        }
        // The peers that have got the blocks were chosen for weaker terms, so they must not take the place of the
        // holders.
        PinRules.checkSameType(kept, stored);
        Pin prepared = PinRules.prepare(kept.withAllocations(List.of()), own, settings, now());
        return reported(ownership, put(ownership, prepared, pin.allocations(), PinWriter.Placing.ALLOCATE));
    }

    private CompletionStage<Pin> pin(Pin pin, Ownership ownership) {
        Cid source = pin.options().pinUpdate();
        if (source == null || source.equals(pin.cid())) {
            PinRules.checkSameType(pin, ownership.stored());
            return put(
                    ownership,
                    PinRules.prepare(pin, ownership.operators(), config.get().settings(), now()),
                    pin.allocations(),
                    PinWriter.Placing.ALLOCATE);
        }
        Pin updated = PinRules.update(template(source), pin.cid(), pin.options(), now());
        PinRules.checkStaysRecursive(updated, ownership.operators());
        if (ownership.isShared()) {
            PinRules.checkSameType(updated, ownership.stored());
        }
        return put(
                ownership,
                updated,
                List.of(),
                ownership.isShared() ? PinWriter.Placing.ALLOCATE : PinWriter.Placing.AS_GIVEN);
    }

    /** What {@code pin update} copies: the pin on the holders of the old blocks, but with the operator's own expiry. */
    private Pin template(Cid source) {
        Pin stored = stored(source);
        Pin own = OwnerMarks.of(stored).operators();
        Pin copy = inherited(stored);
        return own == null
                ? copy
                : copy.withOptions(copy.options().toBuilder()
                        .expireAt(own.options().expireAt())
                        .build());
    }

    /** What the operator starts from in a pin that only others own. Their expiry is not the operator's. */
    private static Pin inherited(Pin stored) {
        return ShardedPins.withoutExpiry(OwnerMarks.strip(stored));
    }

    /** Writes the pin with these terms of the operator. An add has stored its blocks on the peers {@code delivered}. */
    private CompletionStage<Pin> put(Ownership read, Pin own, List<PeerId> delivered, PinWriter.Placing placing) {
        pins.refuseIfBlocked(read);
        Ownership ownership =
                read.withOperators(read.isShared() ? own.withAllocations(ownHolders(own, read.operators())) : own);
        Pin pin = PinWriter.placedLike(pins.deriveWithParts(ownership, own), own);
        var writer = new OwnMinimum.Writer(own.options(), delivered, read.operators() == null);
        boolean takesOverHolders =
                read.stored() != null && pin.allocations().isEmpty() && (read.isShared() || !delivered.isEmpty());
        Supplier<CompletionStage<Pin>> put = () -> takesOverHolders
                ? pins.putFor(writer, ownership, pin, PinWrite.Intent.OPERATOR, placing, permit)
                : pins.put(ownership, pin, PinWrite.Intent.OPERATOR, placing, permit);
        return read.stored() == null ? put.get() : shards.afterRenewing(pin, put);
    }

    /** Where the operator's copies are to stay when the other owners have ended. */
    private static List<PeerId> ownHolders(Pin own, @Nullable Pin earlier) {
        return Stream.of(
                        own.allocations(),
                        own.options().userAllocations(),
                        earlier == null ? List.<PeerId>of() : earlier.allocations())
                .flatMap(List::stream)
                .distinct()
                .limit(Math.max(0, own.options().replicationMax()))
                .toList();
    }

    @Override
    public CompletionStage<Result> merge(Pin pin, PinMerge merge) {
        return pins.change(pin.cid(), ownership -> merge(OwnerMarks.strip(pin), merge, ownership));
    }

    private CompletionStage<Result> merge(Pin pin, PinMerge merge, Ownership ownership) {
        Pin stored = ownership.stored();
        if (stored == null || stored.isExpired(now())) {
            return pin(pin, ownership).thenApply(written -> new Result(written, false));
        }
        Pin own = ownership.operators();
        boolean isNew = own == null || own.isExpired(now());
        // A new owner who names no mode gets the default, and not the direct pin of somebody else.
        Pin merged = MergeRules.merge(
                pin,
                own == null || isNew ? inherited(stored) : own,
                isNew && stored.maxDepth() == 0 ? new PinMerge(merge.cleared(), false) : merge,
                config.get().settings(),
                now());
        // An add has just stored blocks, which need a live holder.
        return put(
                        ownership,
                        merged,
                        pin.allocations(),
                        pin.allocations().isEmpty() ? PinWriter.Placing.KEEP : PinWriter.Placing.ALLOCATE)
                .thenApply(written -> new Result(written, true));
    }

    @Override
    public CompletionStage<Result> edit(Pin pin, PinMerge merge) {
        Cid cid = pin.cid();
        return pins.<Optional<Result>>change(
                        cid,
                        ownership -> ownership.operators() == null
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : merge(OwnerMarks.strip(pin), merge, ownership).thenApply(Optional::of))
                .thenCompose(merged -> merged.isPresent()
                        ? CompletableFuture.completedFuture(merged.get())
                        : pins.onWorker(() -> CompletableFuture.completedFuture(editFirstOwner(pin, merge))));
    }

    private Result editFirstOwner(Pin pin, PinMerge merge) {
        Cid cid = stored(pin.cid()).cid();
        Ownership ownership = pins.read(cid);
        PinOwner owner =
                ownership.owners().isEmpty() ? null : ownership.owners().get(0);
        if (owner == null
                || !pins.sources()
                        .require(owner.id().kind(), cid)
                        .edit(cid, owner.id().id(), merge.apply(pin.options(), owner.terms()))) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the owners of " + cid
                            + " cannot be given these options; \"pin owners\" lists them, and \"pin add\" adds a pin of your own");
        }
        return new Result(stored(cid), true);
    }

    /** Makes the operator an owner, with the pin's current terms, in place of the owners that this peer has no record of. */
    CompletionStage<Pin> adopt(Cid cid) {
        return pins.change(cid, ownership -> {
            Pin own = OwnerMarks.strip(stored(cid)).withAllocations(List.of());
            if (ownership.unknown().isEmpty()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "all owners of " + cid + " are known; \"pin add\" makes the operator one of them");
            }
            return put(ownership.without(ownership.unknown()::containsKey), own, List.of(), PinWriter.Placing.KEEP);
        });
    }

    @Override
    public CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge) {
        return atPath(path, cid -> merge(Pin.of(cid, options), merge));
    }

    @Override
    public CompletionStage<Pin> pinPath(String path, PinOptions options) {
        return atPath(path, cid -> pin(Pin.of(cid, options)));
    }

    @Override
    public CompletionStage<Result> replacePath(String path, PinOptions options) {
        return atPath(path, cid -> replace(Pin.of(cid, options)));
    }

    private <T> CompletionStage<T> atPath(String path, Function<Cid, CompletionStage<T>> change) {
        return calls.callWithRetry(GuardAbsentException::isRecent, () -> {
            PinRules.checkWritable(config.get().settings());
            return resolve(unblocked(path)).thenCompose(change);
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

    String unblocked(String path) {
        pins.refuseIfBlocked(parse(path));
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
        return remover.unpin(cid, permit);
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
                    prepared.isEverywhere() ? allocator.everywhereWithSpace() : allocator.preview(prepared, settings);
            return CompletableFuture.completedFuture(peers);
        });
    }

    private Instant now() {
        return executors.clock().instant();
    }
}
