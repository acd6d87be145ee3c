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
package org.pinion.ipfsconnector.embedded.rows;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;

/**
 * A set of keys with one prefix, stored as empty rows. It is usually empty, and a lookup then reads nothing. Keys that the
 * datastore refuses, on a full disk for example, stay in memory until {@link #persist} succeeds. Any thread.
 */
public final class StoredKeySet {
    private static final int MAX_UNWRITTEN = 10_000;
    private static final int EXAMPLES = 3;

    private final Datastore datastore;
    private final Column<?, byte[]> column;
    private final NavigableSet<byte[]> unwritten = new ConcurrentSkipListSet<>(Arrays::compareUnsigned);
    private final AtomicLong size = new AtomicLong();
    private final boolean incomplete;
    private volatile List<byte[]> examples;
    private boolean unsynced;

    public StoredKeySet(Datastore datastore, Column<?, byte[]> column) {
        this.datastore = datastore;
        this.column = column;
        AtomicBoolean skipped = new AtomicBoolean();
        new ReadableRows<>(datastore, column.prefix(), row -> row, () -> skipped.set(true))
                .forEach(row -> size.incrementAndGet());
        incomplete = skipped.get();
        examples = size.get() == 0 ? List.of() : page(null, EXAMPLES);
    }

    /** Whether rows were unreadable when the set was opened; their keys count as absent. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** Never blocks. */
    public long size() {
        return size.get();
    }

    /** A few of the keys, for messages. Never blocks. */
    public List<byte[]> examples() {
        return examples;
    }

    public boolean contains(byte[] key) {
        try {
            return size.get() > 0 && (unwritten.contains(key) || datastore.contains(Space.NODE, key));
        } catch (CorruptDataException unreadable) {
            return false;
        }
    }

    /** Returns whether the key is new. The first key is durable at once, later ones after {@link #persist}. */
    public synchronized boolean add(byte[] key) {
        if (contains(key)) {
            return false;
        }
        try {
            write(key, size.get() == 0 ? Durability.SYNC : Durability.LATER);
        } catch (ClusterException refused) {
            if (unwritten.size() >= MAX_UNWRITTEN) {
                throw refused;
            }
            unwritten.add(key);
        }
        size.incrementAndGet();
        if (examples.size() < EXAMPLES) {
            examples = Stream.concat(examples.stream(), Stream.of(key)).toList();
        }
        return true;
    }

    private void write(byte[] key, Durability durability) {
        datastore.write(new WriteBatch(Purpose.MAKING_ROOM).put(Space.NODE, key, NodeRows.NOTHING), durability);
        unsynced |= durability != Durability.SYNC;
    }

    /** Returns whether the key was there. */
    public synchronized boolean remove(byte[] key) {
        if (!contains(key)) {
            return false;
        }
        datastore.write(new WriteBatch().delete(Space.NODE, key), Durability.LATER);
        unwritten.remove(key);
        size.decrementAndGet();
        if (examples.stream().anyMatch(example -> Arrays.equals(example, key))) {
            examples = page(key, EXAMPLES);
            if (examples.isEmpty() && size.get() > 0) {
                examples = page(null, EXAMPLES);
            }
        }
        return true;
    }

    /** Makes every key durable. */
    public synchronized void persist() {
        for (byte[] key : unwritten) {
            write(key, Durability.LATER);
            unwritten.remove(key);
        }
        if (unsynced) {
            datastore.syncLogged(Duration.ZERO);
            unsynced = false;
        }
    }

    /**
     * The next keys in order.
     *
     * @param after the last key of the previous page; null for the first page
     */
    public List<byte[]> page(byte @Nullable [] after, int limit) {
        byte[] from = after == null ? column.prefix() : KeySearch.successor(after);
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        unwritten.tailSet(from).stream().limit(limit).forEach(keys::add);
        keys.addAll(ReadableRows.of(datastore, from, Row::key).take(limit));
        return keys.stream().limit(limit).toList();
    }

    /** Visits every key without holding a snapshot of the datastore; the action may change the set. */
    public void forEach(Consumer<byte[]> action) {
        for (List<byte[]> keys = page(null, 512); !keys.isEmpty(); keys = page(keys.get(keys.size() - 1), 512)) {
            keys.forEach(action);
        }
    }
}
