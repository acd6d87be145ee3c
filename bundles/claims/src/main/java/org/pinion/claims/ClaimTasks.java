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
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.Backoff;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.job.internal.Schedule;

/**
 * Checks claims and pins of one kind, and schedules another look at those that leave something to do. Any thread; blocks on the disk.
 *
 * @spec bundles/claims/README.md "The review"
 */
final class ClaimTasks {
    private static final Column<String, Integer> TASKS =
            Schedule.declare("claims/{kind}/due/", "the scheduled reviews of claims");

    /** Begins the task for the claims of a key. */
    static final String KEY = "k";
    /** Begins the task for a pin. */
    static final String PIN = "p";

    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(15));
    /** After this many looks a pin has disagreed with its claims for five minutes. */
    private static final int PATIENT_ATTEMPTS = 6;

    private static final int MAX_RETRIED_PINS = 20_000;

    private final KindLedger ledger;
    private final ClaimRecords records;
    private final EndIndex index;
    private final ClaimExpiry expiry;
    private final Schedule schedule;
    private final EndHorizon horizon;
    private final InstantSource clock;
    private final Part<Datastore> store;
    private final Part<PinOwners> pins;
    private final Part<PinState> state;

    /** The pins with a retry, and whether they have agreed with their owners since. One that is missing is reviewed. */
    private final Map<Cid, Boolean> retried = Collections.synchronizedMap(new BoundedMap<>(MAX_RETRIED_PINS, false));

    ClaimTasks(KindLedger ledger, EndIndex index, ClaimExpiry expiry) {
        this.ledger = ledger;
        records = ledger.records();
        this.index = index;
        this.expiry = expiry;
        horizon = ledger.horizon();
        Parts parts = ledger.parts();
        schedule = new Schedule(parts, TASKS.with(ledger.name()));
        clock = ledger.executors().clock();
        store = parts.of(Datastore.class);
        pins = parts.of(PinOwners.class);
        state = parts.of(PinState.class);
    }

    /** The tasks free space, so a full peer has to keep them too. */
    static WriteBatch newBatch() {
        return new WriteBatch(Purpose.MAKING_ROOM);
    }

    void write(WriteBatch batch) {
        if (!batch.isEmpty()) {
            store.get().write(batch, Datastore.Durability.LATER);
        }
    }

    Schedule schedule() {
        return schedule;
    }

    /** Stages a task for just after a time, because the schedule keeps whole seconds. */
    void add(WriteBatch batch, String task, Instant time, int attempts) {
        schedule.add(batch, new Schedule.Entry(time.plusSeconds(1), task, attempts));
    }

    private void retry(WriteBatch batch, String task, int attempts) {
        add(batch, task, clock.instant().plus(RETRY.after(attempts + 1L)), attempts + 1);
    }

    /** Whether claims of this kind have a say in a pin. */
    boolean concerns(Cid cid) {
        return (records.mayOwn(cid) && !records.owners(cid).isEmpty())
                || !index.withCid(cid).take(1).isEmpty();
    }

    /** The pins of some claims, each once. */
    static List<Cid> pinsOf(ClaimRecords.Group group) {
        return Stream.concat(
                        group.claims().stream()
                                .filter(claim -> claim.type() != Claim.Type.EMPTY)
                                .map(Claim::cid),
                        group.released().stream())
                .distinct()
                .toList();
    }

    /** Whether the claims of a key have rows to prune at a time. */
    boolean isPrunable(ClaimRecords.Group group, Instant now) {
        Instant due = group.pruneAt();
        Instant oldestKept = ledger.oldestKept(now);
        return (due != null && !due.isAfter(now))
                || group.claims().stream()
                        .anyMatch(claim -> !claim.isLive() && claim.endedAt().isBefore(oldestKept));
    }

    /** Indexes the claims of a key and reviews their pins, which it returns. A key that cannot be read must not hold up the others. */
    List<Cid> checkKey(WriteBatch batch, String key, Consumer<RuntimeException> failures) {
        try {
            return check(batch, key, records.read(key), failures);
        } catch (RuntimeException e) {
            failures.accept(e);
            retry(batch, KEY + key, 0);
            return List.of();
        }
    }

    /** As {@link #checkKey}, after a task for that key. If its pruning is still to be done, it is tried again with backoff. */
    void recheckKey(WriteBatch batch, String key, int attempts, Consumer<RuntimeException> failures) {
        try {
            ClaimRecords.Group group = records.read(key);
            if (!isPrunable(group, clock.instant())) {
                var unused = check(batch, key, group, failures);
                return;
            }
        } catch (RuntimeException e) {
            failures.accept(e);
        }
        retry(batch, KEY + key, attempts);
    }

    private List<Cid> check(
            WriteBatch batch, String key, ClaimRecords.Group group, Consumer<RuntimeException> failures) {
        // The index also says when an end reaches the retention.
        for (Claim claim : group.claims()) {
            if (!claim.isLive()
                    && index.add(batch, claim)
                    && claim.type() != Claim.Type.INTERNAL
                    && horizon.isLate(claim.endedAt())
                    && !index.knows(claim)) {
                horizon.arrived(claim.endedAt());
            }
        }
        expiry.index(batch, key, group.claims());
        ledger.trash().update(ledger, group.claims());
        Instant due = group.pruneAt();
        if (due != null) {
            add(batch, KEY + key, due.isBefore(clock.instant()) ? clock.instant() : due, 0);
        }
        // An end can only weaken or remove a pin. One that arrives later is in the log of the pins.
        Set<Cid> wanted =
                group.claims().stream().filter(Claim::isLive).map(Claim::cid).collect(Collectors.toSet());
        List<Cid> cids = pinsOf(group).stream()
                .filter(cid -> wanted.contains(cid) || state.get().contains(cid))
                .toList();
        cids.forEach(cid -> checkPin(batch, cid, 0, failures));
        return cids;
    }

    /** Asking whether a pin agrees with its owners has it adjusted. That queue is bounded and lost in a crash, so the task stays until it does. */
    void checkPin(WriteBatch batch, Cid cid, int attempts, Consumer<RuntimeException> failures) {
        try {
            if (pins.get().review(cid)) {
                operatorsExpiry(cid).ifPresent(time -> add(batch, PIN + cid, time, 0));
                retried.replace(cid, true);
                return;
            }
            if (attempts >= PATIENT_ATTEMPTS && pins.get().agreedTime().isPresent()) {
                failures.accept(new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the pin " + cid + " does not agree with its owners yet; \"pin owners " + cid
                                + "\" lists them"));
            }
        } catch (RuntimeException e) {
            failures.accept(e);
        }
        retried.put(cid, false);
        retry(batch, PIN + cid, attempts);
    }

    /**
     * Takes a task that is due, and returns whether it is still needed. A pin usually follows its claim, so the retry of the claim's review
     * comes after the review that the pin's own change has caused.
     */
    boolean take(Schedule.Entry entry) {
        return entry.attempts() == 0
                || !entry.task().startsWith(PIN)
                || !Boolean.TRUE.equals(retried.remove(Cid.parse(entry.task().substring(1))));
    }

    /** A shared pin outlasts an operator that expires before its other owners, so the expiry of pins does not see that. */
    private Optional<Instant> operatorsExpiry(Cid cid) {
        Instant soonest = clock.instant().plus(RETRY.first());
        return state.get()
                .get(cid)
                .filter(OwnerMarks::isMarked)
                .map(pin -> OwnerMarks.of(pin).operators())
                .map(own -> PinTerms.of(own.options()).end())
                .map(time -> time.isBefore(soonest) ? soonest : time);
    }
}
