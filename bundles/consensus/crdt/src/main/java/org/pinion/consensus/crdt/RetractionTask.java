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
package org.pinion.consensus.crdt;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.pinion.consensus.crdt.replica.RemoteRemovals;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.sync.MergeTarget;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link RemoteRemovals#retract} while keys are waiting for it. Confined to the replica's lane. */
final class RetractionTask {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    /** Merges within this delay share one search of the DAG. */
    private static final Duration DELAY = Duration.ofMillis(100);

    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    private final Lane lane;
    private final MergeTarget target;
    private final BooleanSupplier mayWrite;
    private final FaultLog faults;
    private boolean scheduled;

    RetractionTask(Lane lane, MergeTarget target, BooleanSupplier mayWrite, FaultLog faults) {
        this.lane = lane;
        this.target = target;
        this.mayWrite = mayWrite;
        this.faults = faults;
    }

    void scheduleIfPending() {
        scheduleIfPending(DELAY);
    }

    private void scheduleIfPending(Duration delay) {
        Replica replica = target.replica();
        if (scheduled || replica == null || !replica.remoteRemovals().isPending()) {
            return;
        }
        try {
            lane.schedule(delay, this::run);
            scheduled = true;
        } catch (RejectedExecutionException closed) {
            LOG.debug("retractions are left to the next start: {}", closed.getMessage());
        }
    }

    private void run() {
        scheduled = false;
        Replica replica = target.replica();
        if (replica == null) {
            return;
        }
        try {
            target.changed(replica.remoteRemovals().retract(mayWrite.getAsBoolean()));
            scheduleIfPending();
        } catch (RuntimeException e) {
            faults.writeFailed("another peer's unpins", e);
            scheduleIfPending(AFTER_FAILURE);
        }
    }
}
