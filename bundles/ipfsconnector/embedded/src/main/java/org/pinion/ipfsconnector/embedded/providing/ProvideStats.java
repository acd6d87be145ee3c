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
package org.pinion.ipfsconnector.embedded.providing;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ipfsnode.NodeRouting.Announced;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The statistics of {@code provide stat}. They count only keys whose provider records were accepted. Thread-safe. */
final class ProvideStats {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    private final Duration interval;
    private long total;
    private long totalNanos;
    private int lastKeys;
    private long lastNanos;
    private @Nullable Instant lastEnd;
    private String failure = "";

    ProvideStats(Duration interval) {
        this.interval = interval;
    }

    synchronized void provided(int keys, long nanos, Instant end) {
        total += keys;
        totalNanos += nanos;
        lastKeys = keys;
        lastNanos = nanos;
        lastEnd = end;
        LOG.debug("provided {} keys in {} ms", keys, nanos / 1_000_000);
    }

    /** Sets why some keys await a retry; empty when none does. */
    synchronized void failure(String reason) {
        if (failure.isEmpty() && !reason.isEmpty()) {
            LOG.info("cannot provide to the DHT, retrying with backoff: {}", reason);
        } else if (!failure.isEmpty() && reason.isEmpty()) {
            LOG.info("providing to the DHT works again");
        }
        failure = reason;
    }

    synchronized Announced snapshot() {
        Duration average = Duration.ofNanos(total == 0 ? 0 : totalNanos / total);
        return new Announced(total, lastKeys, interval, average, Duration.ofNanos(lastNanos), lastEnd, failure);
    }
}
