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

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.buckets.SettingRow.Kind;
import org.pinion.buckets.api.LifecycleRule;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.table.Commit;

/**
 * One revision of a bucket's lifecycle rules. Immutable.
 *
 * @param key that of its row, which no other revision has
 * @spec bundles/buckets/README.md "Lifecycle rules"
 */
record Lifecycle(String key, BucketRow bucket, List<LifecycleRule> rules) {
    private static final int MAX_ID_CHARS = 255;
    private static final Instant LATEST_DATE = Instant.parse("9999-12-31T00:00:00Z");

    /** The rules of the bucket with an ID. Of two concurrent revisions, the first counts. */
    static Optional<Lifecycle> read(BucketReader reader, String bucketId) {
        return reader.settings().entries(Kind.LIFECYCLE.start(bucketId)).take(1).stream()
                .findFirst()
                .flatMap(first -> reader.buckets()
                        .get(first.getValue().bucket())
                        .filter(first.getValue()::appliesTo)
                        .map(bucket -> new Lifecycle(
                                first.getKey(),
                                bucket,
                                first.getValue().rules().stream()
                                        .map(SettingRow.Rule::toRule)
                                        .toList())));
    }

    /** Replaces the rules of a bucket at a majority, or throws {@code BAD_REQUEST}. */
    static void write(BucketsModule module, BucketReader reader, BucketRow row, List<LifecycleRule> rules) {
        check(rules);
        SettingRow setting = SettingRow.of(
                row, List.of(), rules.stream().map(SettingRow.Rule::of).toList());
        setting.requireFit("the " + rules.size() + " lifecycle rules");
        Commit commit = module.settings().begin(reader, row);
        module.settings().addRemoval(commit, reader, row, Kind.LIFECYCLE);
        if (!rules.isEmpty()) {
            String revision = VersionWriter.newId(module.executors());
            commit.put(module.tables().settings(), Kind.LIFECYCLE.start(row.id()) + "-" + revision, setting);
        }
        VersionCommits.commit(commit);
    }

    private static void check(List<LifecycleRule> rules) {
        if (rules.size() > LifecycleRule.MAX_RULES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "there are " + rules.size() + " lifecycle rules, and the limit is " + LifecycleRule.MAX_RULES);
        }
        Set<String> ids = new HashSet<>();
        for (LifecycleRule rule : rules) {
            KeyCodec.checkPrefix(rule.prefix());
            Instant date = rule.expireFrom();
            require(rule, rule.id().length() <= MAX_ID_CHARS, "an ID of at most " + MAX_ID_CHARS + " characters");
            require(rule, ids.add(rule.id()), "an ID that no other rule has");
            require(rule, rule.expireAfterDays() >= 0 && rule.abortAfterDays() >= 0, "days that are not negative");
            require(rule, rule.largerThan() >= -1 && rule.smallerThan() >= -1, "sizes that are not negative");
            require(rule, date == null || rule.expireAfterDays() == 0, "either days or a date, and has both");
            require(rule, date == null || !date.isAfter(LATEST_DATE), "a date up to " + LATEST_DATE);
        }
    }

    private static void require(LifecycleRule rule, boolean holds, String need) {
        if (!holds) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "the lifecycle rule \"" + rule.id() + "\" needs " + need);
        }
    }

    String revision() {
        return key.substring(key.lastIndexOf('-') + 1);
    }

    /** When the earliest rule ends an object or an upload; empty if none does. */
    Optional<Instant> endOf(ObjectVersion version) {
        StoredObject object = version.object();
        Instant since = version.agesFrom();
        StoredObject aged = since == null
                ? object
                : new StoredObject(object.key(), object.content(), since, object.user(), object.upload());
        Upload upload = version.isUpload() ? BucketUploads.toUpload(aged) : null;
        return rules.stream()
                .flatMap(rule -> (upload == null ? rule.expiryOf(aged) : rule.abortOf(upload)).stream())
                .min(Comparator.naturalOrder())
                .map(end -> since == null ? end : Collections.max(List.of(end, afterWholeDay(since))));
    }

    /** A rule with a past date would otherwise take a restored object away before its user can change that rule. */
    private static Instant afterWholeDay(Instant time) {
        return time.truncatedTo(ChronoUnit.DAYS).plus(2, ChronoUnit.DAYS);
    }

    /** The places that a rule can match. */
    KeyScope rows() {
        return KeyScope.of(Stream.concat(
                starts(bucket.objects(), rule -> rule.expireAfterDays() > 0 || rule.expireFrom() != null),
                starts(bucket.uploads(), rule -> rule.abortAfterDays() > 0)));
    }

    private Stream<String> starts(String space, Predicate<LifecycleRule> acts) {
        return rules.stream()
                .filter(LifecycleRule::enabled)
                .filter(acts)
                .map(rule -> KeyCodec.start(space, rule.prefix()));
    }
}
