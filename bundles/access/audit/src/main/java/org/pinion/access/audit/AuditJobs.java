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
package org.pinion.access.audit;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.internal.PolicyGate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Buffers entries. One job writes them in batches, and one keeps the log within its limits and packs it; they share a lane. Any thread. */
final class AuditJobs implements AutoCloseable {
    /** Entries wait this long, so that many share an fsync. */
    static final Duration LINGER = Duration.ofMillis(200);

    static final Duration RETRY = Duration.ofSeconds(5);

    private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);
    private static final Duration DROPS_SHOWN_FOR = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.audit");

    private final InstantSource clock;
    private final AuditStore store;
    private final Lane lane;
    private final Map<AuditCategory, Buffer> buffers = new EnumMap<>(AuditCategory.class);
    private final Job writing;
    private final Job expiry;
    private final LastingProblem unwritable;
    private volatile AuditSettings settings;
    private volatile @Nullable Instant lastDroppedChange;

    /** The entries of a category that are not stored yet. It guards its fields. */
    private static final class Buffer {
        final List<AuditRow> rows = new ArrayList<>();
        long dropped;
        long droppedSinceStart;
    }

    AuditJobs(Executors executors, Parts parts, AuditStore store, AuditSettings settings) {
        this.store = store;
        this.settings = settings;
        clock = executors.clock();
        lane = executors.lane("access.audit", 64);
        for (AuditCategory category : AuditCategory.values()) {
            buffers.put(category, new Buffer());
        }
        unwritable = new LastingProblem("audit-unwritable", Duration.ZERO, executors);
        writing = Job.define("audit.writing", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .debounce(LINGER)
                .backoff(new Backoff(RETRY, RETRY))
                .build(run -> {
                    Optional<ClusterException> failure = writeAll();
                    if (failure.isPresent()) {
                        throw failure.get();
                    }
                    return Next.IDLE;
                });
        PolicyGate policy = new PolicyGate("access.audit", parts);
        expiry = Job.define("audit.expiry", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .needs(parts.of(Datastore.class))
                .build(run -> policy.isOpen() ? expire(run) : Next.IDLE);
        policy.start(executors, expiry::wake);
        expiry.wake();
    }

    AuditSettings settings() {
        return settings;
    }

    void configure(AuditSettings changed) {
        settings = changed;
        expiry.retryNow();
    }

    void add(AuditEntry entry) {
        AuditCategory category = AuditCategory.of(entry);
        Buffer buffer = buffer(category);
        synchronized (buffer) {
            if (buffer.rows.size() < category.maxBuffered()) {
                buffer.rows.add(AuditRow.of(clock.millis(), entry));
            } else {
                buffer.dropped++;
                buffer.droppedSinceStart++;
                if (category.isChange()) {
                    lastDroppedChange = clock.instant();
                }
            }
        }
        writing.wake();
    }

    private Buffer buffer(AuditCategory category) {
        return Objects.requireNonNull(buffers.get(category));
    }

    /** Writes what is buffered, so that a search finds it. The stage does not fail; the job retries what is left. */
    CompletableFuture<Void> flush() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        try {
            lane.execute(() -> {
                writeAll();
                written.complete(null);
            });
        } catch (RejectedExecutionException busy) {
            written.complete(null);
        }
        return written;
    }

    /** Returns the last failure. An almost full disk refuses only some categories, so all are tried. */
    private Optional<ClusterException> writeAll() {
        ClusterException failure = null;
        for (AuditCategory category : AuditCategory.values()) {
            try {
                write(category);
            } catch (ClusterException e) {
                failure = e;
            }
        }
        return Optional.ofNullable(failure);
    }

    /** The entries stay in the buffer until they are stored. */
    private void write(AuditCategory category) {
        Buffer buffer = buffer(category);
        List<AuditRow> rows;
        long dropped;
        synchronized (buffer) {
            rows = new ArrayList<>(buffer.rows);
            dropped = buffer.dropped;
        }
        int taken = rows.size();
        if (dropped > 0) {
            rows.add(AuditRow.dropped(clock.millis(), category, dropped));
        }
        if (rows.isEmpty()) {
            return;
        }
        rows.replaceAll(AuditRow::cleaned);
        store.append(category, rows, dropped);
        synchronized (buffer) {
            buffer.rows.subList(0, taken).clear();
            buffer.dropped -= dropped;
        }
        expiry.wake();
    }

    private Next expire(JobRun run) {
        AuditSettings limits = settings;
        long notBeforeMillis = clock.millis() - limits.maxAge().toMillis();
        boolean more = false;
        long entries = 0;
        for (AuditCategory category : AuditCategory.values()) {
            more |= store.trim(category, category.maxBytes(limits.maxBytes()), notBeforeMillis);
            entries += store.extent(category).entries();
        }
        if (!more) {
            for (AuditCategory category : AuditCategory.values()) {
                more |= store.pack(category);
            }
        }
        run.progress(entries + " in the log");
        return more ? Next.NOW : entries > 0 ? Next.after(EXPIRY_INTERVAL) : Next.IDLE;
    }

    /** The dropped entries that the stored count does not include yet. */
    long unrecordedDrops(AuditCategory category) {
        Buffer buffer = buffer(category);
        synchronized (buffer) {
            return buffer.dropped;
        }
    }

    long droppedSinceStart(AuditCategory category) {
        Buffer buffer = buffer(category);
        synchronized (buffer) {
            return buffer.droppedSinceStart;
        }
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(unwritable.look(writing.failure()
                .map(cause -> "the audit log cannot be written, so its entries wait in memory or are dropped: " + cause)
                .orElse(null)));
        Instant last = lastDroppedChange;
        if (last != null && clock.instant().isBefore(last.plus(DROPS_SHOWN_FOR))) {
            long count = droppedSinceStart(AuditCategory.ADMIN) + droppedSinceStart(AuditCategory.USER);
            problems.add(new Problem(
                    "audit-entries-dropped",
                    count + " changes are missing from the audit log, because the disk was full or too slow;"
                            + " \"audit ls --result dropped\" shows when",
                    last));
        }
        return problems;
    }

    /** Writes what is left. */
    @Override
    public void close() {
        lane.executeAlways(this::writeAll);
        lane.close();
        long lost = 0;
        for (Buffer buffer : buffers.values()) {
            synchronized (buffer) {
                lost += buffer.rows.size() + buffer.dropped;
            }
        }
        if (lost > 0) {
            LOG.error(
                    "{} entries are missing from the audit log, because it could not be written before it stopped",
                    lost);
        }
    }
}
