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
package org.pinion.names.common.owners;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameHead;
import org.pinion.names.common.store.NameRow;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.ReleasePlan;
import org.pinion.names.common.store.VersionEnd;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionSpan;

/**
 * Deletes the records that a name no longer needs. Those of removed names and failed attempts stay for a week, so that a pin that
 * an offline peer delivers late is still released. The writes may run only after the pins have been released.
 */
public final class HistoryPruning {
    static final Duration RETENTION = Duration.ofDays(7);

    private HistoryPruning() {}

    /**
     * The changes that are due. Their order matters, because a commit may take only the first of them.
     *
     * @param reach how long released versions stay, so that a restore finds them
     */
    public static NameChanges changes(NameStore store, VersionHistory history, Instant now, Duration reach) {
        NameChanges changes = store.change(history.name());
        // Without its version an attempt would count as running, so it goes first.
        pruneAttempts(history, store.namespace().historyLength(), now, changes);
        storeDerivedDetails(store, history, changes);
        Instant old = now.minus(longer(reach));
        Set<NameVersion> obsolete = obsoleteVersions(history, length(store, history, now.minus(reach)), old);
        storeInheritedSettings(history, obsolete, changes);
        storeDisplacements(history, obsolete, changes);
        obsolete.forEach(changes::delete);
        Set<String> recorded = recordedIds(history);
        history.ends().values().stream()
                .filter(end -> end.time().isBefore(old) && !recorded.contains(end.id()))
                .forEach(changes::delete);
        if (!history.isFollowed() && !history.failure().isEmpty()) {
            changes.delete(new NameRow.FollowFailure(history.failure()));
        }
        if (wasRemovedBefore(history, old)
                && !history.isFollowed()
                && history.allVersions().isEmpty()
                && history.attempts().isEmpty()
                && history.keys().isEmpty()) {
            changes.delete(history.head().orElseThrow());
        }
        return changes;
    }

    private static Duration longer(Duration reach) {
        return reach.compareTo(RETENTION) > 0 ? reach : RETENTION;
    }

    /** How many released versions stay. */
    private static int length(NameStore store, VersionHistory history, Instant since) {
        int usual = store.namespace().historyLength();
        if (!exceedsUsualLength(store, history)) {
            return usual;
        }
        List<VersionSpan> released = VersionSpan.of(history).stream()
                .filter(span -> span.end() != null)
                .toList();
        int length = released.size();
        while (length > usual && released.get(length - 1).endedBefore(since)) {
            length--;
        }
        return length;
    }

    private static boolean exceedsUsualLength(NameStore store, VersionHistory history) {
        return !history.isFollow()
                && history.releasedCount() > store.namespace().historyLength();
    }

    /** When the next of its records reaches the end of its retention; empty if none will. */
    static Optional<Instant> nextDue(NameStore store, VersionHistory history, Instant now, Duration reach) {
        List<VersionSpan> spans = exceedsUsualLength(store, history) ? VersionSpan.of(history) : List.of();
        return Stream.of(
                        history.head().map(head -> head.time().plus(longer(reach))).stream(),
                        history.ends().values().stream().map(end -> end.time().plus(longer(reach))),
                        spans.stream()
                                .flatMap(span -> Stream.ofNullable(span.end()))
                                .map(end -> end.time().plus(reach)),
                        history.attempts().stream()
                                .filter(attempt -> !history.unfinished().contains(attempt))
                                .map(attempt -> attempt.deadline().plus(RETENTION)))
                .flatMap(times -> times)
                .map(time -> time.plusSeconds(1))
                .filter(now::isBefore)
                .min(Comparator.naturalOrder());
    }

    private static boolean wasRemovedBefore(VersionHistory history, Instant time) {
        return history.head().filter(head -> head.time().isBefore(time)).isPresent();
    }

    /** Oldest first, because a released version would be kept again if those that have displaced it went before it. */
    private static Set<NameVersion> obsoleteVersions(VersionHistory history, int length, Instant old) {
        boolean allEndedLongAgo = history.kept().isEmpty()
                && history.ends().values().stream().allMatch(end -> end.time().isBefore(old));
        List<NameVersion> obsolete = new ArrayList<>();
        int spared =
                Math.max(ReleasePlan.newestSound(history.keptVersions()), ReleasePlan.lastGood(history.keptVersions()));
        // Released versions hold places, and the version that incomplete or shrunk ones have spared must not lose its
        // own.
        int roomAboveSpared = Math.max(1, ReleasePlan.MAX_BETWEEN - spared);
        int kept = 0;
        int released = 0;
        for (NameVersion version : history.allVersions()) {
            boolean isForgotten = history.counts(version) ? allEndedLongAgo : wasRemovedBefore(history, old);
            int room = spared > 0 && kept <= spared ? Math.min(length, roomAboveSpared) : length;
            if (history.keptVersions().contains(version)) {
                kept++;
            } else if (isForgotten || ++released > room) {
                obsolete.add(version);
            }
        }
        Collections.reverse(obsolete);
        return new LinkedHashSet<>(obsolete);
    }

    /** A released version that is older than a deleted one could otherwise get its place back. */
    private static void storeDisplacements(VersionHistory history, Set<NameVersion> obsolete, NameChanges changes) {
        history.versions().stream()
                .dropWhile(version -> !obsolete.contains(version))
                .filter(version ->
                        !obsolete.contains(version) && !history.ends().containsKey(version.id()))
                .forEach(version -> history.displacedAt(version)
                        .ifPresent(time -> changes.put(new VersionEnd(version.id(), time, VersionEnd.Cause.REPLACED))));
    }

    /** A version whose predecessor is deleted would inherit from an older one that stays. */
    private static void storeInheritedSettings(VersionHistory history, Set<NameVersion> obsolete, NameChanges changes) {
        List<NameVersion> versions = history.versions();
        boolean olderStays = false;
        for (int i = versions.size() - 1; i > 0; i--) {
            boolean isDeleted = obsolete.contains(versions.get(i));
            NameVersion next = versions.get(i - 1);
            if (isDeleted
                    && olderStays
                    && !obsolete.contains(next)
                    && !next.policy().inheritance().settings().isEmpty()) {
                changes.put(next.withDetails(history.details(next))
                        .withPolicy(next.policy().asChosen()));
            }
            olderStays |= !isDeleted;
        }
    }

    private static void pruneAttempts(VersionHistory history, int length, Instant now, NameChanges changes) {
        List<PublishAttempt> running = history.unfinished();
        int count = 0;
        for (PublishAttempt attempt : history.attempts()) {
            if (history.hasSucceeded(attempt)) {
                changes.delete(attempt);
            } else if (attempt.isRunning(now) && !running.contains(attempt)) {
                String reason = history.isFollow() ? "the follow was stopped" : "it was unpinned";
                changes.put(attempt.failed(reason, now));
            } else if (!running.contains(attempt)
                    && (++count > length || attempt.deadline().isBefore(now.minus(RETENTION)))) {
                changes.delete(attempt);
            }
        }
    }

    private static Set<String> recordedIds(VersionHistory history) {
        return Stream.concat(
                        history.allVersions().stream().map(NameVersion::id),
                        history.attempts().stream().map(PublishAttempt::claimId))
                .collect(Collectors.toSet());
    }

    /** Details that are derived from older versions would change when those are deleted. */
    private static void storeDerivedDetails(NameStore store, VersionHistory history, NameChanges changes) {
        if (!history.isFollow() && history.versions().size() > store.namespace().historyLength()) {
            history.versions().stream()
                    .filter(version -> version.details() == null)
                    .forEach(version -> changes.put(version.withDetails(history.details(version))));
        }
    }

    /** When a record says that a version has ended. Of the versions only the newest counts, because the upkeep writes older ones again. */
    static Optional<Instant> endTimeOf(NameStore store, String recordKey) {
        NameRow row = store.row(recordKey).orElse(null);
        VersionHistory history = store.get(NameStore.nameOf(recordKey));
        if (row instanceof VersionEnd end) {
            return Optional.of(end.time());
        } else if (row instanceof NameHead head) {
            return Optional.of(head.time()).filter(any -> history.releasedCount() > 0);
        }
        return history.allVersions().stream()
                .findFirst()
                .filter(newest -> row instanceof NameVersion version
                        && version.id().equals(newest.id())
                        && history.releasedCount() > 0)
                .map(NameVersion::time);
    }
}
