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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.ListHead;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodePinIndex.Totals;

/**
 * Stores the node's pin records. A CID has at most one, and a new one replaces it. Thread-safe; methods block on disk
 * I/O. Changes are durable on return, except for {@link #put} and {@link #putNew}.
 */
public final class PinStore {
    /** The depth of a recursive pin. */
    public static final int ALL = -1;

    private final Datastore datastore;
    private final Runnable onRelease;
    private final PinLocks locks = new PinLocks();
    private final BlockLists lists;
    private final BlockIndex index;
    private final PinTally tally;

    /** Pins that are written but not yet durable, each with a token of its write. */
    private final Map<Cid, Object> unsynced = new ConcurrentHashMap<>();

    private volatile boolean mayHaveLocalPins;
    private volatile Runnable indexListener = () -> {};

    public PinStore(Datastore datastore) {
        this(datastore, () -> {});
    }

    /** {@code onRelease} runs after a pin was removed or replaced, which may have left garbage. */
    public PinStore(Datastore datastore, Runnable onRelease) {
        this.datastore = datastore;
        this.onRelease = onRelease;
        lists = new BlockLists(datastore, () -> indexListener.run());
        index = new BlockIndex(datastore, lists);
        tally = new PinTally(datastore, locks, () -> indexListener.run());
        mayHaveLocalPins = !localRoots().take(1).isEmpty();
    }

    public BlockIndex index() {
        return index;
    }

    BlockLists lists() {
        return lists;
    }

    PinTally tally() {
        return tally;
    }

    /** Sets the listener that runs when a {@link PinIndexer} has work. It must not block. */
    void onIndexWork(Runnable listener) {
        indexListener = listener;
    }

    /** Rejects further changes, because the totals of a successor would miss them. */
    public void close() {
        locks.close();
    }

    /** Returns the depth of a pin ({@link #ALL}, or 0 for the root only), or null if the CID is not pinned. */
    public @Nullable Integer depth(Cid cid) {
        byte[] value = row(cid);
        return value == null ? null : NodeRows.depth(value);
    }

    /** A corrupt row counts as no pin, so that pinning again replaces it. */
    private byte @Nullable [] row(Cid cid) {
        return read(NodeRows.PIN.key(cid));
    }

    private byte @Nullable [] read(byte[] key) {
        try {
            return datastore.get(Space.NODE, key);
        } catch (CorruptDataException corrupt) {
            tally.invalidate();
            return null;
        }
    }

    /** Returns when the pin of a CID, if there is one, is durable. */
    void awaitDurable(Cid cid) {
        if (unsynced.containsKey(cid)) {
            Runnable synced = beforeSync(cid);
            datastore.syncLogged(Duration.ZERO);
            synced.run();
        }
    }

    /** Returns what to run once a sync that begins after this call has succeeded. */
    public Runnable beforeSync(Cid cid) {
        // the lock waits for a write in progress
        return locks.<Runnable>call(cid, () -> {
            Object token = unsynced.get(cid);
            return token == null ? () -> {} : () -> unsynced.remove(cid, token);
        });
    }

    /** Runs an action while the pin of a CID cannot change. */
    void locked(Cid cid, Runnable action) {
        locks.call(cid, () -> {
            action.run();
            return true;
        });
    }

    /** Returns the status of a CID for a pin of the given depth. A recursive pin does not count as a direct one. */
    public IpfsPinStatus status(Cid cid, int wantedDepth) {
        Integer depth = depth(cid);
        if (depth == null || (depth == 0) != (wantedDepth == 0)) {
            return IpfsPinStatus.UNPINNED;
        }
        if (depth == 0) {
            return IpfsPinStatus.DIRECT;
        }
        boolean deepEnough = depth < 0 || (wantedDepth > 0 && depth >= wantedDepth);
        return deepEnough ? IpfsPinStatus.RECURSIVE : IpfsPinStatus.UNPINNED;
    }

    /**
     * Writes a pin unless it was cancelled; it becomes durable with the datastore's next sync. It is serialized with
     * removals of the same CID.
     */
    public boolean put(Cid cid, int depth, HeldBlocks reached, BooleanSupplier cancelled) {
        Root root = new Root(cid, Math.max(depth, ALL));
        if (cancelled.getAsBoolean()) {
            return false;
        }
        try (BlockLists.Draft list = lists.draft(root, Purpose.RECORDS)) {
            reached.forEach(datastore, some -> some.forEach(list::add));
            return put(root, list, cancelled);
        }
    }

    boolean put(Root root, BlockLists.Draft list, BooleanSupplier cancelled) {
        return locks.call(root.cid(), () -> !cancelled.getAsBoolean() && write(root, list));
    }

    /** The same for a pin that was not walked. Its blocks are indexed in the background. */
    public boolean put(Cid cid, int depth, BooleanSupplier cancelled) {
        return locks.call(cid, () -> !cancelled.getAsBoolean() && write(new Root(cid, Math.max(depth, ALL)), null));
    }

    private boolean write(Root root, BlockLists.@Nullable Draft list) {
        Cid cid = root.cid();
        byte[] replaced = row(cid);
        if (replaced != null && root.depth() >= 0 && Objects.equals(localDepth(cid), ALL)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    cid
                            + " is pinned recursively through the Kubo RPC API; pin it recursively in the cluster, or remove that pin");
        }
        byte[] value = NodeRows.pinned(root.depth(), replaced == null ? "" : NodeRows.name(replaced));
        WriteBatch batch = new WriteBatch(Purpose.RECORDS).put(NodeRows.PIN, cid, value);
        ListHead former = replaced == null ? null : lists.head(cid);
        if (former != null) {
            lists.stageRemoval(batch, cid, former);
        }
        index.stageUnlisted(batch, cid, list == null);
        if (list != null) {
            list.stage(batch);
        }
        Totals change = PinTally.minus(
                PinTally.of(cid, root.depth()), PinTally.of(cid, replaced == null ? null : NodeRows.depth(replaced)));
        Object earlier = unsynced.put(cid, new Object());
        try {
            tally.write(batch, PinLocks.stripeOf(cid), change, Durability.LATER);
        } catch (ClusterException refused) {
            if (earlier == null) {
                unsynced.remove(cid);
            }
            throw refused;
        }
        if (replaced != null) {
            onRelease.run();
        }
        if (list == null || former != null) {
            indexListener.run();
        }
        return true;
    }

    /**
     * Like {@link #put} for several pins of fewer than 1,024 blocks each, in one write. It skips the CIDs that have a pin, and returns the others.
     */
    public Set<Cid> putNew(Map<Root, HeldBlocks> roots, Predicate<Cid> cancelled) {
        BitSet needed = new BitSet(PinLocks.STRIPES);
        roots.keySet().forEach(root -> needed.set(PinLocks.stripeOf(root.cid())));
        return locks.call(needed, () -> {
            Set<Cid> written = new HashSet<>();
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            Totals change = PinTally.ZERO;
            try {
                for (Map.Entry<Root, HeldBlocks> pin : roots.entrySet()) {
                    Cid cid = pin.getKey().cid();
                    int depth = Math.max(pin.getKey().depth(), ALL);
                    if (!cancelled.test(cid) && row(cid) == null) {
                        batch.put(NodeRows.PIN, cid, NodeRows.pinned(depth, ""));
                        BlockLists.Draft list = lists.draft(new Root(cid, depth), Purpose.RECORDS);
                        pin.getValue().forEach(datastore, some -> some.forEach(list::add));
                        list.stage(batch);
                        change = PinTally.plus(change, PinTally.of(cid, depth));
                        unsynced.put(cid, new Object());
                        written.add(cid);
                    }
                }
                if (!batch.isEmpty()) {
                    tally.write(batch, needed.nextSetBit(0), change, Durability.LATER);
                }
                return written;
            } catch (ClusterException refused) {
                written.forEach(unsynced::remove);
                throw refused;
            }
        });
    }

    /** The name of a pin; empty if it has none. */
    public String name(Cid cid) {
        byte[] value = row(cid);
        return value == null ? "" : NodeRows.name(value);
    }

    /** Sets the name of a pin, if it exists. The name is kept when the pin is written again. */
    public void rename(Cid cid, String name) {
        locked(cid, () -> {
            byte[] value = row(cid);
            if (value != null && !NodeRows.name(value).equals(name)) {
                byte[] named = NodeRows.pinned(NodeRows.depth(value), name);
                datastore.write(new WriteBatch(Purpose.RECORDS).put(NodeRows.PIN, cid, named), Durability.SYNC);
            }
        });
    }

    /** Removes a pin, or reduces it to its local pin; does nothing if there is none. */
    public void remove(Cid cid) {
        locked(cid, () -> {
            Integer local = localDepth(cid);
            if (local != null) {
                if (local == 0) {
                    put(cid, 0, () -> false);
                    awaitDurable(cid);
                }
                return;
            }
            Integer depth = depth(cid);
            if (depth != null || mayExist(NodeRows.PIN.key(cid))) {
                delete(cid, depth);
                onRelease.run();
            }
            unsynced.remove(cid);
        });
    }

    private void delete(Cid cid, @Nullable Integer depth) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM).delete(NodeRows.PIN, cid);
        if (mayHaveLocalPins && mayExist(NodeRows.LOCAL_PIN.key(cid))) {
            batch.delete(NodeRows.LOCAL_PIN, cid);
        }
        ListHead list = lists.head(cid);
        if (list != null) {
            lists.stageRemoval(batch, cid, list);
        }
        index.stageUnlisted(batch, cid, false);
        boolean whole = tally.writeRemoval(batch, cid, depth);
        if (list != null && !whole) {
            lists.deletePages(list.id(), () -> {});
        } else if (list != null && list.pages() > 0) {
            indexListener.run();
        }
    }

    /** Records that an application has made a pin, and fails if it was removed meanwhile. The row becomes durable with the datastore's next sync. */
    public void markLocal(Cid cid, int depth) {
        locked(cid, () -> {
            if (row(cid) == null) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, cid + " was unpinned while it was being pinned; try again");
            }
            mayHaveLocalPins = true;
            datastore.write(
                    new WriteBatch(Purpose.RECORDS).put(NodeRows.LOCAL_PIN, cid, NodeRows.pinned(depth, "")),
                    Durability.LATER);
        });
    }

    /** Undoes {@link #markLocal}. */
    public void unmarkLocal(Cid cid) {
        datastore.write(new WriteBatch().delete(NodeRows.LOCAL_PIN, cid), Durability.SYNC);
    }

    /** The depth that an application has asked for, as far as it is pinned; null if the CID has no local pin. */
    public @Nullable Integer localDepth(Cid cid) {
        byte[] mark = mayHaveLocalPins ? read(NodeRows.LOCAL_PIN.key(cid)) : null;
        if (mark == null) {
            return null;
        }
        Integer pinned = depth(cid);
        return pinned == null || pinned == 0 ? pinned : Integer.valueOf(NodeRows.depth(mark));
    }

    /** The CIDs that are marked as local. A mark without a pin does not count. */
    public Cursor<Cid> localRoots() {
        return ReadableRows.of(datastore, NodeRows.LOCAL_PIN.prefix(), row -> NodeRows.LOCAL_PIN.keyOf(row.key()));
    }

    /** False if there is certainly no local pin. Never blocks. */
    public boolean mayHaveLocalPins() {
        return mayHaveLocalPins;
    }

    private boolean mayExist(byte[] key) {
        try {
            return datastore.contains(Space.NODE, key);
        } catch (CorruptDataException corrupt) {
            return true;
        }
    }

    /** All readable pins with their depths. */
    public Cursor<Root> list() {
        return list(() -> {});
    }

    /** Lists all readable pins, and runs {@code onUnreadable} for each corrupt row or range of rows. */
    Cursor<Root> list(Runnable onUnreadable) {
        return list(null, onUnreadable);
    }

    /** The same for the pins that follow a CID, or for all if it is null. */
    public Cursor<Root> list(@Nullable Cid after, Runnable onUnreadable) {
        return new ReadableRows<>(
                datastore,
                after == null ? NodeRows.PIN.prefix() : KeySearch.successor(NodeRows.PIN.key(after)),
                row -> new Root(NodeRows.PIN.keyOf(row.key()), NodeRows.depth(row.value())),
                () -> {
                    tally.invalidate();
                    onUnreadable.run();
                });
    }

    /** The pins of those kinds; each is durable when it is returned. */
    Cursor<IpfsPin> list(Set<IpfsPinStatus> kinds) {
        return list().map(root -> {
                    awaitDurable(root.cid());
                    return new IpfsPin(root.cid(), root.depth() == 0 ? IpfsPinStatus.DIRECT : IpfsPinStatus.RECURSIVE);
                })
                .filter(pin -> kinds.contains(pin.status()));
    }

    /**
     * A pin record.
     *
     * @param cid the root
     * @param depth the number of pinned levels below the root, or {@link #ALL}
     */
    public record Root(Cid cid, int depth) {}
}
