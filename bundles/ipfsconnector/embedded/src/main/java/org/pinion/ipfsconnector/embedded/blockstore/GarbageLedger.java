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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what garbage collection needs in order to skip useless work. Nothing here decides that a block is removed, so
 * an error can only keep garbage for longer. After a start the blockstore may contain any garbage, unless {@link
 * #rememberIfCollected} has stored that it does not. Thread-safe.
 */
public final class GarbageLedger {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** A rebuild of the index of the pins deletes this row too. */
    private static final SingleRow<byte[]> COLLECTED = SingleRow.derived(
            Space.NODE, "m/gc", ColumnCodec.EMPTY, "nothing has become garbage since the last collection");

    private static final SingleRow<Cid> SWEPT_TO = SingleRow.derived(
            Space.NODE, "m/sweep", ColumnCodec.CID, "the position of an unfinished collection of a large store");

    private static final SingleRow<byte[]> ERASED = SingleRow.source(
            Space.NODE, "m/erased", ColumnCodec.EMPTY, "the trash was emptied, and the files may still have the bytes");

    private final Datastore datastore;
    private final AtomicLong version = new AtomicLong(1);
    private final AtomicLong cachedBytes = new AtomicLong();
    private final AtomicLong uncompactedBytes = new AtomicLong();
    private volatile long collectedVersion;
    private volatile boolean remembered;
    private volatile @Nullable Cid interruptedAt;
    private boolean hasPosition;
    private volatile long erasure;

    GarbageLedger(Datastore datastore) {
        this.datastore = datastore;
        try {
            erasure = ERASED.exists(datastore) ? 1 : 0;
            remembered = COLLECTED.exists(datastore);
            Cid position = SWEPT_TO.get(datastore);
            interruptedAt = position;
            hasPosition = position != null;
        } catch (CorruptDataException unreadable) {
            remembered = false;
        }
    }

    /** Records that blocks may have become garbage. Call it after the change. */
    public synchronized void mayHaveGrown() {
        version.incrementAndGet();
        if (remembered) {
            remembered = false;
            write(new WriteBatch().delete(COLLECTED));
        }
    }

    /** Stores {@link #isCollected}, so that a node whose pins keep it above the watermark does not walk them after each start. */
    public synchronized void rememberIfCollected() {
        if (isCollected() && !remembered) {
            remembered = true;
            write(new WriteBatch(Purpose.MAKING_ROOM).mark(COLLECTED));
        }
    }

    /** As {@link #isCollected}, also across a restart. It misses the blocks of adds and pins that the restart cut short. */
    public boolean isProbablyCollected() {
        return remembered || isCollected();
    }

    /** The block behind which the last run of the node left a sweep unfinished; null if there is none, or another has begun. */
    public @Nullable Cid interruptedAt() {
        return interruptedAt;
    }

    /** Stores how far a sweep has come, or with null that none has to be resumed. */
    public synchronized void sweptTo(@Nullable Cid position) {
        interruptedAt = null;
        if (position != null) {
            write(new WriteBatch(Purpose.MAKING_ROOM).put(SWEPT_TO, position));
        } else if (hasPosition) {
            write(new WriteBatch().delete(SWEPT_TO));
        }
        hasPosition = position != null;
    }

    private void write(WriteBatch batch) {
        try {
            datastore.write(batch, Datastore.Durability.LATER);
        } catch (ClusterException refused) {
            LOG.debug("the state of garbage collection was not stored: {}", refused.getMessage());
        }
    }

    /** Records that content was erased. Call it after its unpin. */
    public synchronized void erased() {
        erasure++;
        write(new WriteBatch(Purpose.MAKING_ROOM).mark(ERASED));
    }

    /** Changes with every erasure; 0 if none waits for a purge of the datastore's files. */
    public long erasure() {
        return erasure;
    }

    /** Records that a collection that began at the given {@link #erasure} has purged the files. */
    public synchronized void purged(long begunAt) {
        if (erasure == begunAt) {
            erasure = 0;
            write(new WriteBatch().delete(ERASED));
        }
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
