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

import java.time.Duration;
import java.util.List;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.PendingPinHolds;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.CommandResult;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.text.ReportTexts;

/** Carries out {@code gc end-leases} on this node. Thread-safe; blocks on the disk. */
public final class LeaseRelease {
    /** Ends the leases of the peer that is asked. */
    public static final Query<Request, CommandResult> QUERY =
            new Query<>("gc.leases.end", Request.class, CommandResult.class, Duration.ofMinutes(5));

    private static final StatusFilter UNFINISHED = StatusFilter.parse("pin_queued,pinning,pin_error");

    private final Part<PinTracker> tracker;

    /** With {@code force}, the blocks of adds that may still be pinned lose their protection too. */
    public record Request(boolean force) {}

    public LeaseRelease(Parts parts) {
        tracker = parts.of(PinTracker.class);
    }

    /** Returns the report for the operator. */
    public CommandResult run(Blockstore store, Request request) {
        String spared = endHolds(store.pendingPins(), request.force());
        return new CommandResult("Ended " + ReportTexts.count(store.leases().endAll(), "lease")
                + (spared.isEmpty() ? " and the protection of unpinned adds" : "")
                + ". \"ipfs gc\" removes what no pin needs."
                + (spared.isEmpty()
                        ? ""
                        : "\nStill kept: " + spared + ". Run this again later, or give them up with --force."));
    }

    /** Returns what stays protected because it may be the only copy of acknowledged content; empty if nothing does. */
    private String endHolds(PendingPinHolds holds, boolean force) {
        if (force) {
            holds.endAll();
            return "";
        }
        List<Cid> queued = tracker.get()
                .statusAll(UNFINISHED)
                .map(PinInfo::cid)
                .filter(holds::isPending)
                .take(1);
        if (!queued.isEmpty()) {
            return "the blocks of all adds, because the pin of " + queued.get(0) + " is not finished";
        }
        return holds.endQuiet() || holds.runningStreams() > 0
                ? "the blocks of running adds and of those in the last " + PendingPinHolds.QUIET.toMinutes()
                        + " minutes, whose pins may follow"
                : "";
    }
}
