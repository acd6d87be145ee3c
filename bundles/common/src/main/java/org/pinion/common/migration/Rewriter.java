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
package org.pinion.common.migration;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;

/** One run of a migration: it reads the rows, and writes the changes in bounded batches. For one thread. */
final class Rewriter {
    private static final int BATCH_BYTES = 256 << 10;
    private static final int ROWS_PER_REPORT = 500_000;

    private final Datastore store;
    private final Object where;
    private final String doing;
    private final Consumer<String> progress;

    /** A peer on a full disk has to start before it can free space, so a migration may use the reserve. */
    private WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);

    private long rowsRead;
    private boolean metCorruptRows;

    /** {@code where} names the store for messages, and {@code doing} the work. */
    Rewriter(Datastore store, Object where, String doing, Consumer<String> progress) {
        this.store = store;
        this.where = where;
        this.doing = doing;
        this.progress = progress;
    }

    /** The bytes of a key that has one for each character. */
    static byte[] key(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Does the work, and makes its last batch durable. */
    void run(Runnable work) {
        progress.accept("migrating the datastore: " + doing);
        try {
            work.run();
            sync();
        } catch (ClusterException | UncheckedIOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "migrating the datastore in " + where + " stopped while " + doing + ": " + e.getMessage()
                            + ". Nothing is lost, and the migration continues when the cause is corrected",
                    e);
        }
    }

    /** The stored value of a key, without the changes of {@link #batch}; null if there is none or it is corrupt. */
    byte @Nullable [] get(Space space, byte[] key) {
        try {
            return store.get(space, key);
        } catch (CorruptDataException e) {
            return null;
        }
    }

    /** Collects the changes. It is replaced between two rows of {@link #forEach}, so the changes for one row are atomic. */
    WriteBatch batch() {
        return batch;
    }

    /** Visits the readable rows whose keys begin with a prefix, which is not empty, as they were after all changes up to this call. */
    void forEach(Space space, String prefix, Consumer<Row> action) {
        write(Durability.LATER);
        CorruptDataException.skipIn(
                        store.scan(space, key(prefix), KeySearch.endOf(key(prefix))), () -> metCorruptRows = true)
                .forEach(row -> {
                    if (Thread.currentThread().isInterrupted()) {
                        throw new ClusterException(ErrorCode.UNAVAILABLE, "the peer is stopping");
                    }
                    action.accept(row);
                    writeIfFull();
                    if (++rowsRead % ROWS_PER_REPORT == 0) {
                        progress.accept("migrating the datastore: " + doing + ", " + rowsRead + " rows so far");
                    }
                });
    }

    /** Whether {@link #forEach} has left out rows. */
    boolean metCorruptRows() {
        return metCorruptRows;
    }

    void writeIfFull() {
        if (batch.bytes() >= BATCH_BYTES) {
            write(Durability.LATER);
        }
    }

    /** Makes the changes so far durable. The batch must not be empty. */
    void sync() {
        write(Durability.SYNC);
    }

    private void write(Durability durability) {
        if (!batch.isEmpty()) {
            store.write(batch, durability);
            batch = new WriteBatch(Purpose.MAKING_ROOM);
        }
    }
}
