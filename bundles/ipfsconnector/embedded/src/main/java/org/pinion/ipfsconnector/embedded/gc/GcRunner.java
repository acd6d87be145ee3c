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
package org.pinion.ipfsconnector.embedded.gc;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.MarkFilter;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.network.NetworkReader;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;

/** Runs collections and block removals one at a time, in the order of their arrival. Thread-safe; methods block. */
final class GcRunner {
    /** How long a collection waits for a damaged block whose links it needs. */
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
    /** How long the marks of a block removal are kept for the next one. */
    private static final Duration MARKS_RETENTION = Duration.ofMinutes(1);

    /** A stopping peer closes its APIs first. If the node outlives a collection by this time, the operator has cancelled it. */
    private static final Duration SHUTDOWN_TIME = Duration.ofMinutes(1);

    private final GcSettings settings;
    private final IpfsNetwork network;
    private final Executors executors;
    private final Lane lane;
    private final GcStatus status;
    private final AwaitedPins awaited;
    private final Semaphore turn = new Semaphore(1, true);

    // guarded by the turn
    private final SingleBlockRemoval removal = new SingleBlockRemoval();
    private @Nullable Cancellable forgetting;

    GcRunner(
            GcSettings settings,
            IpfsNetwork network,
            Executors executors,
            Lane lane,
            GcStatus status,
            AwaitedPins awaited) {
        this.settings = settings;
        this.network = network;
        this.executors = executors;
        this.lane = lane;
        this.status = status;
        this.awaited = awaited;
    }

    /** A collection that has the turn until it has ended or is closed. For one thread. */
    final class Run implements Cursor<Removed> {
        private final GarbageCollector collector;
        private final NodeRepo repo;
        private final GcTrigger trigger;
        private final long startNanos = executors.nanoTime();
        private final AtomicBoolean closed = new AtomicBoolean();
        private boolean isComplete;

        private Run(NodeRepo repo, GarbageCollector collector, GcTrigger trigger) {
            this.repo = repo;
            this.collector = collector;
            this.trigger = trigger;
        }

        GarbageCollector collector() {
            return collector;
        }

        @Override
        public @Nullable Removed next() {
            Removed next = collector.next();
            if (next == null && !closed.get()) {
                isComplete = true;
                close();
            }
            return next;
        }

        @Override
        public void close() {
            if (closed.getAndSet(true)) {
                return;
            }
            try {
                collector.close();
                if (!isComplete && trigger == GcTrigger.OPERATOR) {
                    lane.schedule(
                            SHUTDOWN_TIME,
                            () -> ifIdle(() -> repo.blocks().garbage().sweptTo(null)));
                }
                status.ended(trigger, collector, Duration.ofNanos(executors.nanoTime() - startNanos), isComplete);
            } finally {
                turn.release();
            }
        }
    }

    /** Waits for the turn, and returns a collection that the caller must close. */
    Run start(NodeRepo repo, GcTrigger trigger) {
        GarbageCollector.Skip skip = trigger == GcTrigger.WATERMARK
                ? GarbageCollector.Skip.ALSO_AFTER_RESTART
                : GarbageCollector.Skip.ALWAYS;
        if (trigger == GcTrigger.OPERATOR) {
            // only a walk of the pins ends the problems of a missing codec and of unreadable pins
            skip = repo.health().problems().isEmpty()
                    ? GarbageCollector.Skip.UNLESS_PINS_ARE_PENDING
                    : GarbageCollector.Skip.NEVER;
        }
        awaitTurn();
        removal.forgetMarks();
        LiveBlockMarker marker = marker(repo);
        if (trigger != GcTrigger.OPERATOR) {
            marker.alsoMarking(visitor -> awaited.forEachBlock(repo, visitor));
        }
        status.started();
        GarbageCollector collector = new GarbageCollector(repo.blocks(), marker, skip);
        return new Run(
                repo,
                switch (trigger) {
                    case RESUMED -> collector.resuming();
                    case OPERATOR -> collector.purging();
                    case WATERMARK, FULL -> collector;
                },
                trigger);
    }

    /** See {@link SingleBlockRemoval#remove}. */
    boolean remove(NodeRepo repo, Cid cid) {
        awaitTurn();
        try {
            if (forgetting != null) {
                forgetting.cancel();
            }
            return removal.remove(repo.blocks(), marker(repo), cid);
        } finally {
            try {
                forgetting = lane.schedule(MARKS_RETENTION, () -> ifIdle(removal::forgetMarks));
            } finally {
                turn.release();
            }
        }
    }

    /** Whoever has the turn instead does the same or schedules it again. */
    private void ifIdle(Runnable cleanup) {
        if (turn.tryAcquire()) {
            try {
                cleanup.run();
            } finally {
                turn.release();
            }
        }
    }

    private LiveBlockMarker marker(NodeRepo repo) {
        Duration patience = Collections.min(List.of(settings.writeTimeout(), FETCH_TIMEOUT));
        return new LiveBlockMarker(
                repo.blocks(),
                repo.health(),
                new NetworkReader(repo.blocks(), network, patience)::get,
                new LiveBlockMarker.Limits(
                        executors::nanoTime,
                        settings.timeout(),
                        MarkFilter.maxBits(Runtime.getRuntime().maxMemory())));
    }

    private void awaitTurn() {
        try {
            if (!turn.tryAcquire(settings.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw alreadyRunning();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the garbage collection was stopped; run it again", stopped);
        }
    }

    static ClusterException alreadyRunning() {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "a garbage collection of this IPFS node is already running; wait until it ends");
    }
}
