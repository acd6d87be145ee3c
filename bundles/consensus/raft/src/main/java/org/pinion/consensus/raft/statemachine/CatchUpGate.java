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
package org.pinion.consensus.raft.statemachine;

import java.util.concurrent.locks.ReentrantLock;
import org.pinion.consensus.common.DeferredUnpins;
import org.pinion.consensus.raft.snapshot.SnapshotFile;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.spi.state.internal.UnpinHolds;

/**
 * Defers unpins from the start of the engine until this peer has caught up, because a replayed entry may hold an unpin
 * that a later entry undoes. Its lock serializes the engine's changes to the pin set and the release of the unpins.
 */
final class CatchUpGate {

    private final ReentrantLock lock = new ReentrantLock();
    private final PinStorage storage;
    private final DeferredUnpins deferred;
    private PinRemovals removals;

    CatchUpGate(PinStorage storage) {
        this.storage = storage;
        deferred = new DeferredUnpins(storage.store(), storage.pins(), storage.codec());
        removals = new PinRemovals(storage, UnpinHolds.Hold.DEFERRED);
    }

    /** Takes the lock for changes of the pin set, and returns how to remove pins until {@link #leave}. */
    PinRemovals enter() {
        lock.lock();
        return removals;
    }

    void leave() {
        lock.unlock();
    }

    /**
     * Ends deferring and releases a page of the deferred unpins; returns whether it has to be called again. It does not wait for
     * the lock, which the engine holds for as long as it installs a snapshot.
     */
    boolean release(SnapshotFile.Listener listener) {
        if (!lock.tryLock()) {
            return true;
        }
        try {
            removals = new PinRemovals(storage, UnpinHolds.Hold.NONE);
            return deferred.releasePage(listener::changed);
        } finally {
            lock.unlock();
        }
    }
}
