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
package org.pinion.libp2p.kad;

import java.time.Duration;
import java.util.Arrays;

/**
 * Estimates from recent responses, dialing included, when a request is overdue. A fixed limit would be too long for a
 * fast network or too short for a slow link. For one thread.
 */
final class ResponseTimes {
    private static final int SAMPLES = 64;
    private static final int MIN_SAMPLES = 8;
    private static final Duration INITIAL = Duration.ofSeconds(1);
    private static final Duration MIN = Duration.ofMillis(500);

    private final long[] nanos = new long[SAMPLES];
    private long count;

    void add(long responseNanos) {
        nanos[(int) (count++ % SAMPLES)] = responseNanos;
    }

    /** Returns twice the 90th percentile, and at least half a second. */
    Duration overdueAfter() {
        if (count < MIN_SAMPLES) {
            return INITIAL;
        }
        long[] sorted = Arrays.copyOf(nanos, (int) Math.min(count, SAMPLES));
        Arrays.sort(sorted);
        return Duration.ofNanos(Math.max(MIN.toNanos(), 2 * sorted[sorted.length * 9 / 10]));
    }
}
