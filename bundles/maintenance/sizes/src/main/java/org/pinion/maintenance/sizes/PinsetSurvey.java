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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;

/**
 * A pass over the pin set that finds pins without an exact size, and sizes without a pin. It runs after the start, and again only
 * when there were more changes or unknown sizes than fit in memory. For the thread of {@link SizeSync}.
 */
final class PinsetSurvey {
    private static final int ROWS_PER_STEP = 16_384;
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final Duration FIRST_REPEAT = Duration.ofMinutes(1);
    private static final Duration LONGEST_REPEAT = Duration.ofHours(6);

    private final Executors executors;
    private final Part<PinState> state;
    private final SizeStore store;

    private boolean planned;
    private long startNanos;
    private boolean running;
    private @Nullable Cid after;
    private long found;
    private long foundBefore = Long.MAX_VALUE;
    private boolean repeats;
    private Duration repeatDelay = FIRST_REPEAT;

    PinsetSurvey(Executors executors, Part<PinState> state, SizeStore store) {
        this.executors = executors;
        this.state = state;
        this.store = store;
    }

    /** Plans a pass because changes were missed. */
    void changesMissed() {
        plan(SOON);
    }

    /** Plans a pass because a pin without a size was forgotten. Passes that achieve nothing back off exponentially. */
    void pinForgotten() {
        if (running) {
            repeats = true;
        } else {
            plan(repeatDelay);
        }
    }

    private void plan(Duration delay) {
        long start = executors.nanoTime() + delay.toNanos();
        if (!planned || start - startNanos < 0) {
            startNanos = start;
        }
        planned = true;
    }

    /** The time until {@link #next} has work; null if no pass is planned. */
    @Nullable
    Duration delay() {
        if (running) {
            return Duration.ZERO;
        }
        if (repeats) {
            repeats = false;
            plan(repeatDelay);
        }
        return planned ? Duration.ofNanos(Math.max(0, startNanos - executors.nanoTime())) : null;
    }

    /** Continues the pass if one is due, and returns at most {@code max} CIDs that need attention. */
    List<Cid> next(int max) {
        if (!Duration.ZERO.equals(delay())) {
            return List.of();
        }
        if (!running) {
            running = true;
            planned = false;
            after = null;
            found = 0;
        }
        List<Cid> cids = new ArrayList<>();
        Cid last = after;
        try (PinsWithSizes pairs = new PinsWithSizes(state.get(), store, last)) {
            for (int rows = 0; rows < ROWS_PER_STEP && cids.size() < max; rows++) {
                PinsWithSizes.Pair pair = pairs.next();
                if (pair == null) {
                    finish(found + cids.size());
                    return cids;
                }
                last = pair.cid();
                SizeRow size = pair.size();
                if (size == null || size.estimated()) {
                    cids.add(last);
                }
            }
        }
        after = last;
        found += cids.size();
        return cids;
    }

    private void finish(long total) {
        running = false;
        Duration doubled = repeatDelay.multipliedBy(2);
        if (total < foundBefore) {
            repeatDelay = FIRST_REPEAT;
        } else {
            repeatDelay = doubled.compareTo(LONGEST_REPEAT) < 0 ? doubled : LONGEST_REPEAT;
        }
        foundBefore = total;
    }
}
