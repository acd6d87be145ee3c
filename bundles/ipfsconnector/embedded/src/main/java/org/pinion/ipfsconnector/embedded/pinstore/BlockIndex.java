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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.ListHead;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** Looks up the pins that contain a block, and knows whether the index covers all pins. Thread-safe; methods block on disk I/O. */
public final class BlockIndex {
    private static final byte[] BUILT = {1};
    private static final byte[] BUILDING = {0};
    private static final int MAX_REMEMBERED_SUBTREES = 4096;

    private final Datastore datastore;
    private final BlockLists lists;
    /** Counts the pins that became unlisted or listed, before their writes. */
    private final AtomicLong coverageChanges = new AtomicLong();

    private volatile boolean built;
    private volatile @Nullable Cid builtUpTo;
    private volatile boolean mayHaveUnlisted;

    /** Opens the index. Unless its rows are marked as valid, it deletes them all. */
    BlockIndex(Datastore datastore, BlockLists lists) {
        this.datastore = datastore;
        this.lists = lists;
        byte[] state = readState();
        if (state == null) {
            state = hasNoPins(datastore) ? BUILT : BUILDING;
            reset(state);
        }
        built = state[0] == BUILT[0];
        builtUpTo = state.length == 1 ? null : Cid.ofBytes(Arrays.copyOfRange(state, 1, state.length));
        mayHaveUnlisted = hasUnlisted();
    }

    private byte @Nullable [] readState() {
        try {
            return NodeIndexRows.STATE.get(datastore);
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    private static boolean hasNoPins(Datastore datastore) {
        try {
            return datastore
                    .scan(Space.NODE, NodeRows.PIN.prefix(), NodeRows.PIN.end())
                    .take(1)
                    .isEmpty();
        } catch (CorruptDataException corrupt) {
            return false;
        }
    }

    private void reset(byte[] state) {
        try {
            WriteBatch batch = deletion().put(NodeIndexRows.STATE, state);
            datastore.write(Arrays.equals(state, BUILT) ? PinTally.stageEmpty(batch) : batch, Durability.LATER);
        } catch (ClusterException diskFull) {
            // The node must open so that it can free space. Without the row, the next start resets the index again.
            datastore.write(deletion(), Durability.LATER);
        }
    }

    private static WriteBatch deletion() {
        return new WriteBatch(Purpose.MAKING_ROOM).deleteAll(Space.NODE, NodeRows.INDEX);
    }

    /** Whether the build has passed every pin. Never blocks. */
    boolean isBuilt() {
        return built;
    }

    @Nullable
    Cid builtUpTo() {
        return builtUpTo;
    }

    /** Records that the build has passed a pin, or all pins if it is null. */
    void saveProgress(@Nullable Cid upTo) {
        byte[] state = upTo == null
                ? BUILT
                : ByteBuffer.allocate(1 + upTo.size())
                        .put(BUILDING)
                        .put(upTo.bytes())
                        .array();
        datastore.write(new WriteBatch(Purpose.RECORDS).put(NodeIndexRows.STATE, state), Durability.LATER);
        builtUpTo = upTo;
        built = upTo == null;
    }

    /** Adds the change that records whether the blocks of a pin remain to be listed. */
    void stageUnlisted(WriteBatch batch, Cid root, boolean isUnlisted) {
        if (isUnlisted) {
            coverageChanges.incrementAndGet();
            mayHaveUnlisted = true;
            batch.mark(NodeIndexRows.UNLISTED, root);
        } else if (mayHaveUnlisted && mayBeUnlisted(root)) {
            coverageChanges.incrementAndGet();
            batch.delete(NodeIndexRows.UNLISTED, root);
        }
    }

    /** A deletion for every pin would leave tombstones in the range that {@link #isComplete} scans. */
    private boolean mayBeUnlisted(Cid root) {
        try {
            return NodeIndexRows.UNLISTED.contains(datastore, root);
        } catch (CorruptDataException corrupt) {
            return true;
        }
    }

    /** The pins whose blocks could not be listed, because links were unreadable. */
    Cursor<Cid> unlisted(Runnable onUnreadable) {
        return NodeIndexRows.scan(datastore, NodeIndexRows.UNLISTED.prefix(), onUnreadable)
                .map(row -> NodeIndexRows.UNLISTED.keyOf(row.key()));
    }

    private boolean hasUnlisted() {
        AtomicBoolean unreadable = new AtomicBoolean();
        return !unlisted(() -> unreadable.set(true)).take(1).isEmpty() || unreadable.get();
    }

    /** Whether the index covers every pin. Ask before a lookup, because the build may end during it. */
    public boolean isComplete() {
        return built && !(mayHaveUnlisted && hasUnlisted());
    }

    /**
     * Those of the sorted blocks that no pin or listed subtree contains, other than one that is written meanwhile after a walk.
     *
     * @return null if the index did not cover every pin throughout
     * @throws ClusterException {@code UNAVAILABLE} if rows are unreadable
     */
    public @Nullable List<Cid> withoutPin(List<Cid> rawBlocks, PinnedRanges ranges) {
        long before = coverageChanges.get();
        if (!isComplete()) {
            return null;
        }

        boolean settled = areListsSettled();
        Map<Root, Boolean> isRecorded = new HashMap<>();
        Set<Multihash> pinned = ranges.pinnedAmong(
                rawBlocks,
                root -> (settled && (isSubtree(root) || ranges.wasProbablyRecorded(root)))
                        || isRecorded.computeIfAbsent(root, one -> exists(one, new AtomicBoolean())));
        List<Cid> unpinned = rawBlocks.stream()
                .filter(block -> !pinned.contains(block.multihash()))
                .filter(block -> findOwner(block, true, root -> true).isEmpty())
                .toList();
        return isComplete() && coverageChanges.get() == before ? unpinned : null;
    }

    /** Whether no list is being written or deleted, so that the rows of a block outlast their pin only after damage or a crash. */
    private boolean areListsSettled() {
        return !lists.hasOrphans();
    }

    /** Whether the blocks of a pin can be named without reading them. */
    boolean hasList(Cid root) {
        return lists.head(root) != null;
    }

    /**
     * Visits the stored blocks below a pin's root without reading them, and returns whether the lists were readable. A subtree is left out if
     * the visitor returns false for its root. A block is repeated only in a very large pin.
     */
    boolean forEachBlock(Cid root, Predicate<Cid> visitor) {
        ListHead head = lists.head(root);
        VisitedNodes visited = new VisitedNodes();
        return head != null
                && lists.forEachNested(
                        head,
                        block -> !block.isInline()
                                && visited.add(block.cid(), block.isSubtree() ? PinStore.ALL : 0)
                                && visitor.test(block.cid()));
    }

    /**
     * Offers the indexed pins that contain a block to a filter, and returns the first that it accepts. A raw CID matches the block
     * under any codec.
     *
     * @throws ClusterException {@code UNAVAILABLE} if none was accepted and rows were unreadable
     */
    public Optional<Root> findPin(Cid block, Predicate<Root> filter) {
        return findOwner(block, false, filter);
    }

    private Optional<Root> findOwner(Cid block, boolean offersSubtrees, Predicate<Root> filter) {
        AtomicBoolean unreadable = new AtomicBoolean();
        // The rows of a long list are written before its head and deleted after it.
        Predicate<Root> accepts =
                root -> (offersSubtrees || !isSubtree(root)) && exists(root, unreadable) && filter.test(root);
        Root above = findAbove(block, accepts, BoundedMap.newSet(MAX_REMEMBERED_SUBTREES), unreadable);
        if (above != null) {
            return Optional.of(above);
        }
        for (Cid cid : impliedRoots(block)) {
            Root root = recorded(cid, unreadable);
            if (root != null && filter.test(root)) {
                return Optional.of(root);
            }
        }
        if (unreadable.get()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the IPFS node cannot read which pins contain " + block + "; check this disk");
        }
        return Optional.empty();
    }

    /** Follows the lists of a block upwards, through at most {@link SubtreeLister#MAX_LEVELS} subtrees. */
    private @Nullable Root findAbove(Cid block, Predicate<Root> accepts, Set<Cid> passed, AtomicBoolean unreadable) {
        try (Cursor<Root> owners = owners(block, unreadable)) {
            for (Root owner = owners.next(); owner != null; owner = owners.next()) {
                if (accepts.test(owner)) {
                    return owner;
                }
                // A pin of limited depth may contain the root of a subtree without the rest.
                Root above = isSubtree(owner) && passed.add(owner.cid())
                        ? findAbove(owner.cid(), root -> root.depth() < 0 && accepts.test(root), passed, unreadable)
                        : null;
                if (above != null) {
                    return above;
                }
            }
        }
        return null;
    }

    private Cursor<Root> owners(Cid block, AtomicBoolean unreadable) {
        return NodeIndexRows.scan(datastore, NodeIndexRows.members(block), () -> unreadable.set(true))
                .map(row -> NodeIndexRows.decodeRoot(row.value()));
    }

    /** Whether the list of a recursive pin or of a subtree has a block, or that is unknown. */
    boolean mayHaveParent(Cid block) {
        AtomicBoolean unreadable = new AtomicBoolean();
        return !owners(block, unreadable)
                        .filter(owner -> owner.depth() < 0 && exists(owner, unreadable))
                        .take(1)
                        .isEmpty()
                || unreadable.get();
    }

    /** Whether a block is certainly below the root of a recursive pin. */
    boolean isBelowPin(Cid block) {
        AtomicBoolean ignored = new AtomicBoolean();
        Predicate<Root> isPin = root -> root.depth() == PinStore.ALL && exists(root, ignored);
        return findAbove(block, isPin, BoundedMap.newSet(MAX_REMEMBERED_SUBTREES), ignored) != null;
    }

    private static boolean isSubtree(Root owner) {
        return owner.depth() == NodeIndexRows.SUBTREE_DEPTH;
    }

    private boolean exists(Root owner, AtomicBoolean unreadable) {
        try {
            return isSubtree(owner)
                    ? NodeIndexRows.SUBTREES.contains(datastore, owner.cid())
                    : owner.equals(recorded(owner.cid(), unreadable));
        } catch (CorruptDataException corrupt) {
            unreadable.set(true);
            return false;
        }
    }

    /** Visits the pins that contain a block, each at least once. Returns false if there may be others. */
    boolean forEachPin(Multihash block, Consumer<Root> visitor) {
        boolean complete = isComplete();
        try {
            findPin(Cid.v1(Cid.RAW, block), root -> {
                visitor.accept(root);
                return false;
            });
            return complete;
        } catch (ClusterException unreadable) {
            return false;
        }
    }

    static List<Cid> impliedRoots(Cid block) {
        List<Cid> roots = new ArrayList<>();
        if (block.codec() == Cid.RAW) {
            roots.add(block);
        }
        if (BlockLists.isImplied(block)) {
            Cid node = Cid.v1(Cid.DAG_PB, block.multihash());
            roots.add(node);
            node.inOtherVersion().ifPresent(roots::add);
        }
        return roots;
    }

    private @Nullable Root recorded(Cid cid, AtomicBoolean unreadable) {
        try {
            byte[] value = NodeRows.PIN.get(datastore, cid);
            return value == null ? null : new Root(cid, NodeRows.depth(value));
        } catch (CorruptDataException corrupt) {
            unreadable.set(true);
            return null;
        }
    }
}
