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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.writes.CommittedPins;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.internal.OperatorPins;
import org.pinion.toolkit.internal.OwnerLookup;

/** Implements {@link PinOwners}. */
final class OwnerService implements PinOwners, OwnerLookup, OperatorPins {
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final PinWriter pins;
    private final ShardedPins shards;
    private final OwnerReconciler reconciler;
    private final OwnerReviewJob reviews;
    private final ExpiryJobs expiry;
    private final DerivedPins derived;

    OwnerService(
            LocalPeer peer,
            PinWriter pins,
            ShardedPins shards,
            OwnerReconciler reconciler,
            OwnerReviewJob reviews,
            ExpiryJobs expiry,
            DerivedPins derived) {
        this.derived = derived;
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        this.pins = pins;
        this.shards = shards;
        this.reconciler = reconciler;
        this.reviews = reviews;
        this.expiry = expiry;
    }

    @Override
    public CompletionStage<Pin> claim(PinOwners.Claim claim) {
        return claim(claim, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<Pin> claim(PinOwners.Claim claim, InlinePermit permit) {
        expiry.expectOwners();
        Pin content = claim.content();
        return pins.change(content.cid(), read -> {
            Ownership ownership = read.without(claim.replaced()::contains);
            pins.sources().require(claim.owner().kind(), content.cid());
            PinOwner owner = ownership
                    .find(claim.owner())
                    .orElseThrow(() -> new ClusterException(
                            ErrorCode.UNAVAILABLE,
                            content.cid() + " was unpinned while it was being pinned; try again"));
            var writer = new OwnMinimum.Writer(
                    owner.terms(), content.allocations(), claim.replaced().isEmpty());
            Pin stored = ownership.stored();
            if (stored != null) {
                return join(writer, ownership, stored, content, permit);
            }
            pins.refuseIfBlocked(ownership);
            Supplier<CompletionStage<Pin>> put = () -> create(writer, ownership, content, permit);
            return claim.parts().isEmpty()
                    ? put.get()
                    : putParts(claim.parts(), owner).thenCompose(last -> pins.onWorker(put));
        });
    }

    /** See {@link CommittedPins}. */
    CompletionStage<Boolean> pinCommitted(PinOwner owner, Pin content, List<PeerId> proven) {
        expiry.expectOwners();
        Cid cid = content.cid();
        if (derived.isSupported() && servesAlready(pins.read(cid), owner, proven)) {
            return CompletableFuture.completedFuture(true);
        }
        var writer = new OwnMinimum.Writer(owner.terms(), proven, true);
        return pins.change(cid, read -> {
            pins.sources().require(owner.id().kind(), cid);
            Pin stored = read.stored();

            if (stored != null) {
                return read.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : join(writer, read, stored, content, InlinePermit.NONE).thenApply(pin -> true);
            }
            pins.refuseIfBlocked(read);
            if (!read.isEmpty()) {
                return create(writer, read, content, InlinePermit.NONE).thenApply(pin -> true);
            }
            Ownership ended = new Ownership(read.versions(), null, List.of(owner), Map.of(), false);
            return create(writer, ended, content, InlinePermit.NONE).thenApply(pin -> {
                reviews.changed(cid);
                return false;
            });
        });
    }

    /**
     * Whether a pin lists an equal owner in the place of a new one, and is on that one's minimum of proven holders.
     * Writers of equal content would otherwise take turns at an entry each. Under CRDT the write is needed to survive a concurrent removal.
     */
    private boolean servesAlready(Ownership read, PinOwner owner, List<PeerId> proven) {
        Pin stored = read.stored();
        return stored != null
                && read.owners().stream()
                        .anyMatch(listed -> listed.id().kind().equals(owner.id().kind())
                                && listed.terms().equals(owner.terms()))
                && proven.stream().filter(peer -> !stored.isRemote(peer)).count()
                        >= owner.terms().replicationMin()
                && reconciler.isSettled(read);
    }

    /** Other owners may be recorded already, whose writes are still on their way. */
    private CompletionStage<Pin> create(
            OwnMinimum.Writer writer, Ownership ownership, Pin content, InlinePermit permit) {
        Pin derived =
                pins.derive(ownership, content.withTimestamp(executors.clock().instant()));
        if (ownership.owners().size() == 1) {
            return pins.put(
                    ownership,
                    PinWriter.placedLike(derived, content),
                    PinWrite.Intent.OWNER,
                    PinWriter.Placing.ALLOCATE,
                    permit);
        }
        return pins.putFor(
                writer,
                ownership,
                PinWriter.preferringPeersOf(derived, content),
                PinWrite.Intent.OWNER,
                PinWriter.Placing.ALLOCATE,
                permit);
    }

    /** No owner moves the copies of others, but it adds the holders that its own minimum needs. */
    private CompletionStage<Pin> join(
            OwnMinimum.Writer writer, Ownership ownership, Pin stored, Pin content, InlinePermit permit) {
        if (ShardedPins.isPart(stored)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, stored.cid() + " is a part of sharded content; pin the content's root");
        }
        Pin pin = withFurtherCopiesLike(content, pins.deriveWithParts(ownership, stored), stored);
        return shards.afterRenewing(
                pin, () -> pins.putFor(writer, ownership, pin, PinWrite.Intent.OWNER, PinWriter.Placing.KEEP, permit));
    }

    /** An owner's preferred peers matter only if the holders change anyway. */
    private static Pin withFurtherCopiesLike(Pin content, Pin derived, Pin stored) {
        return MergeRules.keepsPlacement(derived, derived, stored)
                ? derived
                : PinWriter.preferringPeersOf(derived, content);
    }

    private CompletionStage<?> putParts(List<Pin> parts, PinOwner owner) {
        CompletionStage<?> written = CompletableFuture.completedFuture(true);
        for (Pin part : parts) {
            written = written.thenCompose(earlier -> pins.onWorker(() -> putPart(part, owner)));
        }
        return written;
    }

    /** Parts may belong to the content of several owners, so they have no name or expiry, and go with their last root. */
    private CompletionStage<Pin> putPart(Pin part, PinOwner owner) {
        return pins.change(part.cid(), ownership -> {
            Pin stored = ownership.stored();
            Instant now = executors.clock().instant();
            if (stored == null) {
                Pin bare = part.withOptions(part.options().toBuilder()
                        .name("")
                        .expireAt(null)
                        .metadata(Map.of())
                        .build());
                return pins.put(
                        ownership,
                        PinRules.prepare(
                                OwnerMarks.inQueue(bare, OwnerMarks.queueOf(owner)),
                                null,
                                config.get().settings(),
                                now),
                        PinWrite.Intent.OPERATOR,
                        PinWriter.Placing.ALLOCATE);
            }
            if (stored.type() != part.type()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST, "the content cannot be sharded in this way; choose another shard-size");
            }
            // The new time keeps it from going with the other content before this root is written.
            return pins.put(
                    ownership,
                    shards.withAtLeast(
                                    ShardedPins.withoutExpiry(stored),
                                    part.options().replicationMin())
                            .withTimestamp(now),
                    PinWrite.Intent.OPERATOR,
                    PinWriter.Placing.AS_GIVEN);
        });
    }

    @Override
    public CompletionStage<Void> reconcile(Cid cid) {
        return reconcile(cid, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<Void> reconcile(Cid cid, InlinePermit permit) {
        return reconciler.adjust(cid, permit).thenAccept(done -> {});
    }

    @Override
    public Optional<DerivedPin> firstPin(PinOwner owner, Pin content) {
        expiry.expectOwners();
        return content.type() == PinType.DATA ? derived.firstPin(owner, content, 0) : Optional.empty();
    }

    @Override
    public Optional<DerivedPin> removalWith(Cid cid, OwnerId owner) {
        return derived.removalWith(cid, owner);
    }

    @Override
    public boolean changed(Cid cid) {
        return reviews.changed(cid);
    }

    @Override
    public boolean review(Cid cid) {
        expiry.expectOwners();
        return reviews.reviewNow(cid);
    }

    @Override
    public Optional<Instant> agreedTime() {
        return reconciler.agreedTime();
    }

    @Override
    public Optional<Instant> medianTime() {
        return reconciler.medianTime();
    }

    @Override
    public Owners ownersOf(Cid cid) {
        Ownership ownership = pins.read(cid);
        return new Owners(
                ownership.operators() != null,
                ownership.owners(),
                List.copyOf(ownership.unknown().keySet()));
    }

    @Override
    public int minimumCopies(Pin pin) {
        OwnerMarks marks = OwnerMarks.of(pin);
        boolean hasOneOwner = marks.listed().size() + (marks.operators() == null ? 0 : 1) < 2;
        return hasOneOwner || !pin.isEverywhere()
                ? Math.max(1, pin.options().replicationMin())
                : pins.highestMinimum(pins.read(pin.cid()));
    }

    @Override
    public CompletionStage<Boolean> release(Cid cid, String name) {
        return reconciler.releaseOperator(cid, name);
    }
}
