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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Removes single blocks, for {@code block/rm}. It keeps the marks between calls, so a series of removals walks the pins
 * once. That is safe for the same reason as a slow sweep: the filter receives every new hold. Not thread-safe.
 */
final class SingleBlockRemoval {
    private @Nullable Marks marks;

    private record Marks(Blockstore store, MarkFilter filter, long garbageVersion) {
        /** A mark is outdated by an unpin, but the absence of one stays true. */
        boolean decide(Blockstore current, Multihash hash) {
            return current.holds().isMarking(filter)
                    && filter.covers(hash)
                    && (!filter.spares(hash) || current.garbage().version() == garbageVersion);
        }
    }

    /**
     * Removes a block unless it is pinned or held, and returns whether it did.
     *
     * @throws ClusterException {@code STORAGE} if it cannot be determined whether a pin needs the block
     */
    boolean remove(Blockstore store, LiveBlockMarker marker, Cid cid) {
        if (store.pendingPins().isPending(cid)) {
            store.pendingPins().expire();
        }
        Marks current = marks;
        if (current == null || !current.decide(store, cid.multihash())) {
            forgetMarks();
            long version = store.garbage().version();
            int passes = marker.passes();
            MarkFilter filter = marker.mark(MarkFilter.passOf(cid.multihash(), passes), passes);
            if (filter == null) {
                throw new ClusterException(
                        ErrorCode.STORAGE, "block " + cid + " was kept because " + marker.obstacle());
            }
            current = new Marks(store, filter, version);
            marks = current;
        }
        return !store.sweep(List.of(cid), current.filter()).removed().isEmpty();
    }

    /** Frees the memory of the marks. */
    void forgetMarks() {
        Marks old = marks;
        marks = null;
        if (old != null) {
            old.store().holds().stopMarking(old.filter());
        }
    }
}
