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
import java.util.List;
import org.pinion.client.ApiException;
import org.pinion.client.pin.AwaitedStatus;
import org.pinion.client.pin.PinWaitException;
import org.pinion.client.pin.StatusPolling;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;

/** What happens after a pin was changed: waiting if that is wanted, then printing. All pins of a command share its time limit. */
final class StatusWait {
    private static final Duration SETTLING = Duration.ofSeconds(1);

    private final CommandRun call;
    private final Duration timeout;
    private final StatusPolling polling;

    private StatusWait(CommandRun call) {
        this.call = call;
        timeout = timeout(call);
        polling = new StatusPolling(timeout);
    }

    /** The command's time limit; zero if it has none. */
    static Duration timeout(CommandRun call) {
        Duration given = call.duration("wait-timeout");
        // For IPFS Cluster, a second and less is no limit.
        return call.isLenient() && given.compareTo(SETTLING) <= 0 ? Duration.ZERO : given;
    }

    /** Waits if wanted, then prints status or pin of each. */
    static void finish(CommandRun call, List<Pin> pins, TrackerStatus target) {
        StatusWait wait = new StatusWait(call);
        boolean untilStored = call.flag("wait") && target == TrackerStatus.PINNED && !call.given("wait-limit");
        if (untilStored) {
            wait.stored(pins.stream().map(Pin::cid).toList(), 0);
        }
        for (Pin pin : pins) {
            Cid cid = pin.cid();
            if (call.flag("wait") && !untilStored) {
                wait.poll(cid, new AwaitedStatus(target, call.number("wait-limit")));
            }
            if (call.flag("no-status") || call.flag("quiet")) {
                PinCommands.print(call, pin, target == TrackerStatus.PINNED);
            } else {
                call.print(StatusCommands.listing(call).form(call, wait.settledStatus(cid, target)));
            }
        }
    }

    /** Returns when added content is stored, and otherwise fails with the peers and their reasons. */
    static void untilStored(CommandRun call, Cid cid) {
        // An add keeps the stronger terms of an existing pin, such as that of an attempt which lacked a copy.
        int ownMinimum = call.number(call.number("copies") == 0 ? "min-copies" : "copies");
        new StatusWait(call).stored(List.of(cid), ownMinimum);
    }

    /** {@code sufficient} copies, unless that is 0, end the wait well although the pin itself needs a peer that has failed. */
    private void stored(List<Cid> cids, int sufficient) {
        try {
            call.client().storage().await(cids, timeout);
        } catch (PinWaitException e) {
            if (e.isTimeout() || !cids.stream().allMatch(cid -> hasCopies(call, cid, sufficient))) {
                throw failure(cids.get(cids.size() - 1), e);
            }
        }
    }

    /** The status of sharded content is that of one part only. */
    private static boolean hasCopies(CommandRun call, Cid cid, int copies) {
        try {
            return copies > 0
                    && call.client().allocation(cid).type() == PinType.DATA
                    && call.client().storage().status(cid).complete() >= copies;
        } catch (ApiException unknown) {
            return false;
        }
    }

    private void poll(Cid cid, AwaitedStatus wanted) {
        settle();
        try {
            while (!polling.hasReached(call.client().status(cid, false), wanted)) {
                polling.pause();
            }
        } catch (PinWaitException e) {
            throw failure(cid, e);
        }
    }

    private RuntimeException failure(Cid cid, PinWaitException cause) {
        String reasons = call.unlessInterrupted(String.valueOf(cause.getMessage()));
        if (!cause.isTimeout()) {
            return call.failed("waiting for pin status", reasons);
        }
        // Scripts know the line of the timeout from IPFS Cluster, so the reasons get their own.
        call.note(reasons);
        return call.tooLate(cid);
    }

    /** A wait can end before the peers that it does not need have heard of the change. */
    private GlobalPinInfo settledStatus(Cid cid, TrackerStatus target) {
        if (call.flag("wait")) {
            GlobalPinInfo info = call.client().status(cid, false);
            if (new AwaitedStatus(target, 0).isReached(info)
                    || polling.elapsed().compareTo(SETTLING) >= 0) {
                return info;
            }
        }
        settle();
        return call.client().status(cid, false);
    }

    /** Most content has its final status a second after the change. */
    private void settle() {
        Duration left = SETTLING.minus(polling.elapsed());
        if (!left.isNegative()) {
            call.pause(left);
        }
    }
}
