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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.StoreFormat;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Appends batches of blocks to packs. Their rows may reach the disk before they do, so a pack is marked as unsynced with its
 * first row, and what has that mark is dropped at the next opening. One thread at a time, but for {@link #isSynced}.
 */
final class PackWriter {
    /** Full packs that may wait for the disk before the writer does. */
    static final int MAX_SEALING = 4;

    private static final int DROPPED_AT_ONCE = 4096;

    private final Datastore rows;
    private final PackFiles files;
    private final Executor sealer;
    private final Deque<OpenPack> sealing = new ArrayDeque<>();
    private final Set<Long> unsynced = ConcurrentHashMap.newKeySet();
    private @Nullable OpenPack open;

    /** {@code sealer} waits for the disk while the next pack is filled; what it does not run is done by the caller later. */
    PackWriter(Datastore rows, PackFiles files, Executor sealer) {
        this.rows = rows;
        this.files = files;
        this.sealer = sealer;
    }

    /** Drops what a crash came before; may itself be broken off at any point. */
    void recover() throws IOException {
        unsynced.addAll(PackRows.unsynced(rows));
        if (unsynced.isEmpty()) {
            return;
        }
        files.remove(unsynced);
        WriteBatch batch = new WriteBatch();
        try (Cursor<Row> places = PackRows.places(rows)) {
            for (Row row = PackRows.nextReadable(places); row != null; row = PackRows.nextReadable(places)) {
                if (unsynced.contains(Place.decode(row.value()).pack())) {
                    batch.delete(Space.META, row.key());
                }
                if (batch.changes().size() == DROPPED_AT_ONCE) {
                    rows.write(batch, Durability.LATER);
                    batch = new WriteBatch();
                }
            }
        }
        for (long pack : unsynced) {
            batch.delete(Space.META, PackRows.length(pack));
        }
        unmark(batch, Durability.SYNC);
    }

    /** Stores a batch that has nothing but new blocks, all in one pack: so it stays all or nothing. */
    void append(WriteBatch blocks) throws IOException {
        OpenPack pack = packWithRoom();
        WriteBatch places = new WriteBatch(Purpose.RECORDS);
        if (!unsynced.contains(pack.number())) {
            StoreFormat.mark(places, PackingStore.FORMAT);
            places.put(Space.META, PackRows.unsynced(pack.number()), new byte[0]);
            PackRows.putLastNumber(places, files.lastNumber());
        }
        for (WriteBatch.Change change : blocks.changes()) {
            byte[] block = Objects.requireNonNull(change.value());
            places.put(
                    Space.META,
                    PackRows.place(change.key()),
                    pack.append(block, Place.checksumOf(block)).encode());
        }
        PackRows.putLength(places, pack.number(), pack.length());
        rows.write(places, Durability.LATER);
        unsynced.add(pack.number());
    }

    private OpenPack packWithRoom() throws IOException {
        if (open != null && open.isFull()) {
            endPack();
        }
        awaitSealing(MAX_SEALING);
        if (open == null) {
            open = files.create();
        }
        return open;
    }

    private void endPack() {
        OpenPack last = open;
        if (last == null) {
            return;
        }
        open = null;
        sealing.add(last);
        try {
            sealer.execute(last::seal);
        } catch (RejectedExecutionException busy) {
            last.seal();
        }
    }

    private void awaitSealing(int allBut) throws IOException {
        while (sealing.size() > allBut) {
            sealing.getFirst().requireSealed();
            sealing.removeFirst();
        }
    }

    boolean isSynced() {
        return unsynced.isEmpty();
    }

    /** Puts all packs on the disk, and appends to none of them again; they stay once the rows are synced, too. */
    void sync() throws IOException {
        endPack();
        awaitSealing(0);
        if (!unsynced.isEmpty()) {
            files.syncNames();
            unmark(new WriteBatch(), Durability.LATER);
        }
    }

    private void unmark(WriteBatch batch, Durability durability) {
        unsynced.forEach(pack -> batch.delete(Space.META, PackRows.unsynced(pack)));
        rows.write(batch, durability);
        unsynced.clear();
    }
}
