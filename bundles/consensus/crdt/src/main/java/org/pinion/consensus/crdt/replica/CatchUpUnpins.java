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
package org.pinion.consensus.crdt.replica;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.consensus.common.DeferredUnpins;
import org.pinion.consensus.common.PinChange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defers the unpins that merges cause while DAG nodes are missing. Nodes arrive in any order, so a tombstone can be
 * merged before the node that replaced or restored its pin. Confined to the replica's thread.
 */
public final class CatchUpUnpins {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration CHECK = Duration.ofMillis(100);

    /** Bounds the deferral: a node that no peer has any more must not keep unpinned content on disk forever. */
    private static final long MAX_CHECKS = Duration.ofMinutes(30).dividedBy(CHECK);

    private final DeferredUnpins deferred;
    private volatile boolean deferring;
    private long checks;

    /**
     * The collaborators of a deferral.
     *
     * @param lane the replica's thread
     * @param isCurrent whether the replica is still in use
     * @param isComplete whether no node is missing
     * @param removed receives the removals that no later node has undone
     */
    public record Context(
            Lane lane, BooleanSupplier isCurrent, BooleanSupplier isComplete, Consumer<List<PinChange>> removed) {}

    CatchUpUnpins(ReplicaStorage storage) {
        deferred = new DeferredUnpins(storage.store(), storage.pins(), storage.codec());
    }

    /** Thread-safe. */
    public boolean isDeferring() {
        return deferring;
    }

    /** Returns how a merge currently updates the pins. */
    PinUpdates.Mode mergeMode() {
        return deferring ? PinUpdates.Mode.CATCHING_UP : PinUpdates.Mode.ALL;
    }

    /** Defers unpins until the DAG is complete, then releases them, including those of an earlier run. */
    public void begin(Context context) {
        if (!deferring) {
            deferring = true;
            checks = 0;
            checkAfter(CHECK, context);
        }
    }

    private void checkAfter(Duration delay, Context context) {
        try {
            context.lane().schedule(delay, () -> check(context));
        } catch (RejectedExecutionException closed) {
            LOG.debug("deferred unpins are left to the next start: {}", closed.getMessage());
        }
    }

    private void check(Context context) {
        if (!context.isCurrent().getAsBoolean()) {
            return;
        }
        try {
            if (++checks < MAX_CHECKS && !context.isComplete().getAsBoolean()) {
                checkAfter(CHECK, context);
            } else if (deferred.releasePage(context.removed())) {
                checkAfter(Duration.ZERO, context);
            } else {
                deferring = false;
            }
        } catch (ClusterException e) {
            LOG.debug("deferred unpins have to wait: {}", e.getMessage());
            checkAfter(CHECK, context);
        }
    }
}
