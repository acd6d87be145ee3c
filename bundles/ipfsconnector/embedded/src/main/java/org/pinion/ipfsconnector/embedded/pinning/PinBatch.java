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

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.DamageRegistry;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.providing.ProvideJobs;
import org.pinion.ipfsconnector.embedded.rows.ReceiptRow;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.informer.internal.InformerTicks;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pins of small DAGs that are completely stored, which share one write and one fsync. Anything else is left to {@link Pinner#pin}:
 * missing blocks, damage, shards and changes of depth. For one thread.
 */
final class PinBatch {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    /** A longer walk would delay the other pins, and costs more than a write and a thread of its own. */
    private static final int MAX_BLOCKS = 32;

    /** A receipt needs no walk, so only {@link PinStore#putNew} limits it. */
    private static final int MAX_RECEIVED_BLOCKS = 1000;

    private final Blockstore blocks;
    private final PinStore pins;
    private final ProvideJobs provider;
    private final GroupSync sync;
    private final InformerTicks ticks;
    private final Function<HeldBlocks, PinWalk> walks;
    private final long damageEpoch;
    private final Map<Cid, Request> requests = new LinkedHashMap<>();

    /** The requests that need a pin record; the others only wait for the fsync. */
    private final List<Walked> walked = new ArrayList<>();

    /**
     * The pins that need no fsync. The release of their receipt is written after them, so a crash that loses one keeps the receipt, and the tracker
     * pins it again.
     */
    private final Set<Cid> covered = new HashSet<>();

    /**
     * A pin to create.
     *
     * @param result completes when the pin is durable; completing it earlier cancels the pin
     * @param runAlone passes the pin to {@link Pinner#pin} on another thread
     */
    record Request(Pin pin, CompletableFuture<Void> result, Runnable runAlone) {}

    /** {@code receipt} is the one whose list took the place of the walk, if any. */
    private record Walked(
            Request request,
            HeldBlocks held,
            long bytes,
            @Nullable Receipt receipt) {}

    PinBatch(
            Blockstore blocks,
            PinStore pins,
            ProvideJobs provider,
            InformerTicks ticks,
            Function<HeldBlocks, PinWalk> walks) {
        this.blocks = blocks;
        this.pins = pins;
        this.provider = provider;
        this.ticks = ticks;
        this.walks = walks;
        // Not the pinner's, whose other callers could keep this thread syncing for them.
        sync = new GroupSync(blocks.datastore());
        damageEpoch = blocks.damage().epoch();
    }

    /** Returns false if the pin has to run alone. */
    boolean add(Request request, Guards guards) {
        Pin pin = request.pin;
        Cid cid = pin.cid();
        if (pin.type() == PinType.SHARD || requests.containsKey(cid) || mayBeDamaged(cid)) {
            return false;
        }
        boolean added = pins.depth(cid) == null
                ? takeFromReceipt(request, guards, MAX_BLOCKS) || walk(request, guards)
                : exists(pin);
        if (added) {
            requests.put(cid, request);
        }
        return added;
    }

    /** Adds a pin whose content a receipt keeps. Returns false if it has to be queued, which also reports why it fails. */
    boolean addReceived(Request request, Receipt receipt, Guards guards) {
        Cid cid = receipt.root();
        try {
            if (!blocks.receipts().isIssued(receipt)
                    || mayBeDamaged(cid)
                    || !(exists(request.pin) || takeFromReceipt(request, guards, MAX_RECEIVED_BLOCKS))) {
                return false;
            }
        } catch (ClusterException refused) {
            return false;
        }
        requests.put(cid, request);
        return true;
    }

    private boolean exists(Pin pin) {
        return Objects.equals(pins.depth(pin.cid()), pin.maxDepth())
                && !blocks.pendingPins().isPending(pin.cid());
    }

    /** A receipt lists the blocks that were found complete when they were stored. */
    private boolean takeFromReceipt(Request request, Guards guards, int maxBlocks) {
        Pin pin = request.pin;
        ReceiptRow row = pin.maxDepth() < 0 ? blocks.receipts().complete(pin.cid(), true) : null;
        if (row == null || row.below().size() >= maxBlocks) {
            return false;
        }
        guards.sizeLimit(pin).check(pin.cid(), row.bytes());
        HeldBlocks held = blocks.holds().open();
        row.blocks().forEach(cid -> blocks.holds().hold(held, cid));
        if (!blocks.receipts().isIssued(row.receipt())) {
            held.closeUnused();
            return false;
        }
        walked.add(new Walked(request, held, row.bytes(), row.receipt()));
        return true;
    }

    private boolean walk(Request request, Guards guards) {
        Pin pin = request.pin;
        WalkMeter meter = new WalkMeter(pin.cid(), guards.sizeLimit(pin));
        HeldBlocks held = blocks.holds().open();
        boolean stored = false;
        try {
            PinWalk walk = walks.apply(held);
            walk.limitDepth();
            walk.countWith(meter);
            stored = walk.runIfStored(pin.cid(), pin.maxDepth(), MAX_BLOCKS);
            return stored;
        } finally {
            if (stored) {
                walked.add(new Walked(request, held, meter.bytes(), null));
            } else {
                held.closeUnused();
            }
        }
    }

    private boolean mayBeDamaged(Cid cid) {
        DamageRegistry damage = blocks.damage();
        // in this order: an audit records the pin before it ends
        return damage.epoch() != damageEpoch || damage.isUnlocated() || damage.hasPin(cid);
    }

    /** Writes the pins, and completes them when they are durable. */
    void commit(@Nullable SizeRecorder sizes) {
        try {
            if (!walked.isEmpty()) {
                write(sizes);
            }
            completeWhenDurable();
        } catch (RuntimeException failure) {
            fail(ClusterException.of(failure));
        }
    }

    private void write(@Nullable SizeRecorder sizes) {
        // a concurrent add may have stored some of the blocks without syncing them
        walked.forEach(one -> blocks.syncUnlogged(one.held));
        Map<PinStore.Root, HeldBlocks> roots = new LinkedHashMap<>();
        walked.forEach(
                one -> roots.put(new PinStore.Root(one.request.pin.cid(), one.request.pin.maxDepth()), one.held));
        Set<Cid> written = pins.putNew(
                roots,
                cid -> Objects.requireNonNull(requests.get(cid)).result.isDone()
                        || blocks.damage().epoch() != damageEpoch);
        blocks.damage().pinAdded(damageEpoch);
        Map<Cid, HeldBlocks> created = new LinkedHashMap<>();
        for (Walked one : walked) {
            Pin pin = one.request.pin;
            if (!written.contains(pin.cid())) {
                requests.remove(pin.cid());
                one.request.runAlone.run();
                continue;
            }
            LOG.debug("pinned cid={} depth={}", pin.cid(), pin.maxDepth());
            blocks.pendingPins().pinned(pin.cid(), one.held);
            created.put(pin.cid(), one.held);
            if (one.receipt != null && blocks.receipts().isIssued(one.receipt)) {
                covered.add(pin.cid());
            }
            if (sizes != null) {
                sizes.measured(pin, one.bytes);
            }
            // Both the start and the end of a pin count.
            ticks.tick();
            ticks.tick();
        }
        provider.pinned(blocks, created);
        releaseBlocks();
    }

    private void completeWhenDurable() {
        List<CompletableFuture<Void>> results = new ArrayList<>();
        List<Runnable> marks = new ArrayList<>();
        requests.forEach((cid, request) -> {
            if (mayBeDamaged(cid)) {
                request.runAlone.run();
                return;
            }
            blocks.receipts().notePinned(request.pin);
            if (covered.contains(cid)) {
                pins.beforeSync(cid).run();
                request.result.complete(null);
            } else {
                marks.add(pins.beforeSync(cid));
                results.add(request.result);
            }
        });
        if (!results.isEmpty()) {
            sync.complete(results, () -> marks.forEach(Runnable::run));
        }
    }

    void fail(ClusterException failure) {
        releaseBlocks();
        requests.values().forEach(request -> request.result.completeExceptionally(failure));
    }

    private void releaseBlocks() {
        walked.forEach(one -> one.held.close());
        walked.clear();
    }
}
