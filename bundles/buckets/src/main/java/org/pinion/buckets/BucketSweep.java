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
package org.pinion.buckets;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.buckets.api.Bucket;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Schedule;
import org.pinion.toolkit.table.internal.ChangeLogs;

/**
 * Follows the log of changed records, keeps the {@link SweepTasks} that they leave in a {@link Schedule}, and does those that are due. It
 * scans the tables only if its place in the log is unusable. The steps of its job are the only users of its fields.
 *
 * @spec bundles/buckets/README.md "The sweep"
 */
final class BucketSweep {
    static final SingleRow<ChangeLogs.Place> PLACE =
            ChangeLogs.declare("buckets/place", "how far the sweep of buckets has followed the changes");

    private static final Column<String, Integer> TASKS =
            Schedule.declare("buckets/due/", "the scheduled tasks of the sweep of buckets");

    /** Most writes are complete after this time, and leave no task. */
    private static final Duration DEBOUNCE = Duration.ofSeconds(5);

    /** How often the log and the schedule are read without a notification. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** Every peer keeps every task, and leaves it for so long to the peer that is responsible. */
    private static final Duration TAKEOVER = Duration.ofMinutes(2);

    private static final Backoff RETRY = new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(15));

    /** The ledger gets this time to review a page of a bucket's pins. */
    private static final Duration PAGE_PAUSE = Duration.ofSeconds(2);

    private static final int PAGE = 500;

    private final BucketTables tables;
    private final SweepTasks tasks;
    private final LifecycleTasks lifecycle;
    private final Schedule schedule;
    private final ChangeLogs logs;
    private final InstantSource clock;
    private final Part<Datastore> store;
    private final Part<Claims> claims;
    private final Part<PinState> state;
    private final Job job;
    private WriteBatch batch = newBatch();

    BucketSweep(VersionCommits commits, Parts parts) {
        tables = commits.tables();
        clock = commits.executors().clock();
        lifecycle = new LifecycleTasks(commits, parts);
        tasks = new SweepTasks(commits, lifecycle, parts);
        schedule = new Schedule(parts, TASKS);
        logs = new ChangeLogs(parts, PLACE);
        store = parts.of(Datastore.class);
        claims = parts.of(Claims.class);
        state = parts.of(PinState.class);
        job = Job.define("buckets.sweep", JobScope.ONE_PEER_PER_KEY, parts, commits.executors())
                .needs(tables.claims().storage(), parts.of(PinOwners.class), store, parts.of(PinChanges.class))
                .debounce(DEBOUNCE)
                .paced(2, DEBOUNCE)
                .pausable()
                .build(this::step);
    }

    void start() {
        tables.claims().listen(place -> job.wake(), () -> {});
        tables.buckets().listen(key -> job.wake());
        tables.settings().listen(key -> job.wake());
        job.wake();
    }

    /** The tasks free space, so a full peer has to keep them too. */
    private static WriteBatch newBatch() {
        return new WriteBatch(Purpose.MAKING_ROOM);
    }

    private void flush() {
        if (!batch.isEmpty()) {
            store.get().write(batch, Datastore.Durability.LATER);
            batch = newBatch();
        }
    }

    private Next step(JobRun run) {
        // The place stays, so whatever has arrived ahead of other records is looked at when those are here.
        if (tables.commits().isBehind() || !tables.claims().isConverted()) {
            return Next.after(DEBOUNCE);
        }
        batch = newBatch();
        boolean hasMoreChanges = follow(run);
        List<Schedule.Entry> due;
        try {
            due = schedule.due(clock.instant(), PAGE);
            due.forEach(entry -> SweepTask.parse(entry.task()));
        } catch (CorruptDataException | IllegalArgumentException e) {
            run.partlyFailed(new ClusterException(
                    ErrorCode.STORAGE, "the sweep's local rows are damaged, and are made again: " + e.getMessage()));
            planScans();
            return Next.after(INTERVAL);
        }
        work(run, due);
        flush();
        return hasMoreChanges ? Next.NOW : schedule.next(clock, INTERVAL);
    }

    /** Plans the tasks of one page of changes, and returns whether there are more. */
    private boolean follow(JobRun run) {
        ChangeLogs.Page page = logs.after(logs.saved(), false);
        lifecycle.forgetRules();
        if (page == null) {
            planScans();
            return false;
        }
        page.records().stream()
                .flatMap(change -> SweepTask.after(change.table(), change.key()).stream())
                .distinct()
                .forEach(task -> plan(run, task, 0));
        flush();
        logs.save(page.next());
        return page.isFull();
    }

    /** The scans find every task again. */
    private void planScans() {
        ChangeLogs.Place end = logs.requireEnd();
        schedule.clear(batch);
        for (String table : List.of(ClaimTable.LIVE, BucketTables.BUCKETS)) {
            add(clock.instant(), new SweepTask(SweepTask.Kind.TABLE, table + "/"), 0);
        }
        flush();
        logs.save(end);
    }

    /** Enters a task unless nothing is left to do. One that cannot be judged must not hold up the others. */
    private void plan(JobRun run, SweepTask task, int attempts) {
        Instant now = clock.instant();
        try {
            tasks.dueAt(task, now).ifPresent(time -> enter(run, task, time, time.isAfter(now) ? 0 : attempts));
        } catch (RuntimeException e) {
            run.partlyFailed(e);
            enter(run, task, now, attempts + 1);
        }
    }

    private void enter(JobRun run, SweepTask task, Instant due, int attempts) {
        // The schedule keeps whole seconds, and must not name a task before it is due.
        Instant time = attempts > 0
                ? clock.instant().plus(RETRY.after(attempts))
                : due.plusSeconds(1).plus(isMine(run, task) ? Duration.ZERO : TAKEOVER);
        add(time, task, attempts);
    }

    /** The scan for lifecycle rules only fills this peer's own schedule. */
    private static boolean isMine(JobRun run, SweepTask task) {
        return task.kind() == SweepTask.Kind.RULES || run.isMine(task.key().getBytes(StandardCharsets.UTF_8));
    }

    private void add(Instant due, SweepTask task, int attempts) {
        schedule.add(batch, new Schedule.Entry(due, task.text(), attempts));
    }

    private void work(JobRun run, List<Schedule.Entry> due) {
        Map<SweepTask.Kind, Map<SweepTask, Integer>> byKind = new EnumMap<>(SweepTask.Kind.class);
        for (Schedule.Entry entry : due) {
            schedule.remove(batch, entry);
            SweepTask task = SweepTask.parse(entry.task());
            byKind.computeIfAbsent(task.kind(), none -> new LinkedHashMap<>()).putIfAbsent(task, entry.attempts());
        }
        byKind.forEach((kind, attempts) -> {
            switch (kind) {
                case SLOT -> perform(run, attempts, tasks::settle);
                case PARTS -> perform(run, attempts, tasks::endParts);
                case OWNER -> perform(run, attempts, tasks::endOrphans);
                case EXPIRY -> perform(run, attempts, lifecycle::expire);
                case SETTINGS -> perform(run, attempts, tasks::removeSettings);
                case SPACE, TABLE, RULES -> attempts.forEach((scan, failed) -> scanPage(run, scan, failed));
            }
        });
    }

    /** Does the tasks of one kind together, so that they share a barrier and their commits. */
    private void perform(JobRun run, Map<SweepTask, Integer> attempts, Consumer<List<String>> action) {
        try {
            List<String> keys = attempts.keySet().stream()
                    .filter(this::isDue)
                    .map(SweepTask::key)
                    .toList();
            if (!keys.isEmpty() && !tables.commits().isBehind()) {
                action.accept(keys);
            }
        } catch (RuntimeException e) {
            run.partlyFailed(e);
        }
        attempts.forEach((task, failed) -> plan(run, task, failed + 1));
    }

    private boolean isDue(SweepTask task) {
        Instant now = clock.instant();
        try {
            return tasks.dueAt(task, now).filter(time -> !time.isAfter(now)).isPresent();
        } catch (RuntimeException reportedWhenItIsPlannedAgain) {
            return false;
        }
    }

    /** Plans the tasks of the next rows of a scan, and the rest of the scan. */
    private void scanPage(JobRun run, SweepTask scan, int attempts) {
        try {
            Set<SweepTask> found = new LinkedHashSet<>();
            Optional<String> rest = switch (scan.kind()) {
                case TABLE -> readTable(scan, found);
                case RULES -> lifecycle.readPage(scan, PAGE, found);
                default -> readSpace(scan, found);
            };
            found.forEach(task -> plan(run, task, 0));
            Instant time = clock.instant().plus(scan.kind() == SweepTask.Kind.SPACE ? PAGE_PAUSE : Duration.ZERO);
            rest.ifPresent(key -> add(time, new SweepTask(scan.kind(), key), 0));
        } catch (RuntimeException e) {
            run.partlyFailed(e);
            enter(run, scan, clock.instant(), attempts + 1);
        }
    }

    private Optional<String> readTable(SweepTask scan, Set<SweepTask> found) {
        String table = scan.head();
        String from = scan.key().substring(table.length() + 1);
        boolean isOfBuckets = table.equals(BucketTables.BUCKETS);
        List<String> keys =
                (isOfBuckets ? tables.buckets().keys("", from) : tables.claims().places("", from)).take(PAGE + 1);
        keys.stream()
                .limit(PAGE)
                .forEach(key -> found.addAll(isOfBuckets ? SweepTask.after(table, key) : SweepTask.ofPlace(key)));
        return keys.stream().skip(PAGE).findFirst().map(next -> table + "/" + next);
    }

    /** Most changes of a bucket leave its copies as they are, and otherwise the peer that is responsible has usually adjusted the pin. */
    private boolean hasCopiesOfItsBucket(ObjectVersion entry) {
        Bucket bucket =
                tables.buckets().get(entry.bucket()).map(BucketRow::bucket).orElse(null);
        return bucket != null
                && state.get()
                        .get(entry.cid())
                        .filter(pin -> OwnerMarks.isOwnedOnlyBy(pin, ObjectRows.KIND)
                                && pin.options().replicationMin() == bucket.minCopies()
                                && pin.options().replicationMax() == bucket.maxCopies())
                        .isPresent();
    }

    private Optional<String> readSpace(SweepTask scan, Set<SweepTask> found) {
        List<ObjectVersion> rows =
                tables.local().scan(scan.head() + "/", scan.key()).take(PAGE + 1);
        List<Cid> pins = new ArrayList<>();
        rows.stream().limit(PAGE).forEach(entry -> {
            if (entry.isUpload()) {
                found.add(SweepTask.ofSpace(BucketRow.partsOf(entry.object().upload())));
            } else if (entry.hasPin() && !hasCopiesOfItsBucket(entry)) {
                pins.add(entry.cid());
            }
        });
        claims.get().review(ObjectRows.KIND, pins);
        return rows.stream().skip(PAGE).findFirst().map(ObjectVersion::rowKey);
    }
}
