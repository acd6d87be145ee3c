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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReadableRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.BlockLeaseProtocol;

/**
 * Protects the blocks of completed adds from garbage collection until their pin arrives through the cluster, for
 * an hour. The rows survive a restart, which restarts the hour, because the pin may be in the pin set without
 * having reached this node. Each block has one row with the number of the last add that wrote it. A pin therefore
 * releases the blocks of its own and earlier adds, but not those that it shares with a later add.
 *
 * <p>A large add arrives as consecutive streams and is pinned after the last, which may take more than an hour. The
 * holds of adds that ended shortly before a stream began therefore last until that stream ends. Neither streams nor restarts
 * extend a hold beyond eight days of uptime. Thread-safe.
 */
public final class PendingPinHolds {
    private static final long MAX_HOLD_NANOS = 3_600_000_000_000L;
    /** Adds that end within this time expire together, which bounds the memory that tracks them. */
    private static final long GROUP_NANOS = 60_000_000_000L;

    /** The longest pause between two streams of one add, during which the adder waits for slow peers. */
    private static final long NEXT_STREAM_NANOS = 300_000_000_000L;

    /** Longer than any stream, so that the hold of an add's beginning lasts until its pin. */
    private static final long MAX_AGE_NANOS =
            BlockLeaseProtocol.MAX_ADD_AGE.plusDays(1).toNanos();

    /** An add that has been silent for so long does not continue. */
    public static final Duration QUIET = Duration.ofNanos(GROUP_NANOS + NEXT_STREAM_NANOS);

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
    private long savedExpiredUpTo;

    /** A group of adds: the highest add number, when the first of them ended, when they expire, and the limit of renewals. */
    private record AddGroup(long upTo, long endedNanos, long untilNanos, long deadlineNanos) {}

    /** The lock serializes a pin's release of a block and an add's retention of it. */
    PendingPinHolds(Datastore datastore, LongSupplier nanoTime, Lock lock, GarbageLedger garbage) {
        this.datastore = datastore;
        this.nanoTime = nanoTime;
        this.lock = lock;
        this.garbage = garbage;
        for (ByteBuffer ages = savedAges(); ages.remaining() >= 2 * Long.BYTES; ) {
            lastAdd = ages.getLong();
            adds.add(newGroup(lastAdd, ages.getLong()));
        }
        long highest = highestNumber();
        // A new add joins the last group, which therefore must not be an old one.
        lastAdd = Math.max(lastAdd, highest);
        if (lastAdd > 0) {
            adds.add(newGroup(lastAdd, 0));
        }
    }

    private AddGroup newGroup(long upTo, long ageNanos) {
        long now = nanoTime.getAsLong();
        return new AddGroup(upTo, now, now + MAX_HOLD_NANOS, now + MAX_AGE_NANOS - ageNanos);
    }

    /** Without readable ages, all holds count as new. */
    private ByteBuffer savedAges() {
        try {
            return ByteBuffer.wrap(NodeRows.ADD_AGES.getOr(datastore, NodeRows.NOTHING));
        } catch (CorruptDataException corrupt) {
            return ByteBuffer.allocate(0);
        }
    }

    /** Prefers the stored bound, because a scan passes the tombstone of every block that was added lately. */
    private long highestNumber() {
        try {
            Long bound = NodeRows.ADD_BOUND.get(datastore);
            return bound == null ? scanHighestNumber() : bound;
        } catch (CorruptDataException corrupt) {
            return scanHighestNumber();
        }
    }

    private long scanHighestNumber() {
        LongAccumulator highest = new LongAccumulator(Math::max, 0);
        rows().forEach(row -> highest.accumulate(ByteBuffer.wrap(row.value()).getLong()));
        return highest.get();
    }

    private Cursor<Row> rows() {
        return ReadableRows.of(datastore, NodeRows.AWAITED.prefix(), row -> row);
    }

    /** Registers the start of a block stream and returns the token for {@link #streamEnded}. */
    long streamStarted() {
        return Locks.call(lock, () -> {
            long now = nanoTime.getAsLong();
            running.add(now);
            return now;
        });
    }

    /** Throws if the earlier streams of this one's add may have lost their holds. */
    void checkStream(long begun) {
        BlockLeaseProtocol.checkAddAge(nanoTime.getAsLong() - begun);
        if (!Locks.call(lock, () -> running.contains(begun))) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "an operator has ended the leases of this node; add the content again");
        }
    }

    /** Registers the end of a stream. A complete stream restarts the hour of the adds that it may continue. */
    void streamEnded(long begun, boolean complete) {
        Locks.run(lock, () -> {
            running.remove(Long.valueOf(begun));
            if (complete) {
                long until = nanoTime.getAsLong() + MAX_HOLD_NANOS;
                adds.replaceAll(some -> mayContinue(some, begun)
                        ? new AddGroup(some.upTo(), some.endedNanos(), until, some.deadlineNanos())
                        : some);
            }
        });
    }

    /** Whether a stream may continue one of these adds. */
    private static boolean mayContinue(AddGroup some, long begun) {
        long pause = begun - some.endedNanos();
        return pause >= 0 && pause <= QUIET.toNanos();
    }

    /** Holds the blocks of an add, after which the caller may release its own hold. */
    void hold(HeldBlocks added) {
        long number = next();
        added.forEach(datastore, some -> {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            some.forEach(cid -> batch.put(NodeRows.AWAITED, cid.multihash(), number));
            write(batch);
        });
        added.handOver();
    }

    /** Adds the holds of blocks to a batch, and writes it. {@code add} is from {@link #next}. */
    void hold(Collection<Multihash> blocks, long add, WriteBatch batch) {

        blocks.forEach(hash -> batch.put(NodeRows.AWAITED, hash, add));
        write(batch);
    }

    /** Holds blocks for an earlier add, unless a later one does. It takes the place of a receipt, so a full disk accepts it. */
    void holdAtLeast(List<Cid> blocks, long add) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        Locks.run(lock, () -> {
            blocks.stream()
                    .filter(cid -> numberOf(cid) < add)
                    .forEach(cid -> batch.put(NodeRows.AWAITED, cid.multihash(), add));
            write(batch);
        });
    }

    /** The number of a new add. */
    long next() {
        return Locks.call(lock, () -> {
            long now = nanoTime.getAsLong();
            AddGroup newest = adds.isEmpty() ? null : adds.get(adds.size() - 1);
            if (newest != null && now - newest.endedNanos() < GROUP_NANOS) {
                adds.set(
                        adds.size() - 1,
                        new AddGroup(++lastAdd, newest.endedNanos(), newest.untilNanos(), newest.deadlineNanos()));
            } else {
                adds.add(newGroup(++lastAdd, 0));
            }
            return lastAdd;
        });
    }

    private void write(WriteBatch batch) {
        Locks.run(lock, () -> {
            long bound = lastAdd > storedBound ? lastAdd + NUMBERS_PER_BOUND : storedBound;
            if (bound != storedBound) {
                batch.put(NodeRows.ADD_BOUND, bound);
            }
            datastore.write(batch, Durability.LATER);
            storedBound = bound;
        });
    }

    /** Whether an add is waiting for the pin of this root. */
    public boolean isPending(Cid root) {
        return numberOf(root) != NONE;
    }

    /** The number of the last add that wrote a block. An unreadable row counts as held by the oldest add. */
    private long numberOf(Cid block) {
        try {
            return NodeRows.AWAITED.getOr(datastore, block.multihash(), NONE);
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

    /** Ends the holds of blocks that no later add has written. */
    void release(List<Cid> some, long upTo) {
        WriteBatch batch = new WriteBatch();
        Locks.run(lock, () -> {
            for (Cid cid : some) {
                long number = numberOf(cid);
                if (number != NONE && number <= upTo) {
                    batch.delete(NodeRows.AWAITED, cid.multihash());
                }
            }
            datastore.write(batch, Durability.LATER);
        });
    }

    private boolean isExpired(AddGroup some, long now) {
        return now - some.deadlineNanos() >= 0 || (now - some.untilNanos() > 0 && !isContinued(some));
    }

    private boolean isContinued(AddGroup some) {
        return running.stream().anyMatch(begun -> mayContinue(some, begun));
    }

    /** Ends the oldest groups while they have expired or meet a condition, and returns the highest number that has ended. */
    private long endGroups(Predicate<AddGroup> condition) {
        return Locks.call(lock, () -> {
            long now = nanoTime.getAsLong();
            while (!adds.isEmpty() && (isExpired(adds.get(0), now) || condition.test(adds.get(0)))) {
                expiredUpTo = adds.remove(0).upTo();
            }
            return expiredUpTo;
        });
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
        long ended = endGroups(some -> false);
        if (ByteBuffer.wrap(row.value()).getLong() > ended) {
            return false;
        }
        Multihash hash = NodeRows.AWAITED.keyOf(row.key());
        release(List.of(Cid.v1(Cid.RAW, hash)), ended);
        garbage.mayHaveGrown();
        return true;
    }

    /** Stores the ages of the holds, so that a restart neither resets them nor revives those that have expired. */
    public void saveAges() {
        Locks.run(lock, () -> {
            long ended = endGroups(some -> false);
            if (adds.isEmpty() && ended == savedExpiredUpTo) {
                return;
            }
            long now = nanoTime.getAsLong();
            ByteBuffer ages = ByteBuffer.allocate((1 + adds.size()) * 2 * Long.BYTES)
                    .putLong(ended)
                    .putLong(MAX_AGE_NANOS);
            adds.forEach(some -> ages.putLong(some.upTo()).putLong(MAX_AGE_NANOS - (some.deadlineNanos() - now)));
            write(new WriteBatch(Purpose.MAKING_ROOM).put(NodeRows.ADD_AGES, ages.array()));
            savedExpiredUpTo = ended;
        });
    }

    /** Ends the holds of the adds that have been {@link #QUIET}, and returns whether others remain. */
    public boolean endQuiet() {
        long latestUntil = nanoTime.getAsLong() - QUIET.toNanos() + MAX_HOLD_NANOS;
        endGroups(some -> some.untilNanos() - latestUntil < 0 && !isContinued(some));
        return expire();
    }

    /** Ends all holds, and fails the running streams at their next batch. */
    public void endAll() {
        Locks.run(lock, () -> {
            running.clear();
            endGroups(some -> true);
        });
        expire();
    }

    /** The number of streams that are being stored. */
    public int runningStreams() {
        return Locks.call(lock, running::size);
    }

    /** The blocks that have a row, which an expired hold has until the next collection. */
    public Cursor<Multihash> blocks() {
        return rows().map(row -> NodeRows.AWAITED.keyOf(row.key()));
    }

    /** The time until the last hold expires, unless it is renewed. */
    public Duration remaining() {
        long now = nanoTime.getAsLong();
        return Duration.ofNanos(Locks.call(
                lock,
                () -> adds.stream()
                        .mapToLong(some -> Math.min(some.untilNanos() - now, some.deadlineNanos() - now))
                        .reduce(0, Math::max)));
    }
}
