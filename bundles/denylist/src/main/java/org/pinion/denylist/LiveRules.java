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
package org.pinion.denylist;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link RuleSet} up to date. It has no timer: a caller looks at the folders if nobody has for a moment, and a worker
 * reads what has changed. Thread-safe.
 */
final class LiveRules implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.denylist");
    private static final long LOOK_INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

    /** How long the caller that notices a change waits for it. Meanwhile the earlier rules apply. */
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);

    private final DenylistFiles files;
    private final ClusterRules cluster;
    private final Executors executors;
    private final Workers worker;
    private final AtomicLong nextLookNanos;
    private final AtomicBoolean recordsChanged = new AtomicBoolean(true);
    private final AtomicReference<@Nullable CompletableFuture<Void>> queued = new AtomicReference<>();
    private volatile boolean reading;
    private volatile RuleSet rules = new RuleSet(List.of());
    private volatile Instant faultySince;

    // owned by the worker
    private @Nullable RuleList clusterList;

    /** Reads the files before it returns, so that no request passes unchecked. */
    LiveRules(DenylistFiles files, ClusterRules cluster, Executors executors) {
        this.files = files;
        this.cluster = cluster;
        this.executors = executors;
        worker = executors.workers("denylist", 1, 2);
        nextLookNanos = new AtomicLong(executors.nanoTime());
        faultySince = executors.clock().instant();
        clusterList = cluster.readCopy();
        publish();
    }

    /** The current rules; may wait for a change that this call notices. */
    RuleSet get() {
        CompletableFuture<Void> reload = look();
        if (reload != null) {
            try {
                reload.get(RELOAD_WAIT.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("the earlier rules apply for now", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return rules;
    }

    /** Like {@link #get}, but never waits. */
    RuleSet peek() {
        var unused = look();
        return rules;
    }

    /** Starts a reload if it is time to look and something has changed. */
    private @Nullable CompletableFuture<Void> look() {
        long now = executors.nanoTime();
        long due = nextLookNanos.get();
        if (now - due < 0 || reading || !nextLookNanos.compareAndSet(due, now + LOOK_INTERVAL_NANOS)) {
            return null;
        }
        return files.hasChanged() || (recordsChanged.get() && cluster.isAvailable()) ? reload() : null;
    }

    /** Reads the records again soon; the result completes when they apply. Does not block. */
    CompletableFuture<Void> recordsChanged() {
        recordsChanged.set(true);
        return reload();
    }

    /** Reads all changes; the result completes when they apply. Calls that arrive while one waits share it. */
    CompletableFuture<Void> reload() {
        CompletableFuture<Void> next = new CompletableFuture<>();
        CompletableFuture<Void> waiting = queued.compareAndExchange(null, next);
        if (waiting != null) {
            return waiting;
        }
        return worker.call("the denylist is stopping", next, () -> {
            queued.set(null);
            reading = true;
            try {
                readChanges();
            } finally {
                reading = false;
            }
            return null;
        });
    }

    private void readChanges() {
        boolean readsRecords = cluster.isAvailable() && recordsChanged.getAndSet(false);
        try {
            if (readsRecords) {
                clusterList = cluster.read();
            }
        } catch (ClusterException e) {
            recordsChanged.set(true);
            throw e;
        } finally {
            publish();
        }
        if (readsRecords) {
            cluster.writeCopy();
        }
    }

    private void publish() {
        List<RuleList> lists = new ArrayList<>(files.read());
        // Last, so that no exception in a file overrides the cluster.
        if (clusterList != null) {
            lists.add(clusterList);
        }
        List<RuleList> before = rules.lists();
        if (before.stream().allMatch(list -> list.faultCount() == 0)) {
            faultySince = executors.clock().instant();
        }
        rules = new RuleSet(lists);
        for (RuleList list : lists) {
            if (!before.contains(list)) {
                LOG.info("denylist {} has {} rules", list.source(), list.rules().size());
                list.faults().forEach(fault -> LOG.warn("denylist {}", fault));
            }
        }
    }

    /** Since when a list has had mistakes. */
    Instant faultySince() {
        return faultySince;
    }

    @Override
    public void close() {
        worker.close();
    }
}
