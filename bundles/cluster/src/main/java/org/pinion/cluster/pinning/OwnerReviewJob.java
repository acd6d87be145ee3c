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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.writes.WriteService;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.consensus.internal.DerivedPinListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;

/**
 * Makes pins and owners converge in the background, after concurrent changes, crashes, and writes of peers that know nothing of owners.
 * Reviews stay queued while this peer is not eligible, because no other may know of them. The listener's methods never block.
 */
final class OwnerReviewJob implements PinsetListener, DerivedPinListener {
    /** Reviews that become due within this time share a step, so that a flow of pins does not cost a timer each. */
    private static final Duration BATCH = Duration.ofMillis(250);

    private static final Duration CATCH_UP_POLL = Duration.ofSeconds(1);

    /** A change is left alone this long, because the peer that made it is normally about to complete it. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    /** A record can arrive before its pin. Writing the pin at once would compete with that one for the allocations. */
    private static final Duration ARRIVAL = Duration.ofSeconds(30);

    private static final int MAX_DUE = 50_000;

    /** So many pins without owners are removed at once. */
    private static final int MAX_REMOVALS = 256;

    private final Executors executors;
    private final UnpinnedOwners unpinned;
    private final RemovedPinsJob removals;
    private final PinWriter pins;
    private final OwnerReconciler reconciler;
    private final ExpiryJobs expiry;
    private final WriteService writes;
    private final Map<Cid, Review> reviews = new ConcurrentHashMap<>();
    private final KeyQueue<Cid> due;
    private final Job job;

    /** The pins that the running step has found without owners. Only the job uses it. */
    private final Map<Cid, Review> ownerless = new LinkedHashMap<>();

    /** {@code removed} is the pin as it was if its removal caused the review. {@code hasFailed} is about a removal in a batch. */
    private record Review(long sinceNanos, @Nullable Pin removed, boolean hasFailed) {
        Review and(Review later) {
            return later.removed != null ? later : this;
        }
    }

    OwnerReviewJob(LocalPeer peer, PinWriter pins, OwnerReconciler reconciler, ExpiryJobs expiry, WriteService writes) {
        this.writes = writes;
        executors = peer.executors();
        unpinned = new UnpinnedOwners(peer, pins.sources(), reconciler);
        removals = new RemovedPinsJob(peer, pins);
        this.pins = pins;
        this.reconciler = reconciler;
        this.expiry = expiry;
        // The map of reviews is what is bounded, so the queue must take every key of it.
        due = new KeyQueue<>(executors, Integer.MAX_VALUE);
        job = peer.job("owners.review", JobScope.ONE_PEER_PER_KEY)
                .debounce(BATCH)
                .build(this::reviewDue);
    }

    void peerReady() {
        removals.wake();
        job.wake();
    }

    @Override
    public void pinned(Pin pin) {
        // This peer's own write agrees with the owners, and a concurrent one is notified separately.
        if (!pins.isChanging(pin.cid()) && mayBeShared(pin)) {
            changed(pin.cid());
        }
    }

    @Override
    public void derived(DerivedPin change) {
        // It agrees with the owner that it has come with.
    }

    @Override
    public void conflicted(Cid cid) {
        changed(cid);
    }

    @Override
    public void unpinned(Pin pin) {
        if (mayBeShared(pin)) {
            plan(pin.cid(), Duration.ZERO, pin);
        }
        if (OwnerMarks.isMarked(pin)) {
            removals.wake();
        }
    }

    private boolean mayBeShared(Pin pin) {
        return OwnerMarks.isMarked(pin) || pins.sources().mayOwn(pin.cid());
    }

    boolean changed(Cid cid) {
        return plan(cid, SETTLE, null);
    }

    /** Returns whether a pin agrees with its owners. If so, that replaces the review which is planned for it; otherwise one is planned. */
    boolean reviewNow(Cid cid) {
        // Taken before the read, so that a later notification stays.
        Review planned = reviews.remove(cid);
        boolean isSettled = false;
        boolean isDone = false;
        try {
            boolean isFinal =
                    planned != null && planned.removed == null && !pins.isChanging(cid) && reconciler.isActive();
            isSettled = reconciler.isSettled(pins.read(cid));
            isDone = isSettled && isFinal;
        } finally {
            if (planned != null && !isDone) {
                reviews.merge(cid, planned, (newer, older) -> older.and(newer));
                // The job may have looked for it meanwhile.
                due.add(cid, planned.removed == null ? SETTLE : Duration.ZERO);
                job.wake();
            }
        }
        if (!isSettled) {
            changed(cid);
        }
        return isSettled;
    }

    private boolean plan(Cid cid, Duration delay, @Nullable Pin removed) {
        expiry.expectOwners();
        if (reviews.size() >= MAX_DUE) {
            return false;
        }
        reviews.merge(cid, new Review(executors.nanoTime(), removed, false), Review::and);
        due.add(cid, delay);
        job.wake();
        return true;
    }

    private Next reviewDue(JobRun run) {
        if (due.size() > 0 && !reconciler.isActive()) {
            return Next.after(CATCH_UP_POLL);
        }
        Next next = due.process(run, cid -> take(run, cid));
        removeOwnerless();
        return next.delay()
                        .filter(delay -> !delay.isZero() && delay.compareTo(BATCH) < 0)
                        .isPresent()
                ? Next.after(BATCH)
                : next;
    }

    /**
     * Removes pins together, so that they share their fsyncs and messages. Each removal reads the owners again. One that fails is
     * repeated alone, which reports the failure and backs off.
     */
    private void removeOwnerless() {
        if (ownerless.isEmpty()) {
            return;
        }
        Map<Cid, CompletableFuture<Boolean>> started = new HashMap<>();
        try {
            if (reconciler.mayRemove()) {
                ownerless
                        .keySet()
                        .forEach(cid -> started.put(
                                cid, CompletableFuture.completedFuture(cid).thenCompose(reconciler::adjust)));
                BlockingWaits.awaitWrite(
                        CompletableFuture.allOf(started.values().toArray(CompletableFuture<?>[]::new)));
            }
        } catch (ClusterException repeatedAlone) {
            // The stages show which removals have failed.
        } finally {
            ownerless.forEach((cid, review) -> {
                CompletableFuture<Boolean> removal = started.get(cid);
                if (removal == null || !removal.isDone() || removal.isCompletedExceptionally()) {
                    reviews.merge(
                            cid,
                            new Review(review.sinceNanos, review.removed, true),
                            (newer, older) -> older.and(newer));
                    due.add(cid, Duration.ZERO);
                    job.wake();
                }
            });
            ownerless.clear();
        }
    }

    /** A change during a review starts a new one, which is merged with this one if that fails or has to wait. */
    private Next take(JobRun run, Cid cid) {
        Review review = reviews.remove(cid);
        if (review == null) {
            return Next.IDLE;
        }
        Next again = Next.NOW;
        try {
            again = review(run, cid, review);
            return again;
        } finally {
            if (again.delay().isPresent()) {
                reviews.merge(cid, review, (newer, older) -> older.and(newer));
            }
        }
    }

    /** Returns when to look again. */
    private Next review(JobRun run, Cid cid, Review review) {
        if (pins.isChanging(cid)) {
            return Next.after(SETTLE);
        }
        Ownership ownership = pins.read(cid);
        if (reconciler.isSettled(ownership)) {
            return Next.IDLE;
        }
        Pin stored = ownership.stored();
        Duration age = Duration.ofNanos(executors.nanoTime() - review.sinceNanos);
        Duration left = delay(ownership, review.removed != null)
                .plus(run.isMine(cid.bytes()) ? Duration.ZERO : JobRun.TAKEOVER)
                .minus(age);
        if (left.compareTo(Duration.ZERO) > 0) {
            return Next.after(left);
        }
        if (stored == null) {
            return reviewMissing(ownership, review.removed, age);
        }
        if (!reconciler.mayRemove()
                && (ownership.isEmpty() || stored.isExpired(executors.clock().instant()))) {
            return Next.after(ARRIVAL);
        }
        if (ownership.isEmpty() && !ownership.restored() && !review.hasFailed) {
            ownerless.put(cid, review);
            if (ownerless.size() == MAX_REMOVALS) {
                removeOwnerless();
            }
            return Next.IDLE;
        }
        BlockingWaits.awaitWrite(ownership.restored() ? reconciler.completeRestore(ownership) : reconciler.adjust(cid));
        return Next.IDLE;
    }

    /** Owners without a pin either end or get it back. */
    private Next reviewMissing(Ownership ownership, @Nullable Pin notified, Duration age) {
        if (notified == null && reconciler.agreedTime().isEmpty()) {
            return Next.after(ARRIVAL);
        }
        Pin removed = notified != null
                ? notified
                : unpinned.removedPin(ownership.cid()).orElse(null);
        if (removed != null && !unpinned.end(ownership, removed, age, notified != null)) {
            return Next.after(age.compareTo(ARRIVAL) < 0 ? SETTLE : ARRIVAL);
        }
        List<PeerId> holders = removed == null
                ? writes.findCopies(ownership.cid(), pins.highestMinimum(ownership))
                : removed.allocations();
        BlockingWaits.awaitWrite(reconciler.recreate(ownership.cid(), holders));
        return Next.IDLE;
    }

    /** A protected owner gets its pin back at once. Otherwise the peer that has removed a pin gets time to end its owners. */
    private static Duration delay(Ownership ownership, boolean wasRemoved) {
        if (ownership.stored() != null) {
            return SETTLE;
        }
        return !wasRemoved ? ARRIVAL : ownership.protection().isPresent() ? Duration.ZERO : SETTLE.multipliedBy(2);
    }
}
