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

import java.util.concurrent.atomic.AtomicLong;

/**
 * Records what garbage collection needs in order to skip useless work. Nothing here decides that a block is removed, so
 * an error can only keep garbage for longer. It is not stored: after a start the blockstore may contain any garbage,
 * whichever release wrote it. Thread-safe.
 */
public final class GarbageLedger {
    private final AtomicLong version = new AtomicLong(1);
    private final AtomicLong cachedBytes = new AtomicLong();
    private final AtomicLong uncompactedBytes = new AtomicLong();
    private volatile long collectedVersion;

    GarbageLedger() {}

    /** Records that blocks may have become garbage. Call it after the change. */
    public void mayHaveGrown() {
        version.incrementAndGet();
    }

    /** Changes whenever blocks may have become garbage. */
    public long version() {
        return version.get();
    }

    /** Records that a collection that began at the given {@link #version} has removed all the garbage of that time. */
    public void collected(long begunAt) {
        collectedVersion = begunAt;
    }

    /** Whether no block can have become garbage since the last complete collection began. */
    public boolean isCollected() {
        return collectedVersion == version.get();
    }

    /** The bytes of all blocks that were stored for readers, without a hold, since the start. */
    public long cachedBytes() {
        return cachedBytes.get();
    }

    void cached(long bytes) {
        cachedBytes.addAndGet(bytes);
        mayHaveGrown();
    }

    /** The bytes that were removed since the datastore was last compacted. */
    public long uncompactedBytes() {
        return uncompactedBytes.get();
    }

    void removed(long bytes) {
        uncompactedBytes.addAndGet(bytes);
    }

    /** Records that a compaction has freed the space of that many of the {@link #uncompactedBytes}. */
    public void compacted(long bytes) {
        uncompactedBytes.addAndGet(-bytes);
    }
}
