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
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.network.NetworkReader;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.pinstore.ReclaimableBytes;
import org.pinion.ipfsconnector.embedded.providing.ProvideJobs;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates pins: fetches the missing blocks, then writes the pin record. Runs on worker threads, one for each pin or {@link PinBatch}. */
public final class Pinner {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    private static final int MAX_ORIGINS = 10;
    /** The number of links in a full node of a shard. */
    private static final int SHARD_NODE_LINKS = 5984;

    /** Background repairs share a few workers, so each times out sooner than a pin. */
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(30);

    private final Blockstore blocks;
    private final PinStore pins;
    private final PinHealth health;
    private final PinRepair repair;
    private final PinSpace space;
    private final GroupSync sync;
    private final IpfsNetwork network;
    private final PinWalk.Watch watch;
    private final InformerTicks ticks;
    private final ProvideJobs provider;
    private final AtomicInteger walks = new AtomicInteger();
    private final Map<Cid, PinWalk> running = new ConcurrentHashMap<>();

    /**
     * The services that decide how large a pin may be.
     *
     * @param sizes records the size of the pin; null if no bundle does
     */
    public record Limits(Guards guards, @Nullable SizeRecorder sizes) {}

    public Pinner(
            Blockstore blocks,
            PinStore pins,
            PinHealth health,
            IpfsNetwork network,
            PinWalk.Watch watch,
            InformerTicks ticks,
            ProvideJobs provider) {
        this.provider = provider;
        this.blocks = blocks;
        this.pins = pins;
        this.health = health;
        this.sync = new GroupSync(blocks.datastore());
        this.network = network;
        this.watch = watch;
        this.ticks = ticks;
        space = new PinSpace(blocks, new ReclaimableBytes(blocks, pins, watch.nanoTime()));
        repair = new PinRepair(blocks, pins, health, this::newWalk);
    }

    PinBatch newBatch() {
        return new PinBatch(blocks, pins, provider, ticks, held -> newWalk(held, watch, () -> false));
    }

    /** See {@link org.pinion.toolkit.internal.ReceiptPinning#pinReceived}. */
    public Set<Cid> pinReceived(List<DerivedPin> received, Limits limits) {
        PinBatch batch = newBatch();
        Map<Receipt, CompletableFuture<Void>> results = new LinkedHashMap<>();
        for (DerivedPin one : received) {
            Receipt receipt = new Receipt(one.receipt(), one.pin().cid());
            PinBatch.Request request = new PinBatch.Request(one.pin(), new CompletableFuture<>(), () -> {});
            if (batch.addReceived(request, receipt, limits.guards())) {
                results.put(receipt, request.result());
            }
        }
        batch.commit(limits.sizes());
        results.values().removeIf(result -> !result.isDone() || result.isCompletedExceptionally());
        blocks.receipts().releasePinned(results.keySet());
        return results.keySet().stream().map(Receipt::root).collect(Collectors.toSet());
    }

    private PinWalk newWalk(HeldBlocks held, PinWalk.Watch how, BooleanSupplier cancelled) {
        return new PinWalk(blocks, network.exchange(), held, how, walks, cancelled);
    }

    /**
     * Creates a pin, or repairs it if it is damaged.
     *
     * @param isLocal whether an application asks for it, and not the cluster
     * @param result completes when the pin is durable; completing it earlier cancels the walk
     */
    public void pin(Pin pin, boolean isLocal, CompletableFuture<Void> result, Limits limits) {
        Cid cid = pin.cid();
        int depth = pin.maxDepth();
        boolean isNew = !pins.status(cid, depth).isPinned(depth);
        long epoch = blocks.damage().epoch();
        try {
            if (isNew || blocks.pendingPins().isPending(cid)) {
                walk(pin, isNew, result, limits);
            }
            if (!result.isDone()
                    && health.isDamaged(cid, epoch != blocks.damage().epoch())) {
                repair(pin, result);
            }
        } catch (InterruptedException stopped) {
            throw stopped(cid, stopped);
        }
        if (!result.isDone()) {
            blocks.receipts().notePinned(pin);
        }
        if (isLocal && !result.isDone()) {
            pins.markLocal(cid, depth);
        }
        // also for an existing pin, whose write may not be synced yet
        sync.complete(List.of(result), pins.beforeSync(cid));
    }

    /** Also walks an existing pin whose content was added again, in order to release the holds of that add. */
    private void walk(Pin pin, boolean isNew, CompletableFuture<Void> result, Limits limits)
            throws InterruptedException {
        Cid cid = pin.cid();
        SizeRecorder sizes = limits.sizes();
        // no allocation has checked the space for a copy on every peer
        int highWater = sizes != null && pin.isEverywhere() ? sizes.highWaterPercent() : 0;
        SizeLimit sizeLimit = isNew ? limits.guards().sizeLimit(pin) : SizeLimit.NONE;
        PinnedDag dag = new PinnedDag(pin, result);
        ticks.tick();
        Registration origins = dial(pin.options().origins());
        try (HeldBlocks held = blocks.holds().open();
                PinAdmission admission = new PinAdmission(
                        space,
                        new PinAdmission.Attempt(new Root(cid, pin.maxDepth()), held, highWater, sizeLimit, dag))) {
            long epoch = blocks.damage().epoch();
            long findings = blocks.damage().findings();
            SkippedSubtrees skipped = new SkippedSubtrees(blocks, health.subtrees(), held);
            PinWalk walk = newWalk(held, watch, result::isDone);
            walk.skipBelow(skipped::skip);
            if (isNew) {
                admission.checkEarlierRefusal();
                walk.limitDepth();
                walk.deliverTo(admission);
            }
            held.stayBelow(highWater);
            WalkMeter meter = new WalkMeter(cid, sizeLimit);
            walk.countWith(meter);
            dag.fetchAll(walk);
            skipped.countWith(meter);
            // a walk that was cancelled has counted only a part
            boolean complete = !result.isDone();
            if (findings != blocks.damage().findings()) {
                walkAgain(new Root(cid, dag.depth), result);
            }
            // a concurrent add may have stored some of the blocks without syncing them
            blocks.syncUnlogged(held);
            if (!isNew || dag.putPin(held, skipped, findings)) {
                admission.pinned();
                pinned(new Root(cid, dag.depth), held, epoch);
                if (sizes != null && complete) {
                    sizes.measured(pin, meter.bytes());
                }
            }
        } finally {
            origins.close();
            ticks.tick();
        }
    }

    private void pinned(Root root, HeldBlocks held, long epoch) {
        blocks.damage().pinAdded(epoch);
        LOG.debug("pinned cid={} depth={}", root.cid(), root.depth());
        blocks.pendingPins().pinned(root.cid(), held);
        provider.pinned(blocks, root.cid(), held);
    }

    /** The walks of one attempt of a pin. */
    private final class PinnedDag implements PinAdmission.Dag {
        private final Pin pin;
        private final CompletableFuture<Void> result;
        private int depth;

        PinnedDag(Pin pin, CompletableFuture<Void> result) {
            this.pin = pin;
            this.result = result;
            depth = pin.maxDepth();
        }

        void fetchAll(PinWalk walk) throws InterruptedException {
            watch(pin.cid(), walk, result);
            walk.run(pin.cid(), depth);
            if (!result.isDone() && hasSecondLevel()) {
                depth = 2;
                walk.run(pin.cid(), depth);
            }
        }

        /** Returns false if the pin was cancelled. */
        boolean putPin(HeldBlocks held, SkippedSubtrees skipped, long findings) {
            if (depth < 0
                    && pin.cid().codec() != Cid.RAW
                    && health.subtrees().putPin(pin.cid(), held, findings, result::isDone)) {
                return true;
            }
            if (!result.isDone()) {
                skipped.holdAll();
            }
            return pins.put(pin.cid(), depth, held, result::isDone);
        }

        /** A large shard has two levels of links, although its pin has depth 1, as in the reference. */
        private boolean hasSecondLevel() {
            return pin.type() == PinType.SHARD && depth == 1 && isIndex(pin.cid());
        }

        @Override
        public boolean isStored() {
            return isStoredTo(depth) && (!hasSecondLevel() || isStoredTo(2));
        }

        private boolean isStoredTo(int levels) {
            try (HeldBlocks visited = blocks.holds().open()) {
                return newWalk(visited, watch, result::isDone).runIfStored(pin.cid(), levels, Integer.MAX_VALUE);
            }
        }

        @Override
        public byte[] fetch(Cid block) {
            return new NetworkReader(blocks, network, watch.patience()).get(block);
        }

        @Override
        public void walk(HeldBlocks visited, WalkSink sink, BooleanSupplier isDecided) {
            Cid cid = pin.cid();
            PinWalk waiting = running.get(cid);
            PinWalk dryRun = newWalk(visited, watch, () -> result.isDone() || isDecided.getAsBoolean());
            dryRun.limitDepth();
            dryRun.deliverTo(sink);
            watch(cid, dryRun, result);
            try {
                dryRun.run(cid, depth);
            } catch (InterruptedException stopped) {
                throw stopped(cid, stopped);
            }
            if (result.isDone()) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "pinning " + cid + " was cancelled");
            }
            if (waiting != null) {
                waiting.progress();
                watch(cid, waiting, result);
            }
        }
    }

    /** See {@link org.pinion.spi.ipfsconnector.internal.SpaceRefusals#reconsider}. */
    public void reconsider(Predicate<Cid> roots) {
        space.reconsider(roots);
    }

    /**
     * Makes that many bytes of the capacity free for the copies that a repair is to allocate here, and returns whether they are. The
     * oldest trash gives way, but only if the garbage is not enough and the trash is. Blocks.
     */
    public boolean freeForRepair(long bytes, @Nullable ReclaimableContent trash) {
        return space.freeForRepair(bytes, trash);
    }

    /** Fetches blocks that were found damaged after the first walk had passed them. */
    private void walkAgain(Root root, CompletableFuture<Void> result) throws InterruptedException {
        try (HeldBlocks held = blocks.holds().open()) {
            PinWalk walk = newWalk(held, watch, result::isDone);
            watch(root.cid(), walk, result);
            walk.run(root.cid(), root.depth());
        }
    }

    private void watch(Cid cid, PinWalk walk, CompletableFuture<Void> result) {
        running.put(cid, walk);
        result.whenComplete((none, failure) -> {
            running.remove(cid, walk);
            walk.wake();
        });
    }

    private void repair(Pin pin, CompletableFuture<Void> result) throws InterruptedException {
        Cid cid = pin.cid();
        Registration origins = dial(pin.options().origins());
        try {
            repair.run(cid, watch, result::isDone, walk -> watch(cid, walk, result));
        } finally {
            origins.close();
        }
        if (!result.isDone() && pins.depth(cid) == null) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, cid + " was unpinned during its repair; pin it again");
        }
    }

    /** Repairs a damaged pin unless a repair is running; never creates a pin. Fails as {@link PinRepair#run} does. */
    public void repairInBackground(Cid cid) {
        if (repair.isRunning(cid)) {
            return;
        }
        Duration patience = watch.patience().compareTo(BACKGROUND_TIMEOUT) < 0 ? watch.patience() : BACKGROUND_TIMEOUT;
        try {
            repair.run(cid, new PinWalk.Watch(patience, watch.nanoTime(), watch.search()), () -> false, walk -> {});
        } catch (InterruptedException stopped) {
            throw stopped(cid, stopped);
        }
    }

    /** Removes a pin, damaged or not; does nothing if there is none. */
    public void unpin(Cid cid) {
        pins.remove(cid);
        health.forgetIfUnpinned(cid);
        repair.wake(cid);
    }

    private static ClusterException stopped(Cid cid, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "pinning " + cid + " was stopped: the IPFS node is closing", cause);
    }

    /** How long the running pin of a CID has waited for a block; zero if none is running. */
    public Duration waits(Cid cid) {
        PinWalk walk = running.get(cid);
        return walk == null ? Duration.ZERO : walk.waits();
    }

    /** Whether a pin that is still being made may contain a block. */
    public boolean mayBePinning(Cid block) {
        return !running.isEmpty()
                && (blocks.holds().isHeld(block) || blocks.pendingPins().isPending(block));
    }

    /** The bytes that each running pin has reached so far. */
    public Map<Cid, Long> fetchedBytes() {
        Map<Cid, Long> fetched = new HashMap<>();
        running.forEach((cid, walk) -> {
            WalkMeter meter = walk.meter();
            if (meter != null) {
                fetched.put(cid, meter.bytes());
            }
        });
        return fetched;
    }

    /** Whether a shard has so many blocks that its links are in nodes of their own. */
    private boolean isIndex(Cid shard) {
        if (shard.codec() != Cid.DAG_CBOR) {
            return false;
        }
        Iterator<Cid> links = DagCbor.links(fetched(shard)).iterator();
        Cid first = links.hasNext() ? links.next() : shard;
        if (first.codec() != Cid.DAG_CBOR || first.equals(shard)) {
            return false;
        }
        byte[] below = fetched(first);
        try {
            return DagCbor.decodeLinks(below).size() == SHARD_NODE_LINKS;
        } catch (IllegalArgumentException otherData) {
            return false;
        }
    }

    /** Fails for a damaged block, because mistaking an index for a plain shard would leave its content unpinned. */
    private byte[] fetched(Cid cid) {
        byte[] data = blocks.get(cid);
        if (data == null) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "block " + cid + " became unreadable while it was being pinned; try again");
        }
        return data;
    }

    private Registration dial(List<Multiaddr> origins) {
        return network.connectOrigins(origins.subList(0, Math.min(origins.size(), MAX_ORIGINS)));
    }
}
