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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;

/**
 * Rate-limits the log of failed operations: the first few in a minute are logged individually, the rest as a count. A
 * full disk or an unreachable node fails all operations at once. Owned by the tracker's lane.
 */
public final class FailureLog {
    static final int ONE_BY_ONE = 10;
    static final Duration TOGETHER = Duration.ofMinutes(1);

    private final Logger log;
    private final Lane lane;
    private int failures;

    public FailureLog(Logger log, Lane lane) {
        this.log = log;
        this.lane = lane;
    }

    /** Logs a failure; {@code what} is for example {@code pinning}. */
    public void failed(String what, Cid cid, int attempts, String reason) {
        if (failures == 0) {
            lane.schedule(TOGETHER, this::sum);
        }
        failures++;
        if (failures <= ONE_BY_ONE) {
            log.warn("{} {} failed at attempt {}: {}", what, cid, attempts, reason);
        }
    }

    private void sum() {
        int more = failures - ONE_BY_ONE;
        failures = 0;
        if (more > 0) {
            log.warn(
                    "{} more pins or unpins failed within {} s; see their statuses for the reasons",
                    more,
                    TOGETHER.toSeconds());
        }
    }
}
