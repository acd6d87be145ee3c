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

import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.SubtreeHead;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Purpose;

/** Makes the block list of one stored recursive pin, and lists of their own for its larger subtrees unless they have one. For one thread. */
final class SubtreeLister {
    /** Bounds the recursion here, and the steps from a block up to its pin. A deeper DAG gets a flat list. */
    static final int MAX_LEVELS = 64;

    /** The entries of a smaller subtree are part of the list above it. */
    private static final int MIN_ENTRIES = 16;

    /** A list is deleted in one write. No directory or file of the usual importers has more entries. */
    private static final int MAX_PAGES = 128;

    private static final int MAX_REMEMBERED = 1024;

    private final Blockstore store;
    private final BlockLists lists;
    private final HeldBlocks held;
    private final Purpose purpose;

    /** A small subtree can have thousands of paths through its few blocks. */
    private final Map<Cid, Branch> recent = new BoundedMap<>(MAX_REMEMBERED, true);

    private LongConsumer onListed = id -> {};
    private BooleanSupplier cancelled = () -> false;

    /** What a link adds to the list above it, and the length of the longest path below its target. */
    private record Branch(ListedBlock target, List<ListedBlock> below, int levels) {}

    /** {@code held} protects the subtrees, so it has to stay open until the list of the pin is written. */
    SubtreeLister(Blockstore store, BlockLists lists, HeldBlocks held, Purpose purpose) {
        this.store = store;
        this.lists = lists;
        this.held = held;
        this.purpose = purpose;
    }

    /** Sets the listener that receives the ID of each new subtree's list. */
    SubtreeLister onListed(LongConsumer listener) {
        onListed = listener;
        return this;
    }

    /** Returns null if it was cancelled, or if the DAG is too deep, has a codec of another bundle, or cannot be read. */
    BlockLists.@Nullable Draft list(Root pin, BooleanSupplier isCancelled) {
        cancelled = isCancelled;
        BlockLists.Draft list = lists.draft(pin, purpose);
        boolean isListed = false;
        try {
            list.add(pin.cid());
            isListed = addLinks(pin.cid(), store.get(pin.cid()), 0, list) >= 0;
            return isListed ? list : null;
        } catch (CorruptDataException | IllegalArgumentException unreadable) {
            return null;
        } finally {
            if (!isListed) {
                list.close();
            }
        }
    }

    /** Returns the levels below the node, or -1 on failure. */
    private int addLinks(Cid node, byte @Nullable [] data, int level, BlockLists.Draft list) {
        if (data == null || level == MAX_LEVELS || !CodecRegistry.isBuiltIn(node.codec())) {
            return -1;
        }
        int levels = 0;
        for (Cid link : DagLinks.of(node, data)) {
            Branch branch = cancelled.getAsBoolean() ? null : branch(link.toV1(), level + 1);
            if (branch == null || level + branch.levels >= MAX_LEVELS) {
                return -1;
            }
            list.addIfAbsent(branch.target);
            branch.below.forEach(list::addIfAbsent);
            levels = Math.max(levels, branch.levels + 1);
        }
        return levels;
    }

    private @Nullable Branch branch(Cid cid, int level) {
        Branch branch = recent.get(cid);
        if (branch != null) {
            return branch;
        }
        Multihash hash = cid.multihash();
        NodeRows.Entry entry = hash.code() == Multihash.IDENTITY
                ? new NodeRows.Entry(hash.digestSize(), false, null)
                : store.entry(hash);
        if (entry == null) {
            return null;
        }
        ListedBlock block = new ListedBlock(cid, entry.bytes(), false);
        if (!entry.mayLink(cid)) {
            return new Branch(block, List.of(), 0);
        }
        if (!block.isInline()) {
            store.holds().hold(held, cid);
        }
        SubtreeHead listed = lists.subtree(cid);
        branch = listed == null ? descend(block, level) : subtree(block, listed.levels());
        if (branch != null) {
            recent.put(cid, branch);
        }
        return branch;
    }

    private @Nullable Branch descend(ListedBlock node, int level) {
        byte[] data = store.get(node.cid());
        try (BlockLists.Draft list = lists.draft(new Root(node.cid(), NodeIndexRows.SUBTREE_DEPTH), purpose)) {
            int levels = addLinks(node.cid(), data, level, list);
            NodeIndexRows.ListHead head = list.head();
            if (data == null || levels < 0 || head.pages() > MAX_PAGES) {
                return null;
            }
            // An inline node has no row that could lead from its list to the next.
            if (node.isInline() || (head.pages() == 0 && head.tail().size() < MIN_ENTRIES)) {
                return head.pages() == 0 ? new Branch(node, head.tail(), levels) : null;
            }
            long declaredBytes = node.cid().codec() == Cid.DAG_PB
                    ? data.length
                            + DagPb.decode(data).links().stream()
                                    .mapToLong(PbLink::tsize)
                                    .sum()
                    : 0;
            onListed.accept(list.commitSubtree(levels, declaredBytes));
            return subtree(node, levels);
        }
    }

    private static Branch subtree(ListedBlock root, int levels) {
        return new Branch(new ListedBlock(root.cid(), root.bytes(), true), List.of(), levels);
    }
}
