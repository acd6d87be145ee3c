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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Protects the blocks of completed adds from garbage collection until their pin arrives through the cluster, for at
 * most an hour. The rows survive a restart, which restarts the hour, because the pin may be in the pin set without
 * having reached this node. Each block has one row with the number of the last add that wrote it. A pin therefore
 * releases the blocks of its own and earlier adds, but not those that it shares with a later add.
 *
 * <p>A large add arrives as consecutive streams and is pinned after the last, which may take more than an hour. The
 * holds of adds that ended shortly before a stream began therefore last until that stream ends. Thread-safe.
 */
public final class PendingPinHolds {
    private static final long MAX_HOLD_NANOS = 3_600_000_000_000L;
    /** Adds that end within this time expire together, which bounds the memory that tracks them. */
    private static final long GROUP_NANOS = 60_000_000_000L;

    /** The longest pause between two streams of one add, during which the adder waits for slow peers. */
    private static final long NEXT_STREAM_NANOS = 300_000_000_000L;

    private static final long NONE = Long.MIN_VALUE;
    private static final long NUMBERS_PER_BOUND = 1 << 20;

    private final Datastore datastore;
    private final LongSupplier nanoTime;
    private final Lock lock;
    private final GarbageLedger garbage;
    /** The start times of the running streams. */
    private final List<Long> running = new ArrayList<>();

    private final List<AddGroup> adds = new ArrayList<>();
    private long lastAdd;
    private long storedBound;
    private long expiredUpTo;

    /** A group of adds: the highest add number, when the first of them ended, and when they expire. */
    private record AddGroup(long upTo, long endedNanos, long untilNanos) {}

    /** The lock serializes a pin's release of a block and an add's retention of it. */
    PendingPinHolds(Datastore datastore, LongSupplier nanoTime, Lock lock, GarbageLedger garbage) {
        this.datastore = datastore;
        this.nanoTime = nanoTime;
        this.lock = lock;
        this.garbage = garbage;
        lastAdd = highestNumber();
        if (lastAdd > 0) {
            long now = nanoTime.getAsLong();
            adds.add(new AddGroup(lastAdd, now, now + MAX_HOLD_NANOS));
        }
    }

    /** Prefers the stored bound, because a scan passes the tombstone of every block that was added lately. */
    private long highestNumber() {
        try {
            byte[] bound = datastore.get(Space.NODE, NodeRows.ADD_BOUND);
            return bound == null ? scanHighestNumber() : ByteBuffer.wrap(bound).getLong();
        } catch (CorruptDataException corrupt) {
            return scanHighestNumber();
        }
    }

    private long scanHighestNumber() {
        long highest = 0;
        try (Cursor<Row> rows = rows()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                highest = Math.max(highest, ByteBuffer.wrap(row.value()).getLong());
            }
        }
        return highest;
    }

    private Cursor<Row> rows() {
        return ReadableRows.of(datastore, NodeRows.from(NodeRows.AWAITED), row -> row);
    }

    /** Registers the start of a block stream and returns the token for {@link #streamEnded}. */
    long streamStarted() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            running.add(now);
            return now;
        } finally {
            lock.unlock();
        }
    }

    /** Registers the end of a stream. A complete stream restarts the hour of the adds that it may continue. */
    void streamEnded(long begun, boolean complete) {
        lock.lock();
        try {
            running.remove(Long.valueOf(begun));
            if (complete) {
                long until = nanoTime.getAsLong() + MAX_HOLD_NANOS;
                adds.replaceAll(
                        some -> mayContinue(some, begun) ? new AddGroup(some.upTo(), some.endedNanos(), until) : some);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether a stream may continue one of these adds. */
    private static boolean mayContinue(AddGroup some, long begun) {
        long pause = begun - some.endedNanos();
        return pause >= 0 && pause <= GROUP_NANOS + NEXT_STREAM_NANOS;
    }

    /** Holds the blocks of an add, after which the caller may release its own hold. */
    void hold(HeldBlocks added) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(next()).array();
        added.forEach(datastore, some -> {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            some.forEach(cid -> batch.put(Space.NODE, NodeRows.awaited(cid.multihash()), number));
            write(batch);
        });
        added.handOver();
    }

    private long next() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            AddGroup newest = adds.isEmpty() ? null : adds.get(adds.size() - 1);
            if (newest != null && now - newest.endedNanos() < GROUP_NANOS) {
                adds.set(adds.size() - 1, new AddGroup(++lastAdd, newest.endedNanos(), newest.untilNanos()));
            } else {
                adds.add(new AddGroup(++lastAdd, now, now + MAX_HOLD_NANOS));
            }
            return lastAdd;
        } finally {
            lock.unlock();
        }
    }

    private void write(WriteBatch batch) {
        lock.lock();
        try {
            long bound = lastAdd > storedBound ? lastAdd + NUMBERS_PER_BOUND : storedBound;
            if (bound != storedBound) {
                batch.put(
                        Space.NODE,
                        NodeRows.ADD_BOUND,
                        ByteBuffer.allocate(Long.BYTES).putLong(bound).array());
            }
            datastore.write(batch, Durability.LATER);
            storedBound = bound;
        } finally {
            lock.unlock();
        }
    }

    /** Whether an add is waiting for the pin of this root. */
    public boolean isPending(Cid root) {
        return numberOf(root) != NONE;
    }

    /** The number of the last add that wrote a block. An unreadable row counts as held by the oldest add. */
    private long numberOf(Cid block) {
        try {
            byte[] value = datastore.get(Space.NODE, NodeRows.awaited(block.multihash()));
            return value == null ? NONE : ByteBuffer.wrap(value).getLong();
        } catch (CorruptDataException corrupt) {
            return 0;
        }
    }

    /** Releases the blocks of an add whose pin has been written. */
    public void pinned(Cid root, HeldBlocks reached) {
        reached.handOver();
        long number = numberOf(root);
        if (number != NONE) {
            reached.forEach(datastore, some -> release(some, number));
        }
    }

    private void release(List<Cid> some, long upTo) {
        WriteBatch batch = new WriteBatch();
        lock.lock();
        try {
            for (Cid cid : some) {
                long number = numberOf(cid);
                if (number != NONE && number <= upTo) {
                    batch.delete(Space.NODE, NodeRows.awaited(cid.multihash()));
                }
            }
            datastore.write(batch, Durability.LATER);
        } finally {
            lock.unlock();
        }
    }

    private boolean isExpired(AddGroup some, long now) {
        return now - some.untilNanos() > 0 && running.stream().noneMatch(begun -> mayContinue(some, begun));
    }

    /** Removes the rows of adds whose pins did not arrive in time, and returns whether other rows remain. */
    public boolean expire() {
        boolean remain = false;
        try (Cursor<Row> rows = rows()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                remain |= !removeIfExpired(row);
            }
        }
        return remain;
    }

    private boolean removeIfExpired(Row row) {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            while (!adds.isEmpty() && isExpired(adds.get(0), now)) {
                expiredUpTo = adds.remove(0).upTo();
            }
            if (ByteBuffer.wrap(row.value()).getLong() > expiredUpTo) {
                return false;
            }
        } finally {
            lock.unlock();
        }
        Multihash hash = NodeRows.hashOf(row.key());
        release(List.of(Cid.v1(Cid.RAW, hash)), expiredUpTo);
        garbage.mayHaveGrown();
        return true;
    }
}
