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

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * How far syncs have brought the log to the disk, as sequence numbers of the engine. Who has time waits here for a sync that
 * somebody else makes: two at once would only wait for each other. Any thread.
 */
final class SyncedWrites {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition further = lock.newCondition();
    private long synced;
    /** Whether nobody made a synced write since a wait was in vain: the next one would be, too. */
    private volatile boolean quiet;

    /** A synced write has brought everything up to a sequence number to the disk; more such writes may follow. */
    void written(long sequence) {
        quiet = false;
        reached(sequence);
    }

    /** Everything up to a sequence number is on disk. */
    void reached(long sequence) {
        lock.lock();
        try {
            if (sequence > synced) {
                synced = sequence;
                further.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether everything up to a sequence number is on disk, now or within a time; false, too, for an interrupted caller. */
    boolean await(long sequence, Duration atMost) {
        long left = atMost.toNanos();
        lock.lock();
        try {
            while (synced < sequence) {
                if (left <= 0 || quiet) {
                    quiet = true;
                    return false;
                }
                left = further.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }
}
