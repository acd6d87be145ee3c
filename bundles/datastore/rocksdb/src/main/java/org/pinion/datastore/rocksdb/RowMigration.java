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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * Moves blocks from RocksDB into segments. Logged blocks are written to RocksDB first, because its log makes them durable with
 * the fsync of their pin. They move on within seconds if there are data disks, and otherwise when RocksDB has so many that its
 * files would slow down the start and every compaction. Steps run under the mover's lock.
 */
final class RowMigration {
    /** A backlog of this size is moved without waiting for the next tick. It is also the size of a step. */
    static final long URGENT_BYTES = 8L << 20;

    /** As many blob files as RocksDB keeps open by default. */
    static final long MAX_BLOB_BYTES = 256 * Tuning.BLOB_FILE_BYTES;

    private static final long WORTH_COMPACTING_BYTES = 64L << 20;

    private final DiskSet disks;
    private final DiskUsage usage;
    private final RocksStore rows;
    private final BlockMover mover;
    private final AtomicBoolean due = new AtomicBoolean(true);
    private final AtomicBoolean needsCompaction = new AtomicBoolean();
    /** The key from which the pass goes on; null between passes. */
    private byte @Nullable [] position;

    private volatile boolean running;
    private long writtenBeforePass;
    private long uncompacted;

    RowMigration(BlockFiles files, BlockMover mover) {
        this.mover = mover;
        disks = files.diskSet();
        usage = files.usage();
        rows = files.catalog().rows();
    }

    /** Lets the next step begin a pass even for a small backlog. */
    void tick() {
        due.set(true);
    }

    boolean isRunning() {
        return running;
    }

    /** Whether the caller should compact {@code BLOCKS} now, without the mover's lock, to free what has moved. */
    boolean takeCompaction() {
        return needsCompaction.getAndSet(false);
    }

    /** Returns false if there is nothing to do now. A step that has failed can be repeated. */
    boolean step() throws IOException {
        byte[] from = position;
        if (from == null) {
            writtenBeforePass = usage.rowBytesWritten();
            if (!isWorthwhile(due.getAndSet(false))) {
                return false;
            }
            from = new byte[0];
            running = true;
            position = from;
        }
        List<Row> blocks = new ArrayList<>();
        long bytes = 0;
        Row next;
        try (Cursor<Row> all = CorruptDataException.skipIn(rows.scan(Space.BLOCKS, from, null))) {
            for (next = all.next();
                    next != null && bytes < URGENT_BYTES && blocks.size() < BlockMover.MAX_BLOCKS;
                    next = all.next()) {
                blocks.add(next);
                bytes += next.key().length + next.value().length;
            }
        }
        mover.moveRows(blocks);
        position = next == null ? null : next.key();
        running = next != null;
        account(bytes);
        return true;
    }

    /** Moves the blocks that wait for a data disk, unless RocksDB still has those from before the first one. */
    void moveBacklog() throws IOException {
        if (disks.usesDataDisks() && !usage.hasOldRows() && rows.writeFailure() == null) {
            position = null;
            tick();
            boolean more = true;
            while (more) {
                more = step() && running;
            }
        }
    }

    private boolean isWorthwhile(boolean isDue) {
        if (disks.usesDataDisks()) {
            return usage.hasOldRows() || usage.backlog() >= (isDue ? 1 : URGENT_BYTES);
        }
        usage.setHasOldRows(true);
        usage.setRowBytesMoved(writtenBeforePass);
        // Keys are hashes, so no blob file becomes free before the pass ends.
        return isDue
                && rows.blobBytes() >= MAX_BLOB_BYTES
                && usage.available() >= 2 * rows.approximateBytes(Space.BLOCKS);
    }

    private void account(long moved) {
        uncompacted += moved;
        long stored = rows.approximateBytes(Space.BLOCKS);
        long available = rows.availableBytes();
        boolean compacts;
        if (running) {
            usage.setRowBytesMoved(usage.rowBytesWritten() - Math.max(0, usage.backlog() - moved));
            compacts = available == 0 && uncompacted >= stored / 8;
        } else {
            compacts = stored >= WORTH_COMPACTING_BYTES
                    || (uncompacted > 0 && (usage.hasOldRows() || stored >= available / 4));
            usage.setRowBytesMoved(writtenBeforePass);
            usage.setHasOldRows(!disks.usesDataDisks());
        }
        if (compacts) {
            uncompacted = 0;
            needsCompaction.set(true);
        }
    }
}
