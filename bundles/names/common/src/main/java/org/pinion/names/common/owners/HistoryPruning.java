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
import java.util.List;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;

/**
 * Deletes the records that a name no longer needs. Those of removed names and failed attempts stay for a week, so that a pin that
 * an offline peer delivers late is still released. The writes may run only after the pins have been released.
 */
public final class HistoryPruning {
    private static final Duration RETENTION = Duration.ofDays(7);

    private HistoryPruning() {}

    /** The writes that are due, in the order in which they have to run. */
    public static List<Runnable> writes(NameStore store, VersionHistory history, Instant now) {
        List<Runnable> writes = new ArrayList<>();
        storeDerivedDetails(store, history, writes);
        String name = history.name();
        Instant old = now.minus(RETENTION);

        obsoleteVersions(history, store.namespace().historyLength(), old)
                .forEach(version -> writes.add(() -> store.delete(name, version)));
        pruneAttempts(store, history, now, writes);
        history.ends().values().stream()
                .filter(end -> end.time().isBefore(old) && !hasRecord(history, end.id()))
                .forEach(end -> writes.add(() -> store.delete(name, end)));
        if (!history.isFollowed() && !history.failure().isEmpty()) {
            writes.add(() -> store.putFailure(name, ""));
        }
        if (wasRemovedBefore(history, old)
                && !history.isFollowed()
                && history.allVersions().isEmpty()
                && history.attempts().isEmpty()
                && history.keys().isEmpty()) {
            writes.add(() -> store.deleteHead(name));
        }
        return writes;
    }

    private static boolean wasRemovedBefore(VersionHistory history, Instant time) {
        return history.head().filter(head -> head.time().isBefore(time)).isPresent();
    }

    /** Oldest first, because a released version would be kept again if those that have displaced it went before it. */
    private static List<NameVersion> obsoleteVersions(VersionHistory history, int length, Instant old) {
        boolean allEndedLongAgo = history.kept().isEmpty()
                && history.ends().values().stream().allMatch(end -> end.time().isBefore(old));
        List<NameVersion> obsolete = new ArrayList<>();
        int count = 0;
        for (NameVersion version : history.allVersions()) {
            boolean isForgotten =
                    history.versions().contains(version) ? allEndedLongAgo : wasRemovedBefore(history, old);
            if (isForgotten || (!history.latestVersions().contains(version) && ++count > length)) {
                obsolete.add(0, version);
            }
        }
        return obsolete;
    }

    private static void pruneAttempts(NameStore store, VersionHistory history, Instant now, List<Runnable> writes) {
        String name = history.name();
        List<PublishAttempt> running = history.unfinished();
        int count = 0;
        for (PublishAttempt attempt : history.attempts()) {
            if (history.hasSucceeded(attempt)) {
                // Without its version it would count as running, so it goes first.
                writes.add(0, () -> store.delete(name, attempt));
            } else if (attempt.isRunning(now) && !running.contains(attempt)) {
                String reason = history.isFollow() ? "the follow was stopped" : "it was unpinned";
                writes.add(() -> store.put(name, attempt.failed(reason, now)));
            } else if (!running.contains(attempt)
                    && (++count > store.namespace().historyLength()
                            || attempt.deadline().isBefore(now.minus(RETENTION)))) {
                writes.add(() -> store.delete(name, attempt));
            }
        }
    }

    private static boolean hasRecord(VersionHistory history, String id) {
        return history.allVersions().stream().anyMatch(version -> version.id().equals(id))
                || history.attempts().stream()
                        .anyMatch(attempt -> attempt.claimId().equals(id));
    }

    /** Details that are derived from older versions would change when those are deleted. */
    private static void storeDerivedDetails(NameStore store, VersionHistory history, List<Runnable> writes) {
        if (!history.isFollow() && history.versions().size() > store.namespace().historyLength()) {
            history.versions().stream()
                    .filter(version -> version.details() == null)
                    .forEach(version ->
                            writes.add(() -> store.put(history.name(), version.withDetails(history.details(version)))));
        }
    }
}
