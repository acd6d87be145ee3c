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

import java.util.List;
import java.util.stream.Stream;
import org.pinion.toolkit.claim.ClaimTable;

/**
 * A record that the {@link BucketSweep} has to check.
 *
 * @param key identifies it, as its kind describes
 */
record SweepTask(Kind kind, String key) {
    private static final String CLAIMS = ObjectRows.KIND + "/";

    /** The names are stored. */
    enum Kind {
        /** A slot, which may have hidden or ended versions, or an upload that expires. */
        SLOT,
        /** The prefix of an upload's parts, which go when the upload has ended. */
        PARTS,
        /** The key of a pending claim, which may never get its version. */
        OWNER,
        /** A space whose pins are reviewed, followed by a slash and the key at which that goes on. */
        SPACE,
        /** A table whose records may have changed unnoticed, followed by a slash and the key at which its scan goes on. */
        TABLE,
        /** The slot of an object or an upload that a lifecycle rule may end. */
        EXPIRY,
        /** The ID of a bucket whose settings may have changed, or have outlasted it. */
        SETTINGS,
        /** The scan for new lifecycle rules: the ID of their bucket and a slash, and after the first page their revision, a slash and the next key. */
        RULES
    }

    /** Reads what {@link #text} has written, or throws {@link IllegalArgumentException}. */
    static SweepTask parse(String text) {
        int colon = text.indexOf(':');
        return new SweepTask(Kind.valueOf(text.substring(0, Math.max(0, colon))), text.substring(colon + 1));
    }

    /** Its form in the schedule. */
    String text() {
        return kind + ":" + key;
    }

    /** What the change of a record may have left to do. */
    static List<SweepTask> after(String table, String key) {
        return switch (table) {
            case ClaimTable.LIVE -> key.startsWith(CLAIMS) ? ofPlace(key.substring(CLAIMS.length())) : List.of();
            // The replication factors may have changed, and so may the settings that count.
            case BucketTables.BUCKETS ->
                Stream.concat(
                                BucketRow.spacesOf(key).stream().map(SweepTask::ofSpace),
                                Stream.of(
                                        new SweepTask(Kind.SETTINGS, BucketRow.idOf(key)),
                                        ofRules(BucketRow.idOf(key))))
                        .toList();
            case BucketTables.SETTINGS -> ofSetting(SettingRow.bucketIdOf(key), key);
            default -> List.of();
        };
    }

    static List<SweepTask> ofPlace(String rowKey) {
        if (rowKey.startsWith(ObjectRows.PENDING)) {
            return List.of(new SweepTask(Kind.OWNER, rowKey.substring(ObjectRows.PENDING.length())));
        }
        int end = rowKey.indexOf('\0');
        if (end < 0) {
            return List.of();
        }
        SweepTask slot = new SweepTask(Kind.SLOT, rowKey.substring(0, end + 1));
        return switch (rowKey.charAt(0)) {
            case 'p' -> List.of(slot, new SweepTask(Kind.PARTS, rowKey.substring(0, rowKey.indexOf('/') + 1)));
            case 'o', 'u' -> List.of(slot, new SweepTask(Kind.EXPIRY, slot.key));
            default -> List.of(slot);
        };
    }

    private static List<SweepTask> ofSetting(String bucketId, String key) {
        SweepTask settings = new SweepTask(Kind.SETTINGS, bucketId);
        return key.startsWith(SettingRow.Kind.LIFECYCLE.start(bucketId))
                ? List.of(settings, ofRules(bucketId))
                : List.of(settings);
    }

    private static SweepTask ofRules(String bucketId) {
        return new SweepTask(Kind.RULES, bucketId + "/");
    }

    static SweepTask ofSpace(String space) {
        return new SweepTask(Kind.SPACE, KeyCodec.start(space, ""));
    }

    /** The part of its key up to the first slash. */
    String head() {
        return key.substring(0, key.indexOf('/'));
    }
}
