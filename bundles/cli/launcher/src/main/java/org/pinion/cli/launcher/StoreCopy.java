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
package org.pinion.cli.launcher;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.datastore.internal.RecoveredBlocks;
import org.pinion.spi.flow.Cursor;

/** Copies the blocks, pins and records of a datastore into one of another engine. For one thread; blocks on the disks. */
final class StoreCopy {
    /** The rows of {@code META} with this prefix describe the files of one engine. */
    private static final byte[] OWN = "store/".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] START = {};
    private static final int BATCH_BYTES = 4 << 20;

    private final Datastore source;
    private final Datastore target;

    StoreCopy(Datastore source, Datastore target) {
        this.source = source;
        this.target = target;
    }

    /**
     * Makes the target equal to the source, and syncs it. It can be repeated after an interruption.
     *
     * @throws org.pinion.spi.ClusterException if a row cannot be read, or the target is full
     */
    void run() {
        for (Space space : Space.values()) {
            if (space == Space.META) {
                copy(space, START, OWN);
                copy(space, KeySearch.endOf(OWN), null);
                copy(space, RecoveredBlocks.KEYS.start(), RecoveredBlocks.KEYS.end());
            } else {
                copy(space, START, null);
            }
        }
        target.sync();
    }

    /** The source may have been in use since an interrupted attempt, so the target can have rows that have to go. */
    private void copy(Space space, byte[] from, byte @Nullable [] to) {
        Purpose purpose = space == Space.BLOCKS ? Purpose.CONTENT : Purpose.RECORDS;
        WriteBatch batch = new WriteBatch(purpose);
        try (Cursor<Row> wanted = source.scan(space, from, to);
                Cursor<Row> present = target.scan(space, from, to)) {
            Row next = wanted.next();
            Row old = present.next();
            while (next != null || old != null) {
                if (old != null && (next == null || Arrays.compareUnsigned(old.key(), next.key()) < 0)) {
                    batch.delete(space, old.key());
                    old = present.next();
                } else if (next != null) {
                    Row same = old != null && Arrays.equals(old.key(), next.key()) ? old : null;
                    if (same == null || !Arrays.equals(same.value(), next.value())) {
                        batch.put(space, next.key(), next.value());
                    }
                    old = same == null ? old : present.next();
                    next = wanted.next();
                }

                if (batch.bytes() >= BATCH_BYTES) {
                    target.write(batch, Durability.UNLOGGED);
                    batch = new WriteBatch(purpose);
                }
            }
        }
        target.write(batch, Durability.UNLOGGED);
    }
}
