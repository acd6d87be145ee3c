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
package org.pinion.cluster.stored;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.toolkit.job.internal.DormantListener;

/** Reports the CIDs whose pin or local status has changed. It is on the path of a pin only while it is switched on. Thread-safe. */
final class WatchedPinListener implements PinsetListener, StatusListener {
    private final Consumer<Cid> changed;
    private final DormantListener<PinsetListener> pinset;
    private final DormantListener<StatusListener> statuses;

    /** Neither callback may block. */
    WatchedPinListener(Parts parts, BooleanSupplier inUse, Consumer<Cid> changed) {
        this.changed = changed;
        pinset = new DormantListener<>(parts, PinsetListener.class, this, inUse);
        statuses = new DormantListener<>(parts, StatusListener.class, this, inUse);
    }

    /** As {@link DormantListener#update}. */
    void update() {
        pinset.update();
        statuses.update();
    }

    @Override
    public void pinned(Pin pin) {
        changed.accept(pin.cid());
    }

    @Override
    public void unpinned(Pin pin) {
        changed.accept(pin.cid());
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        changed.accept(cid);
    }
}
