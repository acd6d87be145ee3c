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
package org.pinion.client.catalogue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.pinion.client.pin.AwaitedStatus;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;

/** What happens after a pin was changed: waiting for a status if that is wanted, then printing. */
final class StatusWait {
    private static final Duration POLL = Duration.ofSeconds(1);

    private StatusWait() {}

    /** Waits if wanted, then prints status or pin of each. */
    static void finish(CommandRun call, List<Pin> pins, TrackerStatus target) {
        boolean pinned = target == TrackerStatus.PINNED;
        Instant started = call.now();
        boolean rested = false;
        for (Pin pin : pins) {
            GlobalPinInfo last = null;
            if (call.flag("wait")) {
                int fewest = pinned ? pin.options().replicationMin() : 0;
                int limit = call.given("wait-limit") ? call.number("wait-limit") : fewest;
                last = until(call, pin.cid(), new AwaitedStatus(target, limit), started, rested);
                rested = true;
            }
            if (call.flag("no-status") || call.flag("quiet")) {
                PinCommands.print(call, pin, pinned);
                continue;
            }
            if (!rested) {
                // most content has its final status by then
                call.pause(POLL);
                rested = true;
            }
            GlobalPinInfo shown = last == null ? call.statuses().status(pin.cid(), false) : last;
            call.print(StatusCommands.listing(call).form(call, shown));
        }
    }

    /**
     * Polls until enough peers have the status.
     *
     * @param limit how many; 0 and less = all
     */
    static GlobalPinInfo until(CommandRun call, Cid cid, TrackerStatus target, int limit) {
        return until(call, cid, new AwaitedStatus(target, limit), call.now(), false);
    }

    /** @param rested whether it was waited since the pin was changed, so that a look makes sense at once */
    private static GlobalPinInfo until(
            CommandRun call, Cid cid, AwaitedStatus wanted, Instant started, boolean rested) {
        Duration timeout = call.duration("wait-timeout");
        // for the reference a second and less is no limit
        boolean limited = timeout.compareTo(call.isLenient() ? POLL : Duration.ZERO) > 0;
        for (boolean now = rested; ; now = false) {
            if (!now) {
                call.pause(POLL);
            }
            if (limited && Duration.between(started, call.now()).compareTo(timeout) >= 0) {
                throw call.tooLate(cid);
            }
            GlobalPinInfo info = call.statuses().status(cid, false);
            String failure = AwaitedStatus.failure(info);
            if (!failure.isEmpty()) {
                throw call.failed("waiting for pin status", failure);
            }
            if (wanted.isReached(info)) {
                return info;
            }
        }
    }
}
