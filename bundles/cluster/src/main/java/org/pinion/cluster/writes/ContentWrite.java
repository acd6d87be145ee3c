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
package org.pinion.cluster.writes;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.content.ContentCommitter.Content;
import org.pinion.spi.content.ContentCommitter.NewOwner;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.ContentWrites;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One write of content, from its blocks to its pin. The methods follow in the order of its steps:
 *
 * <ol>
 *   <li>{@link #store}: the holders fsync the blocks, and their receipts prove the copies.
 *   <li>{@link #commit}: with enough receipts the owner is committed at a majority, and the client gets its response. Under Raft that commit
 *       has the pin of new content, and any other pin is written before the response, which ends the write. Without the receipts the pin comes
 *       first, and the commit waits until it is stored.
 *   <li>{@link #finish}, in the background: under CRDT the pin is written, and the holders may release their receipts.
 * </ol>
 *
 * An add whose caller writes the pin itself goes from the first step to the last by {@link #end}. One thread at a time; methods block.
 *
 * @spec bundles/cluster/pin-owners.md "A write"
 */
final class ContentWrite implements ContentWrites.Write {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    /** Well below the hour after which an owner without its commit is ended. */
    private static final Duration MAX_WRITE_TIME = Duration.ofMinutes(30);

    /** For blocks that the holders have been sent, and need not fetch. */
    private static final Duration DELIVERED_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration HEARTBEAT = Duration.ofSeconds(5);
    private static final Duration CLAIM_TIMEOUT = Duration.ofMinutes(1);
    private static final int CLAIM_ATTEMPTS = 3;

    /** A holder checks a DAG of this size in the time of a round trip. For a larger one, the wait for the pin hardly matters. */
    private static final long MAX_PROVEN_BYTES = 64 << 20;

    private final WriteServices services;
    private final Cid root;
    private final Receipts receipts;

    /** The owner whose pin is still to be written. */
    private @Nullable PinOwner committed;

    ContentWrite(WriteServices services, Cid root, ContentWrites.Placement placement) {
        this.services = services;
        this.root = root;
        receipts = new Receipts(services, root, placement);
    }

    Cid root() {
        return root;
    }

    /** Step 1. Returns whether the minimum of holders has fsynced the blocks. The others finish by themselves. */
    boolean store(List<Block> blocks) {
        return receipts.collect(blocks);
    }

    @Override
    public List<PeerId> allocations() {
        return receipts.allocations();
    }

    @Override
    public List<PeerId> holders() {
        return receipts.holders();
    }

    @Override
    public void awaitCommit() {
        services.pending().awaitCommit(this);
    }

    /** Step 2. It continues the write that the add has left, or begins one for content that has been streamed. */
    static void commit(WriteServices services, Content content, NewOwner owner) {
        PinOwner described = owner.describe();
        Optional<ContentWrite> proven =
                prove(services, content, described.terms().replicationMin());
        if (proven.isPresent()) {
            proven.get().commitFirst(owner, described);
        } else {
            pinFirst(services, content, owner);
        }
    }

    /** A write whose receipts are on the owner's own minimum of members. The minimum of "every peer" or of the cluster's default has no proof. */
    private static Optional<ContentWrite> prove(WriteServices services, Content content, int minimum) {
        if (minimum < 1 || !content.isDelivered()) {
            return Optional.empty();
        }
        Optional<ContentWrite> stored = services.pending().take(content.root(), write -> write.proves(minimum));
        if (stored.isPresent() || content.holders().size() < minimum || content.dagBytes() > MAX_PROVEN_BYTES) {
            return stored;
        }
        List<PeerId> issuers =
                content.holders().stream().filter(services::issuesReceipts).toList();
        if (issuers.size() < minimum) {
            return Optional.empty();
        }
        ContentWrite write = new ContentWrite(
                services, content.root(), new ContentWrites.Placement(content.holders(), issuers, minimum, List::of));
        if (write.store(List.of()) && write.proves(minimum)) {
            return Optional.of(write);
        }
        write.end();
        return Optional.empty();
    }

    /** For a write whose peer has crashed before step 3: the members that prove a copy, up to about the minimum. */
    static List<PeerId> findCopies(WriteServices services, Cid root, int minimum) {
        Members members = services.members().now();
        List<PeerId> candidates = members == null
                ? List.of()
                : members.snapshot().peers().stream()
                        .filter(peer -> peer.online() && peer.counts() && services.issuesReceipts(peer.peer()))
                        .map(MemberState::peer)
                        .toList();
        if (candidates.isEmpty()) {
            return candidates;
        }
        ContentWrite write = new ContentWrite(
                services, root, new ContentWrites.Placement(candidates, candidates, Math.max(1, minimum), List::of));
        write.store(List.of());
        List<PeerId> holders = write.receipts.issuers();
        write.end();
        return holders;
    }

    private boolean proves(int minimum) {
        return provenCopies().size() >= minimum;
    }

    private List<PeerId> provenCopies() {
        MembershipSnapshot members = services.members().get().snapshot();
        return receipts.issuers().stream()
                .filter(peer -> members.of(peer).counts())
                .toList();
    }

    private void commitFirst(NewOwner owner, PinOwner described) {
        Optional<DerivedPin> pin = services.firstPins().firstPin(described, withHolders(described), receipts.id());
        try {
            if (pin.isEmpty()) {
                owner.commit();
            } else if (owner.commit(pin.get(), services.mayBeInTrash(root))) {
                services.pending().settleLater(this);
                return;
            }
        } catch (ClusterException e) {
            // After any other failure the commit may still take effect, so the holders must keep the content until
            // their own review.
            if (e.httpStatus() < 500) {
                end();
            }
            throw e;
        }
        committed = described;
        if (services.commitsPins()) {
            pinBeforeResponse(described);
        } else {
            end();
        }
    }

    /** For a pin that has other owners, or that a concurrent change has kept out of the commit. */
    private void pinBeforeResponse(PinOwner owner) {
        try {
            receipts.settle(Waits.await(pin(owner), CLAIM_TIMEOUT, "pinning " + root));
        } catch (ClusterException e) {
            end();
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the write has taken effect, but " + root + " is not pinned for it yet: " + e.getMessage()
                            + "; try again",
                    e);
        }
    }

    /** The order without receipts: only a pin keeps the copies, and only its holders' reports prove them. */
    private static void pinFirst(WriteServices services, Content content, NewOwner owner) {
        long deadlineNanos = services.executors().nanoTime() + MAX_WRITE_TIME.toNanos();
        owner.record();
        try {
            claim(services, content, owner);
            awaitStored(services, content, owner, deadlineNanos);
        } catch (RuntimeException notStored) {
            owner.abandon();
            throw notStored;
        }
        owner.commit();
    }

    private static void claim(WriteServices services, Content content, NewOwner owner) {
        for (int attempt = 1; ; attempt++) {
            PinOwner listed = owner.describe();
            Pin pin = Pin.of(content.root(), listed.terms()).withAllocations(content.holders());
            try {
                Waits.await(
                        services.owners().get().claim(new PinOwners.Claim(listed.id(), pin, List.of(), List.of())),
                        CLAIM_TIMEOUT,
                        "pinning " + content.root());
                return;
            } catch (ClusterException e) {
                // A source may list equal owners as one, and another of them may have come or gone meanwhile.
                if (attempt == CLAIM_ATTEMPTS
                        || listed.id().equals(owner.describe().id())) {
                    throw e;
                }
            }
        }
    }

    private static void awaitStored(WriteServices services, Content content, NewOwner owner, long deadlineNanos) {
        CompletableFuture<StorageStatus> stored = services.storage()
                .get()
                .whenStored(
                        content.root(),
                        OwnTerms.of(owner.describe().terms()),
                        content.isDelivered() ? DELIVERED_TIMEOUT : MAX_WRITE_TIME)
                .toCompletableFuture();
        try {
            // A pause takes the timeout with which the stage fails for its own.
            while (Waits.pause(HEARTBEAT, stored)
                    && !stored.isDone()
                    && services.executors().nanoTime() - deadlineNanos < 0) {
                owner.whileWaiting();
            }
            if (!stored.isDone() || services.executors().nanoTime() - deadlineNanos >= 0) {
                throw new ClusterException(
                        ErrorCode.TIMEOUT, "the wait for the copies of " + content.root() + " has ended; try again");
            }
            Waits.await(stored, HEARTBEAT, "storing " + content.root());
        } finally {
            stored.cancel(false);
        }
    }

    /** Leaves step 3 to the background. If that is too far behind, this thread does the step, which slows the writers down. */
    @Override
    public void end() {
        if (!services.pending().finishLater(this)) {
            Waits.pause(CLAIM_TIMEOUT, finish());
        }
    }

    /**
     * Step 3. The result never fails: the review of the owners writes a pin that is missing, as it does after a crash, and a holder keeps its
     * receipt until the pin agrees with its owners.
     */
    CompletableFuture<Void> finish() {
        PinOwner owner = committed;
        CompletableFuture<Boolean> isOwned = owner == null
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.completedFuture(owner).thenCompose(this::pin);
        return isOwned.exceptionally(failure -> {
                    LOG.info(
                            "the pin of {} is left to the review: {}",
                            root,
                            ClusterException.of(failure).getMessage());
                    // The owner is committed, so the holders must keep their receipts until that review.
                    return true;
                })
                .thenAccept(receipts::settle);
    }

    private CompletionStage<Boolean> pin(PinOwner owner) {
        return services.pins().pinCommitted(owner, withHolders(owner), provenCopies());
    }

    private Pin withHolders(PinOwner owner) {
        return Pin.of(root, owner.terms()).withAllocations(allocations());
    }

    /** For a write whose commit had the pin: tells the holders whose trackers have not ended their receipts, such as one that is not allocated. */
    void settle() {
        receipts.settle(true);
    }
}
