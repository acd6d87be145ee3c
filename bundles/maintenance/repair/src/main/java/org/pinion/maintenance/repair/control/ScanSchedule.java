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
package org.pinion.maintenance.repair.control;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.pinion.common.Backoff;
import org.pinion.maintenance.repair.drain.Drains;

/** Decides when the groups of pins are scanned again. Scans take at most a tenth of the time, and none runs without a cause. */
final class ScanSchedule {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofMinutes(5));

    /** An operator is watching a drain. */
    private static final Duration MAX_DRAIN_BACKOFF = Duration.ofSeconds(4);

    /** A stalled drain may stay so for days, and each of its audits asks about every blocked pin. */
    private static final Duration MAX_STALLED_BACKOFF = Duration.ofSeconds(30);

    private static final int REST_FACTOR = 10;

    private final LongSupplier nanoTime;
    private long scansWithoutProgress;
    private long endedNanos;
    private long tookNanos;
    private long readNanos;
    private boolean urgent;
    private boolean retry;

    ScanSchedule(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        endedNanos = nanoTime.getAsLong();
    }

    /** The next scan has to come as soon as possible. */
    void hurry() {
        urgent = true;
        progressed();
    }

    /** Some work is unfinished, so another scan has to come. */
    void retry() {
        retry = true;
    }

    void progressed() {
        scansWithoutProgress = 0;
    }

    boolean isUrgent() {
        return urgent;
    }

    /** The time until the next scan; empty if none is needed. */
    Optional<Duration> delay(Drains drains) {
        if (!urgent && !retry) {
            return Optional.empty();
        }
        Duration limit = drains.isStalled() ? MAX_STALLED_BACKOFF : MAX_DRAIN_BACKOFF;
        long backoffNanos = BACKOFF.after(scansWithoutProgress + 1).toNanos();
        long backoff = drains.isUnfinished() ? Math.min(backoffNanos, limit.toNanos()) : backoffNanos;
        long rest = urgent ? tookNanos : Math.max(backoff, REST_FACTOR * (tookNanos + readNanos));
        return Optional.of(Duration.ofNanos(Math.max(0, rest - (nanoTime.getAsLong() - endedNanos))));
    }

    /** Adds time that was spent reading the pins that the last scan has counted. */
    void read(long busyNanos) {
        readNanos += busyNanos;
    }

    void began() {
        readNanos = 0;
        urgent = false;
        retry = false;
    }

    void ended(long busyNanos) {
        endedNanos = nanoTime.getAsLong();
        tookNanos = busyNanos;
        scansWithoutProgress++;
    }
}
