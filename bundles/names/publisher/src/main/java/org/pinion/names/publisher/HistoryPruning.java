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
package org.pinion.names.publisher;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.store.NameStore;
import org.pinion.names.publisher.store.NameVersion;
import org.pinion.names.publisher.store.PublishAttempt;
import org.pinion.names.publisher.store.VersionHistory;

/**
 * Deletes the records that a name no longer needs. Those of removed names and failed attempts stay for a week, so that a pin that
 * an offline peer delivers late is still released. The writes may run only after the pins have been released.
 */
final class HistoryPruning {
    private static final int MAX_HISTORY = 100;
    private static final Duration RETENTION = Duration.ofDays(7);

    private HistoryPruning() {}

    static List<Runnable> writes(NameStore store, VersionHistory history, Instant now) {
        List<Runnable> writes = new ArrayList<>();
        storeDerivedDetails(store, history, writes);
        String name = history.name();
        Instant old = now.minus(RETENTION);
        boolean wasRemovedLongAgo =
                history.head().filter(head -> head.time().isBefore(old)).isPresent();
        Set<Cid> keptWithoutRecord = new HashSet<>(history.kept());
        int count = 0;
        for (NameVersion version : history.allVersions()) {
            boolean counts = history.versions().contains(version);
            boolean isNeeded = counts && keptWithoutRecord.remove(version.cid());
            if (!isNeeded && (++count > MAX_HISTORY || (!counts && wasRemovedLongAgo))) {
                writes.add(() -> store.delete(name, version));
            }
        }
        List<PublishAttempt> running = history.unfinished();
        count = 0;
        for (PublishAttempt attempt : history.attempts()) {
            if (history.hasSucceeded(attempt)) {
                writes.add(() -> store.delete(name, attempt));
            } else if (history.isFollow() && attempt.isRunning(now) && !running.contains(attempt)) {
                writes.add(() -> store.put(name, attempt.failed("the follow was stopped", now)));
            } else if (!running.contains(attempt)
                    && (++count > MAX_HISTORY || attempt.deadline().isBefore(old))) {
                writes.add(() -> store.delete(name, attempt));
            }
        }
        if (!history.isFollowed() && !history.failure().isEmpty()) {
            writes.add(() -> store.putFailure(name, ""));
        }
        if (wasRemovedLongAgo
                && !history.isFollowed()
                && history.allVersions().isEmpty()
                && history.attempts().isEmpty()
                && history.keys().isEmpty()) {
            writes.add(() -> store.deleteHead(name));
        }
        return writes;
    }

    /** Details that are derived from older versions would change when those are deleted. */
    private static void storeDerivedDetails(NameStore store, VersionHistory history, List<Runnable> writes) {
        if (!history.isFollow() && history.versions().size() > MAX_HISTORY) {
            history.versions().stream()
                    .filter(version -> version.details() == null)
                    .forEach(version ->
                            writes.add(() -> store.put(history.name(), version.withDetails(history.details(version)))));
        }
    }
}
