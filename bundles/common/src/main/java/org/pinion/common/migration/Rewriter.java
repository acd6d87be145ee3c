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

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.CorruptDataException;
import org.pinion.spi.datastore.internal.KeySearch;

/** One run of a {@link Step}: it reads the rows, and writes the step's changes in bounded batches. For one thread. */
final class Rewriter {
    private static final int BATCH_BYTES = 256 << 10;
    private static final int ROWS_PER_REPORT = 500_000;

    private final Datastore store;
    private final Step step;
    private final Consumer<String> progress;

    /** A peer on a full disk has to start before it can free space, so a migration may use the reserve. */
    private WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);

    private long rowsRead;

    Rewriter(Datastore store, Step step, Consumer<String> progress) {
        this.store = store;
        this.step = step;
        this.progress = progress;
    }

    /** The bytes of a key that has one for each character. */
    static byte[] key(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Applies the step, and writes its number in the last batch. */
    void run(Object where) {
        progress.accept(title());
        try {
            step.apply(this);
            store.write(batch.put(Migrations.FORMAT, Integer.toString(step.number())), Durability.SYNC);
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "migrating the datastore in " + where + " stopped at step " + step.number() + ": " + e.getMessage()
                            + ". Nothing is lost, and the migration continues when the cause is corrected",
                    e);
        }
    }

    private String title() {
        return "migrating the datastore to format " + step.number() + " of " + Migrations.LAST + ": "
                + step.description();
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
        flush();
        CorruptDataException.skipIn(store.scan(space, key(prefix), KeySearch.endOf(key(prefix))))
                .forEach(row -> {
                    if (Thread.currentThread().isInterrupted()) {
                        throw new ClusterException(ErrorCode.UNAVAILABLE, "the peer is stopping");
                    }
                    action.accept(row);
                    if (batch.bytes() >= BATCH_BYTES) {
                        flush();
                    }
                    if (++rowsRead % ROWS_PER_REPORT == 0) {
                        progress.accept(title() + ", " + rowsRead + " rows so far");
                    }
                });
    }

    private void flush() {
        if (!batch.isEmpty()) {
            store.write(batch, Durability.LATER);
            batch = new WriteBatch(Purpose.MAKING_ROOM);
        }
    }
}
