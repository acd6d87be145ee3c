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

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/**
 * The blocks that one running add or pin protects from garbage collection. The newest are in memory and the rest in the
 * datastore, so memory use is bounded. Guarded by the write lock of the blockstore.
 */
public final class HeldBlocks implements Keep {
    /** The number of blocks that are kept in memory before they are written as rows. */
    private static final int MAX_RECENT = 4096;

    private static final int MAX_GROUP = 1024;

    private final GcHolds holds;
    private final long id;
    private final Set<Cid> recent = new HashSet<>();
    private boolean spilled;
    private boolean mayLeaveGarbage;
    private volatile int highWaterPercent;
    private volatile boolean isForRepair;
    private volatile boolean handedOver;
    private volatile boolean keepsSubtrees = true;

    HeldBlocks(GcHolds holds, long id) {
        this.holds = holds;
        this.id = id;
    }

    boolean contains(Cid v1, Datastore datastore) {
        return recent.contains(v1) || (spilled && NodeRows.KEPT.contains(datastore, Map.entry(id, v1)));
    }

    /** Adds a block and returns whether it is new. */
    boolean add(Cid v1, Datastore datastore) {
        if (contains(v1, datastore)) {
            return false;
        }
        recent.add(v1);
        if (recent.size() >= MAX_RECENT) {
            spill(datastore);
        }
        return true;
    }

    /** Writes the blocks in memory as rows. */
    void spill(Datastore datastore) {
        if (recent.isEmpty()) {
            return;
        }
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        recent.forEach(v1 -> batch.mark(NodeRows.KEPT, Map.entry(id, v1)));
        datastore.write(batch, Datastore.Durability.LATER);
        recent.clear();
        spilled = true;
    }

    /** Passes all blocks to the consumer in batches. No block may be added meanwhile. */
    public void forEach(Datastore datastore, Consumer<List<Cid>> groups) {
        List<Cid> some = new ArrayList<>(recent);
        if (spilled) {
            try (Cursor<Row> rows = spilledRows().rows(datastore)) {
                for (Row row = rows.next(); row != null; row = rows.next()) {
                    some.add(NodeRows.KEPT.keyOf(row.key()).getValue());
                    if (some.size() >= MAX_GROUP) {
                        groups.accept(some);
                        some = new ArrayList<>();
                    }
                }
            }
        }
        groups.accept(some);
    }

    /** Removes all blocks from this hold. */
    void clear(Datastore datastore) {
        recent.clear();
        if (spilled) {
            datastore.write(new WriteBatch().deleteAll(spilledRows()), Datastore.Durability.LATER);
            spilled = false;
        }
    }

    /** Records that a pin or a pending pin protects all these blocks, so that closing the hold leaves no garbage. */
    public void handOver() {
        handedOver = true;
    }

    /** Closes a hold under which nothing was stored, which leaves no garbage either. */
    public void closeUnused() {
        handOver();
        close();
    }

    /** Records that a block was stored under this hold, or that a collection spares its blocks. */
    void mayLeaveGarbage() {
        mayLeaveGarbage = true;
    }

    /** False for a pin that failed without fetching anything, whose retries would otherwise each cause a collection. */
    boolean leavesGarbage(Datastore datastore) {
        if (handedOver || !mayLeaveGarbage) {
            return false;
        }
        try {
            return spilled
                    || recent.size() != 1
                    || datastore.contains(
                            Space.BLOCKS, recent.iterator().next().multihash().bytes());
        } catch (ClusterException unknown) {
            return true;
        }
    }

    /** Refuses blocks under this hold that would fill more than that share of the capacity; 0 for no such limit. */
    public void stayBelow(int percent) {
        highWaterPercent = percent;
    }

    int highWaterPercent() {
        return highWaterPercent;
    }

    /** Lets the blocks under this hold displace the trash, because they restore a damaged pin. */
    public void markAsRepair() {
        isForRepair = true;
    }

    boolean isForRepair() {
        return isForRepair;
    }

    /** Protects only the blocks themselves. Otherwise holding the root of a listed subtree protects all of it. */
    void exceptSubtrees() {
        keepsSubtrees = false;
    }

    boolean keepsSubtrees() {
        return keepsSubtrees;
    }

    boolean isSpilled() {
        return spilled;
    }

    Set<Cid> recent() {
        return recent;
    }

    @Override
    public void close() {
        holds.release(this);
    }

    private Column<Cid, byte[]> spilledRows() {
        return NodeRows.KEPT.within(ColumnCodec.LONG.encode(id), ColumnCodec.CID);
    }
}
