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
package org.pinion.pintracker.common.reporting;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.pinion.spi.observations.Figure;

/** The tracker's metrics, under the reference's names. Thread-safe. */
public final class TrackerMetrics {
    private final LongAdder begun = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder succeeded = new LongAdder();

    /** Counts a pin request to the IPFS node. A preempted pin counts again when it restarts. */
    public void begun() {
        begun.increment();
    }

    /** Counts a failed pin request. */
    public void failed() {
        failed.increment();
    }

    /** Counts a successful pin request. */
    public void succeeded() {
        succeeded.increment();
    }

    /** The number of pin requests that have succeeded or failed. */
    public long done() {
        return succeeded.sum() + failed.sum();
    }

    public List<Figure> now(long queued, Duration longestWait, long running, long inError, long retained) {
        return List.of(
                Figure.gauge("ipfscluster_pins_pin_queued", "Pins queued on this peer", queued),
                Figure.gauge(
                        "pinion_pins_longest_wait_seconds",
                        "Wait time of the oldest queued pin on this peer",
                        longestWait.toMillis() / 1000.0),
                Figure.gauge("ipfscluster_pins_pinning", "Pins in progress on this peer", running),
                Figure.gauge("ipfscluster_pins_pin_error", "Pins that failed on this peer", inError),
                Figure.gauge(
                        "pinion_pins_retained",
                        "Pins allocated to other peers whose data this peer keeps until they have it",
                        retained),
                Figure.counter("ipfscluster_pins_pin_add", "Pin requests to the IPFS node", begun.sum()),
                Figure.counter("ipfscluster_pins_pin_add_errors", "Pin requests that failed", failed.sum()));
    }
}
