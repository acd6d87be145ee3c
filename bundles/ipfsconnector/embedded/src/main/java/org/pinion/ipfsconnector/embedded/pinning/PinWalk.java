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
package org.pinion.ipfsconnector.embedded.pinning;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.rows.DagPbLeaf;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.UnknownCodecException;
import org.pinion.ipld.dag.walk.DagStep;
import org.pinion.ipld.dag.walk.DagTraversal;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.libp2p.api.BlockExchange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.pintracker.PinErrors;

/**
 * Walks a DAG depth first and fetches missing blocks concurrently. Visited blocks are recorded in a {@link org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks}, which
 * also protects them from garbage collection. Runs on one worker thread; other threads only deliver blocks.
 */
public final class PinWalk {
    /** The bytes that all walks together may have in flight. */
    private static final int MAX_FLIGHT_BYTES = 16 << 20;

    private static final int MAX_WANTS = 64;
    private static final int MIN_WANTS = 4;
    private static final int USUAL_BLOCK_BYTES = 256 << 10;
    private static final Backoff SEARCHES = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));
    /** The timeout of a want. The walk enforces its own, so this one only has to be longer. */
    private static final Duration WANT_TIMEOUT = Duration.ofDays(1);

    private final Blockstore store;
    private final BlockExchange exchange;
    private final Watch watch;
    private final AtomicInteger walks;
    private final BooleanSupplier cancelled;
    private final HeldBlocks kept;
    private final DagTraversal<DagStep> traversal = DagTraversal.reloading(step -> step.children(linksOf(step.cid())));
    private final Map<DagStep, CompletableFuture<byte[]>> wanted = new HashMap<>();
    /** Bounded by the number of wants, plus a wake-up entry. */
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();

    private volatile @Nullable WalkMeter meter;
    private WalkSink sink = (blocks, write) -> write.run();
    private Predicate<DagStep> skipsBelow = node -> false;
    private boolean limitsDepth;
    private long receivedBytes;
    private long receivedBlocks;
    private volatile long lastProgressNanos;
    private long searches;

    private record Arrival(
            @Nullable DagStep step,
            byte @Nullable [] data,
            @Nullable Throwable failure) {}

    /**
     * How a walk waits for blocks.
     *
     * @param patience how long it may receive no block
     * @param nanoTime a monotonic clock
     * @param search asked, with exponential backoff, to find providers of blocks that do not arrive
     */
    public record Watch(Duration patience, LongSupplier nanoTime, IpfsNetwork search) {}

    /**
     * Prepares a walk.
     *
     * @param walks the number of running walks, which share the in-flight limit
     * @param calledOff checked before every step; call {@link #wake} when it changes
     */
    PinWalk(
            Blockstore store,
            BlockExchange exchange,
            HeldBlocks kept,
            Watch watch,
            AtomicInteger walks,
            BooleanSupplier calledOff) {
        this.store = store;
        this.exchange = exchange;
        this.kept = kept;
        this.watch = watch;
        this.walks = walks;
        this.cancelled = calledOff;
        progress();
    }

    /** Refuses DAGs deeper than {@link DagLinks#MAX_DEPTH}. Not for a pin that exists, which must stay repairable. */
    void limitDepth() {
        limitsDepth = true;
    }

    /** Counts the blocks of this walk with a meter, which ends the walk if they exceed its limit. */
    void countWith(WalkMeter counter) {
        meter = counter;
    }

    /** Leaves out the blocks below the stored nodes that the predicate accepts. */
    void skipBelow(Predicate<DagStep> complete) {
        skipsBelow = complete;
    }

    void deliverTo(WalkSink target) {
        sink = target;
    }

    /** Null for a repair. Thread-safe. */
    @Nullable
    WalkMeter meter() {
        return meter;
    }

    /** The time since the last progress. Thread-safe. */
    Duration waits() {
        return Duration.ofNanos(watch.nanoTime().getAsLong() - lastProgressNanos);
    }

    /** Makes a waiting walk check whether it was cancelled. Thread-safe. */
    void wake() {
        arrivals.add(new Arrival(null, null, null));
    }

    /**
     * Returns when all blocks down to the depth are stored, or the walk was cancelled.
     *
     * @param depth levels below the root; negative for all
     * @throws ClusterException {@code TIMEOUT} without progress, {@code STORAGE} when the store is full, or the error
     *     of the exchange
     */
    void run(Cid root, int depth) throws InterruptedException {
        walks.incrementAndGet();
        try {
            progress();
            visit(new DagStep(root, depth, 0));
            boolean asking = true;
            while (!cancelled.getAsBoolean()) {
                takeArrivals();
                // wants are sent in batches, because a message for each would wake threads on both sides
                int window = window();
                asking = wanted.size() < window && (asking || wanted.size() <= window * 3 / 4);
                DagStep step = asking ? traversal.next() : null;
                if (step != null) {
                    visit(step);
                } else if (wanted.isEmpty()) {
                    return;
                } else {
                    await(root);
                }
            }
        } finally {
            walks.decrementAndGet();
            wanted.values().forEach(want -> want.cancel(false));
            if (receivedBytes >= Blockstore.BULK_BYTES) {
                store.syncUnlogged();
            }
        }
    }

    /** Walks without fetching. Returns false if a block is missing, or if there are more than {@code maxBlocks}. */
    boolean runIfStored(Cid root, int depth, int maxBlocks) {
        int left = maxBlocks;
        for (DagStep step = new DagStep(root, depth, 0); step != null; step = traversal.next()) {
            if (left-- == 0 || !visitIfStored(step)) {
                return false;
            }
        }
        return true;
    }

    private int window() {
        long usual = receivedBlocks == 0 ? USUAL_BLOCK_BYTES : Math.max(receivedBytes / receivedBlocks, 1024);
        long share = MAX_FLIGHT_BYTES / Math.max(walks.get(), 1);
        return (int) Math.max(MIN_WANTS, Math.min(MAX_WANTS, share / usual));
    }

    private void visit(DagStep step) {
        if (!visitIfStored(step)) {
            want(step);
        }
    }

    private boolean visitIfStored(DagStep step) {
        Cid cid = step.cid();
        Multihash hash = cid.multihash();
        if (limitsDepth && step.level() >= DagLinks.MAX_DEPTH) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the DAG is deeper than the limit of " + DagLinks.MAX_DEPTH + " levels at block " + cid);
        }
        if (step.depth() != 0 && CodecRegistry.find(cid.codec()).isEmpty()) {
            // The CID shows this, so the pin need not wait for a block that it cannot use.
            throw undecodable(cid, new UnknownCodecException(cid.codec()));
        }
        WalkMeter counter = meter;
        if (hash.code() == Multihash.IDENTITY) {
            if (counter != null) {
                counter.reachedInline(cid);
            }
            enter(step, hash.digest());
            return true;
        }
        boolean first = store.holds().hold(kept, cid);
        if (!first && step.depth() < 0) {
            return true;
        }
        Entry entry = store.entry(hash);
        if (first && counter != null) {
            counter.reached(cid, entry);
        }
        if (entry == null) {
            return false;
        }
        progress();
        if (step.depth() != 0 && entry.mayLink(cid) && !skipsBelow.test(step)) {
            byte[] data = store.get(cid);
            if (data == null) {
                return false;
            }
            descend(step, data);
        }
        return true;
    }

    private void enter(DagStep step, byte[] data) {
        if (step.depth() != 0 && !DagPbLeaf.is(step.cid(), data)) {
            descend(step, data);
        }
    }

    private void descend(DagStep step, byte[] data) {
        try {
            traversal.enter(step, step.children(links(step.cid(), data)));
        } catch (DagWalkException e) {
            throw new ClusterException(ErrorCode.TOO_LARGE, String.valueOf(e.getMessage()), e);
        }
    }

    private List<Cid> linksOf(Cid cid) {
        byte[] stored = store.get(cid);
        byte[] data = stored == null ? sink.fetchAgain(cid) : stored;
        if (data == null) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "block " + cid + " became unreadable while it was being pinned; try again");
        }
        return links(cid, data);
    }

    private List<Cid> links(Cid cid, byte[] data) {
        try {
            return sink.follow(new Block(cid, data), DagLinks.of(cid, data));
        } catch (IllegalArgumentException e) {
            throw undecodable(cid, e);
        }
    }

    /** The start of the message tells the pin tracker not to retry; see {@link PinErrors#isPermanent}. */
    private static ClusterException undecodable(Cid cid, IllegalArgumentException cause) {
        if (cause instanceof UnknownCodecException) {
            return new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    cause.getMessage() + ": cannot read the links of block " + cid
                            + "; install a bundle with that codec, then run \"recover\"",
                    cause);
        }
        return new ClusterException(
                ErrorCode.BAD_REQUEST, PinErrors.MALFORMED_BLOCK + " " + cid + ": " + cause.getMessage(), cause);
    }

    private void want(DagStep step) {
        if (wanted.containsKey(step)) {
            return;
        }
        watch.search().denylist().check(step.cid());
        byte[] atHand = sink.atHand(step.cid());
        CompletableFuture<byte[]> want =
                atHand != null ? new CompletableFuture<>() : exchange.get(step.cid(), WANT_TIMEOUT);
        wanted.put(step, want);
        // the block may have been stored between the check and the want, in which case the exchange is not notified
        byte[] here = atHand == null && store.contains(step.cid()) ? store.get(step.cid()) : atHand;
        if (here != null) {
            want.cancel(false);
            arrivals.add(new Arrival(step, here, null));
            return;
        }
        watch.search().wanted(step.cid(), want);
        want.whenComplete((data, failure) -> {
            if (!want.isCancelled()) {
                arrivals.add(new Arrival(step, data, failure));
            }
        });
    }

    private void takeArrivals() {
        List<Arrival> all = new ArrayList<>();
        arrivals.drainTo(all);
        take(all);
    }

    private void await(Cid root) throws InterruptedException {
        long left = lastProgressNanos
                + watch.patience().toNanos()
                - watch.nanoTime().getAsLong();
        long searchAfterNanos = SEARCHES.after(searches + 1).toNanos();
        Arrival next = left <= 0 ? null : arrivals.poll(Math.min(left, searchAfterNanos), TimeUnit.NANOSECONDS);
        if (next != null) {
            take(List.of(next));
        } else if (watch.nanoTime().getAsLong() - lastProgressNanos
                >= watch.patience().toNanos()) {
            Cid one = oneWanted();
            String outcome = watch.search().outcome(one, root);
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "pinning " + root + ": no block was received for "
                            + watch.patience().toSeconds() + " s (pin_timeout), "
                            + wanted.size() + " are wanted, one is " + one + "; no connected node has it"
                            + (outcome.isEmpty() ? "" : "; " + outcome));
        } else {
            wanted.keySet().forEach(step -> watch.search().denylist().check(step.cid()));
            searches++;
            watch.search().findProviders(oneWanted(), root);
        }
    }

    private Cid oneWanted() {
        return wanted.keySet().iterator().next().cid();
    }

    private void take(List<Arrival> all) {
        List<Block> blocks = new ArrayList<>();
        List<DagStep> nodes = new ArrayList<>();
        for (Arrival arrival : all) {
            DagStep step = arrival.step();
            if (step == null || wanted.remove(step) == null) {
                continue;
            }
            Throwable failure = arrival.failure();
            byte[] data = arrival.data();
            if (failure != null || data == null) {
                throw new ClusterException(
                        ErrorCode.TIMEOUT,
                        "block " + step.cid() + " could not be fetched: "
                                + (failure == null ? "no data" : text(failure)));
            }
            // a rule may have been added since the block was requested
            watch.search().denylist().check(step.cid());
            progress();
            WalkMeter counter = meter;
            if (counter != null) {
                counter.arrived(step.cid(), data.length);
            }
            receivedBytes += data.length;
            receivedBlocks++;
            blocks.add(new Block(step.cid(), data));
            nodes.add(step);
        }
        if (blocks.isEmpty()) {
            return;
        }
        if (receivedBytes < Blockstore.BULK_BYTES) {
            sink.accept(blocks, () -> store.put(blocks, kept));
        } else {
            sink.accept(blocks, () -> store.putUnlogged(blocks, kept));
        }
        // waiting for free space does not count towards the timeout
        progress();
        for (int i = 0; i < blocks.size(); i++) {
            enter(nodes.get(i), blocks.get(i).data());
        }
    }

    private static String text(Throwable failure) {
        return ClusterException.of(failure).getMessage();
    }

    /** Resets the time that {@link #waits} reports. */
    void progress() {
        lastProgressNanos = watch.nanoTime().getAsLong();
        searches = 0;
    }
}
