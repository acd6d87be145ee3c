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
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
 * Sends blocks to several peers at once. The slowest that the minimum needs sets the pace, but one that stalls the others is dropped.
 * The first megabytes are kept until every peer has stored them, so that the next best peer can replace one that is full or
 * unreachable. A peer that fails later is dropped, and its replacement fetches the blocks when it pins. The delivery
 * fails when no peer has every block. For one thread.
 */
final class Delivery implements BlockSink, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.adder");
    /** As much as one peer's queue holds: the same blocks, so they take no more memory. */
    private static final long MAX_KEPT_BYTES = 4 << 20;

    /** Less than this goes over the cluster's connection, because a push begins with two round trips. */
    private static final long MIN_PUSH_BYTES = 512 << 10;

    /** All peers of a chain get the same blocks. It is dissolved after that many bytes which only some of them lacked. */
    private static final long MAX_REDUNDANT_BYTES = 512 << 10;

    private static final int MAX_REPLACEMENTS = 16;

    private final Function<Cid, Ports.Route> router;
    private final Destinations destinations;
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

    /** Whether the kept blocks are withheld until it is known whether there are enough for a push. */
    private boolean withholding;

    private boolean needsPushes;
    private boolean hasSkipped;
    private long redundantBytes;
    private int minCopies = Integer.MAX_VALUE;
    private boolean finished;
    private boolean pushesAhead;
    private @Nullable BestEffortPush ahead;

    /** Asks {@code router} for the peers when the first block comes, with its CID. */
    Delivery(Function<Cid, Ports.Route> router, Destinations destinations) {
        this.router = router;
        this.destinations = destinations;
    }

    /** Lets the allocated peers that are no targets receive blocks too, as far as they keep up. The last block must be the root. */
    void pushAhead() {
        pushesAhead = true;
    }

    /** Peers that the pin is for; empty before the first block. */
    List<PeerId> allocations() {
        return List.copyOf(allocations);
    }

    /** Those of them that are not known to lack blocks. */
    List<PeerId> holders() {
        return allocations.stream().filter(peer -> !lacking.contains(peer)).toList();
    }

    /** The peers that still take blocks. */
    List<PeerId> receivers() {
        return copies.stream().filter(Copy::isReceiving).map(Copy::peer).toList();
    }

    @Override
    public void put(Block block, long cumulativeBytes) {
        put(new NodeWithMeta(block.data(), block.cid(), cumulativeBytes), Set.of());
    }

    /** Sends a block to the peers that lack it. {@code having} must be empty before {@link #endReplacements}. */
    void put(NodeWithMeta node, Set<PeerId> having) {
        Cid cid = node.cid();
        if (Objects.equals(cid, last) || Objects.equals(cid, lastButOne)) {
            return;
        }
        lastButOne = last;
        last = cid;
        begin(cid);
        lastBlock = node;
        try {
            if (kept != null && keptBytes > 0 && keptBytes + node.data().length > MAX_KEPT_BYTES) {
                stopKeeping(kept);
            }
            if (ahead != null && having.isEmpty()) {
                ahead.offer(node);
            }
            if (kept != null) {
                kept.add(node);
                keptBytes += BlockQueue.weight(node);
                if (withholding) {
                    if (keptBytes >= MIN_PUSH_BYTES) {
                        // In a chain, a slow peer would make those behind it look slow too.
                        openPushes(copies.size() <= minCopies);
                        release(kept);
                    }
                    return;
                }
            }
            send(node, having);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void send(NodeWithMeta node, Set<PeerId> having) throws InterruptedException {
        if (needsPushes && !having.containsAll(receivers())) {
            needsPushes = false;
            openPushes(redundantBytes <= MAX_REDUNDANT_BYTES);
        }
        boolean toWholeChain = !having.isEmpty()
                && redundantBytes <= MAX_REDUNDANT_BYTES
                && copies.stream().anyMatch(copy -> copy.isPushed() && !having.contains(copy.peer()));
        boolean taken = false;
        for (Copy copy : copies) {
            if (!having.contains(copy.peer())) {
                taken |= copy.put(node);
            } else if (toWholeChain && copy.isPushed()) {
                redundantBytes += node.data().length;
                taken |= copy.put(node);
            } else {
                taken |= copy.isReceiving();
            }
        }
        if (!taken && kept == null) {
            finish();
            throw new ClusterException(ErrorCode.INTERNAL, "all destinations ended before the last block");
        }
        if (toWholeChain && redundantBytes > MAX_REDUNDANT_BYTES) {
            awaitCopies();
            needsPushes = true;
        }
    }

    private void awaitCopies() throws InterruptedException {
        copies.forEach(Copy::end);
        for (Copy copy : copies) {
            copy.await();
        }
    }

    /** Settles who the receivers are, because one that came later would lack the blocks that were skipped. */
    void endReplacements() {
        hasSkipped = true;
        try {
            if (kept != null) {
                stopKeeping(kept);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void stopKeeping(List<NodeWithMeta> blocks) throws InterruptedException {
        settle(blocks);
        kept = null;
        copies.sort(Comparator.comparingLong(Copy::lagNanos));
        needsPushes = true;
        openPushAhead();
    }

    /** Repeats a block, so that the streams do not time out while blocks are skipped. */
    void keepAlive() {
        try {
            if (hasSkipped && lastBlock != null) {
                send(lastBlock, Set.of());
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Chooses the peers, unless that has been done. */
    void begin(Cid first) {
        if (route != null) {
            return;
        }
        Ports.Route known = router.apply(first);
        if (known.targets().isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS, "no peer is allocated for blocks: none has a valid ping metric");
        }
        route = known;
        minCopies = known.minCopies();
        allocations.addAll(known.allocations());
        used.addAll(known.allocations());
        for (PeerId target : known.targets()) {
            used.add(target);
            copies.add(newCopy(target));
        }
        withholding = known.targets().stream().anyMatch(destinations::mayPush);
    }

    private Copy newCopy(PeerId peer) {
        return new Copy(
                peer,
                destinations,
                slow -> copies.stream()
                        .filter(other -> other != slow && other.keepsUp())
                        .count(),
                minCopies);
    }

    /** The peers that accept no push get their streams with the next block. */
    private void openPushes(boolean chained) throws InterruptedException {
        List<Copy> left = copies.stream().filter(copy -> copy.failure() == null).toList();
        Map<PeerId, Destination> pushes = new HashMap<>(
                destinations.openPushes(left.stream().map(Copy::peer).toList(), chained));
        for (Copy copy : left) {
            Destination push = pushes.remove(copy.peer());
            if (push != null) {
                copy.use(push);
            }
        }
    }

    private void openPushAhead() {
        List<PeerId> rest = new ArrayList<>(allocations);
        copies.forEach(copy -> rest.remove(copy.peer()));
        if (pushesAhead && rest.stream().anyMatch(destinations::mayPush)) {
            ahead = new BestEffortPush(rest, destinations);
        }
    }

    /** Sends the blocks that were withheld. */
    private void release(List<NodeWithMeta> blocks) throws InterruptedException {
        withholding = false;
        for (NodeWithMeta block : blocks) {
            for (Copy copy : copies) {
                copy.put(block);
            }
        }
    }

    /** Waits until every peer has stored what came so far. For one that has not, others are tried, best first. */
    private void settle(List<NodeWithMeta> blocks) throws InterruptedException {
        if (withholding) {
            release(blocks);
        }
        copies.forEach(Copy::end);
        for (int i = 0; i < copies.size(); i++) {
            Copy copy = copies.get(i);
            copy.await();
            if (copy.isLeftBehind()) {
                lacking.add(copy.peer());
            } else if (copy.failure() != null) {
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
            current = newCopy(next);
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
        NodeWithMeta probe = lastBlock;
        if (probe == null) {
            return null;
        }
        for (PeerId next = nextBest(); next != null; next = nextBest()) {
            Copy copy = newCopy(next);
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
        finish(peers -> Map.of());
    }

    /** {@code confirm} gets the peers that have stored what they were sent, and returns those that cannot keep what was skipped. */
    void finish(Function<List<PeerId>, Map<PeerId, ClusterException>> confirm) {
        finished = true;
        try {
            if (kept != null) {
                settle(kept);
                tell();
                return;
            }
            if (ahead != null && lastBlock != null) {
                ahead.end(lastBlock);
            }
            awaitCopies();
        } catch (InterruptedException e) {
            finished = false;
            throw interrupted(e);
        }
        Map<PeerId, ClusterException> unconfirmed = confirm.apply(receivers());
        for (Copy copy : copies) {
            Optional.ofNullable(unconfirmed.get(copy.peer())).ifPresent(copy::fail);
            ClusterException why = copy.failure();
            if (copy.isLeftBehind()) {
                lacking.add(copy.peer());
            } else if (why != null) {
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
        if (!failures.isEmpty() && allocations.stream().anyMatch(lacking::contains)) {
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
        if (ahead != null) {
            ahead.close();
        }
        if (!finished) {
            copies.forEach(Copy::abort);
        }
    }
}
