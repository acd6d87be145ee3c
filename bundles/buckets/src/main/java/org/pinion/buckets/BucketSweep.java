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

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.KeyQueue;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.Scan;
import org.pinion.toolkit.table.TableRows;

/**
 * Completes what crashes and concurrent writers have left, in a pass over all records. It ends something only after a majority has confirmed
 * what it has read. The steps of its job are the only users of its fields.
 */
final class BucketSweep {
    /** How long this peer watches an owner without its version, which may be a running write. */
    static final Duration ORPHAN_AGE = Duration.ofHours(1);

    private static final Duration FIRST_PASS = Duration.ofMinutes(10);
    private static final Duration INTERVAL = Duration.ofHours(6);
    private static final Duration UPLOAD_LIFETIME = Duration.ofDays(7);

    /** For so long, the trash can give an object back to its key. */
    private static final Duration END_LIFETIME = Duration.ofDays(30);

    private static final int MAX_SUSPECTS = 50_000;

    private final BucketTables tables;
    private final VersionWriter writer;
    private final Executors executors;
    private final Part<PinOwners> pins;
    private final Scan<String, Map.Entry<String, ObjectVersion>> keys;
    private final Scan<String, Map.Entry<String, OwnerRow>> owners;
    private final Scan<String, Map.Entry<String, OwnerEndRow>> ends;
    private final KeyQueue<String> slots;
    private final KeyQueue<String> orphans;
    private final KeyQueue<String> prunable;
    private final AtomicBoolean isRequested = new AtomicBoolean();
    private final Job job;
    private Phase phase = Phase.RESTING;
    private long nextPassNanos;
    private String previousSlot = "";

    private enum Phase {
        RESTING,
        KEYS,
        OWNERS,
        ENDS
    }

    BucketSweep(BucketTables tables, VersionWriter writer, Parts parts, Executors executors) {
        this.tables = tables;
        this.writer = writer;
        this.executors = executors;
        pins = parts.of(PinOwners.class);
        keys = scan(tables.keys(), parts);
        owners = scan(tables.owners(), parts);
        ends = scan(tables.ends(), parts);
        slots = new KeyQueue<>(executors, MAX_SUSPECTS);
        orphans = new KeyQueue<>(executors, MAX_SUSPECTS);
        prunable = new KeyQueue<>(executors, MAX_SUSPECTS);
        nextPassNanos = executors.nanoTime() + FIRST_PASS.toNanos();
        job = Job.define("buckets.sweep", JobScope.ONE_PEER, parts, executors)
                .needs(tables.keys().storage(), pins)
                .pausable()
                .build(this::step);
    }

    void start() {
        tables.ends().listen(this::ownerEnded);
        // The replication factors may have changed.
        tables.buckets().listen(key -> runSoon());
        job.wake();
    }

    private <R> Scan<String, Map.Entry<String, R>> scan(TableRows<R> table, Parts parts) {
        return new Scan<>(
                parts, executors, after -> table.entries("", after == null ? "" : after + '\0'), Map.Entry::getKey);
    }

    /** Never blocks. */
    private void ownerEnded(String ownerKey) {
        PinOwners current = pins.now();
        if (current == null || !current.changed(OwnerRow.cidOf(ownerKey))) {
            runSoon();
        }
    }

    /** Has another pass begin within {@link #FIRST_PASS}. Any thread; never blocks. */
    private void runSoon() {
        if (!isRequested.getAndSet(true)) {
            job.wake();
        }
    }

    private Next step(JobRun run) {
        Next queued = slots.process(run, this::settle)
                .orSooner(orphans.process(run, this::endIfOrphan))
                .orSooner(prunable.process(run, this::prune));
        // The scans wait for their queues, which would otherwise overflow.
        return slots.size() + prunable.size() > MAX_SUSPECTS / 2 ? queued : queued.orSooner(advance());
    }

    private Next advance() {
        return switch (phase) {
            case RESTING -> rest();
            case KEYS -> advance(keys, row -> checkKey(row.getValue()), Phase.OWNERS);
            case OWNERS -> advance(owners, row -> checkOwner(row.getValue()), Phase.ENDS);
            case ENDS -> advance(ends, row -> checkEnd(row.getKey(), row.getValue()), Phase.RESTING);
        };
    }

    private Next rest() {
        long now = executors.nanoTime();
        if (isRequested.get() && nextPassNanos - now > FIRST_PASS.toNanos()) {
            nextPassNanos = now + FIRST_PASS.toNanos();
        }
        if (nextPassNanos - now > 0) {
            return Next.after(Duration.ofNanos(nextPassNanos - now));
        }
        isRequested.set(false);
        nextPassNanos = now + INTERVAL.toNanos();
        phase = Phase.KEYS;
        return Next.NOW;
    }

    private <T> Next advance(Scan<String, T> scan, Consumer<T> check, Phase following) {
        boolean hasEnded = scan.advance(row -> {
            check.accept(row);
            return true;
        });
        if (hasEnded) {
            scan.seek(null);
            previousSlot = "";
            phase = following;
        }
        return scan.next();
    }

    private void checkKey(ObjectVersion entry) {
        String slot = entry.slot();
        if (slot.equals(previousSlot) || !tables.isLive(entry) || isAbandoned(entry)) {
            slots.add(slot, Duration.ZERO);
        }
        previousSlot = slot;
    }

    /** An upload that is too old, or a part whose upload has ended. */
    private boolean isAbandoned(ObjectVersion entry) {
        if (entry.isUpload()) {
            return isOlder(entry.object().modified(), UPLOAD_LIFETIME);
        }
        return !entry.parent().isEmpty() && tables.current(entry.parent()).isEmpty();
    }

    private boolean isOlder(Instant time, Duration age) {
        Instant limit = time.plus(age);
        return executors.clock().instant().isAfter(limit)
                && pins.get().agreedTime().filter(limit::isBefore).isPresent();
    }

    private Next settle(String slot) {
        tables.catchUp();
        List<ObjectVersion> versions = tables.versions(slot);
        boolean isAbandoned = versions.stream().anyMatch(this::isAbandoned);
        tables.replicate();
        BucketTables.await(writer.end(isAbandoned ? versions : writer.obsolete(versions)), "ending old versions");
        if (isAbandoned && versions.get(0).isUpload()) {
            runSoon();
        }
        return Next.IDLE;
    }

    private void checkOwner(OwnerRow owner) {
        if (!hasVersion(owner)) {
            orphans.add(owner.key(), ORPHAN_AGE);
        } else {
            review(owner.key());
        }
    }

    /** Returns whether the pin agrees with its owners. The queue of reviews is bounded, so another pass looks at one that does not. */
    private boolean review(String ownerKey) {
        boolean agrees = pins.get().review(OwnerRow.cidOf(ownerKey));
        if (!agrees) {
            isRequested.set(true);
        }
        return agrees;
    }

    private boolean hasVersion(OwnerRow owner) {
        return tables.versions(owner.slot()).stream()
                .anyMatch(entry -> entry.ownerKey().equals(owner.key()));
    }

    private Next endIfOrphan(String ownerKey) {
        tables.catchUp();
        Optional<OwnerRow> orphan = tables.owners().get(ownerKey).filter(owner -> !hasVersion(owner));
        if (orphan.isPresent()) {
            ObjectVersion restorable =
                    tables.ends().get(ownerKey).map(OwnerEndRow::entry).orElse(null);
            BucketTables.await(writer.endOwner(ownerKey, restorable), "ending an owner");
        }
        return Next.IDLE;
    }

    private void checkEnd(String ownerKey, OwnerEndRow end) {
        if (review(ownerKey) && isOlder(end.ended(), END_LIFETIME)) {
            prunable.add(ownerKey, Duration.ZERO);
        }
    }

    /** Without its end, a record of the owner would count again. */
    private Next prune(String ownerKey) {
        if (!tables.owners().contains(ownerKey)) {
            tables.ends().delete(ownerKey);
        }
        return Next.IDLE;
    }
}
