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
package org.pinion.pintracker.common.queue;

import java.time.Duration;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.state.PinState;

/**
 * Has the deferred pins of users queued when one of them has room again. That reads the whole pin set, so the pause between two
 * passes grows with it. Owned by the tracker's lane.
 */
public final class QueueRefill {
    private static final Duration PAUSE_PER_PIN = Duration.ofNanos(30_000);

    private final Lane lane;
    private final OperationTable operations;
    private final Runnable catchUp;
    private boolean pausing;

    /** {@code catchUp} offers all pins again that have neither a row nor an operation. */
    public QueueRefill(Lane lane, OperationTable operations, Runnable catchUp) {
        this.lane = lane;
        this.operations = operations;
        this.catchUp = catchUp;
    }

    /** Schedules a pass if one is needed. */
    public void check(PinState pins) {
        if (!pausing && operations.needsRefill()) {
            pausing = true;
            lane.schedule(PAUSE_PER_PIN.multipliedBy(pins.size()), () -> {
                pausing = false;
                if (operations.needsRefill()) {
                    operations.refilling();
                    catchUp.run();
                }
            });
        }
    }
}
