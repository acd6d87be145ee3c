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

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * One snapshot scan. Its native iterator must not outlive the database, so every step holds the store's use lock, and
 * the store releases all cursors before it closes.
 */
final class RocksCursor implements Cursor<Row> {
    /** From this many equal leading bytes of both bounds on, a range is taken for a small one. */
    private static final int NARROW_PREFIX_BYTES = 8;

    private static final long WIDE_READAHEAD_BYTES = 1L << 20;

    /** Keeps the engine open for a cursor. */
    interface Owner {
        /** Fails once the engine is closed; to be followed by {@link #leave}. */
        void enter();

        void leave();

        /** What a released cursor fails with. */
        ClusterException gone();

        ClusterException readFailure(byte @Nullable [] key, RocksDBException failure);

        /** Releases the cursor unless that has happened. */
        void forget(RocksCursor cursor);
    }

    private final Owner store;
    private final ReadOptions read;
    private RocksIterator iterator;
    private final Deque<AbstractNativeReference> options = new ArrayDeque<>();
    private final RocksDB db;
    private final ColumnFamilyHandle family;
    /** Lets further iterators see the same rows, to find the key of a corrupt blob; null in a family without blobs. */
    private final @Nullable Snapshot snapshot;
    /** Where the iterator seeks to next, or the key that it returned last. */
    private byte[] position;

    private boolean positioned;
    private boolean ended;
    private boolean released;

    /** Opens the iterator; the caller holds the store's use lock. */
    RocksCursor(Owner store, RocksEngine engine, Space space, byte[] from, byte @Nullable [] to) {
        this.store = store;
        db = engine.db();
        family = engine.family(space);
        position = from;
        snapshot = Tuning.hasBlobs(space) ? db.getSnapshot() : null;
        read = new ReadOptions();
        if (snapshot != null) {
            read.setSnapshot(snapshot);
        }
        options.push(read);
        if (to != null) {
            Slice end = new Slice(to);
            options.addLast(end);
            read.setIterateUpperBound(end);
        }
        if (isWide(from, to)) {
            // a listing reads much and once: it must not push out what single reads use
            read.setFillCache(false).setReadaheadSize(WIDE_READAHEAD_BYTES);
        }
        iterator = db.newIterator(family, read);
    }

    private static boolean isWide(byte[] from, byte @Nullable [] to) {
        return to == null
                || from.length < NARROW_PREFIX_BYTES
                || to.length < NARROW_PREFIX_BYTES
                || !Arrays.equals(from, 0, NARROW_PREFIX_BYTES, to, 0, NARROW_PREFIX_BYTES);
    }

    @Override
    public @Nullable Row next() {
        store.enter();
        try {
            if (released) {
                throw store.gone();
            }
            if (ended) {
                // the native iterator would take the whole process down
                return null;
            }
            return advance();
        } catch (RocksDBException e) {
            ended = true;
            throw RocksFailures.isCorruption(e) ? skipCorrupt(e) : store.readFailure(null, e);
        } finally {
            store.leave();
        }
    }

    private @Nullable Row advance() throws RocksDBException {
        if (positioned) {
            iterator.next();
        } else {
            iterator.seek(position);
        }
        if (iterator.isValid()) {
            byte[] key = iterator.key();
            position = key.clone();
            positioned = true;
            return new Row(key, iterator.value());
        }
        iterator.status();
        ended = true;
        return null;
    }

    /** The engine does not say which keys are corrupt, so seeks find out where they end. */
    private ClusterException skipCorrupt(RocksDBException failure) {
        byte[] start = positioned ? KeySearch.successor(position) : position;
        byte[] key = snapshot == null ? null : corruptBlobKey(start);
        byte[] behind = key != null ? KeySearch.successor(key) : KeySearch.firstBehind(start, this::seekFails);
        if (behind != null) {
            // An iterator that has failed repeats its error on some later seeks.
            iterator.close();
            iterator = db.newIterator(family, read);
            position = behind;
            positioned = false;
            ended = false;
        }
        return store.readFailure(key, failure);
    }

    private boolean seekFails(byte[] key) {
        return !isEmpty(key, key);
    }

    /** The first key from {@code start} on, if the tables can be read there and only its value cannot. */
    private byte @Nullable [] corruptBlobKey(byte[] start) {
        if (seekFails(start)) {
            return null;
        }
        // An iterator reads no blob at or behind its upper bound.
        byte[] behind = KeySearch.firstBehind(start, end -> isEmpty(start, end));
        if (behind == null || behind[behind.length - 1] != 0 || seekFails(behind)) {
            return null;
        }
        byte[] key = Arrays.copyOf(behind, behind.length - 1);
        try (ReadOptions read = new ReadOptions().setSnapshot(snapshot)) {
            db.get(family, read, key);
            return null;
        } catch (RocksDBException e) {
            return key;
        }
    }

    /** Whether a range can be read and has no row. */
    private boolean isEmpty(byte[] from, byte[] to) {
        try (Slice end = new Slice(to);
                ReadOptions read = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(end);
                RocksIterator probe = db.newIterator(family, read)) {
            probe.seek(from);
            return !probe.isValid() && !hasFailed(probe);
        }
    }

    private static boolean hasFailed(RocksIterator iterator) {
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            return true;
        }
    }

    @Override
    public void close() {
        store.forget(this);
    }

    /** Frees the native parts; the caller holds one of the store's locks. */
    void release() {
        if (!released) {
            released = true;
            iterator.close();
            if (snapshot != null) {
                db.releaseSnapshot(snapshot);
            }
            options.forEach(AbstractNativeReference::close);
        }
    }
}
