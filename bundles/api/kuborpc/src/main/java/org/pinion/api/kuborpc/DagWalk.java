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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Visits the blocks of a DAG depth first, parents before children. Holds the links of the nodes above. For one thread. */
final class DagWalk {
    /** Links that wait for their turn, in all nodes above together. */
    private static final int MAX_PENDING_LINKS = 1_000_000;

    private final BlockSource blocks;
    private final Seen seen;
    private final boolean repeat;
    private Predicate<Cid> there = cid -> true;

    /** @param repeat whether a block is visited as often as it occurs */
    DagWalk(BlockSource blocks, Seen seen, boolean repeat) {
        this.blocks = blocks;
        this.seen = seen;
        this.repeat = repeat;
    }

    /**
     * Fails unless this node has a block and, if {@code recursive}, every block below it. Asks no other node.
     *
     * @throws KuboException for the first block that is missing or malformed, or when the call has ended
     */
    static void requireLocal(Node node, Cid root, boolean recursive, KuboCall.Deadline deadline) throws IOException {
        try (Fetcher blocks = new Fetcher(node, deadline, true)) {
            // A raw block has no links, so it need not be read.
            BlockSource local =
                    cid -> cid.codec() == Cid.RAW && node.blocks().contains(cid) ? new byte[0] : blocks.get(cid);
            if (recursive) {
                new DagWalk(local, new Seen(), false).run(root, (cid, data) -> deadline.left());
            } else {
                local.get(root);
            }
        }
    }

    /** Passes over blocks that {@code there} does not know, and what is below them. */
    void skipMissing(Predicate<Cid> known) {
        there = cid -> cid.multihash().code() == Multihash.IDENTITY || known.test(cid);
    }

    /** Takes the blocks. */
    interface Visitor {
        void block(Cid cid, byte[] data) throws IOException;
    }

    /** Visits a root and everything below it that was not visited before. */
    void run(Cid root, Visitor visitor) throws IOException {
        Deque<Iterator<Cid>> above = new ArrayDeque<>();
        above.push(List.of(root).iterator());
        long pending = 1;
        while (!above.isEmpty()) {
            Iterator<Cid> links = above.peek();
            if (!links.hasNext()) {
                above.pop();
                continue;
            }
            Cid cid = links.next();
            pending--;
            if ((!repeat && !seen.add(cid)) || !there.test(cid)) {
                continue;
            }
            byte[] data = blocks.get(cid);
            visitor.block(cid, data);
            List<Cid> below = links(cid, data);
            if (!below.isEmpty()) {
                pending += below.size();
                checkLimits(cid, above.size(), pending);
                above.push(below.iterator());
            }
        }
    }

    /**
     * Fails if a walk may not follow the links of a block.
     *
     * @param levels of blocks from the root to this one, both included
     * @param pending links that the walk has yet to follow
     */
    static void checkLimits(Cid cid, int levels, long pending) {
        if (levels >= DagLinks.MAX_DEPTH) {
            throw new KuboException(
                    "the DAG is deeper than the limit of " + DagLinks.MAX_DEPTH + " levels at block " + cid);
        }
        if (pending > MAX_PENDING_LINKS) {
            throw new KuboException("the blocks above " + cid + " have more than " + MAX_PENDING_LINKS
                    + " links left to follow, which is more than one request may keep in memory; ask for its parts");
        }
    }

    static List<Cid> links(Cid cid, byte[] data) {
        try {
            return DagLinks.of(cid, data);
        } catch (IllegalArgumentException e) {
            throw new KuboException("cannot go below " + cid + ": " + e.getMessage(), e);
        }
    }
}
