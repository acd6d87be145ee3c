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
package org.pinion.ipfsconnector.embedded.providing;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.internal.KeySearch;

/**
 * A position in one range of {@link ProvideRows}. It cycles through the rows, so that neither keys that keep failing
 * nor keys that keep arriving starve the others. For one thread.
 */
final class ProvideQueue {
    /** With backoff these take over four minutes, which covers joining the DHT after a start. */
    private static final int MAX_FAILED_BATCHES = 10;

    private final byte[] start;
    private long failedBatches;
    private byte[] cursor;
    /** The row that failed last. Its retry comes after those of all earlier failures. */
    private byte @Nullable [] lastFailed;

    ProvideQueue(Column<?, ?> column) {
        start = column.prefix();
        cursor = start;
    }

    /**
     * Returns the next batch; empty if no row is due.
     *
     * @param read returns the first due rows, starting at a key
     */
    List<Row> next(Function<byte[], List<Row>> read) {
        List<Row> batch = read.apply(cursor);
        if (batch.isEmpty() && cursor.length > start.length) {
            batch = read.apply(start);
        }
        cursor = batch.isEmpty()
                ? start
                : KeySearch.successor(batch.get(batch.size() - 1).key());
        return batch;
    }

    /** Records the end of a batch, and those of its rows that stay in the queue. */
    void ended(List<Row> batch, List<Row> failed) {
        failedBatches = failed.size() < batch.size() ? 0 : failedBatches + 1;
        if (!failed.isEmpty()) {
            lastFailed = failed.get(failed.size() - 1).key();
        }
    }

    /** Whether no key was accepted in many consecutive batches. */
    boolean isStalled() {
        return failedBatches >= MAX_FAILED_BATCHES;
    }

    /** Whether a row that failed has not been provided since. */
    boolean awaitsRetry(ProvideRows rows) {
        if (lastFailed != null && !rows.contains(lastFailed)) {
            lastFailed = null;
        }
        return lastFailed != null;
    }
}
