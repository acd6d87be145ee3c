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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;

/**
 * Stores a tracker's row for each CID. Only the tracker's lane modifies it; any thread reads it. All trackers persist
 * their rows in the same format, so one can continue where another stopped. Calls that need the datastore wait while it
 * is unavailable, as {@link org.pinion.spi.part.Part#get} does.
 */
public interface TrackRows {
    /** Whether rows can be written now. */
    boolean isThere();

    /** Whether rows can be read now. */
    boolean isReadable();

    /**
     * Loads a batch of rows after the datastore has become available. Runs in the lane, so no row changes meanwhile.
     *
     * @param after the last CID of the previous batch; null to start at the first
     * @return the last CID of this batch; null if no rows are left
     */
    @Nullable
    Cid load(@Nullable Cid after);

    /** The row of a CID, or null. */
    @Nullable
    TrackRow get(Cid cid);

    /** Stores the row of a CID. Runs in the lane. */
    void put(Cid cid, TrackRow row);

    /** Stores the rows of distinct CIDs in one write. Each comes with its pin as just read from the pin set. Runs in the lane. */
    void putAll(List<Tracked> rows);

    /** Deletes the row of a CID. Runs in the lane. */
    void delete(Cid cid);

    /** Lists the rows after a CID in order, or all if it is null. The entries have no pins. */
    Cursor<Tracked> list(@Nullable Cid after);

    /** The number of rows in a phase, from a counter rather than a scan. */
    long count(TrackRow.Phase phase);
}
