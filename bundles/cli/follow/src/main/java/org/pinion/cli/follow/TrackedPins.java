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
package org.pinion.cli.follow;

import java.util.Arrays;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/** Reads which pins a stopped follower has made, from the keys of the pin tracker's {@code FollowerPins} and {@code StoredRows}. */
final class TrackedPins {
    private static final byte MADE = 'f';
    private static final byte ROW = 'r';

    /** The second byte of the row of a pin that the node has. */
    private static final byte PINNED = 1;

    private final Datastore store;

    /** Until the tracker has recorded who made the pins, every pin with a row counts as the follower's. */
    private final byte madePrefix;

    TrackedPins(Datastore store) {
        this.store = store;
        madePrefix = store.contains(Space.TRACKER, new byte[] {MADE}) ? MADE : ROW;
    }

    /** The CIDs that the follower has pinned, or has begun to. */
    Cursor<Cid> made() {
        return scan(madePrefix).map(row -> Cid.ofBytes(Arrays.copyOfRange(row.key(), 1, row.key().length)));
    }

    /** Counts the pins that the node already had when the cluster asked for them. */
    long countEarlier() {
        return Cursors.count(scan(ROW).filter(row -> {
            byte[] made = row.key().clone();
            made[0] = madePrefix;
            return row.value()[1] == PINNED && !store.contains(Space.TRACKER, made);
        }));
    }

    private Cursor<Datastore.Row> scan(byte prefix) {
        return store.scan(Space.TRACKER, new byte[] {prefix, 0}, new byte[] {(byte) (prefix + 1)});
    }
}
