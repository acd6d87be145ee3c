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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.LifecycleRule;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * One setting of a bucket. It is apart from the {@link BucketRow} and from the other settings, so that no write of those brings an older value back.
 *
 * @param bucket the key of the bucket's record
 * @param created that of the bucket, so that a later one with its name and user inherits nothing
 * @spec bundles/buckets/README.md "Settings"
 */
record SettingRow(
        String bucket,
        Instant created,
        List<Grant> grants,
        List<Rule> rules,
        @DocumentField(optional = true) @Nullable String note) {
    private static final int MAX_BYTES = 63 << 10;

    /** The names are stored, in lower case. */
    enum Kind {
        ACL,
        POLICY,
        /** The grants count in a private cluster while the row exists. Its note says whether the user may add some. */
        ALLOWANCE,
        /** Its key ends with the note's name. */
        NOTE,
        /** Its key ends with a revision, which the condition of a commit can name. */
        LIFECYCLE;

        static Kind of(PublicGrant.Origin origin) {
            return switch (origin) {
                case ACL -> ACL;
                case POLICY -> POLICY;
            };
        }

        /** What the keys of its rows begin with. A change of an object names only the ID of its bucket. */
        String start(String bucketId) {
            return bucketId + "/" + name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A {@link PublicGrant} without its origin.
     *
     * @param literal true if the keys begin with exactly that prefix; null if it is stored as it was typed
     */
    record Grant(
            String prefix,
            boolean reading,
            boolean listing,
            @DocumentField(optional = true) @Nullable Boolean literal) {}

    /** A {@link LifecycleRule} without its default values, so that many fit into one row. */
    record Rule(
            String id,
            String prefix,
            @DocumentField(optional = true) @Nullable Boolean off,
            @DocumentField(optional = true) @Nullable Map<String, String> tags,
            @DocumentField(optional = true) @Nullable Long above,
            @DocumentField(optional = true) @Nullable Long below,
            @DocumentField(optional = true) @Nullable Integer days,
            @DocumentField(optional = true) @Nullable Instant from,
            @DocumentField(optional = true) @Nullable Integer abort) {
        static Rule of(LifecycleRule rule) {
            return new Rule(
                    rule.id(),
                    rule.prefix(),
                    unless(false, !rule.enabled()),
                    rule.tags().isEmpty() ? null : rule.tags(),
                    unless(-1L, rule.largerThan()),
                    unless(-1L, rule.smallerThan()),
                    unless(0, rule.expireAfterDays()),
                    rule.expireFrom(),
                    unless(0, rule.abortAfterDays()));
        }

        private static <T> @Nullable T unless(T usual, T value) {
            return value.equals(usual) ? null : value;
        }

        LifecycleRule toRule() {
            return new LifecycleRule(
                    id,
                    off == null || !off,
                    prefix,
                    tags == null ? Map.of() : tags,
                    above == null ? -1 : above,
                    below == null ? -1 : below,
                    days == null ? 0 : days,
                    from,
                    abort == null ? 0 : abort);
        }
    }

    static SettingRow of(BucketRow row, List<Grant> grants, List<Rule> rules) {
        return new SettingRow(row.key(), row.bucket().created(), grants, rules, null);
    }

    static SettingRow ofNote(BucketRow row, String text) {
        return new SettingRow(row.key(), row.bucket().created(), List.of(), List.of(), text);
    }

    /** The ID of the bucket that the key of a setting names. */
    static String bucketIdOf(String key) {
        return key.split("/", 2)[0];
    }

    /** Whether it counts for a bucket. A concurrent writer can leave a setting of a deleted bucket. */
    boolean appliesTo(BucketRow row) {
        return !row.deleted()
                && bucket.equals(row.key())
                && created.equals(row.bucket().created());
    }

    /** Throws {@code BAD_REQUEST} if it is too large to be stored. */
    void requireFit(String what) {
        int bytes = Documents.toJson(this).length;
        if (bytes > MAX_BYTES) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    what + " need " + bytes + " bytes, and the limit is " + MAX_BYTES + "; use fewer or shorter ones");
        }
    }
}
