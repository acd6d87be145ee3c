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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimEnd;

/**
 * Applies lifecycle rules. This peer's records say when a key is due, and those behind a barrier what ends. For the thread of the {@link
 * BucketSweep}; methods block.
 *
 * @spec bundles/buckets/README.md "Lifecycle rules"
 */
final class LifecycleTasks {
    /** How long a key waits that is due by this peer's clock, while there is no agreed time. */
    private static final Duration WITHOUT_AGREEMENT = Duration.ofMinutes(5);

    private static final int MAX_CACHED = 64;

    private final VersionCommits commits;
    private final BucketTables tables;
    private final Part<PinOwners> pins;

    /** By the ID of a bucket, so that a page of tasks decodes its rules once. */
    private final Map<String, Optional<Lifecycle>> cached = new BoundedMap<>(MAX_CACHED, true);

    LifecycleTasks(VersionCommits commits, Parts parts) {
        this.commits = commits;
        tables = commits.tables();
        pins = parts.of(PinOwners.class);
    }

    /** It has to follow each read of the log, whose next page then has every change that the cache lacks. */
    void forgetRules() {
        cached.clear();
    }

    private Optional<Lifecycle> localRules(String bucketId) {
        return cached.computeIfAbsent(bucketId, id -> Lifecycle.read(tables.local(), id));
    }

    private static String bucketIdOf(String slot) {
        return slot.substring(1, slot.indexOf('/'));
    }

    /** When a slot has to be looked at, on this peer's clock; empty if no rule ends its current version. */
    Optional<Instant> dueAt(String slot, Instant now) {
        return localRules(bucketIdOf(slot))
                .flatMap(rules -> tables.local().current(slot).flatMap(rules::endOf))
                .map(end -> end.isAfter(now) ? end : now.plus(timeUntil(end)));
    }

    private Duration timeUntil(Instant end) {
        return pins.get()
                .agreedTime()
                .map(agreed -> end.isAfter(agreed) ? Duration.between(agreed, end) : Duration.ZERO)
                .orElse(WITHOUT_AGREEMENT);
    }

    /** Ends the versions of slots that are still due. It ends only those that it has read, so a concurrent write survives. */
    void expire(List<String> slots) {
        Map<String, List<String>> byBucket = slots.stream()
                .collect(Collectors.groupingBy(LifecycleTasks::bucketIdOf, TreeMap::new, Collectors.toList()));
        byBucket.forEach((bucketId, ofBucket) -> {
            // Each bucket has its own barrier, so that its rules are read just before they act.
            BucketReader reader = tables.barrier();
            Instant agreed = pins.get().agreedTime().orElse(null);
            if (agreed != null && !tables.commits().isBehind()) {
                Lifecycle.read(reader, bucketId).ifPresent(rules -> expire(reader, rules, ofBucket, agreed));
            }
        });
    }

    private void expire(BucketReader reader, Lifecycle rules, List<String> slots, Instant agreed) {
        List<ObjectVersion> hidden = new ArrayList<>();
        List<ObjectVersion> due = new ArrayList<>();
        for (String slot : slots) {
            List<ObjectVersion> live =
                    reader.versions(slot).stream().filter(reader::isLive).toList();
            if (!live.isEmpty()
                    && rules.endOf(live.get(0))
                            .filter(end -> !end.isAfter(agreed))
                            .isPresent()) {
                due.add(live.get(0));
                hidden.addAll(live.subList(1, live.size()));
            }
        }
        // A hidden version would become the current one.
        commits.end(reader, hidden, ClaimEnd.Reason.REPLACED);
        String start = SettingRow.Kind.LIFECYCLE.start(rules.bucket().id());
        commits.endWhile(reader, due, ClaimEnd.Reason.EXPIRED_BY_RULE, commit -> {
            if (tables.checksConditions()) {
                commit.requireFirstKey(tables.settings(), start, rules.key());
            }
            return reader.settings().keys(start).take(1).contains(rules.key());
        });
    }

    boolean hasRules(String bucketId) {
        return localRules(bucketId).isPresent();
    }

    private static String start(Lifecycle rules) {
        return rules.bucket().id() + "/" + rules.revision() + "/";
    }

    /** Collects the tasks of the next keys of a scan, and returns the key of its rest. It ends when its rules have changed. */
    Optional<String> readPage(SweepTask scan, int size, Set<SweepTask> found) {
        boolean isFirstPage = scan.key().equals(scan.head() + "/");
        Lifecycle rules = localRules(scan.head())
                .filter(current -> isFirstPage || scan.key().startsWith(start(current)))
                .orElse(null);
        if (rules == null) {
            return Optional.empty();
        }
        String from = isFirstPage ? "" : scan.key().substring(start(rules).length());
        List<String> keys = new ArrayList<>();
        for (String prefix : rules.rows().prefixes()) {
            if (keys.size() <= size && (from.startsWith(prefix) || Utf8Order.INSTANCE.compare(prefix, from) > 0)) {
                keys.addAll(tables.claims()
                        .places(prefix, from.startsWith(prefix) ? from : "")
                        .take(size + 1 - keys.size()));
            }
        }
        keys.stream()
                .limit(size)
                .forEach(key ->
                        found.add(new SweepTask(SweepTask.Kind.EXPIRY, key.substring(0, key.indexOf('\0') + 1))));
        return keys.stream().skip(size).findFirst().map(next -> start(rules) + next);
    }
}
