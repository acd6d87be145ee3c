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
package org.pinion.claims;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.common.BoundedMap;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;

/**
 * Follows the links of the blocks that users have read, to find the root above a block that no index leads to. Kubo has no such
 * index, and that of the embedded node ends at a shard. It also spares a client that walks a DAG a query for each block.
 * Thread-safe.
 */
final class ReadTrails {
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final int MAX_USERS = 256;
    private static final int MAX_UNFOLLOWED = 1024;
    private static final int MAX_LINKS = 65_536;
    private static final int MAX_DIGEST_BYTES = 64;

    private final Executors executors;
    private final Part<IpfsBlocks> blocks;
    private final Part<NodeRetrieval> index;
    private final Part<PinState> pins;

    /** For each user, the blocks whose links have not been followed, the latest read first. */
    private final Map<String, Deque<ReadCheck.Reach>> unfollowed = new BoundedMap<>(MAX_USERS, true);

    private final Map<Link, Cid> roots = new BoundedMap<>(MAX_LINKS, true);

    private record Link(String user, Cid block) {}

    ReadTrails(Parts parts, Executors executors) {
        this.executors = executors;
        blocks = parts.of(IpfsBlocks.class);
        index = parts.of(NodeRetrieval.class);
        pins = parts.of(PinState.class);
    }

    /** Notes that a user reads a block below a root. Never blocks. */
    synchronized void read(String user, Cid block, Cid root) {
        if (block.codec() == Cid.RAW) {
            return;
        }
        Deque<ReadCheck.Reach> trail = unfollowed.computeIfAbsent(user, any -> new ArrayDeque<>());
        ReadCheck.Reach reach = new ReadCheck.Reach(block, root);
        if (!reach.equals(trail.peekFirst())) {
            trail.addFirst(reach);
        }
        if (trail.size() > MAX_UNFOLLOWED) {
            trail.removeLast();
        }
    }

    /** A root from which links lead to a block. It reads at most {@code maxBlocks}, and the next call goes on from there. */
    Optional<Cid> rootAbove(String user, Cid block, int maxBlocks) {
        Link wanted = new Link(user, block.toV1());
        long end = executors.nanoTime() + LIMIT.toNanos();
        for (int count = 0; ; count++) {
            long nanosLeft = end - executors.nanoTime();
            ReadCheck.Reach next;
            synchronized (this) {
                Cid root = roots.get(wanted);
                Deque<ReadCheck.Reach> trail = unfollowed.get(user);
                if (root != null || trail == null || trail.isEmpty() || count == maxBlocks || nanosLeft <= 0) {
                    return Optional.ofNullable(root);
                }
                next = trail.getFirst();
            }
            // The block leaves the trail only now, so that the concurrent reads of its children all find its links.
            add(user, next, linksOf(next.block(), Duration.ofNanos(nanosLeft)), isUnindexed(next.root()));
        }
    }

    private List<Cid> linksOf(Cid block, Duration limit) {
        try {
            return DagLinks.of(block, Waits.awaitOrCancel(blocks.get().getBlock(block), limit, "reading " + block));
        } catch (ClusterException | IllegalArgumentException unreadable) {
            return List.of();
        }
    }

    private boolean isUnindexed(Cid root) {
        return index.now() == null
                || pins.get()
                        .get(root)
                        .filter(pin -> pin.type() == PinType.META)
                        .isPresent();
    }

    private synchronized void add(String user, ReadCheck.Reach parent, List<Cid> links, boolean descends) {
        Deque<ReadCheck.Reach> trail = unfollowed.computeIfAbsent(user, any -> new ArrayDeque<>());
        trail.removeIf(parent::equals);
        for (Cid link : links) {
            if (link.multihash().digestSize() <= MAX_DIGEST_BYTES
                    && !parent.root().equals(roots.put(new Link(user, link.toV1()), parent.root()))
                    && descends
                    && link.codec() != Cid.RAW
                    && trail.size() < MAX_UNFOLLOWED) {
                trail.addLast(new ReadCheck.Reach(link, parent.root()));
            }
        }
    }
}
