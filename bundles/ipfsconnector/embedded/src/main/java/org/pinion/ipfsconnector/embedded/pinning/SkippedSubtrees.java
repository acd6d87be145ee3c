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
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.ListedBlock;
import org.pinion.ipfsconnector.embedded.pinstore.SharedSubtrees;
import org.pinion.ipfsconnector.embedded.pinstore.VisitedNodes;
import org.pinion.ipld.dag.walk.DagStep;
import org.pinion.ipld.multiformats.Cid;

/** The complete subtrees that the walk of one pin has left out. Their lists supply what the walk would have learned. For the walk's thread. */
final class SkippedSubtrees {
    private static final int MAX_SKIPPED = 65_536;

    private final Blockstore store;
    private final SharedSubtrees subtrees;
    private final HeldBlocks held;
    private final List<Cid> roots = new ArrayList<>();

    SkippedSubtrees(Blockstore store, SharedSubtrees subtrees, HeldBlocks held) {
        this.store = store;
        this.subtrees = subtrees;
        this.held = held;
    }

    /** Decides whether the walk leaves out the blocks below a node that it holds. */
    boolean skip(DagStep node) {

        return node.depth() < 0
                && node.level() > 0
                && roots.size() < MAX_SKIPPED
                && subtrees.canSkip(node)
                && roots.add(node.cid());
    }

    /** Counts the blocks that the walk has not reached, each of them once. */
    void countWith(WalkMeter meter) {
        if (roots.isEmpty()) {
            return;
        }
        // One count at a time bounds the memory of all pins together.
        synchronized (subtrees) {
            if (countInMemory(meter)) {
                return;
            }
        }
        holdAll(block -> meter.add(block.bytes()), meter::reachedInline);
    }

    private boolean countInMemory(WalkMeter meter) {
        VisitedNodes seen = new VisitedNodes();
        held.forEach(store.datastore(), some -> some.forEach(block -> seen.add(block, 0)));
        AtomicLong bytes = new AtomicLong();
        for (Cid root : roots) {
            // A nested root that the walk has reached was either walked or is among the roots.
            subtrees.forEachBlock(root, block -> {
                boolean isNew = !seen.mayHaveForgotten() && seen.add(block.cid(), 0);
                if (isNew && !(block.isInline() && meter.hasCountedInline(block.cid()))) {
                    bytes.addAndGet(block.bytes());
                }
                return isNew;
            });
        }
        if (seen.mayHaveForgotten()) {
            return false;
        }
        meter.add(bytes.get());
        return true;
    }

    /** Adds all their blocks to the hold of the walk, as a flat list needs. */
    void holdAll() {
        holdAll(block -> {}, inline -> {});
    }

    private void holdAll(Consumer<ListedBlock> onNew, Consumer<Cid> onInline) {
        for (Cid root : roots) {
            subtrees.forEachBlock(root, block -> {
                if (block.isInline()) {
                    onInline.accept(block.cid());
                } else if (store.holds().hold(held, block.cid())) {
                    onNew.accept(block);
                    return true;
                }
                return false;
            });
        }
        roots.clear();
    }
}
