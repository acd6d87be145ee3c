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
import java.util.ArrayList;
import java.util.List;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;

/** Derives the problems of this peer's pin queue from its counters. Thread-safe. */
public final class QueueProblems {
    /** The problem code for failed pins. */
    static final String FAILED = "pins-failed";
    /** The problem code for a queue that makes no progress. */
    static final String STUCK = "queue-stuck";
    /** Most failed pins succeed at an early retry, so failures are reported only after this time. */
    static final Duration FAILED_GRACE = Duration.ofMinutes(1);
    /** A single large pin can take long, so a stuck queue is reported only after this time. */
    static final Duration STUCK_GRACE = Duration.ofMinutes(10);

    private final LastingProblem failed;
    private final LastingProblem stuck;
    private long doneBefore;

    public QueueProblems(Executors executors) {
        failed = new LastingProblem(FAILED, FAILED_GRACE, executors);
        stuck = new LastingProblem(STUCK, STUCK_GRACE, executors);
    }

    /**
     * Returns the current problems.
     *
     * @param queued the number of queued pins
     * @param inError the number of pins in error
     * @param done the number of pin requests that have succeeded or failed so far
     */
    public synchronized List<Problem> check(long queued, long inError, long done) {
        boolean moves = done != doneBefore;
        doneBefore = done;
        List<Problem> all = new ArrayList<>(failed.look(
                inError == 0
                        ? null
                        : (inError == 1 ? "1 pin" : inError + " pins")
                                + " could not be pinned on this peer and will be retried; see \"ipfs-cluster-ctl status"
                                + " --local --filter pin_error\" for the reasons"));
        all.addAll(stuck.look(
                queued == 0 || moves
                        ? null
                        : (queued == 1 ? "1 pin is queued" : queued + " pins are queued")
                                + " and none has completed for a long time; see \"ipfs-cluster-ctl status --local --filter"
                                + " pinning\" for the pins in progress, and check that their content is available"));
        return all;
    }
}
