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
package org.pinion.ipld.dag.walk;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads the blocks of a DAG depth first, parents before children, within the limits of {@link DagTraversal#inMemory}. For
 * one thread; blocks as the source does.
 */
public final class DagWalker {
    private final BlockSource blocks;
    private final Predicate<Cid> filter;

    /** Receives the blocks. */
    @FunctionalInterface
    public interface Visitor {
        /** Called on the walking thread; an exception ends the walk. */
        void block(Cid cid, byte[] data) throws IOException;
    }

    /** A walker that visits each CID once, also across several walks, within the limit of {@link VisitedCids}. */
    public DagWalker(BlockSource blocks) {
        this(blocks, new VisitedCids()::add);
    }

    /** A walker that asks a filter at every occurrence of a block, and skips a rejected block with all below it. */
    public DagWalker(BlockSource blocks, Predicate<Cid> filter) {
        this.blocks = blocks;
        this.filter = filter;
    }

    /**
     * Visits a root and the blocks below it.
     *
     * @throws DagWalkException if the DAG exceeds a limit or the links of a block cannot be decoded
     */
    public void walk(Cid root, Visitor visitor) throws IOException {
        walkStepwise(root, visitor).finish();
    }

    /** As {@link #walk}, with a step for each link. */
    public StepwiseTask walkStepwise(Cid root, Visitor visitor) {
        DagTraversal<DagStep> traversal = DagTraversal.inMemory();
        return new StepwiseTask() {
            private DagStep link = new DagStep(root, -1, 0);

            @Override
            public boolean step() throws IOException {
                if (filter.test(link.cid())) {
                    byte[] data = blocks.get(link.cid());
                    visitor.block(link.cid(), data);
                    traversal.enter(link, link.children(links(link.cid(), data)));
                }
                DagStep next = traversal.next();
                link = next == null ? link : next;
                return next != null;
            }
        };
    }

    /**
     * Returns what {@link DagLinks#of} does, with a failure that names the block.
     *
     * @throws DagWalkException if the codec is unknown or the bytes are malformed
     */
    public static List<Cid> links(Cid cid, byte[] data) {
        try {
            return DagLinks.of(cid, data);
        } catch (IllegalArgumentException e) {
            throw new DagWalkException("cannot go below " + cid + ": " + e.getMessage(), e);
        }
    }
}
