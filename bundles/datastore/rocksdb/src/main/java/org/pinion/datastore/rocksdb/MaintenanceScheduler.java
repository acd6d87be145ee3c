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
package org.pinion.datastore.rocksdb;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a store's {@link StoreMaintenance}. It pauses after each step for as long as the step took, which leaves half of the
 * disks' time to users. A store without segments and data disks has no timer and no thread.
 */
final class MaintenanceScheduler implements PackingStore.Scheduler, AutoCloseable {
    static final Duration TICK = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");

    private final PackingStore store;
    private final Executors executors;
    private final Lane timers;
    private final Workers workers;
    private final Workers probers;
    private final AtomicBoolean ticking = new AtomicBoolean();
    private final AtomicBoolean working = new AtomicBoolean();

    MaintenanceScheduler(PackingStore store, Executors executors) {
        this.store = store;
        this.executors = executors;
        timers = executors.lane("datastore.rocksdb.timers", 4);
        workers = executors.workers("datastore.rocksdb.maintenance", 2, 4);
        probers = executors.workers("datastore.rocksdb.probes", 64, 1024);
        store.maintainWith(this);
    }

    @Override
    public void soon() {
        if (ticking.compareAndSet(false, true)) {
            runAfter(TICK, this::tick);
        }
    }

    @Override
    public void now() {
        soon();
        startWork();
    }

    private void startWork() {
        if (working.compareAndSet(false, true)) {
            runAfter(Duration.ZERO, this::work);
        }
    }

    private void tick() {
        try {
            store.maintenance().tick(probers);
        } finally {
            ticking.set(false);
            startWork();
            tickIfNeeded();
        }
    }

    private void work() {
        long began = executors.nanoTime();
        boolean more = false;
        try {
            more = store.maintenance().step();
        } finally {
            if (more) {
                long pause = store.maintenance().isBehind() ? 0 : executors.nanoTime() - began;
                runAfter(Duration.ofNanos(Math.min(pause, TICK.toNanos())), this::work);
            } else {
                working.set(false);
            }
            tickIfNeeded();
        }
    }

    private void tickIfNeeded() {
        if (store.maintenance().needsTicks()) {
            soon();
        }
    }

    private void runAfter(Duration delay, Runnable task) {
        timers.schedule(
                delay,
                () -> workers.execute(() -> {
                    try {
                        task.run();
                    } catch (ClusterException e) {
                        if (e.code() != ErrorCode.UNAVAILABLE) {
                            LOG.warn("the datastore's background work failed and will be retried: {}", e.getMessage());
                        }
                    }
                }));
    }

    /** The store is closed first, which ends the running step. */
    @Override
    public void close() {
        timers.close();
        workers.close();
        probers.close();
    }
}
