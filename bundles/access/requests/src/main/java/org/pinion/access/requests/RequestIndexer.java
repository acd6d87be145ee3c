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
package org.pinion.access.requests;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.table.internal.ChangeLogs;

/**
 * Keeps the {@link RequestRows} equal to the records, and publishes the events of requests. It applies changes in the order in
 * which the consensus reports them, which under Raft is the same on every peer. Any thread; all but {@link #changed} may block.
 */
final class RequestIndexer {
    static final SingleRow<ChangeLogs.Place> PLACE =
            ChangeLogs.declare("requests/lindex", "how far users' requests are indexed");

    static final String ADDED = "request.added";
    static final String REMOVED = "request.removed";

    private static final int MAX_PENDING = 65_536;
    private static final int BATCH = 512;
    private static final Duration COMPARISON_WAIT = Duration.ofSeconds(10);

    private final RequestRows rows;
    private final ChangeLogs logs;
    private final RequestRecords records;
    private final Part<PinCodec> codec;
    private final Part<EventLog> events;
    private final Map<String, CompletableFuture<Usage>> watched = new ConcurrentHashMap<>();
    private final AtomicLong orderLosses = new AtomicLong();
    private final Object writing = new Object();

    // Guarded by this.
    private final Set<String> pending = new LinkedHashSet<>();
    private boolean missedChanges = true;
    private CompletableFuture<Boolean> compared = new CompletableFuture<>();

    /** Whether rows are known or likely to be missing, as opposed to not having been compared yet. */
    private volatile boolean incomplete;

    private volatile boolean hasRequests;
    private volatile Runnable onMissedChanges = () -> {};

    /** The place that {@link #applyAndCheckpoint} stores next. Only the indexing job uses it. */
    private ChangeLogs.@Nullable Place checkpoint;

    RequestIndexer(RequestRows rows, RequestRecords records, Parts parts) {
        logs = new ChangeLogs(parts, PLACE);
        this.rows = rows;
        this.records = records;
        codec = parts.of(PinCodec.class);
        events = parts.of(EventLog.class);
    }

    /** Sets what has {@link #compareIfNeeded} called. It must not block. */
    void onMissedChanges(Runnable listener) {
        onMissedChanges = listener;
    }

    /** Notes a changed record. */
    synchronized void changed(String key) {
        hasRequests = true;
        if (pending.size() < MAX_PENDING || watched.containsKey(key)) {
            pending.add(key);
        } else {
            incomplete = true;
            missedChanges();
        }
    }

    /** Notes that records may have changed unnoticed. */
    synchronized void missedChanges() {
        orderLost();
        missedChanges = true;
        if (compared.isDone()) {
            compared = new CompletableFuture<>();
        }
        onMissedChanges.run();
    }

    /** Notes that changes may be indexed in another order than they were written in. Never blocks. */
    void orderLost() {
        orderLosses.incrementAndGet();
    }

    /** Whether this peer has seen a request since it started. Never blocks. */
    boolean hasRequests() {
        return hasRequests;
    }

    /** Brings the rows up to date for a list. */
    void refresh() {
        if (incomplete || (!isCompared() && rows.isEmpty())) {
            refreshExactly();
        } else {
            applyPending();
        }
    }

    /** Brings the rows up to date for a quota, which must not rely on rows that have not been compared with the records. */
    void refreshExactly() {
        try {
            Waits.await(comparison(), COMPARISON_WAIT, "indexing");
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer is still indexing the pin requests; try again in a moment", e);
        }
        applyPending();
    }

    boolean isCompared() {
        return comparison().isDone();
    }

    private synchronized CompletableFuture<Boolean> comparison() {
        return compared;
    }

    /**
     * Runs the write of a new request, and returns {@link RequestRows#usageBeside} just before it in the order of all changes. If
     * that order is unknown, all other requests count as earlier ones.
     */
    Usage usageBefore(Request request, Runnable write) {
        CompletableFuture<Usage> before = new CompletableFuture<>();
        watched.put(request.key(), before);
        long losses = orderLosses.get();
        try {
            write.run();
            refreshExactly();
            Usage inOrder = Waits.await(before, RequestRecords.WRITE_TIMEOUT, "indexing the pin request");
            return orderLosses.get() == losses ? inOrder : usageBeside(request);
        } finally {
            watched.remove(request.key());
        }
    }

    /** As {@link RequestRows#usageBeside}, whose several reads no change comes between. */
    Usage usageBeside(Request request) {
        synchronized (writing) {
            return rows.usageBeside(request);
        }
    }

    /** As {@link RequestRows#usage}, whose several reads no change comes between. */
    Usage usage(String user) {
        synchronized (writing) {
            return rows.usage(user);
        }
    }

    /** Indexes new requests that are about to end. Otherwise the two changes would cancel out, and their user would get no event. */
    void beforeEnding(List<Request> ending) {
        if (ending.stream().anyMatch(request -> rows.get(request.key()) == null)) {
            applyPending();
        }
    }

    /** Applies the changes that have been noted so far. */
    void applyPending() {
        for (int batches = 0; batches <= MAX_PENDING / BATCH; batches++) {
            synchronized (writing) {
                List<String> keys = takePending();
                try {
                    apply(keys, true);
                } catch (RuntimeException e) {
                    missedChanges();
                    throw e;
                }
                if (keys.size() < BATCH) {
                    return;
                }
            }
        }
    }

    /**
     * As {@link #applyPending}, and now and then stores where a restart resumes. That is an earlier end of the log, because the
     * notifications of the latest write may still be on their way. For the thread that compares.
     */
    void applyAndCheckpoint() {
        ChangeLogs.Place end = hasRequests ? logs.end() : null;
        applyPending();
        if (end != null && isCompared() && (checkpoint == null || end.records() - checkpoint.records() >= BATCH)) {
            logs.save(checkpoint);
            checkpoint = end;
        }
    }

    private synchronized List<String> takePending() {
        List<String> keys = new ArrayList<>();
        for (Iterator<String> all = pending.iterator(); all.hasNext() && keys.size() < BATCH; ) {
            keys.add(all.next());
            all.remove();
        }
        return keys;
    }

    /** Begins another batch at each change that has to read what the earlier ones have written. */
    private void apply(List<String> keys, boolean publishes) {
        Set<String> usersAndCids = new HashSet<>();
        int from = 0;
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            String userAndCid = key.substring(0, key.lastIndexOf('/') + 1);
            if (usersAndCids.contains(userAndCid) || watched.containsKey(key)) {
                applyBatch(keys.subList(from, i), publishes);
                usersAndCids.clear();
                from = i;
            }
            usersAndCids.add(userAndCid);
        }
        applyBatch(keys.subList(from, keys.size()), publishes);
    }

    private void applyBatch(List<String> keys, boolean publishes) {
        // An unpin has to find and remove its request on a full disk too.
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        Map<String, Usage> usages = new HashMap<>();
        List<Runnable> afterwards = new ArrayList<>();
        for (String key : keys) {
            Request old = rows.get(key);
            Request now = records.get(key).orElse(null);
            if (old != null) {
                rows.remove(batch, old);
                usages.put(
                        old.user(),
                        usages.computeIfAbsent(old.user(), rows::sum).minus(Usage.of(old)));
            }
            if (now != null && now.key().equals(key)) {

                rows.add(batch, now, encode(now));
                usages.put(
                        now.user(),
                        usages.computeIfAbsent(now.user(), rows::sum).plus(Usage.of(now)));
                CompletableFuture<Usage> watcher = watched.get(key);
                if (watcher != null) {
                    Usage before = rows.usageBeside(now);
                    afterwards.add(() -> watcher.complete(before));
                }
            }
            if (publishes) {
                afterwards.add(() -> publish(old, now));
            }
        }
        rows.write(batch, usages);
        afterwards.forEach(Runnable::run);
    }

    private void publish(@Nullable Request old, @Nullable Request now) {
        if (old == null && now != null && now.isVisible()) {
            publish(ADDED, now);
        } else if (old != null && old.isVisible() && (now == null || !now.isVisible()) && !hasAnother(old)) {
            publish(REMOVED, old);
        }
    }

    private boolean hasAnother(Request ended) {
        String prefix = Request.prefix(ended.cid(), ended.user());
        return !records.stored(prefix).filter(Request::isVisible).take(1).isEmpty();
    }

    private void publish(String type, Request request) {
        EventLog log = events.now();
        if (log != null) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("user", request.user());
            fields.put("cid", request.cid());
            fields.put("pin", request.ownForm(null));
            log.publish(new Event(type, fields));
        }
    }

    /** Stores the size of a request that needs no check against a quota. */
    void finish(Request request, long bytes) {
        synchronized (writing) {
            Request old = rows.get(request.key());
            if (old != null && old.isUnfinished() && old.size() == Request.UNKNOWN) {
                // The rows shrink, and a user has to see the usage to choose what to unpin.
                WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
                Request now = old.withSize(bytes);
                rows.remove(batch, old);
                rows.add(batch, now, old.encode(codec.get()));
                rows.write(
                        batch,
                        Map.of(
                                old.user(),
                                rows.sum(old.user()).minus(Usage.of(old)).plus(Usage.of(now))));
            }
        }
    }

    /** Compares the rows with the records if changes may have been missed, and returns whether it did. For one thread. */
    boolean compareIfNeeded(BooleanSupplier stopped) {
        synchronized (this) {
            if (!missedChanges) {
                return false;
            }
            missedChanges = false;
        }
        try {
            checkpoint = logs.end();
            if (!records.stored("").take(1).isEmpty()) {
                hasRequests = true;
            }
            if (!replay(stopped)) {
                compare(stopped);
            }
            if (hasRequests && !stopped.getAsBoolean()) {
                logs.save(checkpoint);
            }
        } catch (RuntimeException e) {
            missedChanges();
            throw e;
        }
        synchronized (this) {
            if (!missedChanges && !stopped.getAsBoolean()) {
                incomplete = false;
                compared.complete(true);
            }
        }
        return true;
    }

    /** Compares the records that have changed since the stored place. Returns false if the log does not reach back to it. */
    private boolean replay(BooleanSupplier stopped) {
        for (ChangeLogs.Page page = logs.after(logs.saved(), false);
                page != null;
                page = logs.after(page.next(), false)) {
            List<String> different = page.records().stream()
                    .flatMap(change -> records.table().placeIn(change.table(), change.key()).stream())
                    .distinct()
                    .filter(key -> !Arrays.equals(
                            rows.record(key), records.get(key).map(this::encode).orElse(null)))
                    .toList();
            for (int from = 0; from < different.size(); from += BATCH) {
                correct(different.subList(from, Math.min(from + BATCH, different.size())));
            }
            if (!page.isFull() || stopped.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private byte[] encode(Request request) {
        return request.encode(codec.get());
    }

    private void correct(List<String> keys) {
        if (keys.size() >= BATCH) {
            incomplete = true;
        }
        synchronized (writing) {
            apply(keys, false);
        }
    }

    private void compare(BooleanSupplier stopped) {
        List<String> different = new ArrayList<>();
        try (Cursor<Map.Entry<String, byte[]>> indexed = rows.records();
                Cursor<Map.Entry<String, byte[]>> stored =
                        records.stored("").map(request -> Map.entry(request.key(), encode(request)))) {
            Map.Entry<String, byte[]> row = indexed.next();
            Map.Entry<String, byte[]> record = stored.next();

            while ((row != null || record != null) && !stopped.getAsBoolean()) {
                int order = row == null ? 1 : record == null ? -1 : row.getKey().compareTo(record.getKey());
                if (row == null || record == null || order != 0 || !Arrays.equals(row.getValue(), record.getValue())) {
                    different.add(
                            Objects.requireNonNull(order <= 0 ? row : record).getKey());
                }
                row = order <= 0 ? indexed.next() : row;
                record = order >= 0 ? stored.next() : record;
                if (different.size() >= BATCH || (row == null && record == null)) {
                    correct(different);
                    different.clear();
                }
            }
        }
    }
}
