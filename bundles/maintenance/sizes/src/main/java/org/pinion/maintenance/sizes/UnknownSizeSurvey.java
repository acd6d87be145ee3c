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
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Scan;

/**
 * A pass over the index of pins without an exact size. It runs after the start, and again only
 * when there were more of them than fit in memory. For the thread of {@link SizeSyncJob}.
 */
final class UnknownSizeSurvey {

    private static final Duration SOON = Duration.ofSeconds(10);
    private static final Backoff REPEATS = new Backoff(Duration.ofMinutes(1), Duration.ofHours(6));

    private final Executors executors;
    private final Scan<Cid, Cid> scan;

    private boolean planned;
    private long startNanos;
    private boolean running;
    private long found;
    private long foundBefore = Long.MAX_VALUE;
    private boolean repeats;
    private long fruitlessPasses;

    UnknownSizeSurvey(Executors executors, Parts parts, SizeStore store) {
        this.executors = executors;
        scan = new Scan<>(parts, executors, store::inexact, cid -> cid);
    }

    /** Plans a pass after a start or a failure. */
    void planSoon() {
        plan(SOON);
    }

    /** Plans a pass because a pin without a size was forgotten. Passes that achieve nothing back off exponentially. */
    void pinForgotten() {
        if (running) {
            repeats = true;
        } else {
            plan(REPEATS.after(fruitlessPasses + 1));
        }
    }

    private void plan(Duration delay) {
        long start = executors.nanoTime() + delay.toNanos();
        if (!planned || start - startNanos < 0) {
            startNanos = start;
        }
        planned = true;
    }

    /** When {@link #next} has work. */
    Next due() {
        if (running) {
            return scan.next();
        }
        if (repeats) {
            repeats = false;
            pinForgotten();
        }
        return planned ? Next.after(Duration.ofNanos(startNanos - executors.nanoTime())) : Next.IDLE;
    }

    /** Continues the pass if one is due, and returns at most {@code max} CIDs that need attention. */
    List<Cid> next(int max) {
        if (max == 0 || !(running || (planned && startNanos - executors.nanoTime() <= 0))) {
            return List.of();
        }
        if (!running) {
            running = true;
            planned = false;
            scan.seek(null);
            found = 0;
        }
        List<Cid> cids = new ArrayList<>();
        boolean ended = scan.advance(cid -> {
            cids.add(cid);
            return cids.size() < max;
        });
        found += cids.size();
        if (ended) {
            running = false;
            fruitlessPasses = found < foundBefore ? 0 : fruitlessPasses + 1;
            foundBefore = found;
        }
        return cids;
    }

    /** How far the running pass is, as a part of the job's progress. */
    String progress() {
        return running ? ", " + scan.count() + " scanned" : "";
    }
}
