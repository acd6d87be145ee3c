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

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Lane;

/**
 * Records the copies of removed pins that have no row, because replacing the pin set deletes all rows and keeps the trash. Only pins
 * that were assigned to this peer count, since any other pin on the node belongs to the node's user.
 */
final class UnrecordedCopies {
    private final Lane lane;
    private final InstantSource clock;
    private final TrackerEngine.Dependencies tracker;

    UnrecordedCopies(Lane lane, InstantSource clock, TrackerEngine.Dependencies tracker) {
        this.lane = lane;
        this.clock = clock;
        this.tracker = tracker;
    }

    /** Asks the node about one pin after the other, and writes the missing rows without reporting a status. Any thread. */
    CompletableFuture<?> record(List<Pin> removed) {
        return CompletableFuture.completedFuture(removed).thenComposeAsync(this::recordInLane, lane);
    }

    private CompletableFuture<?> recordInLane(List<Pin> removed) {
        CompletableFuture<?> asked = CompletableFuture.completedFuture(null);
        for (Pin pin : removed) {
            if (lacksRow(pin)) {
                asked = asked.thenCompose(previous -> tracker.ipfs().get().pinStatus(pin))
                        .thenAcceptAsync(
                                held -> {
                                    if (held.isPinned(pin.maxDepth()) && lacksRow(pin)) {
                                        // An unpin may have ended meanwhile, so the row must not vouch for the copy.
                                        tracker.rows()
                                                .put(
                                                        pin.cid(),
                                                        TrackRow.lost(clock.millis())
                                                                .withRecursive(pin.maxDepth() != 0));
                                    }
                                },
                                lane);
            }
        }
        return asked;
    }

    private boolean lacksRow(Pin pin) {
        return pin.type() != PinType.META
                && !tracker.assignment().isElsewhere(pin)
                && tracker.rows().get(pin.cid()) == null
                && !tracker.state().get().contains(pin.cid());
    }
}
