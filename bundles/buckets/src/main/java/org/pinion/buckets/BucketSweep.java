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
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.common.Backoff;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinChanges;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.ChangeLogs;

/**
 * Follows the logs of changed records and pins, keeps the {@link SweepTasks} that they leave in a {@link SweepSchedule}, and does those that are due. It
 * scans the tables only if its place in the logs is unusable. The steps of its job are the only users of its fields.
 *
 * @spec bundles/buckets/README.md "The sweep"
 */
final class BucketSweep {
    /** The local row with its place in the logs. */
    static final String PLACE = "buckets/place";

    /** Most writes are complete after this time, and leave no task. */
    private static final Duration DEBOUNCE = Duration.ofSeconds(5);

    /** How often the logs and the schedule are read without a notification. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** Every peer keeps every task, and leaves it for so long to the peer that is responsible. */
    private static final Duration TAKEOVER = Duration.ofMinutes(2);

    private static final Backoff RETRY = new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(15));

    /** The pins that a page of a scan has found unsettled get this time to be adjusted. */
    private static final Duration PAGE_PAUSE = Duration.ofSeconds(2);

    private static final int PAGE = 500;

    private final BucketTables tables;
    private final SweepTasks tasks;
    private final SweepSchedule schedule;
    private final ChangeLogs logs;
    private final InstantSource clock;
    private final Part<PinOwners> pins;
    private final Job job;

    BucketSweep(VersionCommits commits, Parts parts) {
        tables = commits.tables();
        clock = commits.executors().clock();
        tasks = new SweepTasks(commits, parts);
        schedule = new SweepSchedule(parts);
        logs = new ChangeLogs(parts, PLACE);
        pins = parts.of(PinOwners.class);
        job = Job.define("buckets.sweep", JobScope.ONE_PEER_PER_KEY, parts, commits.executors())
                .needs(tables.keys().storage(), pins, parts.of(Datastore.class), parts.of(PinChanges.class))
                .debounce(DEBOUNCE)
                .paced(2, DEBOUNCE)
                .pausable()
                .build(this::step);
    }

    void start() {
        tables.ends().listen(this::ownerEnded);
        tables.keys().listen(key -> job.wake());
        tables.buckets().listen(key -> job.wake());
        job.wake();
    }

    /** Never blocks. If the review cannot be queued, the log has the end too. */
    private void ownerEnded(String ownerKey) {
        PinOwners current = pins.now();
        if (current != null) {
            current.changed(OwnerRow.cidOf(ownerKey));
        }
    }

    private Next step(JobRun run) {
        // The place stays, so whatever has arrived ahead of other records is looked at when those are here.
        if (tables.commits().isBehind()) {
            return Next.after(DEBOUNCE);
        }
        schedule.discard();
        try {
            return followAndWork(run);
        } catch (SweepSchedule.DamagedException e) {
            run.partlyFailed(e);
            schedule.discard();
            planScans();
            return Next.after(INTERVAL);
        }
    }

    private Next followAndWork(JobRun run) {
        boolean hasMoreChanges = follow(run);
        work(run, schedule.due(clock.instant(), PAGE));
        schedule.flush();
        if (hasMoreChanges) {
            return Next.NOW;
        }
        return schedule.due(clock.instant().plus(INTERVAL), 1).stream()
                .findFirst()
                .map(first -> Next.at(first.due(), clock).orSooner(Next.after(INTERVAL)))
                .orElse(Next.after(INTERVAL));
    }

    /** Plans the tasks of one page of changes, and returns whether there are more. */
    private boolean follow(JobRun run) {
        ChangeLogs.Page page = logs.after(logs.saved(), true);
        if (page == null) {
            planScans();
            return false;
        }
        Stream.concat(
                        page.records().stream()
                                .flatMap(change -> SweepTask.after(change.table(), change.key()).stream()),
                        page.pins().stream()
                                .distinct()
                                .filter(tasks::concerns)
                                .map(cid -> new SweepTask(SweepTask.Kind.PIN, cid.toString())))
                .distinct()
                .forEach(task -> plan(run, task, 0));
        schedule.flush();
        logs.save(page.next());
        return page.isFull();
    }

    /** The scans find every task again. */
    private void planScans() {
        ChangeLogs.Place end = logs.end();
        if (end == null) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "the consensus component keeps no log of changed records; use crdt or raft");
        }
        schedule.clear();
        for (String table : List.of(BucketTables.KEYS, BucketTables.OWNERS, BucketTables.ENDS)) {
            schedule.add(new SweepSchedule.Entry(clock.instant(), new SweepTask(SweepTask.Kind.TABLE, table + "/"), 0));
        }
        schedule.flush();
        logs.save(end);
    }

    /** Enters a task unless nothing is left to do, and returns whether it did. One that cannot be judged must not hold up the others. */
    private boolean plan(JobRun run, SweepTask task, int attempts) {
        Instant now = clock.instant();
        try {
            Optional<Instant> due = tasks.dueAt(task, now);
            due.ifPresent(time -> enter(run, task, time, time.isAfter(now) ? 0 : attempts));
            return due.isPresent();
        } catch (RuntimeException e) {
            run.partlyFailed(e);
            enter(run, task, now, attempts + 1);
            return true;
        }
    }

    private void enter(JobRun run, SweepTask task, Instant due, int attempts) {
        // The schedule keeps whole seconds, and must not name a task before it is due.
        Instant time = attempts > 0
                ? clock.instant().plus(RETRY.after(attempts))
                : due.plusSeconds(1)
                        .plus(run.isMine(task.key().getBytes(StandardCharsets.UTF_8)) ? Duration.ZERO : TAKEOVER);
        schedule.add(new SweepSchedule.Entry(time, task, attempts));
    }

    private void work(JobRun run, List<SweepSchedule.Entry> due) {
        due.forEach(schedule::remove);
        Map<SweepTask.Kind, List<SweepSchedule.Entry>> byKind = new EnumMap<>(SweepTask.Kind.class);
        Set<SweepTask> seen = new HashSet<>();
        due.stream()
                .filter(entry -> seen.add(entry.task()))
                .forEach(entry -> byKind.computeIfAbsent(entry.task().kind(), none -> new ArrayList<>())
                        .add(entry));
        byKind.forEach((kind, entries) -> {
            switch (kind) {
                case SLOT -> perform(run, entries, tasks::settle);
                case PARTS -> perform(run, entries, tasks::endParts);
                case OWNER -> perform(run, entries, tasks::endOrphans);
                case END -> perform(run, entries, tasks::prune);
                // Asking whether a pin is settled has it adjusted.
                case PIN -> entries.forEach(entry -> plan(run, entry.task(), entry.attempts() + 1));
                case SPACE, TABLE -> entries.forEach(entry -> scanPage(run, entry));
            }
        });
    }

    /** Does the tasks of one kind together, so that they share a barrier and their commits. */
    private void perform(JobRun run, List<SweepSchedule.Entry> entries, Consumer<List<String>> action) {
        try {
            List<String> keys = entries.stream()
                    .map(SweepSchedule.Entry::task)
                    .filter(this::isDue)
                    .map(SweepTask::key)
                    .toList();
            if (!keys.isEmpty() && !tables.commits().isBehind()) {
                action.accept(keys);
            }
        } catch (RuntimeException e) {
            run.partlyFailed(e);
        }
        entries.forEach(entry -> plan(run, entry.task(), entry.attempts() + 1));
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
    private void scanPage(JobRun run, SweepSchedule.Entry entry) {
        SweepTask scan = entry.task();
        try {
            Set<SweepTask> found = new LinkedHashSet<>();
            Optional<String> rest =
                    scan.kind() == SweepTask.Kind.TABLE ? readTable(scan, found) : readSpace(scan, found);
            long unsettled = found.stream()
                    .filter(task -> plan(run, task, 0) && task.kind() == SweepTask.Kind.PIN)
                    .count();
            Instant time = clock.instant().plus(unsettled > 0 ? PAGE_PAUSE : Duration.ZERO);
            rest.ifPresent(key -> schedule.add(new SweepSchedule.Entry(time, new SweepTask(scan.kind(), key), 0)));
        } catch (RuntimeException e) {
            run.partlyFailed(e);
            enter(run, scan, clock.instant(), entry.attempts() + 1);
        }
    }

    private Optional<String> readTable(SweepTask scan, Set<SweepTask> found) {
        String table = scan.head();
        List<String> keys = tables.named(table)
                .keys("", scan.key().substring(table.length() + 1))
                .take(PAGE + 1);
        keys.stream().limit(PAGE).forEach(key -> found.addAll(SweepTask.after(table, key)));
        return keys.stream().skip(PAGE).findFirst().map(next -> table + "/" + next);
    }

    private Optional<String> readSpace(SweepTask scan, Set<SweepTask> found) {
        List<Map.Entry<String, ObjectVersion>> rows =
                tables.keys().entries(scan.head() + "/", scan.key()).take(PAGE + 1);
        rows.stream().limit(PAGE).map(Map.Entry::getValue).forEach(entry -> {
            if (entry.isUpload()) {
                found.add(SweepTask.ofSpace(BucketRow.partsOf(entry.object().upload())));
            } else if (entry.hasPin()) {
                found.add(SweepTask.ofPin(entry.ownerKey()));
            }
        });
        return rows.stream().skip(PAGE).findFirst().map(Map.Entry::getKey);
    }
}
