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
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.toolkit.claim.ClaimEnd;

/**
 * Completes what crashes and concurrent writers have left. This peer's records say whether a task is due, and those behind a barrier what it
 * ends. For the thread of the {@link BucketSweep}; methods block.
 */
final class SweepTasks {
    private static final Duration UPLOAD_LIFETIME = Duration.ofDays(7);

    private final BucketTables tables;
    private final BucketReader local;
    private final VersionCommits commits;
    private final OrphanWatch orphans;
    private final LifecycleTasks lifecycle;
    private final InstantSource clock;
    private final Part<PinOwners> pins;

    SweepTasks(VersionCommits commits, LifecycleTasks lifecycle, Parts parts) {
        this.lifecycle = lifecycle;
        this.commits = commits;
        tables = commits.tables();
        local = tables.local();
        clock = commits.executors().clock();
        orphans = new OrphanWatch(tables, parts, commits.executors());
        pins = parts.of(PinOwners.class);
    }

    /** When a task has to be done or looked at again; empty if nothing is left to do. */
    Optional<Instant> dueAt(SweepTask task, Instant now) {
        String key = task.key();
        return switch (task.kind()) {
            case SLOT -> slotDueAt(local.versions(key), now);
            case PARTS -> firstOf(local, key).map(part -> isAbandoned(local, part) ? now : nextHour(now));
            case OWNER -> orphans.timeLeft(key).map(now::plus);
            case SPACE -> firstOf(local, task.head() + "/").map(any -> now);
            case TABLE -> Optional.of(now);
            case RULES -> lifecycle.hasRules(task.head()) ? Optional.of(now) : Optional.empty();
            case EXPIRY -> lifecycle.dueAt(key, now);
            case SETTINGS -> BucketSettings.outdated(local, key).isEmpty() ? Optional.empty() : Optional.of(now);
        };
    }

    private Optional<Instant> slotDueAt(List<ObjectVersion> versions, Instant now) {
        if (!ending(local, versions).isEmpty()) {
            return Optional.of(now);
        }
        return versions.stream().anyMatch(ObjectVersion::isUpload) ? Optional.of(nextHour(now)) : Optional.empty();
    }

    /** Most uploads end long before they expire, and their tasks should not outlast them. Equal times make equal tasks one. */
    private static Instant nextHour(Instant now) {
        return now.truncatedTo(ChronoUnit.HOURS).plus(1, ChronoUnit.HOURS);
    }

    private static Optional<ObjectVersion> firstOf(BucketReader reader, String prefix) {
        return reader.scan(prefix, "").take(1).stream().findFirst();
    }

    /** The versions of one key other than the current one, or all of an upload that is too old. */
    private List<ObjectVersion> ending(BucketReader reader, List<ObjectVersion> versions) {
        List<ObjectVersion> ending = new ArrayList<>(versions);
        versions.stream()
                .filter(reader::isLive)
                .findFirst()
                .filter(current -> !current.isUpload()
                        || !isOlder(
                                Objects.requireNonNullElse(
                                        current.agesFrom(), current.object().modified()),
                                UPLOAD_LIFETIME))
                .ifPresent(ending::remove);
        return ending;
    }

    private static boolean isAbandoned(BucketReader reader, ObjectVersion part) {
        return reader.current(part.parent()).isEmpty();
    }

    private boolean isOlder(Instant time, Duration age) {
        Instant limit = time.plus(age);
        return clock.instant().isAfter(limit)
                && pins.get().agreedTime().filter(limit::isBefore).isPresent();
    }

    /** Ends the versions that slots no longer need. */
    void settle(List<String> slots) {
        BucketReader reader = tables.barrier();
        List<ObjectVersion> ending = slots.stream()
                .flatMap(slot -> ending(reader, reader.versions(slot)).stream())
                .toList();
        // A majority must have the current versions before those below them end.
        tables.replicate();
        commits.end(reader, ending, ClaimEnd.Reason.REPLACED);
    }

    /** Ends the parts of uploads that have ended. */
    void endParts(List<String> prefixes) {
        BucketReader reader = tables.barrier();
        for (String prefix : prefixes) {
            if (firstOf(reader, prefix)
                    .filter(part -> isAbandoned(reader, part))
                    .isPresent()) {
                tables.replicate();
                commits.end(reader, reader.scan(prefix, "").take(BucketUploads.MAX_PARTS), ClaimEnd.Reason.EXPIRED);
            }
        }
    }

    /** Ends owners that have been watched for long enough, and still have no version. */
    void endOrphans(List<String> ownerKeys) {
        BucketReader reader = tables.barrier();
        for (String key : ownerKeys) {
            reader.claims()
                    .at(ObjectRows.PENDING + key)
                    .ifPresent(pending -> commits.failure(reader, pending).commit(Durability.MAJORITY));
        }
    }

    /** Removes the settings that a concurrent writer has left of deleted buckets, which an import could bring back. */
    void removeSettings(List<String> bucketIds) {
        BucketReader reader = tables.barrier();
        commits.inCommits(
                bucketIds.stream()
                        .flatMap(id -> BucketSettings.outdated(reader, id).stream())
                        .toList(),
                (commit, key) -> commit.delete(tables.settings(), key));
    }
}
