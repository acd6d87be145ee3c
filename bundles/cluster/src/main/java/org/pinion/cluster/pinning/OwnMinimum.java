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

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.cluster.placement.PinMover;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.placement.CopyState;

/**
 * Gives the owner who writes a shared pin the holders for its own minimum, whatever the other owners ask for and wherever their copies are. It only
 * adds holders; the replica controller drops the surplus once the copies are complete. For one write; may block on the disk.
 */
final class OwnMinimum {
    private final PinAllocator allocator;
    private final PinMover mover;
    private final ClusterSettings settings;
    private final Writer writer;
    private final @Nullable Pin stored;
    private final int minimum;

    /**
     * The owner who writes.
     *
     * @param terms its own terms
     * @param delivered the peers that have its blocks, if any are known
     * @param isNew false if it only changes its terms, which replaces no holder that is offline
     */
    record Writer(PinOptions terms, List<PeerId> delivered, boolean isNew) {}

    OwnMinimum(PinAllocator allocator, PinMover mover, ClusterSettings settings, Writer writer, @Nullable Pin stored) {
        this.allocator = allocator;
        this.mover = mover;
        this.settings = settings;
        this.writer = writer;
        this.stored = stored;
        minimum =
                Math.max(1, PinDerivation.replicationOf(writer.terms, settings).min());
    }

    /** Asks the holders that were sent no blocks, unless the others suffice. Neither a ping nor a size proves that a copy is there now. */
    CompletionStage<Map<PeerId, CopyState>> askHolders() {
        if (stored == null || writer.delivered.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        List<PeerId> others = stored.allocations().stream()
                .filter(peer -> !writer.delivered.contains(peer))
                .toList();
        int lacking = minimum - (stored.allocations().size() - others.size());
        return lacking <= 0 || others.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : mover.surveyBriefly(stored, others, lacking);
    }

    /**
     * The holders of the write.
     *
     * @param shared places the pin by the terms of all owners
     * @param states the result of {@link #askHolders}
     * @throws ClusterException {@code NOT_ENOUGH_PEERS} if there are too few for the writer's own terms
     */
    PinAllocator.Allocated place(Pin pin, Supplier<PinAllocator.Allocated> shared, Map<PeerId, CopyState> states) {
        PinAllocator.Allocated placed;
        try {
            placed = shared.get();
        } catch (ClusterException e) {
            placed = placeForWriter(pin, e);
        }
        Set<PeerId> holders = new LinkedHashSet<>(placed.pin().allocations());
        if (!writer.delivered.isEmpty()) {
            addDelivered(pin, holders, states);
        }
        if (writer.isNew && holders.stream().filter(mover::isAlive).count() < minimum) {
            allocate(pin, placed.pin())
                    .ifPresent(more -> holders.addAll(more.pin().allocations()));
        }
        return new PinAllocator.Allocated(placed.pin().withAllocations(List.copyOf(holders)), placed.candidates());
    }

    /** New rules that leave too few peers for the others' copies are refused, because they could never take effect. */
    private PinAllocator.Allocated placeForWriter(Pin pin, ClusterException shortage) {
        boolean bringsRules = PinDerivation.hasRules(writer.terms)
                && (stored == null || !MergeRules.hasSameRules(pin.options(), stored.options()));
        if (shortage.code() != ErrorCode.NOT_ENOUGH_PEERS || bringsRules) {
            throw shortage;
        }
        return allocate(pin, stored).orElseGet(() -> {
            if (writer.delivered.stream().filter(mover::isAlive).count() < minimum) {
                throw shortage;
            }
            return new PinAllocator.Allocated(
                    pin.withAllocations(stored == null ? List.of() : stored.allocations()), Set.of());
        });
    }

    /** Allocates with the writer's minimum in place of the pin's; empty if there are too few peers even for that. */
    private Optional<PinAllocator.Allocated> allocate(Pin pin, @Nullable Pin existing) {
        Pin own = pin.withOptions(pin.options().toBuilder()
                .replication(minimum, pin.options().replicationMax())
                .build());
        try {
            PinAllocator.Allocated found = allocator.allocate(own, existing, Set.of(), settings);
            return Optional.of(
                    new PinAllocator.Allocated(pin.withAllocations(found.pin().allocations()), found.candidates()));
        } catch (ClusterException e) {
            if (e.code() == ErrorCode.NOT_ENOUGH_PEERS || PinAllocator.isWaitingForMetrics(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** A peer that another owner's rules exclude has the blocks anyway, but keeps them only if no other holders can. */
    private void addDelivered(Pin pin, Set<PeerId> holders, Map<PeerId, CopyState> states) {
        // The copy of a direct pin is only the root of a recursive one.
        boolean isSameContent = stored != null && stored.maxDepth() == pin.maxDepth();
        Predicate<PeerId> hasBlocks =
                peer -> writer.delivered.contains(peer) || (isSameContent && states.get(peer) == CopyState.COMPLETE);
        add(holders, allocator.permitted(pin, writer.delivered), hasBlocks);
        add(holders, writer.delivered, peer -> states.get(peer) != CopyState.UNKNOWN);
    }

    private void add(Set<PeerId> holders, List<PeerId> offered, Predicate<PeerId> counts) {
        long lacking =
                minimum - holders.stream().filter(counts).filter(mover::isAlive).count();
        holders.addAll(offered.stream()
                .filter(peer -> !holders.contains(peer) && mover.isAlive(peer))
                .limit(Math.max(0, lacking))
                .toList());
    }
}
