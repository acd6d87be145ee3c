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
package org.pinion.claims;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Schedule;
import org.pinion.toolkit.table.Commits;

/**
 * The job of one kind: it follows the changes, does the tasks that are due, and prunes. Only its job calls {@link #step}.
 *
 * @spec bundles/claims/README.md "The review"
 */
final class ClaimReview {
    /** How often the logs and the schedule are read without a notification. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    /** Every peer keeps every task, and leaves a pruning for so long to the peer that is responsible. */
    private static final Duration TAKEOVER = Duration.ofMinutes(2);
    /** A concurrent version of a pin that loses its merge is in no log, so some claims are also checked in turn. */
    private static final Duration TURN_INTERVAL = Duration.ofHours(1);

    private static final int ROWS_PER_TURN = 100;
    private static final int PAGE = 500;

    private final KindLedger ledger;
    private final InstantSource clock;
    private final Commits commits;
    private final Part<PinOwners> pins;
    private final EndHorizon horizon;
    private final EndIndex index;
    private final ClaimExpiry expiry;
    private final Erasures erasures;
    private final PrunedEnds pruned;
    private final ClaimTasks tasks;
    private final ClaimFollower follower;

    private String turn;
    private long turnDueNanos;

    ClaimReview(KindLedger ledger) {
        this.ledger = ledger;
        Parts parts = ledger.parts();
        clock = ledger.executors().clock();
        commits = new Commits(parts);
        pins = parts.of(PinOwners.class);

        horizon = ledger.horizon();
        index = new EndIndex(parts, ledger.name(), ledger.records());
        expiry = new ClaimExpiry(ledger);
        erasures = new Erasures(parts, ledger.name());
        pruned = new PrunedEnds(parts, ledger.name());
        tasks = new ClaimTasks(ledger, index, expiry);
        follower = new ClaimFollower(ledger, tasks);
        turn = follower.start();
        turnDueNanos = ledger.executors().nanoTime() + TURN_INTERVAL.toNanos();
    }

    ClaimExpiry expiry() {
        return expiry;
    }

    PrunedEnds pruned() {
        return pruned;
    }

    Erasures erasures() {
        return erasures;
    }

    /** The index with all records that this peer has. Any thread. */
    EndIndex currentIndex() {
        follower.complete();
        return index;
    }

    void previewChanges() {
        follower.preview();
    }

    /**
     * Counts a page of the ends that a user has had before a time, the latest first, and returns the time before which others are left, or 0.
     * What the index lacks is counted when it is indexed. Any thread.
     */
    long countTrash(String user, long sinceMillis, long beforeMillis) {
        AtomicLong rest = new AtomicLong();
        follower.betweenChanges(() -> {
            List<EndIndex.Entry> page =
                    index.latest(user, sinceMillis, beforeMillis - 1).take(PAGE);
            // A page must not end within a millisecond.
            rest.set(page.size() < PAGE ? 0 : page.get(PAGE - 1).ended());
            index.claims(index.latest(user, Math.max(sinceMillis, rest.get()), beforeMillis - 1))
                    .forEach(claim -> ledger.trash().update(ledger, List.of(claim)));
        });
        return rest.get();
    }

    /** Schedules the review of pins. Any thread. */
    void add(List<Cid> cids) {
        WriteBatch batch = ClaimTasks.newBatch();
        cids.forEach(cid -> tasks.add(batch, ClaimTasks.PIN + cid, clock.instant(), 0));
        tasks.write(batch);
    }

    Next step(JobRun run, boolean hasRecords) {
        boolean hasMore = follower.advance(run::partlyFailed);
        horizon.update();
        try {
            hasMore |= retireOldEntries();
            hasMore |= work(run);
        } catch (CorruptDataException damaged) {
            run.partlyFailed(damaged);
            follower.rescan();
            return Next.after(INTERVAL);
        }
        ledger.trash().expire();
        takeTurn(run);
        expiry.announceDueBy(clock.instant().plus(INTERVAL));
        if (hasMore) {
            return Next.NOW;
        }
        boolean isUnused = !hasRecords
                && index.isEmpty()
                && tasks.schedule().due(Instant.MAX.minusSeconds(1), 1).isEmpty();
        return isUnused ? Next.IDLE : tasks.schedule().next(clock, INTERVAL);
    }

    /** Turns the entries that have reached the retention into tasks, and returns whether there are more. */
    private boolean retireOldEntries() {
        // The agreed time is never later than this peer's, so most steps are decided without it.
        if (oldEntries(clock.instant()).take(1).isEmpty() || !horizon.allowsPruning() || commits.isBehind()) {
            return false;
        }
        List<EndIndex.Entry> old =
                pins.get().agreedTime().map(now -> oldEntries(now).take(PAGE)).orElse(List.of());
        CommitBatch marks = new CommitBatch(ledger.parts(), RecordCommit.Durability.LOCAL);
        WriteBatch batch = ClaimTasks.newBatch();
        for (EndIndex.Entry entry : old) {
            marks.add(commit -> erasures.prune(commit, entry));
            index.remove(batch, entry);
            tasks.schedule().add(batch, new Schedule.Entry(clock.instant(), ClaimTasks.KEY + entry.key(), 0));
        }
        marks.flush();
        tasks.write(batch);
        return old.size() == PAGE;
    }

    private Cursor<EndIndex.Entry> oldEntries(Instant now) {
        return index.latest(null, 0, ledger.oldestKept(now).toEpochMilli() - 1);
    }

    /** Does the tasks that are due, and returns whether there are more. */
    private boolean work(JobRun run) {
        List<Schedule.Entry> due = tasks.schedule().due(clock.instant(), PAGE);
        WriteBatch batch = ClaimTasks.newBatch();
        due.forEach(entry -> tasks.schedule().remove(batch, entry));
        Map<String, Integer> attempts = new LinkedHashMap<>();
        due.stream().filter(tasks::take).forEach(entry -> attempts.merge(entry.task(), entry.attempts(), Math::max));
        Map<String, Integer> keys = new LinkedHashMap<>();
        attempts.forEach((task, count) -> {
            String subject = task.substring(1);
            if (task.startsWith(ClaimTasks.PIN)) {
                tasks.checkPin(batch, Cid.parse(subject), count, run::partlyFailed);
            } else if (count == 0 && !run.isMine(subject.getBytes(StandardCharsets.UTF_8))) {
                tasks.add(batch, task, clock.instant().plus(TAKEOVER), 1);
            } else {
                keys.put(subject, count);
            }
        });
        try {
            prune(keys.keySet());
        } catch (RuntimeException e) {
            run.partlyFailed(e);
        }
        keys.forEach((key, count) -> tasks.recheckKey(batch, key, count, run::partlyFailed));
        tasks.write(batch);
        return due.size() == PAGE;
    }

    /** The keys share a barrier and their commits. Without its end, a pin that still lists a claim would stay for ever. */
    private void prune(Collection<String> keys) {
        ClaimRecords records = ledger.records();
        Instant now = keys.stream().anyMatch(key -> tasks.isPrunable(records.read(key), clock.instant()))
                ? pins.get().agreedTime().orElse(null)
                : null;
        if (now == null) {
            return;
        }
        commits.catchUp();
        if (commits.isBehind() || !horizon.allowsPruning()) {
            return;
        }
        Instant oldestKept = ledger.oldestKept(now);
        Map<String, ClaimRecords.Group> ready = new LinkedHashMap<>();
        for (String key : keys) {
            ClaimRecords.Group group = records.read(key);
            if (tasks.isPrunable(group, now)
                    && ClaimTasks.pinsOf(group).stream().allMatch(pins.get()::review)) {
                ready.put(key, group);
            }
        }
        CommitBatch batch = new CommitBatch(ledger.parts(), RecordCommit.Durability.MAJORITY);
        if (ledger.needsContent()) {
            ready.values().stream()
                    .flatMap(group -> group.claims().stream())
                    .filter(claim -> !claim.isLive()
                            && claim.type() != Claim.Type.INTERNAL
                            && claim.endedAt().isBefore(oldestKept))
                    .map(Claim::endedAt)
                    .max(Comparator.naturalOrder())
                    .ifPresent(latest -> batch.add(commit -> pruned.add(commit, latest)));
        }
        ready.keySet().forEach(key -> batch.add(commit -> records.prune(commit, key, now, oldestKept)));
        batch.flush();
    }

    private void takeTurn(JobRun run) {
        if (ledger.executors().nanoTime() - turnDueNanos >= 0) {
            turnDueNanos = ledger.executors().nanoTime() + TURN_INTERVAL.toNanos();
            WriteBatch batch = ClaimTasks.newBatch();
            turn = follower.checkPage(batch, turn, ROWS_PER_TURN, run::partlyFailed)
                    .orElse(follower.start());
            tasks.write(batch);
        }
    }
}
