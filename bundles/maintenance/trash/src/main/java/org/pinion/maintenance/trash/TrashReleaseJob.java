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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.UnpinnedCopies;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashProtocol.Released;
import org.pinion.toolkit.internal.TrashStore;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes entries from this peer's trash and has the tracker unpin their copies. Releases run one after another, each in batches,
 * so the end of one implies the end of all earlier ones. Any thread.
 */
final class TrashReleaseJob implements ReclaimableContent, AutoCloseable {
    /** How long a caller waits for a whole release. */
    static final Duration MAX_WAIT = TrashProtocol.EMPTY.timeout();

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.trash");
    private static final Duration BATCH_WAIT = Duration.ofMinutes(5);
    private static final int MAX_RELEASES = 64;
    private static final Duration DISPLACEMENT_REPORT = Duration.ofDays(1);

    private final Executors executors;
    private final LastingProblem displacement;
    private final LocalTrash trash;
    private final NodeCopies copies;
    private final Part<PinTracker> tracker;
    private final Part<EventLog> events;
    private final Job job;
    private final Queue<Release> releases = new ArrayBlockingQueue<>(MAX_RELEASES);
    private final AtomicLongArray released = new AtomicLongArray(Reason.values().length);

    private volatile boolean closed;
    private volatile @Nullable Displacement displaced;

    /** The entries that gave way to repairs since the problem began, and when the last did. */
    private record Displacement(long entries, long nanos) {}

    /** Why entries leave the trash. */
    enum Reason {
        EXPIRED,
        SPACE,
        EMPTIED;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A release in progress. */
    private static final class Release {
        final Reason reason;

        /** Removes the next entries and returns their pins; none at the end. */
        final Supplier<List<Pin>> nextBatch;

        final CompletableFuture<Released> done = new CompletableFuture<>();
        long entries;
        long copies;

        @Nullable
        Throwable failure;

        Release(Reason reason, Supplier<List<Pin>> nextBatch) {
            this.reason = reason;
            this.nextBatch = nextBatch;
        }
    }

    TrashReleaseJob(Executors executors, Parts parts, LocalTrash trash, NodeCopies copies) {
        this.executors = executors;
        displacement = new LastingProblem("trash-displaced", Duration.ZERO, executors);
        this.trash = trash;
        this.copies = copies;
        tracker = parts.of(PinTracker.class);
        events = parts.of(EventLog.class);
        job = Job.define("trash.release", JobScope.EVERY_PEER, parts, executors).buildAsync(this::step);
    }

    /** The entries that were released for a reason since this component started. */
    long count(Reason reason) {
        return released.get(reason.ordinal());
    }

    @Override
    public boolean release(long bytes) {
        return !trash.isEmpty()
                && Waits.awaitOrCancel(makeRoom(new AtomicLong(bytes)), MAX_WAIT, "releasing trash")
                                .copies()
                        > 0;
    }

    @Override
    public String advice() {
        String amount = trash.amount();
        return amount.isEmpty()
                ? ""
                : "the trash holds " + amount
                        + ", which \"ipfs-cluster-ctl trash empty\" gives up and \"ipfs-cluster-ctl ipfs gc\" then frees";
    }

    /** The problem {@code trash-displaced}, for a day after a repair has taken the space of entries. */
    List<Problem> problems() {
        Displacement last = displaced;
        return displacement.look(
                last == null || !isReported(last)
                        ? null
                        : "the repair of live pins needed space, so " + ReportTexts.pins(last.entries())
                                + " left this peer's trash before the end of the retention; add a disk or a peer");
    }

    private boolean isReported(Displacement last) {
        return executors.nanoTime() - last.nanos() < DISPLACEMENT_REPORT.toNanos();
    }

    @Override
    public Cursor<Cid> roots() {
        if (trash.isEmpty()) {
            return Cursor.empty();
        }
        return trash.store()
                .list(null)
                .filter(entry -> !trash.isLive(entry))
                .map(TrashEntry::cid)
                .map(cid -> trash.isPinned(cid) ? TrashAnchor.of(cid).cid() : cid);
    }

    @Override
    public boolean isReclaimable(Cid root) {
        return trash.store().contains(TrashAnchor.rootOf(root).orElse(root)) && !trash.isPinned(root);
    }

    /** Releases the entries whose retention has ended. */
    CompletableFuture<Released> expire() {
        return start(Reason.EXPIRED, () -> {
            long limit = trash.store().uptimeMillis() - trash.retention().toMillis();
            return removeOldest(entry -> entry.uptimeMillis() <= limit);
        });
    }

    /** Releases the oldest entries while bytes are needed, and subtracts the sizes of their copies. */
    private CompletableFuture<Released> makeRoom(AtomicLong needed) {
        return start(
                Reason.SPACE,
                () -> removeOldest(entry -> {
                    boolean wanted = needed.get() > 0;
                    if (wanted && !trash.isLive(entry)) {
                        needed.addAndGet(-copies.bytesHeld(entry));
                    }
                    return wanted;
                }));
    }

    /** Releases everything that was unpinned before this call. */
    CompletableFuture<Released> empty() {
        long limit = trash.store().uptimeMillis();
        return start(Reason.EMPTIED, () -> removeOldest(entry -> entry.uptimeMillis() <= limit));
    }

    /** Releases the entries of a few CIDs. */
    CompletableFuture<Released> empty(List<Cid> cids) {
        return start(Reason.EMPTIED, () -> {
            TrashStore store = trash.store();
            return store.remove(cids.stream()
                    .distinct()
                    .map(store::get)
                    .filter(Objects::nonNull)
                    .toList());
        });
    }

    private List<Pin> removeOldest(Predicate<TrashEntry> wanted) {
        TrashStore store = trash.store();
        return store.remove(store.oldest(LocalTrash.BATCH, wanted));
    }

    private CompletableFuture<Released> start(Reason reason, Supplier<List<Pin>> nextBatch) {
        Release release = new Release(reason, nextBatch);
        if (!releases.offer(release) || closed) {
            release.done.completeExceptionally(
                    new ClusterException(ErrorCode.UNAVAILABLE, "the trash is busy or stopping; try again later"));
        }
        job.wake();
        return release.done;
    }

    private CompletionStage<Next> step(JobRun run) {
        Release release = releases.peek();
        run.progress(release == null ? "" : ReportTexts.pins(release.entries) + " released");
        if (release == null) {
            return CompletableFuture.completedStage(Next.IDLE);
        }
        try {
            // Without a tracker the entries stay, because nothing would unpin their copies.
            PinTracker current = tracker.get();
            List<Pin> pins = release.done.isDone() ? List.of() : release.nextBatch.get();
            if (!pins.isEmpty()) {
                release.entries += pins.size();
                released.addAndGet(release.reason.ordinal(), pins.size());
                CompletableFuture<Integer> unpinned = current instanceof UnpinnedCopies kept
                        ? kept.releasePins(pins).toCompletableFuture()
                        : CompletableFuture.completedFuture(0);
                return ThreadClock.current()
                        .orTimeout(unpinned, BATCH_WAIT)
                        .handleAsync(
                                (count, failure) -> {
                                    if (failure == null) {
                                        release.copies += count;
                                    } else {
                                        batchFailed(run, release, pins.size(), failure);
                                    }
                                    return Next.NOW;
                                },
                                run.executor());
            }
        } catch (RuntimeException e) {
            release.failure = e;
        }
        end(run, release);
        return CompletableFuture.completedStage(Next.NOW);
    }

    /** The tracker retries failed unpins, so the release goes on unless the node or the tracker is unavailable. */
    private void batchFailed(JobRun run, Release release, int size, Throwable failure) {
        ClusterException known = failure instanceof TimeoutException
                ? new ClusterException(
                        ErrorCode.TIMEOUT,
                        "the IPFS node did not unpin " + size + " copies within " + BATCH_WAIT.toMinutes() + " minutes")
                : ClusterException.of(failure);
        release.failure = known;
        if (known.code().retryable()) {
            end(run, release);
        }
    }

    /** A failed release is repeated by its caller, so it does not delay the next one. */
    private void end(JobRun run, Release release) {
        releases.remove(release);
        report(release);
        Throwable failure = release.failure;
        if (failure == null) {
            release.done.complete(new Released(release.entries, release.copies));
        } else {
            run.partlyFailed(failure);
            release.done.completeExceptionally(failure);
        }
    }

    private void report(Release release) {
        if (release.entries == 0 || release.reason == Reason.EXPIRED) {
            return;
        }
        if (release.reason == Reason.SPACE) {
            Displacement last = displaced;
            long earlier = last != null && isReported(last) ? last.entries() : 0;
            displaced = new Displacement(earlier + release.entries, executors.nanoTime());
        }
        String message = "removed " + ReportTexts.pins(release.entries) + " from the trash"
                + (release.reason == Reason.SPACE
                        ? " before the end of the retention, because a repair needs the space"
                        : " on request");
        LOG.info("{}", message);
        EventLog log = events.now();
        if (log != null) {
            log.publish(new Event(
                    "trash.released",
                    Map.of("message", message, "reason", release.reason.text(), "pins", release.entries)));
        }
    }

    @Override
    public void close() {
        closed = true;
        releases.forEach(release -> release.done.completeExceptionally(
                new ClusterException(ErrorCode.UNAVAILABLE, "the trash is stopping; try again when it has started")));
    }
}
