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
package org.pinion.consensus.common;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the changes of cluster records to what depends on them: the counters, the cache and the listeners. Any thread. */
public final class RecordFeed {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.common");

    private final Supplier<List<RecordListener>> listeners;
    private final LongAdder count = new LongAdder();
    private final RecordCounters counters = new RecordCounters();
    private volatile boolean halfInstalled;
    private volatile @Nullable RecordCache cache;

    /** Reads the current listeners for each group of changes. */
    public RecordFeed(Supplier<List<RecordListener>> listeners) {
        this.listeners = listeners;
    }

    /** The one instance through which this consensus writes its changes. */
    public RecordCounters counters() {
        return counters;
    }

    /** Has reads of a store remembered until {@link #stopCaching}. Meanwhile, all its records have to be written through {@link #write}. */
    public void startCaching(Datastore store) {
        cache = new RecordCache(store);
    }

    /** Undoes {@link #startCaching}, before another engine can write the records. */
    public void stopCaching() {
        cache = null;
    }

    /** Writes a batch as {@link RecordCounters#write} does, and reports its changes. */
    public void write(
            Datastore store,
            WriteBatch batch,
            List<RecordChange> changes,
            List<RecordChange> reported,
            Runnable write) {
        RecordCache known = cache;
        counters.write(store, batch, changes, reported, known == null ? write : () -> known.write(changes, write));
        changed(reported, changes.size());
    }

    /** The records in a store, from memory where that is possible. */
    public RecordReader reader(Datastore store) {
        RecordCache known = cache;
        return known != null && known.isOf(store) ? known : RecordRows.reader(store);
    }

    /** Reports changes that are readable. A listener that throws does not affect the others. */
    public void changed(List<RecordChange> changes) {
        changed(changes, changes.size());
    }

    private void changed(List<RecordChange> changes, int total) {
        count.add(total);
        for (RecordListener listener : listeners.get()) {
            for (RecordChange change : changes) {
                try {
                    listener.changed(change.table(), change.key());
                } catch (RuntimeException e) {
                    LOG.error("{} failed on a record of {}", listener.getClass().getName(), change.table(), e);
                }
            }
        }
    }

    /** Whether the installation of a snapshot has begun and not ended, so that the pins and records are partly old and partly new. */
    public boolean isHalfInstalled() {
        return halfInstalled;
    }

    /** Sets {@link #isHalfInstalled}. */
    public void setHalfInstalled(boolean half) {
        halfInstalled = half;
    }

    /** Reports that the next changes come from a snapshot. A listener that throws does not affect the others. */
    public void installingSnapshot() {
        for (RecordListener listener : listeners.get()) {
            try {
                listener.installingSnapshot();
            } catch (RuntimeException e) {
                LOG.error("{} failed on a snapshot", listener.getClass().getName(), e);
            }
        }
    }

    /** The metrics that every consensus reports for its records. */
    public List<Figure> figures(ClusterRecords records) {
        return List.of(
                Figure.counter(
                        "pinion_records_changes", "Changes of cluster records applied on this peer", count.sum()),
                Figure.gauge(
                        "pinion_records_writable",
                        "1 if this peer can write cluster records",
                        records.unavailable().isEmpty() ? 1 : 0));
    }
}
