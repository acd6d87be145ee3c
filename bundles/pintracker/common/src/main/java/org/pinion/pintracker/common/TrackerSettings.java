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
import java.util.HashMap;
import java.util.Map;
import org.pinion.pintracker.common.queue.QueueLimits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.SectionValues;

/**
 * The settings of a tracker.
 *
 * @param maxPinQueueSize the maximum number of operations in each queue
 * @param concurrentPins the number of pins that run concurrently
 * @param priorityPinMaxAge pins older than this lose their priority
 * @param priorityPinMaxRetries pins with more attempts than this lose their priority
 * @param pinThrottleRate pins that start per second during a burst of changes to the pin set; 0 means no limit
 */
public record TrackerSettings(
        int maxPinQueueSize,
        int concurrentPins,
        Duration priorityPinMaxAge,
        int priorityPinMaxRetries,
        int pinThrottleRate) {
    /** The maximum of {@code concurrent_pins}, which bounds the queue of the tracker's lane. */
    public static final int MOST_CONCURRENT_PINS = 10_000;
    /** The defaults for keys that a section omits. */
    public static final TrackerSettings DEFAULT = new TrackerSettings(1_000_000, 10, Duration.ofHours(24), 5);

    /** Validates the ranges, and throws {@link IllegalArgumentException} for a value outside its range. */
    public TrackerSettings {
        if (maxPinQueueSize < 1
                || concurrentPins < 1
                || concurrentPins > MOST_CONCURRENT_PINS
                || priorityPinMaxAge.isNegative()
                || priorityPinMaxAge.isZero()
                || priorityPinMaxRetries < 1) {
            throw new IllegalArgumentException(
                    "all settings of a tracker are more than 0, and concurrent_pins is at most "
                            + MOST_CONCURRENT_PINS + "; they are: max_pin_queue_size " + maxPinQueueSize
                            + ", concurrent_pins "
                            + concurrentPins + ", priority_pin_max_age " + GoDuration.format(priorityPinMaxAge)
                            + ", priority_pin_max_retries " + priorityPinMaxRetries);
        }
        if (pinThrottleRate < 0) {
            throw new IllegalArgumentException(
                    "pin_throttle_rate is " + pinThrottleRate + "; set it to a positive rate, or to 0 for no limit");
        }
    }

    /** Settings without a throttle. */
    public TrackerSettings(
            int maxPinQueueSize, int concurrentPins, Duration priorityPinMaxAge, int priorityPinMaxRetries) {
        this(maxPinQueueSize, concurrentPins, priorityPinMaxAge, priorityPinMaxRetries, 0);
    }

    QueueLimits queueLimits() {
        return new QueueLimits(maxPinQueueSize, priorityPinMaxAge, priorityPinMaxRetries);
    }

    /**
     * Reads a component's properties. A key that is missing or 0 has its default.
     *
     * @param section the section's name in messages, for example {@code maptracker}
     */
    public static TrackerSettings of(Map<String, Object> properties, String section) {
        Map<String, Object> complete = new HashMap<>(Map.of(
                "max.pin.queue.size",
                DEFAULT.maxPinQueueSize,
                "concurrent.pins",
                DEFAULT.concurrentPins,
                "priority.pin.max.age",
                GoDuration.format(DEFAULT.priorityPinMaxAge),
                "priority.pin.max.retries",
                DEFAULT.priorityPinMaxRetries,
                "pin.throttle.rate",
                DEFAULT.pinThrottleRate));
        properties.forEach((key, value) -> {
            if (!value.toString().equals("0")) {
                complete.put(key, value);
            }
        });
        try {
            SectionValues values = SectionValues.of(complete);
            return new TrackerSettings(
                    values.count("max_pin_queue_size"),
                    values.count("concurrent_pins"),
                    values.duration("priority_pin_max_age"),
                    values.count("priority_pin_max_retries"),
                    values.count("pin_throttle_rate"));
        } catch (IllegalArgumentException | ClusterException e) {
            throw new IllegalArgumentException(section + ": " + e.getMessage(), e);
        }
    }

    /** The error of a {@code pin} or {@code unpin} operation that does not fit into its queue. */
    String queueFull(String kind) {
        return kind + " operation queue is full. Try increasing max_pin_queue_size (" + maxPinQueueSize + ")";
    }
}
