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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;

/**
 * Finds a pin that contains a block by walking the pins, which reads only blocks with links. The pins that were found last are
 * walked first, because a client asks for many blocks of one DAG. Thread-safe.
 */
public final class PinSearch {
    private static final int MAX_RECENT = 16;

    private final LongSupplier nanoTime;
    private volatile List<Cid> recent = List.of();

    public PinSearch(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** See {@link org.pinion.spi.ipfsnode.NodeRetrieval#findPin}. */
    public Optional<Cid> find(Blockstore store, PinStore pins, Cid block, Predicate<Cid> candidates, Duration limit) {
        Walk walk = new Walk(store, block, candidates, nanoTime.getAsLong() + limit.toNanos());
        for (Cid cid : recent) {
            Integer depth = pins.depth(cid);
            if (depth != null && walk.contains(new Root(cid, depth))) {
                return found(cid);
            }
        }
        try (Cursor<Root> all = pins.list()) {
            for (Root root = all.next(); root != null && !walk.isOverdue(); root = all.next()) {
                if (walk.contains(root)) {
                    return found(root.cid());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Cid> found(Cid root) {
        recent = Stream.concat(Stream.of(root), recent.stream())
                .distinct()
                .limit(MAX_RECENT)
                .toList();
        return Optional.of(root);
    }

    /** One search. It skips the sub-DAGs that an earlier pin shares. */
    private final class Walk {
        private final PinScan scan;
        private final Cid block;
        private final Predicate<Cid> candidates;
        private final long endNanos;
        private boolean found;

        Walk(Blockstore store, Cid block, Predicate<Cid> candidates, long endNanos) {
            this.block = block;
            this.candidates = candidates;
            this.endNanos = endNanos;
            scan = new PinScan(store, this::visit).skippingRawBlocks();
        }

        private void visit(Cid cid) {
            found = cid.multihash().equals(block.multihash())
                    && (block.codec() == Cid.RAW || cid.codec() == block.codec());
            if (found || isOverdue()) {
                throw new CancellationException();
            }
        }

        boolean isOverdue() {
            return nanoTime.getAsLong() - endNanos > 0;
        }

        boolean contains(Root root) {
            try {
                if (candidates.test(root.cid())) {
                    scan.scan(root);
                }
                return false;
            } catch (CancellationException ended) {
                return found;
            }
        }
    }
}
