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

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.pinion.spi.observations.Figure;

/** What a tracker tells of its pins, under the reference's names. Any thread. */
final class PinFigures {
    private final LongAdder begun = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder arrived = new LongAdder();

    /** A pin was given to the IPFS node; one that gave way counts again. */
    void begun() {
        begun.increment();
    }

    /** The IPFS node could not pin it. */
    void failed() {
        failed.increment();
    }

    /** The IPFS node holds one more. */
    void arrived() {
        arrived.increment();
    }

    /** Pins that arrived or failed so far. */
    long done() {
        return arrived.sum() + failed.sum();
    }

    List<Figure> now(long queued, Duration longestWait, long running, long inError, long retained) {
        return List.of(
                Figure.gauge("ipfscluster_pins_pin_queued", "Pins that wait on this peer", queued),
                Figure.gauge(
                        "pinion_pins_longest_wait_seconds",
                        "How long the pin has waited on this peer that waits longest",
                        longestWait.toMillis() / 1000.0),
                Figure.gauge("ipfscluster_pins_pinning", "Pins that this peer fetches", running),
                Figure.gauge("ipfscluster_pins_pin_error", "Pins that failed on this peer", inError),
                Figure.gauge(
                        "pinion_pins_retained",
                        "Pins allocated to other peers whose data this peer keeps until they have it",
                        retained),
                Figure.counter("ipfscluster_pins_pin_add", "Pin requests to the IPFS node", begun.sum()),
                Figure.counter("ipfscluster_pins_pin_add_errors", "Pin requests that failed", failed.sum()));
    }
}
