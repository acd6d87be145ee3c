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
package org.pinion.adder;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peers of one delivery, and their replacements. A peer that drops out leaves the allocations only when another one takes its
 * place, so their number never falls. For one thread.
 */
final class AddHolders {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.adder");
    private static final int MAX_REPLACEMENTS = 16;

    private final Ports.Route route;
    private final Destinations destinations;
    private final List<PeerId> allocations;
    private final List<Copy> copies = new ArrayList<>();
    private final Map<PeerId, ClusterException> failures = new LinkedHashMap<>();

    /** The unused peers, best first; null until one is needed. */
    private @Nullable Iterator<PeerId> spares;

    AddHolders(Ports.Route route, Destinations destinations) {
        this.route = route;
        this.destinations = destinations;
        allocations = new ArrayList<>(route.allocations());
        route.targets().forEach(target -> copies.add(newCopy(target)));
    }

    private Copy newCopy(PeerId peer) {
        return new Copy(
                peer,
                destinations,
                slow -> copies.stream()
                        .filter(other -> other != slow && other.keepsUp())
                        .count(),
                route.minCopies());
    }

    List<PeerId> allocations() {
        return List.copyOf(allocations);
    }

    /** The allocated peers that got every block so far, and those that a local add leaves to fetch them. */
    List<PeerId> holders() {
        List<PeerId> receivers = receivers();
        return allocations.stream()
                .filter(peer -> receivers.contains(peer) || route.deferred().contains(peer))
                .toList();
    }

    /** See {@link Ports.Route#deferred}. */
    List<PeerId> deferred() {
        return route.deferred();
    }

    /** The copies that still take blocks, in the order of their chain. */
    List<Copy> receiving() {
        List<Copy> receiving = new ArrayList<>(copies.size());
        for (Copy copy : copies) {
            if (copy.isReceiving()) {
                receiving.add(copy);
            }
        }
        return receiving;
    }

    /** Whether a copy that still takes blocks meets a condition. It runs several times for each block, so it builds no stream. */
    boolean anyReceiving(Predicate<Copy> condition) {
        for (Copy copy : copies) {
            if (copy.isReceiving() && condition.test(copy)) {
                return true;
            }
        }
        return false;
    }

    List<PeerId> receivers() {
        return receiving().stream().map(Copy::peer).toList();
    }

    /** Whether the minimum needs every copy. */
    boolean areAllNeeded() {
        return copies.size() <= route.minCopies();
    }

    void putSlowestLast() {
        copies.sort(Comparator.comparingLong(Copy::lagNanos));
    }

    /** The peers that accept no push get their streams with the next block. */
    void openPushes(boolean chained) throws InterruptedException {
        Map<PeerId, Destination> pushes = destinations.openPushes(receivers(), chained);
        for (Copy copy : copies) {
            Optional.ofNullable(pushes.get(copy.peer())).ifPresent(copy::use);
        }
    }

    /**
     * Waits until every peer has stored what it was sent, or has dropped out. All streams end first, so an add never holds a stream
     * at one peer while it waits for its turn at another. Adds therefore cannot deadlock.
     */
    void awaitStored() throws InterruptedException {
        copies.forEach(Copy::end);
        // Refused copies come first, because the others make progress without this thread.
        for (Copy copy : copies) {
            if (copy.isRefused()) {
                copy.await();
            }
        }
        for (Copy copy : copies) {
            copy.await();
        }
    }

    /** Replaces each failed peer by the next best one that stores {@code blocks}, which are all blocks so far. */
    void replaceFailed(List<NodeWithMeta> blocks) throws InterruptedException {
        for (int i = 0; i < copies.size(); i++) {
            ClusterException why = copies.get(i).failure();
            if (why != null && why.code() != ErrorCode.BAD_REQUEST) {
                copies.set(i, reallocate(copies.get(i).peer(), why, blocks).orElse(copies.get(i)));
            }
        }
    }

    /**
     * Gives the allocation of each failed peer to one that fetches the blocks when it pins. That peer has to store {@code probe}
     * first, because the ranking comes from metrics, which stay valid for a while after a peer has died.
     */
    void reallocateFailed(NodeWithMeta probe) throws InterruptedException {
        for (Copy copy : copies) {
            ClusterException why = copy.failure();
            if (why != null) {
                var unused = reallocate(copy.peer(), why, List.of(probe));
            }
        }
    }

    private Optional<Copy> reallocate(PeerId failed, ClusterException why, List<NodeWithMeta> blocks)
            throws InterruptedException {
        failures.put(failed, why);
        for (Iterator<PeerId> ranking = spares(); ranking.hasNext(); ) {
            Copy spare = newCopy(ranking.next());
            try {
                for (NodeWithMeta block : blocks) {
                    spare.put(block);
                }
                spare.await();
            } finally {
                spare.abort();
            }
            if (spare.isReceiving()) {
                Collections.replaceAll(allocations, failed, spare.peer());
                LOG.debug("an add replaces {} by {}: {}", failed, spare.peer(), why.getMessage());
                return Optional.of(spare);
            }
            recordFailure(spare);
        }
        return Optional.empty();
    }

    private Iterator<PeerId> spares() {
        if (spares == null) {
            spares = route.ranking().get().stream()
                    .filter(peer -> !route.allocations().contains(peer)
                            && !route.targets().contains(peer))
                    .limit(MAX_REPLACEMENTS)
                    .iterator();
        }
        return spares;
    }

    private void recordFailure(Copy copy) {
        Optional.ofNullable(copy.failure()).ifPresent(why -> failures.put(copy.peer(), why));
    }

    /**
     * Throws with the reasons of all peers unless one has every block so far.
     *
     * @param when words that say at which point of the add they failed
     */
    void requireReceiver(String when) {
        if (receiving().isEmpty()) {
            copies.forEach(this::recordFailure);
            throw new ClusterException(
                    failures.values().iterator().next().code(),
                    "failed to put block on all destinations" + when + ": " + reasons());
        }
    }

    void logMissingCopies() {
        copies.forEach(this::recordFailure);
        if (copies.stream().anyMatch(copy -> copy.failure() != null)) {
            LOG.warn(
                    "an add has {} of {} copies; the other peers fetch the blocks when they pin: {}",
                    holders().size(),
                    allocations.size(),
                    reasons());
        }
    }

    private String reasons() {
        return failures.entrySet().stream()
                .map(failure -> failure.getKey() + ": " + failure.getValue().getMessage())
                .collect(Collectors.joining("; "));
    }

    /** Cancels the streams that are not complete. */
    void abort() {
        copies.forEach(Copy::abort);
    }
}
