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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Replays the switches of a name, because a higher limit must not bring back a released version, whose blocks may be gone. On the way it
 * fills in the settings that each version inherits. Immutable once it is constructed.
 */
final class VersionReplay {
    private final Deque<NameVersion> resolved = new ArrayDeque<>();
    private final Deque<NameVersion> kept = new ArrayDeque<>();
    private final Map<String, Instant> displacedAt = new HashMap<>();

    private final Map<String, ReleasePlan> pendingPlans = new HashMap<>();

    VersionReplay(List<NameVersion> newestFirst, Map<String, VersionEnd> ends) {
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            NameVersion stored = newestFirst.get(i);
            // A name whose versions have all been unpinned starts a new history.
            boolean continues = kept.stream()
                    .map(older -> ends.get(older.id()))
                    .anyMatch(end -> end == null || outlasts(end, stored));
            NameVersion version = continues ? stored.inheritingFrom(resolved.getFirst()) : stored;
            if (version.policy().inheritance().isPending()) {
                pendingPlans.put(
                        version.id(),
                        new ReleasePlan(
                                List.copyOf(kept),
                                ends.keySet(),
                                version.cid(),
                                version.policy().keep(),
                                version.notes()));
            }
            add(version);
        }
    }

    private static boolean outlasts(VersionEnd end, NameVersion next) {
        return end.time().isAfter(next.time())
                || (end.cause() == VersionEnd.Cause.REPLACED && end.time().equals(next.time()));
    }

    private void add(NameVersion version) {
        resolved.addFirst(version);
        kept.stream()
                .filter(older -> older.cid().equals(version.cid()))
                .forEach(older -> displacedAt.put(older.id(), version.time()));
        kept.removeIf(older -> older.cid().equals(version.cid()));
        kept.addFirst(version);
        while (kept.size() > version.policy().limit()) {
            displacedAt.put(kept.removeLast().id(), version.time());
        }
    }

    /** All versions with their inherited settings, newest first. */
    List<NameVersion> versions() {
        return List.copyOf(resolved);
    }

    /** The newest of those that nothing has displaced. */
    List<NameVersion> latest(int limit) {
        return kept.stream().limit(limit).toList();
    }

    /** When each of the others was displaced, by its ID. */
    Map<String, Instant> displacedAt() {
        return Collections.unmodifiableMap(displacedAt);
    }

    /** The rows that end the pending state of one of the {@link #versions}, and release what it has spared. */
    List<NameRow> settled(NameVersion pending) {
        return Objects.requireNonNull(pendingPlans.get(pending.id()))
                .rows(pending.withPolicy(pending.policy().pending(false)));
    }
}
