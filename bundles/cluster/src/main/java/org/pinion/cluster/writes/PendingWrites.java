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
package org.pinion.cluster.writes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * The writes of this peer between two steps: those that wait for their commit, and those that the job {@code writes.finish} pins and settles in
 * batches. A crash loses both, which the reviews of the owners and of the receipts make up for. Thread-safe; never blocks.
 */
final class PendingWrites {
    /** The pins of this time share their fsyncs and messages. No response waits for it. */
    static final Duration BATCH = Duration.ofMillis(100);

    /** A commit that comes later asks the holders for new receipts. */
    static final Duration COMMIT_WAIT = Duration.ofSeconds(5);

    /** After this time the pins of the holders have normally replaced their receipts. */
    private static final Duration TRACKING = Duration.ofSeconds(1);

    static final int MAX_WRITES = 4096;

    private static final int WRITES_PER_STEP = 512;

    private final Executors executors;
    private final Job job;

    /** By age. A commit usually follows its add at once, so there are few. */
    private final Deque<Waiting> uncommitted = new ArrayDeque<>();

    private final Deque<ContentWrite> unfinished = new ArrayDeque<>();

    /** By age, the writes whose commits had their pins. */
    private final Deque<Waiting> unsettled = new ArrayDeque<>();

    private record Waiting(ContentWrite write, long sinceNanos) {}

    PendingWrites(LocalPeer peer) {
        executors = peer.executors();
        job = peer.job("writes.finish", JobScope.EVERY_PEER).debounce(BATCH).build(this::finishSome);
    }

    /** Keeps a write for {@link #take}, or ends it if too many are waiting. */
    void awaitCommit(ContentWrite write) {
        if (!keep(uncommitted, write, COMMIT_WAIT)) {
            var unused = write.finish();
        }
    }

    /** Has {@link ContentWrite#settle} called in a moment, or at once if too many are waiting. */
    void settleLater(ContentWrite write) {
        if (!keep(unsettled, write, TRACKING)) {
            write.settle();
        }
    }

    /** The job's own step plans the next one while a queue is not empty. */
    private boolean keep(Deque<Waiting> queue, ContentWrite write, Duration time) {
        boolean isFirst;
        synchronized (this) {
            if (queue.size() >= MAX_WRITES) {
                return false;
            }
            isFirst = queue.isEmpty();
            queue.add(new Waiting(write, executors.nanoTime()));
        }
        if (isFirst) {
            job.wakeAfter(time);
        }
        return true;
    }

    /** Removes the newest suitable write of a root. It may be that of another request, since the receipts of one add are as good as another's. */
    synchronized Optional<ContentWrite> take(Cid root, Predicate<ContentWrite> isSuitable) {
        for (Iterator<Waiting> waiting = uncommitted.descendingIterator(); waiting.hasNext(); ) {
            Waiting next = waiting.next();
            if (next.write.root().equals(root) && !hasWaited(next, COMMIT_WAIT) && isSuitable.test(next.write)) {
                waiting.remove();
                return Optional.of(next.write);
            }
        }
        return Optional.empty();
    }

    private boolean hasWaited(Waiting waiting, Duration time) {
        return executors.nanoTime() - waiting.sinceNanos >= time.toNanos();
    }

    /** Returns false if too many writes are unfinished. */
    boolean finishLater(ContentWrite write) {
        synchronized (this) {
            if (unfinished.size() >= MAX_WRITES) {
                return false;
            }
            unfinished.add(write);
        }
        job.wake();
        return true;
    }

    private Next finishSome(JobRun run) {
        tracked().forEach(ContentWrite::settle);
        CompletableFuture<?>[] finished =
                due().stream().map(ContentWrite::finish).toArray(CompletableFuture<?>[]::new);
        // A pin that asks a silent holder takes seconds, and must not delay the next batch.
        Waits.pause(Duration.ofSeconds(1), CompletableFuture.allOf(finished));
        return next();
    }

    private synchronized List<ContentWrite> tracked() {
        List<ContentWrite> tracked = new ArrayList<>();
        while (!unsettled.isEmpty() && hasWaited(unsettled.element(), TRACKING)) {
            tracked.add(unsettled.remove().write);
        }
        return tracked;
    }

    private synchronized List<ContentWrite> due() {
        List<ContentWrite> due = new ArrayList<>();
        while (due.size() < WRITES_PER_STEP && !unfinished.isEmpty()) {
            due.add(unfinished.remove());
        }
        while (!uncommitted.isEmpty() && hasWaited(uncommitted.element(), COMMIT_WAIT)) {
            due.add(uncommitted.remove().write);
        }
        return due;
    }

    private synchronized Next next() {
        if (unfinished.size() >= WRITES_PER_STEP) {
            return Next.NOW;
        }
        if (!unfinished.isEmpty() || !unsettled.isEmpty()) {
            return Next.after(unfinished.isEmpty() ? TRACKING : BATCH);
        }
        return uncommitted.isEmpty() ? Next.IDLE : Next.after(COMMIT_WAIT);
    }
}
