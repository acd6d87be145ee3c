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
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.DeferredUnpins;
import org.pinion.consensus.common.PinChange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defers the unpins that merges cause while DAG nodes are missing. Nodes arrive in any order, so a tombstone can be
 * merged before the node that replaced or restored its pin. It also withholds them while they may be from a removed peer. Confined to the
 * replica's thread.
 */
public final class CatchUpUnpins {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");
    private static final Duration CHECK = Duration.ofMillis(100);
    private static final Duration CHECK_WHILE_WITHHELD = Duration.ofSeconds(1);
    /** Bounds the deferral: a node that no peer has any more must not keep unpinned content on disk forever. */
    private static final long MAX_CHECKS = Duration.ofMinutes(30).dividedBy(CHECK);

    private final DeferredUnpins deferred;
    private volatile boolean deferring;
    private volatile boolean withholding;

    /** The next check. Merges defer their unpins while there is one. */
    private @Nullable Cancellable timer;

    private long checks;

    /**
     * The collaborators of a deferral.
     *
     * @param lane the replica's thread
     * @param isCurrent whether the replica is still in use
     * @param isComplete whether no node is missing
     * @param mayDelete whether no unpin can be from a removed peer
     * @param removed receives the removals that no later node has undone
     */
    record Context(
            Lane lane,
            BooleanSupplier isCurrent,
            BooleanSupplier isComplete,
            BooleanSupplier mayDelete,
            Consumer<List<PinChange>> removed) {}

    CatchUpUnpins(ReplicaStorage storage) {
        deferred = new DeferredUnpins(storage.store(), storage.pins(), storage.codec());
    }

    /** Whether the replica is catching up. Thread-safe. */
    public boolean isDeferring() {
        return deferring;
    }

    /** Whether unpins wait only for other members. Thread-safe. */
    public boolean isWithholding() {
        return withholding;
    }

    /** Returns how a merge currently updates the pins. */
    public PinUpdates.Mode mergeMode() {
        return timer != null ? PinUpdates.Mode.CATCHING_UP : PinUpdates.Mode.ALL;
    }

    /** Defers unpins until the DAG is complete, then releases them, including those of an earlier run. */
    void begin(Context context) {
        deferring = true;
        checks = 0;
        checkAfter(CHECK, context);
    }

    /** Defers the unpins of the next merges until they may delete content. */
    void withhold(Context context) {
        if (timer == null) {
            checkAfter(CHECK, context);
        }
    }

    private void checkAfter(Duration delay, Context context) {
        if (timer != null) {
            timer.cancel();
        }
        try {
            timer = context.lane().schedule(delay, () -> check(context));
        } catch (RejectedExecutionException closed) {
            LOG.debug("deferred unpins are left to the next start: {}", closed.getMessage());
            timer = () -> {};
        }
    }

    private void check(Context context) {
        if (!context.isCurrent().getAsBoolean()) {
            return;
        }
        try {
            if (deferring && ++checks < MAX_CHECKS && !context.isComplete().getAsBoolean()) {
                checkAfter(CHECK, context);
                return;
            }
            withholding = !context.mayDelete().getAsBoolean() && deferred.hasUnpins();
            if (withholding) {
                deferring = false;
                checkAfter(CHECK_WHILE_WITHHELD, context);
            } else if (deferred.releasePage(context.removed())) {
                checkAfter(Duration.ZERO, context);
            } else {
                deferring = false;
                timer = null;
            }
        } catch (ClusterException e) {
            LOG.debug("deferred unpins have to wait: {}", e.getMessage());
            checkAfter(CHECK, context);
        }
    }
}
