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
import java.util.function.Supplier;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.internal.DerivedPinListener;
import org.pinion.spi.records.DerivedPin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells listeners of changes once they are on disk, in order. For one thread. */
public final class ChangeFeed {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.common");

    private final Supplier<List<PinsetListener>> listeners;
    private final List<PinChange> unsynced = new ArrayList<>();

    /**
     * Nothing changed yet.
     *
     * @param listeners who is there now; read for each group of changes
     */
    public ChangeFeed(Supplier<List<PinsetListener>> listeners) {
        this.listeners = listeners;
    }

    /** Takes changes that are not on disk yet; the caller bounds them by {@link #unsynced}. */
    public void later(List<PinChange> changes) {
        unsynced.addAll(changes);
    }

    /** How many changes wait for the disk. */
    public int unsynced() {
        return unsynced.size();
    }

    /** Everything written so far is on disk, {@code changes} too: tells what waited, then those. */
    public void synced(List<PinChange> changes) {
        if (unsynced.isEmpty()) {
            tell(changes);
        } else {
            List<PinChange> all = new ArrayList<>(unsynced);
            all.addAll(changes);
            unsynced.clear();
            tell(all);
        }
    }

    private void tell(List<PinChange> changes) {
        for (PinsetListener listener : listeners.get()) {
            for (PinChange change : changes) {
                try {
                    DerivedPin derived = change.derived();
                    if (derived != null && listener instanceof DerivedPinListener aware) {
                        aware.derived(derived);
                    } else if (change.conflicted()) {
                        listener.conflicted(change.pin().cid());
                    } else if (change.pinned()) {
                        listener.pinned(change.pin());
                    } else {
                        listener.unpinned(change.pin());
                    }
                } catch (RuntimeException e) {
                    LOG.error(
                            "{} failed on {}",
                            listener.getClass().getName(),
                            change.pin().cid(),
                            e);
                }
            }
        }
    }
}
