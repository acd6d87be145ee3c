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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.GuardMemory;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guard {@code denylist}, which keeps the {@link RuleSet} up to date. It does not poll: a caller looks at the folders if nobody has
 * for a moment, and a job reads what has changed. Thread-safe.
 */
final class LiveRules implements Guard {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.denylist");
    private static final long LOOK_INTERVAL_NANOS = Duration.ofMillis(250).toNanos();
    /** How long the caller that notices a change waits for it. Meanwhile the earlier rules apply. */
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);

    private static final Duration COPY_RETRY = Duration.ofSeconds(30);

    private final DenylistFiles files;
    private final ClusterRules cluster;
    private final Executors executors;
    private final Job job;
    private final AtomicLong nextLookNanos;
    private final AtomicBoolean recordsChanged = new AtomicBoolean();
    private volatile CompletableFuture<Boolean> nextReload = new CompletableFuture<>();
    private volatile boolean reading;
    private volatile RuleSet rules = new RuleSet(List.of());
    private volatile Guard.Use use = Guard.Use.UNKNOWN;
    private volatile Runnable listener = () -> {};
    private volatile Instant faultySince;
    // guarded by this
    private @Nullable RuleList clusterList;
    private @Nullable ClusterException copyFailure;
    private boolean recordsRead;

    /** Reads the files before it returns, so that no request passes unchecked. It follows changes until the parts are closed. */
    LiveRules(DenylistFiles files, ClusterRules cluster, Parts parts, Executors executors) {
        this.files = files;
        this.cluster = cluster;
        this.executors = executors;
        nextLookNanos = new AtomicLong(executors.nanoTime());
        faultySince = executors.clock().instant();
        clusterList = cluster.readCopy();
        reload();
        job = Job.define("denylist.rules", JobScope.EVERY_PEER, parts, executors)
                .build(this::step);
        cluster.follow(() -> {
            recordsChanged.set(true);
            job.wake();
        });
    }

    @Override
    public String name() {
        return GuardMemory.DENYLIST;
    }

    @Override
    public Set<Guard.Aspect> aspects() {
        return Set.of(Guard.Aspect.CONTENT);
    }

    @Override
    public Guard.Use use() {
        return use;
    }

    @Override
    public void listen(Runnable useChanged) {
        listener = useChanged;
    }

    /** The current rules; may wait for a change that this call notices. */
    @Override
    public RuleSet denylist() {
        CompletableFuture<Boolean> reload = look();
        if (reload != null) {
            Waits.pause(RELOAD_WAIT, reload);
        }
        return rules;
    }

    /** Like {@link #denylist}, but never waits. */
    RuleSet peek() {
        var unused = look();
        return rules;
    }

    /** Starts a reload if it is time to look and a file has changed. */
    private @Nullable CompletableFuture<Boolean> look() {
        long now = executors.nanoTime();
        long due = nextLookNanos.get();
        if (now - due < 0
                || reading
                || !nextLookNanos.compareAndSet(due, now + LOOK_INTERVAL_NANOS)
                || !files.hasChanged()) {
            return null;
        }
        CompletableFuture<Boolean> reload = nextReload;
        job.wake();
        return reload;
    }

    private synchronized Next step(JobRun run) {
        run.progress(ReportTexts.count(
                reload().lists().stream().mapToLong(list -> list.rules().size()).sum(), "rule"));
        if (copyFailure == null) {
            return Next.IDLE;
        }
        // A backoff would delay new rules on a full disk.
        run.partlyFailed(copyFailure);
        return Next.after(COPY_RETRY);
    }

    /** Applies all changes, and returns the rules. Blocks on the disk. */
    synchronized RuleSet reload() {
        CompletableFuture<Boolean> done = nextReload;
        nextReload = new CompletableFuture<>();
        boolean readsRecords = recordsChanged.getAndSet(false);
        reading = true;
        try {
            if (readsRecords) {
                clusterList = cluster.read();
                recordsRead = true;
            }
            publish();
        } finally {
            reading = false;
            done.complete(true);
        }
        try {
            if (readsRecords || (recordsRead && copyFailure != null)) {
                cluster.writeCopy();
            }
            files.writeCopies();
            copyFailure = null;
        } catch (ClusterException e) {
            copyFailure = e;
        }
        return rules;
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
        Guard.Use withoutLists = recordsRead ? Guard.Use.UNUSED : Guard.Use.UNKNOWN;
        use = lists.isEmpty() ? withoutLists : Guard.Use.IN_USE;
        listener.run();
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
}
