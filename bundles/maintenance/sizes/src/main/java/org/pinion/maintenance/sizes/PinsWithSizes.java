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
package org.pinion.maintenance.sizes;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinState;

/** Reads the pin set and the saved sizes side by side, in the order of the CIDs. For one thread. */
final class PinsWithSizes implements Cursor<PinsWithSizes.Pair> {
    /**
     * One CID.
     *
     * @param pin null if only a size is left
     * @param size null if the pin has none
     */
    record Pair(Cid cid, @Nullable Pin pin, @Nullable SizeRow size) {}

    private final Cursor<Pin> pins;
    private final Cursor<SizeStore.Stored> sizes;
    private @Nullable Pin pin;
    private SizeStore.@Nullable Stored size;
    private boolean readsPin = true;
    private boolean readsSize = true;

    PinsWithSizes(PinState state, SizeStore store, @Nullable Cid after) {
        pins = state.list(after);
        try {
            sizes = store.scan(after);
        } catch (RuntimeException e) {
            pins.close();
            throw e;
        }
    }

    @Override
    public @Nullable Pair next() {
        Pin left = readsPin ? pins.next() : pin;
        SizeStore.Stored right = readsSize ? sizes.next() : size;
        pin = left;
        size = right;
        readsPin = left != null && (right == null || left.cid().compareTo(right.cid()) <= 0);
        readsSize = right != null && (left == null || left.cid().compareTo(right.cid()) >= 0);
        if (left != null && readsPin) {
            return new Pair(
                    left.cid(), left, SizeRow.best(left, null, right != null && readsSize ? right.row() : null));
        }
        return right == null ? null : new Pair(right.cid(), null, null);
    }

    @Override
    public void close() {
        try {
            pins.close();
        } finally {
            sizes.close();
        }
    }
}
