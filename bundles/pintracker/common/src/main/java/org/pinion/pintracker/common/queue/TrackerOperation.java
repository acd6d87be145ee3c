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
package org.pinion.pintracker.common.queue;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** A queued or running pin or unpin on the IPFS node. Only the tracker's lane modifies it; any thread may read it. */
public final class TrackerOperation {
    private final Cid cid;
    private final Kind kind;
    private final boolean priority;
    private String owner = OwnerQueues.OPERATOR;
    private volatile boolean running;
    private volatile int attempts;
    private volatile long sinceMillis;
    private int turns;
    private boolean recursive;
    private @Nullable CompletableFuture<Void> work;
    private @Nullable OperationQueue queue;
    private long number;

    /** The type of an operation. */
    public enum Kind {
        /** Pins the CID. */
        PIN,
        /** Unpins a CID that was removed from the pin set. */
        UNPIN,
        /** Unpins a CID that is allocated to other peers. */
        REMOTE
    }

    public TrackerOperation(Cid cid, Kind kind, boolean priority, int attempts, long sinceMillis) {
        this.cid = cid;
        this.kind = kind;
        this.priority = priority;
        this.attempts = attempts;
        this.sinceMillis = sinceMillis;
    }

    public Cid cid() {
        return cid;
    }

    public Kind kind() {
        return kind;
    }

    public boolean priority() {
        return priority;
    }

    /** Identifies the user in whose turn a pin runs; all pins without requests share one owner. Only for the tracker's lane. */
    public String owner() {
        return owner;
    }

    void owner(String key) {
        owner = key;
    }

    public boolean isRunning() {
        return running;
    }

    /** Whether the operation has started to pin more than the root block. Only for the tracker's lane. */
    public boolean isRecursive() {
        return recursive;
    }

    public void recursive(boolean started) {
        recursive = started;
    }

    public int attempts() {
        return attempts;
    }

    public long sinceMillis() {
        return sinceMillis;
    }

    /** How often the operation was started, including the starts that were preempted. */
    public int turns() {
        return turns;
    }

    public void start(long nowMillis) {
        running = true;
        attempts++;
        turns++;
        sinceMillis = nowMillis;
    }

    /** Returns a copy to requeue after preemption. The preempted start does not count as an attempt. */
    TrackerOperation preempted(long nowMillis) {
        TrackerOperation next = new TrackerOperation(cid, kind, priority, attempts - 1, nowMillis);
        next.turns = turns;
        next.owner = owner;
        return next;
    }

    /** Records the queue that contains this operation, and its position. */
    void enqueuedIn(OperationQueue target, long position) {
        queue = target;
        number = position;
    }

    /** Removes this operation from its queue, if it is in one. */
    void dequeue() {
        OperationQueue target = queue;
        if (target != null) {
            target.remove(number);
            queue = null;
        }
    }

    /** Whether this operation is in the given queue. */
    boolean isIn(OperationQueue target) {
        return target.equals(queue);
    }

    /** Sets the future that is cancelled with this operation. */
    public void work(CompletableFuture<Void> future) {
        work = future;
    }

    void cancel() {
        dequeue();
        CompletableFuture<Void> current = work;
        if (current != null) {
            current.cancel(true);
        }
    }
}
