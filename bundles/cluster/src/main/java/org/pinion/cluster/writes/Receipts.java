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
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.toolkit.internal.ContentWrites;
import org.pinion.toolkit.internal.CopyStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the holders of one write for their receipts, and replaces those that fail or stay silent. One thread at a time. */
final class Receipts {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    /** After this time a silent holder that the minimum needs gets a competitor. It doubles, so that an overload does not feed itself. */
    static final Duration HEDGE_DELAY = Duration.ofMillis(250);

    /** Streams cope with slower holders, because they see their progress. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final int MAX_REPLACEMENTS = 16;

    private final WriteServices services;
    private final ContentWrites.Placement placement;
    private final CopyStore.Receipt receipt;

    /** Whether each peer that was asked has issued its receipt, in the order in which they were asked. */
    private final Map<PeerId, CompletableFuture<Boolean>> responses = new LinkedHashMap<>();

    /** The unused peers, best first; null until one is needed. */
    private @Nullable Iterator<PeerId> spares;

    Receipts(WriteServices services, Cid root, ContentWrites.Placement placement) {
        this.services = services;
        this.placement = placement;
        receipt = new CopyStore.Receipt(services.executors().random().nextLong(), root);
    }

    long id() {
        return receipt.id();
    }

    /** Blocks until the minimum has issued receipts, and returns false if it does not. */
    boolean collect(List<Block> blocks) {
        int wanted = placement.targets().size();
        int needed = Math.min(placement.minimum(), wanted);
        long deadlineNanos = services.executors().nanoTime() + MAX_WAIT.toNanos();
        placement.targets().forEach(target -> ask(target, blocks));
        for (Duration patience = HEDGE_DELAY; ; ) {
            // A response that arrives after this line ends the wait below.
            CompletableFuture<?>[] silent =
                    responses.values().stream().filter(one -> !one.isDone()).toArray(CompletableFuture<?>[]::new);
            if (askSpares(wanted - peers(response -> response.getNow(true)).size(), blocks)) {
                continue;
            }
            int lacking = needed - issuers().size();
            Duration left =
                    Duration.ofNanos(deadlineNanos - services.executors().nanoTime());
            if (lacking <= 0
                    || silent.length == 0
                    || left.compareTo(Duration.ZERO) <= 0
                    || Thread.currentThread().isInterrupted()) {
                return lacking <= 0;
            }
            if (Waits.pause(patience.compareTo(left) < 0 ? patience : left, CompletableFuture.anyOf(silent))) {
                askSpares(lacking, blocks);
                patience = patience.multipliedBy(2);
            }
        }
    }

    private void ask(PeerId peer, List<Block> blocks) {
        responses.put(
                peer,
                services.copies()
                        .call(store -> store.store(peer, receipt, blocks))
                        .handle((stored, failure) -> {
                            if (failure != null) {
                                LOG.debug(
                                        "peer {} has not stored {}: {}",
                                        peer,
                                        receipt.root(),
                                        ClusterException.of(failure).getMessage());
                            }
                            return failure == null;
                        })
                        .toCompletableFuture());
    }

    /** Returns whether it has asked anybody. */
    private boolean askSpares(int count, List<Block> blocks) {
        int asked = 0;
        while (asked < count && spares().hasNext()) {
            ask(spares().next(), blocks);
            asked++;
        }
        return asked > 0;
    }

    private Iterator<PeerId> spares() {
        if (spares == null) {
            spares = ranking().stream()
                    .filter(peer -> !placement.allocations().contains(peer) && services.issuesReceipts(peer))
                    .limit(MAX_REPLACEMENTS)
                    .iterator();
        }
        return spares;
    }

    /** The holders that have been asked may still suffice. */
    private List<PeerId> ranking() {
        try {
            return placement.ranking().get();
        } catch (ClusterException e) {
            LOG.debug("no further holder of {} can be chosen: {}", receipt.root(), e.getMessage());
            return List.of();
        }
    }

    private List<PeerId> peers(Predicate<CompletableFuture<Boolean>> condition) {
        List<PeerId> peers = new ArrayList<>(responses.size());
        responses.forEach((peer, response) -> {
            if (condition.test(response)) {
                peers.add(peer);
            }
        });
        return peers;
    }

    /** The peers that have issued their receipts by now. */
    List<PeerId> issuers() {
        return peers(response -> response.getNow(false));
    }

    /** As many peers as were targets: the issuers, and then those that have not failed. */
    List<PeerId> holders() {
        List<PeerId> candidates = peers(response -> response.getNow(true));
        if (candidates.size() <= placement.targets().size()) {
            return candidates;
        }
        return Stream.concat(issuers().stream(), candidates.stream())
                .distinct()
                .limit(placement.targets().size())
                .toList();
    }

    /**
     * The allocations with each replacement in the place of a target. A target that has failed after the write went on is replaced by a peer that
     * fetches the blocks when it pins. One without a replacement stays, so the pin never has fewer allocations than were chosen for it.
     */
    List<PeerId> allocations() {
        List<PeerId> holders = holders();
        Iterator<PeerId> replacements = holders.stream()
                .filter(peer -> !placement.allocations().contains(peer))
                .iterator();
        List<PeerId> allocations = new ArrayList<>(placement.allocations());
        allocations.replaceAll(peer -> {
            if (!placement.targets().contains(peer) || holders.contains(peer)) {
                return peer;
            }
            return replacements.hasNext() ? replacements.next() : spares().hasNext() ? spares().next() : peer;
        });
        return allocations;
    }

    /**
     * Tells each holder that the write is over, as soon as it has responded. One that has failed may have its receipt all the same.
     *
     * @param isInRecords whether the records decide about the content. Otherwise the holders keep it for a pin that may be on its way
     */
    void settle(boolean isInRecords) {
        responses.forEach((peer, response) -> {
            var unused = response.thenRun(() -> {
                CopyStore store = services.copies().now();
                if (store != null && isInRecords) {
                    store.settleCommitted(peer, receipt);
                } else if (store != null) {
                    store.settle(peer, receipt);
                }
            });
        });
    }
}
