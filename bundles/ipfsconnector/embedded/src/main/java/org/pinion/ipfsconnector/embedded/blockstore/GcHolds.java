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

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * Protects the blocks of running adds and pins from garbage collection. Thread-safe; changes take the write lock of the
 * blockstore.
 */
public final class GcHolds {
    private final Datastore datastore;
    private final Lock lock;
    private final GarbageLedger garbage;
    private final Set<HeldBlocks> openHolds = new HashSet<>();
    private long nextId;
    private volatile boolean closed;
    private @Nullable MarkFilter marks;

    GcHolds(Datastore datastore, Lock lock, GarbageLedger garbage) {
        this.datastore = datastore;
        this.lock = lock;
        this.garbage = garbage;
    }

    /** Opens a new hold, which the caller must close. */
    public HeldBlocks open() {
        return Locks.call(lock, () -> {
            HeldBlocks held = new HeldBlocks(this, nextId++);
            openHolds.add(held);
            return held;
        });
    }

    /**
     * Holds a block, stored or not. If it exists after this call, no garbage collection removes it. Returns whether it
     * is new to {@code held}.
     */
    public boolean hold(@Nullable HeldBlocks held, Cid cid) {
        lock.lock();
        try {
            if (marks != null) {
                marks.add(cid.multihash());
                if (held != null) {
                    held.mayLeaveGarbage();
                }
            }
            return held == null || held.add(cid.toV1(), datastore);
        } finally {
            lock.unlock();
        }
    }

    /** Moves the blocks of a hold from memory into rows if there are more than that many. */
    void spillAbove(HeldBlocks held, int blocks) {
        lock.lock();
        try {
            if (held.recent().size() > blocks && !closed) {
                held.spill(datastore);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether a running add or pin has reached a block. */
    public boolean isHeld(Cid cid) {
        return Locks.call(lock, () -> openHolds.stream().anyMatch(held -> held.contains(cid.toV1(), datastore)));
    }

    /** Returns false if the root of a subtree is held. Otherwise it returns the result of a task, during which no hold changes. */
    public boolean unlessSubtreeHeld(Cid root, BooleanSupplier task) {
        return Locks.call(
                lock,
                () -> !closed
                        && openHolds.stream()
                                .noneMatch(held -> held.keepsSubtrees() && held.contains(root.toV1(), datastore))
                        && task.getAsBoolean());
    }

    /** Whether an add or pin is running. */
    public boolean hasOpen() {
        return Locks.call(lock, () -> !openHolds.isEmpty());
    }

    /** Stops modifying rows, because a successor numbers its holds from zero again. */
    void close() {
        closed = true;
    }

    /** Releases the blocks of a hold. */
    void release(HeldBlocks held) {
        Locks.run(lock, () -> {
            if (openHolds.remove(held) && !closed) {
                if (held.leavesGarbage(datastore)) {
                    garbage.mayHaveGrown();
                }
                held.clear(datastore);
            }
        });
    }

    /**
     * Marks the blocks that are held now, and every block that is stored or held from now on, until {@link
     * #stopMarking} or the next call. The pins must be listed after this call, because a hold is released only after its pin has been written.
     */
    public void markInto(MarkFilter filter) {
        Locks.run(lock, () -> {
            marks = filter;
            openHolds.forEach(HeldBlocks::mayLeaveGarbage);
            openHolds.forEach(held -> held.recent().forEach(v1 -> filter.add(v1.multihash())));
        });
        datastore
                .scan(Space.NODE, NodeRows.KEPT.prefix(), NodeRows.KEPT.end())
                .forEach(row ->
                        filter.add(NodeRows.KEPT.keyOf(row.key()).getValue().multihash()));
    }

    /** Whether a filter has received every hold since it was passed to {@link #markInto}. */
    public boolean isMarking(MarkFilter filter) {
        return Locks.call(lock, () -> filter.equals(marks));
    }

    /** Stops adding to a filter, which can then no longer be used for a sweep. */
    public void stopMarking(MarkFilter filter) {
        Locks.run(lock, () -> {
            if (filter.equals(marks)) {
                marks = null;
            }
        });
    }
}
