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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.UserUnpins;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.Scan;
import org.pinion.toolkit.table.ChangeLogs;

/**
 * Reviews pins against their requests, for whatever a crash or a full queue has kept the listeners from doing, and deletes old ends. It
 * follows the logs of changed pins and records, and stores a reminder for each CID that needs another look. It walks all requests only
 * if its place in the logs is unusable. The step of one job.
 */
final class RequestReviewJob implements Job.Step {
    /** How often the logs are read. */
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final Duration ROUND_INTERVAL = Duration.ofHours(1);

    /** A pin that still lists a request whose end is older stays pinned. */
    private static final Duration KEEP_ENDS = UserUnpins.MAX_AGE;

    private static final int ENDS_AT_ONCE = 1_000;

    /** A concurrent version that loses its merge is in no log, so each round also takes this many requests in turn. */
    private static final int REQUESTS_PER_ROUND = 100;

    private final RequestServices services;
    private final Part<PinOwners> owners;
    private final ChangeLogs logs;
    private final List<String> oldEnds = new ArrayList<>();
    private WriteBatch reminders = new WriteBatch(Purpose.MAKING_ROOM);
    private ChangeLogs.@Nullable Place place;
    private @Nullable String lastInTurn;
    private long roundDueNanos;
    private int endsInBatch;

    RequestReviewJob(RequestServices services) {
        this.services = services;
        owners = services.parts().of(PinOwners.class);
        logs = new ChangeLogs(services.parts(), "requests/lreview");
        roundDueNanos = services.executors().nanoTime();
    }

    @Override
    public Next run(JobRun run) {
        if (!services.isReady()) {
            return RequestServices.POLL;
        }
        if (services.rows().isEmpty() && !services.records().hasEnds()) {
            return Next.IDLE;
        }
        // What a failed step has left is found again.
        oldEnds.clear();
        reminders = new WriteBatch(Purpose.MAKING_ROOM);
        place = logs.saved();
        boolean more = reviewChanges();
        if (services.executors().nanoTime() - roundDueNanos >= 0) {
            round(run);
            roundDueNanos = services.executors().nanoTime() + ROUND_INTERVAL.toNanos();
        }
        if (!run.isStopping()) {
            logs.save(place);
        }
        return more ? RequestServices.POLL : Next.after(INTERVAL);
    }

    /** Reviews one page of changes, and returns whether there are more. */
    private boolean reviewChanges() {
        ChangeLogs.Page page = logs.after(place, true);
        if (page == null) {
            place = null;
            return false;
        }
        Stream.concat(
                        page.pins().stream(),
                        page.records().stream().flatMap(change -> RequestRecords.cidOf(change).stream()))
                .distinct()
                .forEach(this::review);
        flush();
        place = page.next();
        return page.isFull();
    }

    private void round(JobRun run) {
        if (place == null) {
            place = logs.end();
            reviewAll(run);
        } else {
            List<RequestRows.Listed> turn =
                    services.rows().list(RequestRows.ALL, lastInTurn).take(REQUESTS_PER_ROUND);
            turn.forEach(listed -> review(listed.request().cid()));
            lastInTurn = turn.size() < REQUESTS_PER_ROUND
                    ? null
                    : turn.get(turn.size() - 1).position();
        }
        Instant now = services.executors().clock().instant();
        walk(
                run,
                scan(after -> services.rows().reminders(now, after), (RequestRows.Reminder due) -> due),
                " reminders",
                due -> {
                    services.rows().forget(reminders, due);
                    review(due.cid());
                    return oldEnds.size() < ENDS_AT_ONCE;
                });
        run.progress("");
    }

    private void reviewAll(JobRun run) {
        walk(
                run,
                scan(after -> services.rows().list(RequestRows.ALL, after), RequestRows.Listed::position),
                " requests",
                listed -> {
                    review(listed.request().cid());
                    return true;
                });
        // A table can only be read from the start of a prefix, so the rows of this scan are the prefixes.
        Scan<Integer, Integer> ends = scan(
                after -> Cursor.of(IntStream.range(after == null ? 0 : after + 1, RequestRecords.END_PARTS)
                        .boxed()
                        .toList()),
                part -> part);
        walk(run, ends, " of " + RequestRecords.END_PARTS + " parts of the ended requests", this::reviewEnds);
    }

    private <K, T> Scan<K, T> scan(Scan.Source<K, T> source, Function<T, K> keyOf) {
        return new Scan<>(services.parts(), services.executors(), source, keyOf);
    }

    /** Pauses between the batches, in which the cluster adjusts the pins that they have queued, and keeps up with the logs. */
    private <T> void walk(JobRun run, Scan<?, T> scan, String unit, Predicate<T> review) {
        for (boolean more = !run.isStopping(); more; ) {
            endsInBatch = 0;
            boolean ended = scan.advance(review);
            flush();
            reviewChanges();
            run.progress(scan.count() + unit);
            more = !ended && run.pause(RequestServices.INTERVAL);
        }
    }

    /** Returns whether the batch has room for another part. */
    private boolean reviewEnds(int part) {
        // The ends of a CID are adjacent.
        Set<Cid> last = BoundedMap.newSet(1);
        services.records()
                .ends(part)
                .map(RequestRecords.End::cid)
                .filter(last::add)
                .forEach(cid -> {
                    review(cid);
                    if (++endsInBatch % ENDS_AT_ONCE == 0) {
                        flush();
                    }
                });
        return endsInBatch < ENDS_AT_ONCE;
    }

    private void review(Cid cid) {
        List<RequestRecords.End> ends = services.records().ends(cid).take(ENDS_AT_ONCE);
        if (services.records().tidy(cid).isEmpty() && ends.isEmpty()) {
            return;
        }
        if (!owners.get().review(cid)) {
            remind(cid, Instant.EPOCH);
            return;
        }
        // The pin outlasts an operator's claim that expires before the requests do, so the expiry of pins does not see
        // it.
        Optional.ofNullable(services.pins().stored(cid))
                .map(pin -> OwnerMarks.of(pin).operators())
                .map(claim -> claim.options().expireAt())
                .ifPresent(expiry -> remind(cid, expiry));
        for (RequestRecords.End end : ends) {
            Instant expiry = end.time().plus(KEEP_ENDS);
            if (oldEnds.size() < ENDS_AT_ONCE && hasPassed(expiry)) {
                oldEnds.add(end.key());
            } else {
                remind(cid, expiry);
                return; // The ends are in the order of their requests, so the others can wait for this one.
            }
        }
    }

    private boolean hasPassed(Instant time) {
        return time.isBefore(services.executors().clock().instant())
                && owners.get().agreedTime().filter(time::isBefore).isPresent();
    }

    private void remind(Cid cid, Instant when) {
        services.rows().remind(reminders, new RequestRows.Reminder(when.getEpochSecond(), cid));
    }

    private void flush() {
        services.records().forget(oldEnds);
        oldEnds.clear();
        services.rows().write(reminders, Map.of());
        reminders = new WriteBatch(Purpose.MAKING_ROOM);
    }
}
