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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.toolkit.claim.ClaimEnd;

/**
 * When a version was kept. Of the versions that were kept at a time, the live one began last, whatever the clocks say.
 *
 * @param number as in {@link VersionDetails}; 0 if it is unknown
 * @param end null while it is kept
 */
public record VersionSpan(
        NameVersion version,
        long number,
        Instant began,
        @Nullable ClaimEnd end) {
    /** The spans of all versions of a name, also of those before its removal, newest first. */
    public static List<VersionSpan> of(VersionHistory history) {
        List<NameVersion> all = history.allVersions();
        List<NameVersion> uncounted =
                all.stream().filter(version -> !history.counts(version)).toList();
        Map<String, Instant> displacedBefore = new VersionReplay(uncounted, history.ends()).displacedAt();
        Instant[] switches = switchTimes(all);
        List<VersionSpan> spans = new ArrayList<>();
        for (int i = 0; i < switches.length; i++) {
            NameVersion version = all.get(i);
            VersionDetails details = history.counts(version) ? history.details(version) : version.details();
            Instant restored = version.notes().restored();
            spans.add(new VersionSpan(
                    version,
                    details == null ? 0 : details.number(),
                    restored == null ? switches[i] : beforeNewer(restored, spans),
                    history.keptVersions().contains(version)
                            ? null
                            : end(history, version, displacedBefore.get(version.id()))));
        }
        return spans;
    }

    private static Instant[] switchTimes(List<NameVersion> newestFirst) {
        Instant[] times = new Instant[newestFirst.size()];
        Instant earliest = Instant.MIN;
        for (int i = times.length - 1; i >= 0; i--) {
            Instant time = newestFirst.get(i).time();
            times[i] = time.isAfter(earliest) ? time : earliest;
            earliest = times[i].plusMillis(1);
        }
        return times;
    }

    /** A restored version returns behind the newer ones that are kept. */
    private static Instant beforeNewer(Instant restored, List<VersionSpan> newer) {
        return newer.stream()
                .filter(span -> span.end == null || span.end.time().isAfter(restored))
                .map(span -> span.began.minusMillis(1))
                .reduce(restored, (one, other) -> one.isBefore(other) ? one : other);
    }

    private static ClaimEnd end(VersionHistory history, NameVersion version, @Nullable Instant displacedBefore) {
        VersionEnd row = history.ends().get(version.id());
        if (row != null) {
            return new ClaimEnd(row.time(), reason(row, version));
        }
        Instant displaced = history.displacedAt(version).orElse(displacedBefore);
        if (displaced != null) {
            return new ClaimEnd(displaced, ClaimEnd.Reason.REPLACED);
        }
        return history.head()
                .map(head -> new ClaimEnd(head.time(), ClaimEnd.Reason.DELETED))
                .orElseGet(() -> new ClaimEnd(version.time(), ClaimEnd.Reason.UNKNOWN));
    }

    private static ClaimEnd.Reason reason(VersionEnd row, NameVersion version) {
        Instant expiry = version.policy().terms().expireAt();
        return switch (row.cause()) {
            case OWNER -> ClaimEnd.Reason.DELETED;
            case REPLACED -> ClaimEnd.Reason.REPLACED;
            case OTHER, MOVED ->
                expiry != null && !expiry.isAfter(row.time()) ? ClaimEnd.Reason.EXPIRED : ClaimEnd.Reason.REMOVED;
        };
    }

    /** Whether it ended before a time. */
    public boolean endedBefore(Instant time) {
        return end != null && end.time().isBefore(time);
    }

    /** Its number as users type it; empty if that is unknown. */
    public String label() {
        return number == 0 ? "" : "v" + number;
    }
}
