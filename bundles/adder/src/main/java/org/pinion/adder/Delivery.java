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
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes blocks to several peers at once; the slowest sets the pace. The first megabytes are kept until every peer has
 * stored them, so that the next best peer takes the place of one that is full or away. One that fails later drops out: the
 * peer that gets the pin in its place fetches the blocks from the others. The delivery fails when no peer has everything.
 * For one thread.
 */
final class Delivery implements BlockSink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.adder");
    /** As much as one peer's queue holds: the same blocks, so they take no more memory. */
    private static final long MAX_KEPT_BYTES = 4 << 20;

    private static final int BLOCK_OVERHEAD_BYTES = 256;
    private static final int MAX_REPLACEMENTS = 16;

    private final Function<Cid, Ports.Route> router;
    private final Function<PeerId, Destination> opener;
    private final List<PeerId> allocations = new ArrayList<>();
    private final List<Copy> copies = new ArrayList<>();
    private final Map<PeerId, ClusterException> failures = new LinkedHashMap<>();
    /** Peers that failed, or were named too late to get everything. */
    private final Set<PeerId> lacking = new HashSet<>();
    /** Peers that were asked to take blocks, or named to fetch them. */
    private final Set<PeerId> used = new HashSet<>();

    private @Nullable List<NodeWithMeta> kept = new ArrayList<>();
    private long keptBytes;
    private Ports.@Nullable Route route;
    private @Nullable Iterator<PeerId> others;
    private @Nullable Cid last;
    private @Nullable Cid lastButOne;
    private @Nullable NodeWithMeta lastBlock;
    private boolean finished;

    /**
     * Asks {@code router} when the first block comes, with its CID, and {@code opener} for each of the peers it names.
     */
    Delivery(Function<Cid, Ports.Route> router, Function<PeerId, Destination> opener) {
        this.router = router;
        this.opener = opener;
    }

    /** Peers that the pin is for; empty before the first block. */
    List<PeerId> allocations() {
        return List.copyOf(allocations);
    }

    /** Those of them that are not known to lack blocks. */
    List<PeerId> holders() {
        return allocations.stream().filter(peer -> !lacking.contains(peer)).toList();
    }

    @Override
    public void put(Block block, long cumulativeBytes) {
        Cid cid = block.cid();
        if (Objects.equals(cid, last) || Objects.equals(cid, lastButOne)) {
            return;
        }
        lastButOne = last;
        last = cid;
        if (route == null) {
            begin(cid);
        }
        NodeWithMeta node = new NodeWithMeta(block.data(), cid, cumulativeBytes);
        lastBlock = node;
        try {
            if (kept != null && keptBytes > 0 && keptBytes + block.data().length > MAX_KEPT_BYTES) {
                settle(kept);
                kept = null;
            }
            if (kept != null) {
                kept.add(node);
                keptBytes += block.data().length + BLOCK_OVERHEAD_BYTES;
            }
            boolean taken = false;
            for (Copy copy : copies) {
                taken |= copy.put(node);
            }
            if (!taken && kept == null) {
                finish();
                throw new ClusterException(ErrorCode.INTERNAL, "all destinations ended before the last block");
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void begin(Cid first) {
        Ports.Route known = router.apply(first);
        if (known.targets().isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS, "no peer is allocated for blocks: none has a valid ping metric");
        }
        route = known;
        allocations.addAll(known.allocations());
        used.addAll(known.allocations());
        for (PeerId target : known.targets()) {
            used.add(target);
            copies.add(new Copy(target, opener));
        }
    }

    /** Waits until every peer has stored what came so far. For one that has not, others are tried, best first. */
    private void settle(List<NodeWithMeta> blocks) throws InterruptedException {
        copies.forEach(Copy::end);
        for (int i = 0; i < copies.size(); i++) {
            Copy copy = copies.get(i);
            copy.await();
            if (copy.failure() != null) {
                copies.set(i, replaced(copy, blocks));
            }
        }
        if (nobodyIsLeft()) {
            tell();
        }
    }

    private Copy replaced(Copy failed, List<NodeWithMeta> blocks) throws InterruptedException {
        Copy current = failed;
        while (true) {
            ClusterException why = Objects.requireNonNull(current.failure());
            failed(current.peer(), why);
            PeerId next = why.code() == ErrorCode.BAD_REQUEST ? null : nextBest();
            if (next == null) {
                return failed;
            }
            current = new Copy(next, opener);
            for (NodeWithMeta block : blocks) {
                if (!current.put(block)) {
                    break;
                }
            }
            current.end();
            current.await();
            if (current.failure() == null) {
                allocations.replaceAll(peer -> peer.equals(failed.peer()) ? next : peer);
                LOG.debug("an add takes {} in the place of {}: {}", next, failed.peer(), why.getMessage());
                return current;
            }
        }
    }

    private void failed(PeerId peer, ClusterException why) {
        failures.put(peer, why);
        lacking.add(peer);
    }

    /** The best peer that this add has nothing to do with yet; null when there is none. */
    private @Nullable PeerId nextBest() {
        Iterator<PeerId> ranking = others;
        if (ranking == null) {
            List<PeerId> all = route == null ? List.of() : route.ranking().get();
            ranking = all.stream().limit(MAX_REPLACEMENTS + used.size()).iterator();
            others = ranking;
        }
        while (ranking.hasNext()) {
            PeerId next = ranking.next();
            if (used.add(next)) {
                return next;
            }
        }
        return null;
    }

    /**
     * The best unused peer that stores a block now; null when there is none. The ranking comes from metrics, which stay valid
     * for a while after a peer has died.
     */
    private @Nullable PeerId nextResponsive() {
        NodeWithMeta probe = Objects.requireNonNull(lastBlock);
        for (PeerId next = nextBest(); next != null; next = nextBest()) {
            Copy copy = new Copy(next, opener);
            try {
                copy.put(probe);
                copy.end();
                copy.await();
            } catch (InterruptedException e) {
                copy.abort();
                throw interrupted(e);
            }
            if (copy.failure() == null) {
                return next;
            }
        }
        return null;
    }

    private boolean nobodyIsLeft() {
        return !copies.isEmpty() && copies.stream().allMatch(copy -> copy.failure() != null);
    }

    /**
     * Waits until all peers that are left have stored everything.
     *
     * @throws ClusterException if none has
     */
    void finish() {
        finished = true;
        try {
            if (kept != null) {
                settle(kept);
                tell();
                return;
            }
            copies.forEach(Copy::end);
            for (Copy copy : copies) {
                copy.await();
            }
        } catch (InterruptedException e) {
            finished = false;
            throw interrupted(e);
        }
        for (Copy copy : copies) {
            ClusterException why = copy.failure();
            if (why != null) {
                failed(copy.peer(), why);
            }
        }
        if (!nobodyIsLeft()) {
            allocations.replaceAll(peer -> {
                PeerId next = failures.containsKey(peer) ? nextResponsive() : null;
                if (next == null) {
                    return peer;
                }
                lacking.add(next);
                return next;
            });
        }
        tell();
    }

    private void tell() {
        List<String> reasons = new ArrayList<>();
        failures.forEach((peer, failure) -> reasons.add(peer + ": " + failure.getMessage()));
        if (nobodyIsLeft()) {
            finished = true;
            throw new ClusterException(
                    failures.values().iterator().next().code(),
                    "failed to put block on all destinations"
                            + (kept == null
                                    ? " after the first " + (MAX_KEPT_BYTES >> 20) + " MiB; add it again: "
                                    : ": ")
                            + String.join("; ", reasons));
        }
        if (allocations.stream().anyMatch(lacking::contains)) {
            LOG.warn(
                    "an add has {} of {} copies; the other peers fetch the blocks when they pin: {}",
                    holders().size(),
                    allocations.size(),
                    String.join("; ", reasons));
        }
    }

    private static ClusterException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new ClusterException(ErrorCode.UNAVAILABLE, "the add was interrupted", e);
    }

    /** Gives up what was not finished. */
    @Override
    public void close() {
        if (!finished) {
            copies.forEach(Copy::abort);
        }
    }
}
