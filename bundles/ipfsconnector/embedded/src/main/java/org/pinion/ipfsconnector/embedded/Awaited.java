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
package org.pinion.ipfsconnector.embedded;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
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
final class Awaited {
    private static final long LONGEST_NANOS = 3_600_000_000_000L;
    /** Adds that end within this time expire together, which bounds the memory that tracks them. */
    private static final long TOGETHER_NANOS = 60_000_000_000L;

    /** The longest pause between two streams of one add, during which the adder waits for slow peers. */
    private static final long NEXT_STREAM_NANOS = 300_000_000_000L;

    private static final long NONE = Long.MIN_VALUE;

    private final Datastore datastore;
    private final LongSupplier nanoTime;
    private final Lock gate;
    /** The start times of the running streams. */
    private final List<Long> running = new ArrayList<>();

    private final List<Adds> adds = new ArrayList<>();
    private long lastAdd;
    private long givenUp;

    /** A group of adds: the highest add number, when the first of them ended, and when they expire. */
    private record Adds(long upTo, long endedNanos, long untilNanos) {}

    /** The lock serializes a pin's release of a block and an add's retention of it. */
    Awaited(Datastore datastore, LongSupplier nanoTime, Lock gate) {
        this.datastore = datastore;
        this.nanoTime = nanoTime;
        this.gate = gate;
        try (Cursor<Row> rows = rows()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                lastAdd = Math.max(lastAdd, ByteBuffer.wrap(row.value()).getLong());
            }
        }
        if (lastAdd > 0) {
            long now = nanoTime.getAsLong();
            adds.add(new Adds(lastAdd, now, now + LONGEST_NANOS));
        }
    }

    private Cursor<Row> rows() {
        return ReadableRows.of(datastore, NodeRows.from(NodeRows.AWAITED), row -> row);
    }

    /** Registers the start of a block stream and returns the token for {@link #ended}. */
    long begun() {
        gate.lock();
        try {
            long now = nanoTime.getAsLong();
            running.add(now);
            return now;
        } finally {
            gate.unlock();
        }
    }

    /** Registers the end of a stream. A complete stream restarts the hour of the adds that it may continue. */
    void ended(long begun, boolean complete) {
        gate.lock();
        try {
            running.remove(Long.valueOf(begun));
            if (complete) {
                long until = nanoTime.getAsLong() + LONGEST_NANOS;
                adds.replaceAll(some -> goesOn(some, begun) ? new Adds(some.upTo(), some.endedNanos(), until) : some);
            }
        } finally {
            gate.unlock();
        }
    }

    /** Whether a stream may continue one of these adds. */
    private static boolean goesOn(Adds some, long begun) {
        long pause = begun - some.endedNanos();
        return pause >= 0 && pause <= TOGETHER_NANOS + NEXT_STREAM_NANOS;
    }

    /** Holds the blocks of an add, after which the caller may release its own hold. */
    void hold(Kept brought) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(next()).array();
        brought.forEach(datastore, some -> {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            some.forEach(cid -> batch.put(Space.NODE, NodeRows.awaited(cid.multihash()), number));
            write(batch);
        });
    }

    private long next() {
        gate.lock();
        try {
            long now = nanoTime.getAsLong();
            Adds newest = adds.isEmpty() ? null : adds.get(adds.size() - 1);
            if (newest != null && now - newest.endedNanos() < TOGETHER_NANOS) {
                adds.set(adds.size() - 1, new Adds(++lastAdd, newest.endedNanos(), newest.untilNanos()));
            } else {
                adds.add(new Adds(++lastAdd, now, now + LONGEST_NANOS));
            }
            return lastAdd;
        } finally {
            gate.unlock();
        }
    }

    private void write(WriteBatch batch) {
        gate.lock();
        try {
            datastore.write(batch, Durability.LATER);
        } finally {
            gate.unlock();
        }
    }

    /** Whether an add is waiting for the pin of this root. */
    boolean isFor(Cid root) {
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
    void pinned(Cid root, Kept reached) {
        long number = numberOf(root);
        if (number != NONE) {
            reached.forEach(datastore, some -> letGo(some, number));
        }
    }

    private void letGo(List<Cid> some, long upTo) {
        WriteBatch batch = new WriteBatch();
        gate.lock();
        try {
            for (Cid cid : some) {
                long number = numberOf(cid);
                if (number != NONE && number <= upTo) {
                    batch.delete(Space.NODE, NodeRows.awaited(cid.multihash()));
                }
            }
            datastore.write(batch, Durability.LATER);
        } finally {
            gate.unlock();
        }
    }

    private boolean isOver(Adds some, long now) {
        return now - some.untilNanos() > 0 && running.stream().noneMatch(begun -> goesOn(some, begun));
    }

    /** Removes the rows of adds whose pins did not arrive in time. */
    void expire() {
        try (Cursor<Row> rows = rows()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                removeIfExpired(row);
            }
        }
    }

    private void removeIfExpired(Row row) {
        gate.lock();
        try {
            long now = nanoTime.getAsLong();
            while (!adds.isEmpty() && isOver(adds.get(0), now)) {
                givenUp = adds.remove(0).upTo();
            }
            if (ByteBuffer.wrap(row.value()).getLong() > givenUp) {
                return;
            }
        } finally {
            gate.unlock();
        }
        Multihash hash = NodeRows.hashOf(row.key());
        letGo(List.of(Cid.v1(Cid.RAW, hash)), givenUp);
    }
}
