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

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.KeyedLock;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.job.internal.Schedule;
import org.pinion.toolkit.table.internal.ChangeLogs;

/**
 * Follows the logs of changed records and pins for one kind. It indexes the claims that have changed, and schedules what they leave to do. It scans
 * the tables only if its place in the logs is unusable. It waits for no other peer. Any thread; blocks on the disk.
 */
final class ClaimFollower {
    private static final SingleRow<ChangeLogs.Place> PLACE =
            ChangeLogs.declare("claims/{kind}/place", "how far the ledger has followed the changes");

    private static final Column<String, Integer> SCANS =
            Schedule.declare("claims/{kind}/scan/", "where the reading of all records continues");

    private static final int SCAN_PAGE = 500;
    private static final Duration MAX_QUERY_WAIT = Duration.ofSeconds(20);

    private final KindLedger ledger;
    private final ClaimTasks tasks;
    private final ChangeLogs logs;

    /** Has a table's name, a slash and the key at which its scan goes on. */
    private final Schedule scans;

    private final Map<String, ClaimRecords.Source> sources = new TreeMap<>();
    private final KeyedLock<String> lock = new KeyedLock<>();

    /** How far {@link #preview} has got beyond the saved place. The lock guards it. */
    private ChangeLogs.@Nullable Place previewed;

    ClaimFollower(KindLedger ledger, ClaimTasks tasks) {
        this.ledger = ledger;
        this.tasks = tasks;
        logs = new ChangeLogs(ledger.parts(), PLACE.with(ledger.name()));
        scans = new Schedule(ledger.parts(), SCANS.with(ledger.name()));
        ledger.records().sources().forEach(source -> sources.put(source.table().name(), source));
    }

    /** Reads one page of changes and one of a scan, and returns whether there are more. */
    boolean advance(Consumer<RuntimeException> failures) {
        return lock.call(ledger.name(), () -> {
            try {
                boolean hasMoreChanges = follow(failures);
                return scan(failures) || hasMoreChanges;
            } catch (CorruptDataException damaged) {
                failures.accept(damaged);
                rescan();
                return true;
            }
        });
    }

    /** Returns when the index has all records of this peer. */
    void complete() {
        long began = ledger.executors().nanoTime();
        // The job reports a claim that cannot be read, and tries it again.
        while (advance(reportedByTheJob -> {})) {
            if (ledger.executors().nanoTime() - began > MAX_QUERY_WAIT.toNanos()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer is still indexing the claims of the kind \"" + ledger.name()
                                + "\"; try again in a minute");
            }
        }
    }

    private boolean follow(Consumer<RuntimeException> failures) {
        ChangeLogs.Page page = logs.after(logs.saved(), true);
        if (page == null) {
            rescan();
            return true;
        }
        WriteBatch batch = ClaimTasks.newBatch();
        Set<Cid> reviewed = new HashSet<>();
        applyErasures(page);
        page.records().stream()
                .filter(change -> keyOf(change.table(), change.key()).isPresent())
                .forEach(change -> Objects.requireNonNull(sources.get(change.table()))
                        .endTimeOf()
                        .apply(change.key())
                        .ifPresent(ledger.horizon()::arrived));
        keysIn(page).forEach(key -> reviewed.addAll(tasks.checkKey(batch, key, failures)));
        page.pins().stream()
                .filter(cid -> reviewed.add(cid) && tasks.concerns(cid))
                .forEach(cid -> tasks.checkPin(batch, cid, 0, failures));
        tasks.write(batch);
        logs.save(page.next());
        previewed = null;
        return page.isFull();
    }

    /**
     * Counts the latest changes as their users' trash, ahead of the job, whose delay a fast writer could use. It reviews no pin, and leaves the
     * changes to another thread that is at work.
     */
    void preview() {
        if (lock.isHeld(ledger.name())) {
            return;
        }
        lock.run(ledger.name(), () -> {
            ChangeLogs.Page page = logs.after(previewed == null ? logs.saved() : previewed, false);
            previewed = page == null ? null : page.next();
            if (page != null) {
                applyErasures(page);
                keysIn(page).forEach(this::preview);
            }
        });
    }

    /** Runs a task while no change is being applied. */
    void betweenChanges(Runnable task) {
        lock.run(ledger.name(), task);
    }

    private void preview(String key) {
        try {
            ledger.trash().update(ledger, ledger.records().read(key).claims());
        } catch (RuntimeException reportedByTheJob) {
            // One unreadable claim must not refuse the writes of all users.
        }
    }

    private void applyErasures(ChangeLogs.Page page) {
        page.records().stream()
                .filter(change -> ledger.erasures().isMark(change.table(), change.key()))
                .forEach(change -> ledger.trash().erased(ledger, change.key()));
    }

    private Stream<String> keysIn(ChangeLogs.Page page) {
        return page.records().stream()
                .flatMap(change -> keyOf(change.table(), change.key()).stream())
                .distinct();
    }

    private Optional<String> keyOf(String table, String recordKey) {
        ClaimRecords.Source source = sources.get(table);
        return source == null ? Optional.empty() : source.keyOf().apply(recordKey);
    }

    /** Has all tables scanned, which finds every task again. */
    void rescan() {
        ChangeLogs.Place end = logs.requireEnd();
        WriteBatch batch = ClaimTasks.newBatch();
        scans.clear(batch);
        tasks.schedule().clear(batch);
        sources.keySet().forEach(table -> scans.add(batch, new Schedule.Entry(Instant.EPOCH, table + "/", 0)));
        tasks.write(batch);
        logs.save(end);
    }

    private boolean scan(Consumer<RuntimeException> failures) {
        List<Schedule.Entry> pending = scans.due(Instant.EPOCH, 2);
        if (pending.isEmpty()) {
            return false;
        }
        WriteBatch batch = ClaimTasks.newBatch();
        scans.remove(batch, pending.get(0));
        Optional<String> rest = checkPage(batch, pending.get(0).task(), SCAN_PAGE, failures);
        rest.ifPresent(position -> scans.add(batch, new Schedule.Entry(Instant.EPOCH, position, 0)));
        tasks.write(batch);
        return rest.isPresent() || pending.size() > 1;
    }

    /** The position of the first row of the first table. */
    String start() {
        return ledger.records().sources().get(0).table().name() + "/";
    }

    /** Checks the claims of the rows from a position, and returns the position behind them unless their table ends there. */
    Optional<String> checkPage(WriteBatch batch, String position, int rows, Consumer<RuntimeException> failures) {
        String[] tableAndKey = position.split("/", 2);
        ClaimRecords.Source source = sources.get(tableAndKey[0]);
        List<String> keys = source == null
                ? List.of()
                : source.table().keys(source.prefix(), tableAndKey[1]).take(rows + 1);
        keys.stream()
                .limit(rows)
                .flatMap(key -> keyOf(tableAndKey[0], key).stream())
                .distinct()
                .forEach(key -> tasks.checkKey(batch, key, failures));
        return keys.stream().skip(rows).findFirst().map(next -> tableAndKey[0] + "/" + next);
    }
}
