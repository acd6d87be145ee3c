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
package org.pinion.names.common.switching;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.names.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;

/** Describes the history of a name. Pure. */
public final class HistoryDocuments {
    private HistoryDocuments() {}

    /** The versions in their order, newest first, and the attempts among them by their time. */
    public static List<NameVersion> of(VersionHistory history, Instant now) {
        Deque<PublishAttempt> attempts = history.attempts().stream()
                .filter(attempt -> !history.hasSucceeded(attempt))
                .collect(Collectors.toCollection(ArrayDeque::new));
        List<Cid> kept = history.kept();
        List<NameVersion> rows = new ArrayList<>();
        Set<String> ids =
                history.versions().stream().map(version -> version.id()).collect(Collectors.toSet());

        for (var version : history.versions()) {
            if (ids.contains(version.revivedId())) {
                continue; // Users know it and its restored copy as one version.
            }
            while (!attempts.isEmpty() && !attempts.getFirst().started().isBefore(version.time())) {
                rows.add(attempt(attempts.removeFirst(), now));
            }
            boolean isLive = history.live().filter(version::equals).isPresent();
            String state =
                    !history.ends().containsKey(version.id()) && kept.contains(version.cid()) ? "kept" : "released";
            rows.add(new NameVersion(
                    version.cid(),
                    isLive ? "live" : state,
                    seconds(version.time()),
                    version.author(),
                    version.sequence(),
                    note(history, version),
                    history.details(version).label()));
        }
        attempts.forEach(attempt -> rows.add(attempt(attempt, now)));
        return rows;
    }

    private static @Nullable String note(VersionHistory history, org.pinion.names.common.store.NameVersion version) {
        List<String> notes = new ArrayList<>();
        if (version.notes().isIncomplete()) {
            notes.add("incomplete");
        }
        if (version.notes().isSuspect()) {
            notes.add(version.notes().size() == VersionNotes.Size.SHRUNK ? "shrunk" : "size unknown");
        }
        if (version.origin() != version.sequence()) {
            notes.add("restores " + label(history, version.origin()));
        }
        return notes.isEmpty() ? null : String.join("; ", notes);
    }

    private static String label(VersionHistory history, long sequence) {
        return history.versions().stream()
                .filter(version -> version.sequence() == sequence)
                .findFirst()
                .map(version -> history.details(version).label())
                .orElse("an earlier version");
    }

    private static NameVersion attempt(PublishAttempt attempt, Instant now) {
        boolean isRunning = attempt.isRunning(now);
        String failure = attempt.failure().isEmpty() ? "its peer did not finish it" : attempt.failure();
        return new NameVersion(
                attempt.cid(),
                isRunning ? "pending" : "failed",
                seconds(attempt.started()),
                attempt.author(),
                null,
                isRunning ? null : failure,
                null);
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
