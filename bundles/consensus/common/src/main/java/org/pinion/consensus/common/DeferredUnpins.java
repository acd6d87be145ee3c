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
package org.pinion.consensus.common;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;

/** Ends the {@link UnpinHolds.Hold#DEFERRED} holds after a catch-up, page by page. For the thread that writes the pin set. */
public final class DeferredUnpins {

    private static final int PAGE = 1000;

    private final Datastore store;
    private final PinState pins;
    private final PinCodec codec;
    private @Nullable Cid next;

    /** Works on the pin set of one datastore. */
    public DeferredUnpins(Datastore store, PinState pins, PinCodec codec) {
        this.store = store;
        this.pins = pins;
        this.codec = codec;
    }

    /** Whether a hold is left whose pin is not in the pin set again. */
    public boolean hasUnpins() {
        return !UnpinHolds.deferred(store, codec, null)
                .filter(pin -> !pins.contains(pin.cid()))
                .take(1)
                .isEmpty();
    }

    /**
     * Releases the next page of holds.
     *
     * @param removed receives the removals that no later change has undone
     * @return whether to call it again
     * @throws org.pinion.spi.ClusterException if the datastore fails; the call can be repeated
     */
    public boolean releasePage(Consumer<List<PinChange>> removed) {
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        List<PinChange> changes = new ArrayList<>();
        Pin pin;
        try (Cursor<Pin> deferred = UnpinHolds.deferred(store, codec, next)) {
            for (pin = deferred.next(); pin != null && batch.changes().size() < PAGE; pin = deferred.next()) {
                UnpinHolds.clear(batch, pin.cid());
                if (!pins.contains(pin.cid())) {
                    changes.add(new PinChange(pin, false));
                }
            }
        }
        if (!batch.isEmpty()) {
            store.write(batch, Durability.LATER);
            removed.accept(changes);
        }
        // after several pages another pass follows, for holds that were added before the current page meanwhile
        boolean more = pin != null || next != null;
        next = pin == null ? null : pin.cid();
        return more;
    }
}
