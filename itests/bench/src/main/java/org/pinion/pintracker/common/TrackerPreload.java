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
package org.pinion.pintracker.common;

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.internal.PinFeed;

/** Writes the tracker's rows into the store of a benchmark's stopped peer. It is in this package to use the tracker's own classes. */
public final class TrackerPreload {
    private final StoredRows rows;
    private final PinFeed feed;

    /** The pin set must be empty. */
    public TrackerPreload(Parts parts, Executors executors, PeerId self) {
        PinAssignment assignment = new PinAssignment(self);
        rows = new StoredRows(parts.of(Datastore.class), parts.of(PinState.class), assignment);
        rows.countMore();
        feed = new PinFeed(parts, executors, "pintracker/position");
        while (feed.isRebuilding()) {
            feed.commit(feed.poll(1), assignment(self));
        }
    }

    /** The write that says whose rows a store has. */
    public static WriteBatch assignment(PeerId self) {
        return new WriteBatch().put(Space.TRACKER, new byte[] {'a'}, new PinAssignment(self).encode());
    }

    /** Records that of the pins since the last call, these are pinned here, and the others are allocated elsewhere. */
    public void pinned(List<Pin> held, long sinceMillis) {
        rows.putAll(held.stream()
                .map(pin -> new Tracked(pin.cid(), pin, TrackRow.pinned(pin, sinceMillis)))
                .toList());
        feed.commit(feed.poll(Integer.MAX_VALUE), new WriteBatch());
    }
}
