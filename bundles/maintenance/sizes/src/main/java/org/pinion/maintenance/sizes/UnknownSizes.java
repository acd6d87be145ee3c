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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;

/** The most recent pins without an exact size, each retried with exponential backoff. For the thread of {@link SizeSync}. */
final class UnknownSizes {
    static final int MAX_PINS = 8192;

    private static final long FIRST_DELAY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long LONGEST_DELAY_NANOS = Duration.ofMinutes(5).toNanos();

    private record Retry(long delayNanos, long dueNanos) {}

    private final Executors executors;
    private Map<Cid, Retry> retries = new LinkedHashMap<>();

    UnknownSizes(Executors executors) {
        this.executors = executors;
    }

    /** Plans the next attempt for a pin, and returns false if the oldest pin had to be forgotten for it. */
    boolean retryLater(Cid cid) {
        Retry last = retries.get(cid);
        long delay = last == null ? FIRST_DELAY_NANOS : Math.min(2 * last.delayNanos(), LONGEST_DELAY_NANOS);
        // Due times are rounded up to whole delays, so that pins with the same backoff share a request.
        long due = Math.floorDiv(executors.nanoTime() + delay + delay / 2, delay) * delay;
        retries.put(cid, new Retry(delay, due));
        if (retries.size() <= MAX_PINS) {
            return true;
        }
        retries.remove(retries.keySet().iterator().next());
        return false;
    }

    void remove(Cid cid) {
        if (retries.remove(cid) != null && retries.isEmpty()) {
            // A map never shrinks its table.
            retries = new LinkedHashMap<>();
        }
    }

    List<Cid> due(int max) {
        long now = executors.nanoTime();
        return retries.entrySet().stream()
                .filter(entry -> entry.getValue().dueNanos() - now <= 0)
                .limit(max)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The time until the next attempt; null if there are no pins. */
    @Nullable
    Duration delay() {
        long now = executors.nanoTime();
        OptionalLong first = retries.values().stream()
                .mapToLong(retry -> retry.dueNanos() - now)
                .min();
        return first.isEmpty() ? null : Duration.ofNanos(Math.max(0, first.getAsLong()));
    }
}
