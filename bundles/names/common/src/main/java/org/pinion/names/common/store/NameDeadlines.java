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
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names that have an attempt or a version which ends by itself, so that expiry need not look at the others. Thread-safe. */
final class NameDeadlines {
    private final NavigableSet<Deadline> byTime =
            new TreeSet<>(Comparator.comparing(Deadline::time).thenComparing(Deadline::name));

    private record Deadline(Instant time, String name) {}

    synchronized void update(VersionHistory before, VersionHistory after) {
        first(before).ifPresent(byTime::remove);
        first(after).ifPresent(byTime::add);
    }

    /** An attempt is due from its start, because each peer also times it by its own clock. */
    private static Optional<Deadline> first(VersionHistory history) {
        Stream<Instant> expiries = history.keptVersions().stream()
                .flatMap(version -> Stream.ofNullable(version.policy().terms().expireAt()));
        return Stream.concat(history.unfinished().stream().map(attempt -> Instant.MIN), expiries)
                .min(Comparator.naturalOrder())
                .map(time -> new Deadline(time, history.name()));
    }

    synchronized List<String> dueBefore(Instant time) {
        return byTime.headSet(new Deadline(time, "")).stream()
                .map(Deadline::name)
                .toList();
    }
}
