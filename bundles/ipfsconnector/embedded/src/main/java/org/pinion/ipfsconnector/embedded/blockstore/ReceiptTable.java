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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipfsconnector.embedded.rows.ReceiptRow;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.NodeReceipts.State;

/**
 * The node's durable receipts. Their lists of blocks stay in the rows, and the rest is in memory too. Thread-safe; methods block on disk I/O.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Receipts"
 */
public final class ReceiptTable {
    /** No damage registry has this epoch. */
    private static final long UNCHECKED = 0;

    /** A receipt that is older waits for more than its writer's and its holder's next batch. */
    private static final Duration USUAL_LIFE = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(25);

    private final Blockstore store;
    private final Datastore datastore;
    private final LongSupplier nanoTime;
    private final Map<Receipt, Issued> issued = new LinkedHashMap<>();
    private final Map<Cid, List<Receipt>> byRoot = new HashMap<>();

    /** The receipts whose content has been pinned since they were issued, so that it awaits no pin. */
    private final Set<Receipt> pinned = new HashSet<>();

    /** Serializes the changes of existing rows, so that none revives a released receipt. */
    private final Object changes = new Object();

    /**
     * A receipt in memory.
     *
     * @param head its row without the list
     * @param epoch the {@link DamageRegistry#epoch} in which its blocks were seen
     * @param sinceNanos when it was issued or loaded
     */
    private record Issued(ReceiptRow head, boolean hasList, long epoch, long sinceNanos) {}

    ReceiptTable(Blockstore store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
        datastore = store.datastore();
        rows(() -> {}).forEach(row -> add(row, UNCHECKED));
    }

    private Cursor<ReceiptRow> rows(Runnable onSkip) {
        return new ReadableRows<>(
                datastore, NodeRows.RECEIPT.prefix(), row -> ReceiptRow.decode(row.key(), row.value()), onSkip);
    }

    /** Takes note of a row that is durable. */
    synchronized void add(ReceiptRow row, long epoch) {
        ReceiptRow head = new ReceiptRow(row.receipt(), row.state(), row.add(), row.bytes(), List.of());
        if (issued.put(row.receipt(), new Issued(head, !row.below().isEmpty(), epoch, nanoTime.getAsLong())) == null) {
            byRoot.computeIfAbsent(row.receipt().root(), root -> new ArrayList<>(1))
                    .add(row.receipt());
        }
    }

    private synchronized void remove(Receipt receipt) {
        issued.remove(receipt);
        pinned.remove(receipt);
        List<Receipt> ofRoot = byRoot.get(receipt.root());
        if (ofRoot != null && ofRoot.remove(receipt) && ofRoot.isEmpty()) {
            byRoot.remove(receipt.root());
        }
    }

    private synchronized @Nullable Issued find(Receipt receipt) {
        return issued.get(receipt);
    }

    private synchronized @Nullable Issued newest(Cid root, boolean isRecursive) {
        List<Receipt> ofRoot = byRoot.getOrDefault(root, List.of());
        for (int i = ofRoot.size() - 1; i >= 0; i--) {
            if (!isRecursive || ofRoot.get(i).id() != NodeReceipts.ROOT_ONLY) {
                return issued.get(ofRoot.get(i));
            }
        }
        return null;
    }

    /** The whole row; null if it was deleted meanwhile or is unreadable. */
    private @Nullable ReceiptRow read(Issued one) {
        if (!one.hasList) {
            return one.head;
        }
        byte[] key = NodeRows.RECEIPT.key(one.head.receipt());
        try {
            byte[] value = datastore.get(Space.NODE, key);
            return value == null ? null : ReceiptRow.decode(key, value);
        } catch (CorruptDataException | IllegalArgumentException unreadable) {
            return null;
        }
    }

    synchronized int size() {
        return issued.size();
    }

    /** All receipts with their states, the oldest first. */
    public synchronized Map<Receipt, State> states() {
        Map<Receipt, State> states = new LinkedHashMap<>();
        issued.forEach((receipt, one) -> states.put(receipt, one.head.state()));
        return states;
    }

    /** The size of each receipt's DAG in bytes. */
    public synchronized List<Long> sizes() {
        return issued.values().stream().map(one -> one.head.bytes()).toList();
    }

    /**
     * A receipt for a root, or for its whole DAG, whose blocks are all stored and not known to be damaged; null if there is none. A caller that relies on the blocks has to
     * hold them, and then to check {@link #isIssued}.
     */
    public @Nullable ReceiptRow complete(Cid root, boolean isRecursive) {
        Issued one = newest(root, isRecursive);
        ReceiptRow row = one == null ? null : read(one);
        if (one == null || row == null) {
            return null;
        }
        boolean isIntact = one.epoch == store.damage().epoch()
                || row.blocks().stream().allMatch(cid -> store.entry(cid.multihash()) != null);
        return isIntact ? row : null;
    }

    /** Whether a receipt has not been released. */
    public boolean isIssued(Receipt receipt) {
        return find(receipt) != null;
    }

    /** Waits a moment for the release of the receipts that were issued just now, so that a collection right after a write and its deletion frees it. */
    public void awaitRecent() {
        long began = nanoTime.getAsLong();
        CompletableFuture<Void> never = new CompletableFuture<>();
        boolean goesOn = true;
        while (goesOn && hasRecent(began)) {
            goesOn = Waits.pause(POLL, never);
        }
    }

    private synchronized boolean hasRecent(long latestNanos) {
        long now = nanoTime.getAsLong();
        return issued.values().stream()
                .anyMatch(one -> one.epoch != UNCHECKED
                        && one.sinceNanos - latestNanos <= 0
                        && now - one.sinceNanos < USUAL_LIFE.toNanos());
    }

    /** See {@link NodeReceipts#settle}. */
    public Set<Receipt> settle(Map<Receipt, State> states) {
        Set<Receipt> unknown = new HashSet<>();
        synchronized (changes) {
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
            states.forEach((receipt, state) -> {
                Issued one = find(receipt);
                if (one == null) {
                    unknown.add(receipt);
                } else if (one.head.state().compareTo(state) < 0) {
                    ReceiptRow row = read(one);
                    if (row != null) {
                        batch.put(NodeRows.RECEIPT, receipt, row.in(state).value());
                    }
                    advance(one, state);
                }
            });
            write(batch);
        }
        return unknown;
    }

    private synchronized void advance(Issued one, State state) {
        issued.put(one.head.receipt(), new Issued(one.head.in(state), one.hasList, one.epoch, one.sinceNanos));
    }

    /** Notes that a pin has been made or confirmed. */
    public synchronized void notePinned(Pin pin) {
        if (pin.maxDepth() < 0) {
            pinned.addAll(byRoot.getOrDefault(pin.cid(), List.of()));
        }
    }

    private synchronized boolean wasPinned(Receipt receipt) {
        return pinned.contains(receipt);
    }

    /** Ends receipts. {@code isPinned} tells whether a recursive pin keeps a root. */
    public void release(Collection<Receipt> receipts, Predicate<Cid> isPinned) {
        boolean leavesGarbage = false;
        synchronized (changes) {
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
            for (Receipt receipt : receipts) {
                Issued one = find(receipt);
                boolean isKept = isPinned.test(receipt.root());
                leavesGarbage |= !isKept;
                if (one == null) {
                    continue;
                }
                if (one.head.state() == State.COMMITTED) {
                    leavesGarbage |= endHolds(one);
                } else if (!isKept && one.head.isRecursive() && !wasPinned(receipt)) {
                    awaitPin(one);
                }
                batch.delete(NodeRows.RECEIPT, receipt);
                remove(receipt);
            }
            write(batch);
        }
        if (leavesGarbage) {
            store.garbage().mayHaveGrown();
        }
    }

    /** Ends receipts whose roots have just been pinned, which has ended their holds too. */
    public void releasePinned(Collection<Receipt> receipts) {
        synchronized (changes) {
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
            for (Receipt receipt : receipts) {
                batch.delete(NodeRows.RECEIPT, receipt);
                remove(receipt);
            }
            write(batch);
        }
    }

    /** The pin of a write without an owner may still be on its way, so its blocks await that as those of a stream do. */
    private void awaitPin(Issued one) {
        ReceiptRow row = read(one);
        if (row != null) {
            store.pendingPins().holdAtLeast(row.blocks(), row.add());
        }
    }

    /** Ends the holds that a pin would have ended, if it was removed before it came here or is allocated elsewhere. */
    private boolean endHolds(Issued one) {
        ReceiptRow row = store.pendingPins().isPending(one.head.receipt().root()) ? read(one) : null;
        if (row != null) {
            store.pendingPins().release(row.blocks(), row.add());
        }
        return row != null;
    }

    private void write(WriteBatch batch) {
        if (!batch.isEmpty()) {
            datastore.write(batch, Durability.LATER);
        }
    }

    /**
     * Visits the blocks of all receipts, and returns whether their rows were readable. A collection calls it after {@link GcHolds#markInto} and before
     * it lists the pins, because blocks pass from a hold to a receipt, and from there to a pin.
     */
    public boolean markAll(Consumer<Cid> visitor) {
        AtomicBoolean readable = new AtomicBoolean(true);
        rows(() -> readable.set(false)).forEach(row -> row.blocks().forEach(visitor));
        return readable.get();
    }
}
