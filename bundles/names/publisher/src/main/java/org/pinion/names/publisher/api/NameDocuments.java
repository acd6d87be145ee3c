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
package org.pinion.names.publisher.api;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.store.NameKey;
import org.pinion.names.publisher.store.NameVersion;
import org.pinion.names.publisher.store.PublishAttempt;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;

/** The JSON of names, follows and their histories, with its schemas. Pure. */
final class NameDocuments {
    private static final ApiSchema SUMMARY = ApiSchema.OBJECT
            .field("name", ApiSchema.STRING)
            .optionalField("cid", ApiSchema.STRING.describedAs("The live version"))
            .optionalField("updated", ApiSchema.TIME)
            .field("kept", ApiSchema.INTEGER.describedAs("How many versions are pinned"))
            .optionalField("keep", ApiSchema.INTEGER)
            .optionalField("pending", ApiSchema.STRING.describedAs("Content that is being replicated"));

    static final ApiSchema NAME = SUMMARY.field("state", ApiSchema.choice("live", "pending", "expired", "unpublished"))
            .optionalField("path", ApiSchema.STRING.describedAs("/ipns/ and the primary key"))
            .field("aliases", ApiSchema.arrayOf(ApiSchema.STRING).describedAs("The paths of the name's other keys"))
            .optionalField("sequence", ApiSchema.INTEGER)
            .optionalField("ttl", ApiSchema.STRING)
            .optionalField("expires", ApiSchema.TIME.describedAs("When the IPNS record expires unless it is renewed"))
            .named("Name");

    static final ApiSchema FOLLOW = SUMMARY.field("state", ApiSchema.choice("current", "pending", "failing"))
            .optionalField("message", ApiSchema.STRING)
            .named("Follow");

    static final ApiSchema VERSION = ApiSchema.OBJECT
            .field("cid", ApiSchema.STRING)
            .field("state", ApiSchema.choice("live", "kept", "released", "pending", "failed"))
            .field("time", ApiSchema.TIME)
            .field("author", ApiSchema.STRING)
            .optionalField("sequence", ApiSchema.INTEGER)
            .optionalField("message", ApiSchema.STRING)
            .named("NameVersion");

    private NameDocuments() {}

    /** Whether a name is more than the remains of failed attempts or of a removal. */
    static boolean exists(VersionHistory history, Instant now) {
        return history.live().isPresent()
                || !history.keys().isEmpty()
                || !history.running(now).isEmpty();
    }

    static Map<String, Object> name(VersionHistory history, Instant now) {
        Map<String, Object> fields = summary(history, now);
        Optional<NameKey> primary = history.keys().stream().findFirst();
        Optional<IpnsRecord> record = primary.map(key -> history.records().get(key.ipnsName()));
        if (history.live().isPresent()) {
            fields.put("state", record.filter(signed -> signed.isExpired(now)).isPresent() ? "expired" : "live");
        } else {
            fields.put("state", fields.containsKey("pending") ? "pending" : "unpublished");
        }
        primary.ifPresent(key -> fields.put("path", key.path()));
        fields.put("aliases", history.keys().stream().skip(1).map(NameKey::path).toList());
        history.live().ifPresent(live -> {
            fields.put("sequence", live.sequence());
            fields.put("ttl", GoDuration.format(live.policy().ttl()));
        });
        record.ifPresent(signed -> fields.put("expires", seconds(signed.validUntil())));
        return fields;
    }

    static Map<String, Object> follow(VersionHistory history, Instant now) {
        Map<String, Object> fields = summary(history, now);
        if (history.failure().isEmpty()) {
            fields.put("state", history.live().isEmpty() || fields.containsKey("pending") ? "pending" : "current");
        } else {
            fields.put("state", "failing");
            fields.put("message", history.failure());
        }
        return fields;
    }

    private static Map<String, Object> summary(VersionHistory history, Instant now) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", history.name());
        history.live().ifPresent(live -> {
            fields.put("cid", live.cid());
            fields.put("updated", seconds(live.time()));
        });
        fields.put("kept", history.kept().size());
        history.policy().ifPresent(policy -> fields.put("keep", policy.keep()));
        history.running(now).stream().findFirst().ifPresent(attempt -> fields.put("pending", attempt.cid()));
        return fields;
    }

    /** The versions in their order, newest first, and the attempts among them by their time. */
    static List<Map<String, Object>> history(VersionHistory history, Instant now) {
        Deque<PublishAttempt> attempts = history.attempts().stream()
                .filter(attempt -> !history.hasSucceeded(attempt))
                .collect(Collectors.toCollection(ArrayDeque::new));
        List<Cid> kept = history.kept();
        List<Map<String, Object>> rows = new ArrayList<>();
        boolean isLive = true;
        for (NameVersion version : history.versions()) {
            while (!attempts.isEmpty() && !attempts.getFirst().started().isBefore(version.time())) {
                rows.add(attempt(attempts.removeFirst(), now));
            }
            String state = kept.contains(version.cid()) ? "kept" : "released";
            Map<String, Object> row = row(version.cid(), isLive ? "live" : state, version.time(), version.author());
            row.put("sequence", version.sequence());
            if (version.origin() != version.sequence()) {
                row.put("message", "restores " + version.origin());
            }
            rows.add(row);
            isLive = false;
        }
        attempts.forEach(attempt -> rows.add(attempt(attempt, now)));
        return rows;
    }

    private static Map<String, Object> attempt(PublishAttempt attempt, Instant now) {
        boolean isRunning = attempt.isRunning(now);
        Map<String, Object> row =
                row(attempt.cid(), isRunning ? "pending" : "failed", attempt.started(), attempt.author());
        if (!isRunning) {
            row.put("message", attempt.failure().isEmpty() ? "its peer did not finish it" : attempt.failure());
        }
        return row;
    }

    private static Map<String, Object> row(Cid cid, String state, Instant time, String author) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("cid", cid);
        row.put("state", state);
        row.put("time", seconds(time));
        row.put("author", author);
        return row;
    }

    private static Instant seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
