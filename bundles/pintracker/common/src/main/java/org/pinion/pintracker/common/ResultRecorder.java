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
import java.util.Objects;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.slf4j.Logger;

/**
 * Records the results of operations and notifies the status listener. Results that cannot be written while the
 * datastore is unavailable are recovered by the next reconciliation. Owned by the tracker's lane.
 */
final class ResultRecorder {
    private final Logger log;
    private final TrackRows rows;
    private final StatusListener listener;
    private final Runnable unwritten;

    /** {@code unwritten} is called when a row could not be written. */
    ResultRecorder(Logger log, TrackRows rows, StatusListener listener, Runnable unwritten) {
        this.log = log;
        this.rows = rows;
        this.listener = listener;
        this.unwritten = unwritten;
    }

    /** Records the result of an operation. */
    void put(Cid cid, TrackRow row) {
        write(cid, () -> rows.put(cid, row.phase() == TrackRow.Phase.PINNED ? row : row.after(rows.get(cid))));
        listener.statusChanged(cid, TrackRules.status(row.phase()), row.error(), row.attempts());
    }

    /** Records completed pins in one write. */
    void pinned(List<Tracked> completed) {
        write("completed pins", () -> rows.putAll(completed));
        completed.forEach(tracked -> report(tracked.cid(), TrackerStatus.PINNED, 0));
    }

    /** Deletes the row of a CID and reports its new status. */
    void forget(Cid cid, TrackerStatus status) {
        write(cid, () -> rows.delete(cid));
        report(cid, status, 0);
    }

    /** Applies corrections to the rows that are unchanged since they were compared. */
    void correct(OperationTable operations, List<Reconciler.Correction> corrections) {
        for (Reconciler.Correction correction : corrections) {
            Cid cid = correction.cid();
            TrackRow corrected = correction.row();
            if (operations.get(cid) != null || !Objects.equals(rows.get(cid), correction.expected())) {
                continue;
            }
            if (corrected == null) {
                forget(cid, TrackerStatus.UNPINNED);
            } else {
                put(cid, corrected);
            }
        }
    }

    private void write(Object cids, Runnable change) {
        try {
            change.run();
        } catch (ClusterException e) {
            unwritten.run();
            log.debug("the result for {} waits for the next catch-up: {}", cids, e.getMessage());
        }
    }

    /** Reports a status that has no row. */
    void report(Cid cid, TrackerStatus status, int attempts) {
        listener.statusChanged(cid, status, "", attempts);
    }
}
