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
package org.pinion.toolkit.credential;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.AgreedTime;
import org.pinion.toolkit.internal.CredentialWrites;
import org.pinion.toolkit.internal.CredentialWrites.Deletion;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.TableRows;

/**
 * Deletes expired credentials with their revocations when they are due. It reads the tables once, and then follows their changes. What a
 * restore brings back of them has expired, and is pruned again. Deleting twice does no harm, so every peer that uses a kind runs it.
 */
final class PruningJob<R> {
    /** The tables are read again when so many have been pruned. An entry takes about 170 bytes. */
    private static final int MAX_QUEUED = 10_000;

    private static final int MAX_CHANGED = 1_000;
    private static final int BATCH = 100;
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
    private static final Comparator<Expiry> ORDER =
            Comparator.comparing(Expiry::time).thenComparing(Expiry::id);

    private final CredentialKind<R> kind;
    private final TableRows<R> rows;
    private final CredentialWrites writes;
    private final List<TableRows<?>> companions = new ArrayList<>();
    private final Part<AgreedTime> time;
    private final Job job;
    private final Set<String> changed = new ConcurrentSkipListSet<>();
    private final AtomicBoolean allChanged = new AtomicBoolean(true);

    // Confined to the job.
    private final NavigableSet<Expiry> queue = new TreeSet<>(ORDER);

    /** The first expiry that did not fit into the queue. */
    private @Nullable Expiry horizon;

    private record Expiry(Instant time, String id) {}

    PruningJob(CredentialKind<R> kind, TableRows<R> rows, CredentialWrites writes, Parts parts, Executors executors) {
        this.kind = kind;
        this.rows = rows;
        this.writes = writes;
        kind.cleanup.companions().forEach(table -> companions.add(table.open(parts)));
        time = parts.of(AgreedTime.class);
        // This listener has to run before the one that wakes the job.
        rows.storage().listen(() -> allChanged.set(true));
        job = Job.define(kind.table.name() + ".prune", JobScope.EVERY_PEER, parts, executors)
                .needs(rows.storage(), time)
                .build(run -> step());
        rows.listen(this::changed);
        writes.revocations().listen(key -> idOf(key).ifPresent(this::changed));
        job.wake();
    }

    private Optional<String> idOf(String revocationKey) {
        String prefix = kind.format.keyPrefix();
        return revocationKey.startsWith(prefix) && revocationKey.length() > prefix.length()
                ? Optional.of(revocationKey.substring(prefix.length()))
                : Optional.empty();
    }

    private void changed(String id) {
        if (changed.size() < MAX_CHANGED) {
            changed.add(id);
        } else {
            allChanged.set(true);
        }
        job.wake();
    }

    private Next step() {
        followChanges();
        if (queue.isEmpty()) {
            return Next.IDLE;
        }
        // The earlier median of the members' clocks, so that one clock that is ahead prunes nothing valid.
        Optional<Instant> now = time.get().medians().map(AgreedTime.Medians::earlier);
        if (now.isEmpty() || rows.unwritable().isPresent()) {
            return Next.after(RETRY_DELAY);
        }
        Instant limit = now.get().minus(kind.cleanup.retention());
        List<Expiry> due = queue.stream()
                .takeWhile(expiry -> !expiry.time.isAfter(limit))
                .limit(BATCH)
                .toList();
        return due.isEmpty() ? Next.at(queue.first().time, () -> limit) : prune(due);
    }

    private void followChanges() {
        try {
            if (allChanged.getAndSet(false) || (queue.isEmpty() && horizon != null)) {
                changed.clear();
                readAll();
            }
            for (String id : List.copyOf(changed)) {
                changed.remove(id);
                expiryOf(id).ifPresent(this::enqueue);
            }
        } catch (RuntimeException e) {
            allChanged.set(true);
            throw e;
        }
    }

    private void readAll() {
        queue.clear();
        horizon = null;
        rows.keys("").forEach(id -> expiryOf(id).ifPresent(this::enqueue));
        writes.revocations()
                .keys(kind.format.keyPrefix())
                .forEach(key -> idOf(key).flatMap(this::expiryOf).ifPresent(this::enqueue));
    }

    private void enqueue(Expiry expiry) {
        if (horizon == null || ORDER.compare(expiry, horizon) < 0) {
            queue.add(expiry);
        }
        if (queue.size() > MAX_QUEUED) {
            horizon = queue.pollLast();
        }
    }

    /** Empty if it never expires or that is unknown. Its revocation then stays, because a restore could bring the row back. */
    private Optional<Expiry> expiryOf(String id) {
        Optional<Instant> expires = rows.contains(id)
                ? rows.get(id).map(row -> kind.describe.apply(row).expires())
                : writes.revocations().get(kind.revocation(id).key()).flatMap(this::expiryIn);
        return expires.map(instant -> new Expiry(instant, id));
    }

    private Optional<Instant> expiryIn(String revocation) {
        try {
            return kind.format.value() == null && !revocation.isEmpty()
                    ? Optional.of(Instant.parse(revocation))
                    : Optional.empty();
        } catch (DateTimeParseException unknown) {
            return Optional.empty();
        }
    }

    private Next prune(List<Expiry> due) {
        List<Expiry> current = new ArrayList<>(due);
        current.removeIf(expiry -> !expiryOf(expiry.id).equals(Optional.of(expiry)));
        List<Expiry> stored =
                current.stream().filter(expiry -> rows.contains(expiry.id)).toList();
        // All peers spare the row that expires last, so they cannot empty the table between them.
        List<Expiry> spared = kind.cleanup.keepsLastRow()
                        && !stored.isEmpty()
                        && rows.keys("").take(stored.size() + 1).size() <= stored.size()
                ? List.of(stored.get(stored.size() - 1))
                : List.of();
        current.removeAll(spared);
        writes.delete(
                current.stream().flatMap(expiry -> rowsOf(expiry.id).stream()).toList());
        due.forEach(queue::remove);
        queue.addAll(spared);
        return due.equals(spared) ? Next.IDLE : Next.NOW;
    }

    private List<Deletion> rowsOf(String id) {
        List<Deletion> all = new ArrayList<>();
        companions.forEach(companion -> all.add(new Deletion(companion, id)));
        all.add(new Deletion(rows, id));
        all.add(new Deletion(writes.revocations(), kind.revocation(id).key()));
        all.removeIf(row -> !row.rows().contains(row.key()));
        return all;
    }
}
