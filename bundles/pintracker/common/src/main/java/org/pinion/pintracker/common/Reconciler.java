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

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.state.internal.PinState;

/**
 * Compares the rows with the actual pins of the IPFS node. It streams the node's pins, which shows what the rows lack,
 * and then reads the rows, of which a {@link CidFilter} shows what the node lacks. So it writes nothing, and memory is bounded. A loss
 * that the filter hides is found by a later reconciliation. Runs on one worker at a time.
 */
final class Reconciler {
    private static final int BATCH = 512;
    /** Rows that changed this shortly before the node was listed may be newer than the list. */
    private static final long SLACK_MILLIS = 1_000;

    private final PinState state;
    private final TrackRows rows;
    private final IpfsConnector ipfs;
    private final PinAssignment assignment;
    private final AbstractTracker.LostRow missing;
    private final long startMillis;
    private final CidFilter listed;
    private @Nullable Cursor<IpfsPin> nodePins;
    private boolean allListed;
    private @Nullable Cid compared;
    private boolean more = true;
    private long foreign;

    /**
     * A change that the reconciliation found.
     *
     * @param cid the content
     * @param expected the row that was compared; the correction is skipped if the row has changed since
     * @param row the new row; null to delete it
     */
    record Correction(
            Cid cid, @Nullable TrackRow expected, @Nullable TrackRow row) {}

    Reconciler(
            PinState state,
            TrackRows rows,
            IpfsConnector ipfs,
            PinAssignment assignment,
            AbstractTracker.LostRow missing,
            Instant start) {
        this.state = state;
        this.missing = missing;
        this.rows = rows;
        this.ipfs = ipfs;
        this.assignment = assignment;
        startMillis = start.toEpochMilli();
        listed = new CidFilter(Math.max(state.size(), rows.count(TrackRow.Phase.PINNED)), startMillis);
    }

    boolean hasMore() {
        return more;
    }

    /** The digest of the node's pins that belong to its user, and not to the tracker. */
    long foreign() {
        return foreign;
    }

    /** Returns the next corrections, possibly none. */
    List<Correction> nextBatch() {
        List<Correction> found = new ArrayList<>();
        if (!allListed) {
            readNode(found);
        }
        if (allListed) {
            readRows(found);
        }
        return found;
    }

    private void readNode(List<Correction> found) {
        Cursor<IpfsPin> pins =
                nodePins == null ? ipfs.pins(EnumSet.of(IpfsPinStatus.RECURSIVE, IpfsPinStatus.DIRECT)) : nodePins;
        nodePins = pins;
        while (found.size() < BATCH) {
            IpfsPin pin = pins.next();
            if (pin == null) {
                allListed = true;
                close();
                return;
            }
            TrackRow row = rows.get(pin.cid());
            Tracked tracked = withPin(pin.cid(), row);
            if (row != null || tracked.pin() != null) {
                listed.add(pin.cid());
            }
            if (row == null && TrackRules.todo(tracked, assignment) == TrackRules.Todo.NOTHING) {
                foreign += RowTotals.term(pin.cid(), pin.status());
            }
            check(tracked, pin.status(), found);
        }
    }

    private void readRows(List<Correction> found) {
        try (Cursor<Tracked> all = rows.list(compared)) {
            while (found.size() < BATCH) {
                Tracked next = all.next();
                if (next == null) {
                    more = false;
                    return;
                }
                compared = next.cid();
                if (!listed.mayContain(next.cid())) {
                    check(withPin(next.cid(), next.row()), IpfsPinStatus.UNPINNED, found);
                }
            }
        }
    }

    private Tracked withPin(Cid cid, @Nullable TrackRow row) {
        return new Tracked(cid, state.get(cid).orElse(null), row);
    }

    private void check(Tracked tracked, IpfsPinStatus held, List<Correction> found) {
        Correction correction =
                changedSince(tracked, startMillis) ? null : correct(tracked, held, assignment, missing, startMillis);
        if (correction != null) {
            found.add(correction);
        }
    }

    /** Ends the listing of the node's pins. */
    void close() {
        if (nodePins != null) {
            nodePins.close();
        }
    }

    /**
     * Returns the correction for the row of a CID, or null if the row is right. Has no side effects.
     *
     * @param held the pin status on the node
     */
    static @Nullable Correction correct(
            Tracked tracked,
            IpfsPinStatus held,
            PinAssignment assignment,
            AbstractTracker.LostRow missing,
            long nowMillis) {
        Pin pin = tracked.pin();
        TrackRow row = tracked.row();
        if (pin == null) {
            // an unpin that reported a failure but took effect
            boolean gone = row != null && row.phase() == TrackRow.Phase.UNPIN_ERROR && !isHeld(held);
            return gone ? new Correction(tracked.cid(), row, null) : null;
        }
        if (pin.type() == PinType.META) {
            return null;
        }
        if (assignment.isElsewhere(pin)) {
            boolean adopt = row == null && isHeld(held);
            return adopt ? new Correction(tracked.cid(), null, TrackRow.pinned(pin, nowMillis)) : null;
        }
        if (held.isPinned(pin.maxDepth())) {
            boolean right = row != null && row.satisfies(pin);
            return right ? null : new Correction(tracked.cid(), row, TrackRow.pinned(pin, nowMillis));
        }
        // a CID without a row was never pinned here and still has to be queued
        boolean lost = row != null && row.phase() == TrackRow.Phase.PINNED;
        return lost ? new Correction(tracked.cid(), row, missing.at(nowMillis)) : null;
    }

    /** Whether a CID was added or changed after the node was listed, so that the list may be stale. */
    private static boolean changedSince(Tracked tracked, long startMillis) {
        TrackRow row = tracked.row();
        if (row != null) {
            return row.sinceMillis() > startMillis - SLACK_MILLIS;
        }
        Instant pinned = tracked.pin() == null ? null : tracked.pin().timestamp();
        return pinned != null && pinned.toEpochMilli() > startMillis;
    }

    private static boolean isHeld(IpfsPinStatus held) {
        return held == IpfsPinStatus.RECURSIVE || held == IpfsPinStatus.DIRECT;
    }
}
