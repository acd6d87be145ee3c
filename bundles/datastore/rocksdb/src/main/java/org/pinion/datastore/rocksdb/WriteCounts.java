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

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.observations.Figure;

/** Counts the writes of a store, and the fsyncs of its log that callers request. Any thread. */
final class WriteCounts {
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicBoolean progressed = new AtomicBoolean();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong fsyncs = new AtomicLong();

    void written(Durability durability) {
        writes.incrementAndGet();
        if (durability == Durability.SYNC) {
            synced();
        }
    }

    void synced() {
        fsyncs.incrementAndGet();
    }

    Figure writes() {
        return Figure.counter("pinion_datastore_writes", "Batches written to the datastore", writes.get());
    }

    Figure fsyncs() {
        return Figure.counter("pinion_datastore_fsyncs", "Requested fsyncs of the datastore's log", fsyncs.get());
    }

    void began() {
        running.incrementAndGet();
    }

    void ended() {
        progressed.set(true);
        running.decrementAndGet();
    }

    /** Whether a write or a sync is running, and none has ended since the last call. */
    boolean isStalled() {
        return !progressed.getAndSet(false) && running.get() > 0;
    }
}
