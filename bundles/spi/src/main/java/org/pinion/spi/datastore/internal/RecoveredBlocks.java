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
package org.pinion.spi.datastore.internal;

import java.util.List;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;

/**
 * The blocks that a datastore has salvaged, or has found on its disks although its index did not know them. Their pins may have been
 * lost, so the store ignores the deletion of such a key of {@link Space#BLOCKS} until it is released. Thread-safe; may block on
 * the disk, and fails as {@link Datastore} does.
 */
public interface RecoveredBlocks {
    /** The rows that protect them. Whoever adds one outside of the store's own code has to do so before the store is in use. */
    Column<byte[], byte[]> KEYS = Column.source(
            Space.META,
            "store/recovered/",
            ColumnCodec.BYTES.describedAs("the block's key"),
            ColumnCodec.EMPTY,
            "a recovered block, whose deletion is ignored until it is released");

    /** The code of the problem that a store reports while it has any. */
    String PROBLEM = "disk-blocks-recovered";

    /** Implemented by a {@link Datastore} that recovers blocks. */
    interface Source {
        /** The same object for as long as the store is open. */
        RecoveredBlocks recovered();
    }

    /** How many blocks are not released yet. Never blocks. */
    long count();

    /** Whether a block is recovered and not released. It reads nothing while the count is 0. */
    boolean contains(byte[] key);

    /** Up to {@code limit} keys in order, from a key on; an empty one is the start. */
    List<byte[]> page(byte[] from, int limit);

    /** Lets blocks be deleted like any other. */
    void release(List<byte[]> keys);

    /** The number of bytes that {@link #discardSetAside} would give up. */
    long setAsideBytes();

    /** Gives up the bytes that were set aside because no block could be identified in them, and returns their number. */
    long discardSetAside();
}
