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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.UnfinishedIndex.Section;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.ipfsnode.NodePinIndex;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;

/**
 * Reconciles the rows with a node that keeps a digest of its pins, without listing them. Unfinished pins are compared one by one, so
 * neither running operations nor the results that a crash has lost make the digests differ. One check runs at a time.
 */
final class NodeDigestCheck {
    private static final SingleRow<byte[]> FOREIGN = SingleRow.derived(
            Space.TRACKER,
            "o",
            ColumnCodec.BYTES.describedAs("u64"),
            "the digest of the node's pins that are not the tracker's, as of the last listing");

    private static final int MAX_DIFFERENT = 10_000;
    private static final int ATTEMPTS = 20;

    private final PinsetCatchUp.Dependencies tracker;
    private final TrackerEngine engine;
    private final StoredRows stored;
    private final Part<NodePinIndex> index;
    private final Part<Datastore> store;

    NodeDigestCheck(PinsetCatchUp.Dependencies tracker) {
        this.tracker = tracker;
        engine = tracker.engine();
        stored = tracker.stored();
        index = tracker.parts().of(NodePinIndex.class);
        store = tracker.parts().of(Datastore.class);
    }

    /** Completes with whether the rows are known to agree with the node. Any thread. */
    CompletableFuture<Boolean> agrees(PinState pins) {
        NodePinIndex node = index.now();
        if (node == null || !engine.unfinished().isIndexed()) {
            return CompletableFuture.completedFuture(false);
        }
        return tracker.workers()
                .call(
                        AbstractTracker.BUSY,
                        () -> engine.unfinished()
                                .list(pins, Section.values())
                                .map(Tracked::cid)
                                .filter(cid -> difference(node, cid) != 0)
                                .take(MAX_DIFFERENT))
                .thenApplyAsync(different -> compare(pins, node, different), engine::inLane)
                .exceptionally(unknown -> false);
    }

    private long difference(NodePinIndex node, Cid cid) {
        return RowTotals.term(cid, node.listedAs(cid)) - RowTotals.term(cid, stored.written(cid));
    }

    /** Runs in the lane, where no row changes and no operation starts. One that ends on the node meanwhile spoils an attempt. */
    private boolean compare(PinState pins, NodePinIndex node, List<Cid> different) {
        Set<Cid> apart = new HashSet<>(engine.operations().running());
        int attempts = apart.isEmpty() ? 1 : ATTEMPTS;
        for (Cid cid : different) {
            Tracked tracked =
                    new Tracked(cid, pins.get(cid).orElse(null), tracker.rows().get(cid));
            Reconciler.Correction correction = Reconciler.correct(
                    tracked,
                    node.listedAs(cid),
                    tracker.self().assignment(),
                    tracker.missing(),
                    tracker.clock().millis());
            if (correction != null) {
                engine.correct(List.of(correction));
            }
            apart.add(cid);
        }
        return IntStream.range(0, attempts).anyMatch(attempt -> agreesWithout(node, apart));
    }

    private boolean agreesWithout(NodePinIndex node, Set<Cid> apart) {
        OptionalLong rows = stored.digest();
        Optional<NodePinIndex.Totals> totals = node.totals();
        if (rows.isEmpty() || totals.isEmpty()) {
            return false;
        }
        long rest = RowTotals.digest(totals.get())
                - rows.getAsLong()
                - apart.stream().mapToLong(cid -> difference(node, cid)).sum();
        return rest == 0 || rest == foreign();
    }

    private long foreign() {
        byte[] row = stored.derived(FOREIGN);
        return row == null || row.length != Long.BYTES
                ? 0
                : ByteBuffer.wrap(row).getLong();
    }

    /** Takes the result of a listing, and has the rows counted again in case their totals were at fault. Runs in the lane. */
    void listed(long foreign) {
        if (index.now() == null) {
            return;
        }
        if (foreign == foreign()) {
            stored.startRecount();
            engine.unfinished().updateLater();
            return;
        }
        byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(foreign).array();
        store.get().write(new WriteBatch(Purpose.MAKING_ROOM).put(FOREIGN, row), Datastore.Durability.LATER);
    }
}
