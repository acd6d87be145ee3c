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
import java.util.Map;
import java.util.Optional;
import org.pinion.buckets.api.StoredObject;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.ClaimReader;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.table.TableReader;

/** The records of all buckets, as a barrier shows them or as this peer has them. Thread-safe; methods block. */
record BucketReader(
        TableReader<BucketRow> buckets,
        ClaimReader claims,
        TableReader<SettingRow> settings,
        TableReader<String> privacy) {
    /** Each writer removes the versions that it has replaced, so only concurrent writers add up. */
    private static final int MAX_VERSIONS = 4096;

    /** All records of a key, the newest first, including those that have ended. */
    List<ObjectVersion> versions(String slot) {
        return scan(slot, "").take(MAX_VERSIONS);
    }

    /** The versions whose places begin with a text, from a place on, including those that have ended. */
    Cursor<ObjectVersion> scan(String start, String fromPlace) {
        return claims.rows(start, fromPlace).map(ObjectRows::version);
    }

    /** A restore or a returning peer can bring the record of a version whose pin has been released. */
    boolean isLive(ObjectVersion entry) {
        return !entry.getsEnd() || !claims.hasEnded(entry.claimKey());
    }

    Optional<ObjectVersion> current(String slot) {
        return scan(slot, "").filter(this::isLive).take(1).stream().findFirst();
    }

    Optional<StoredObject> object(BucketRow row, String key) {
        return current(KeyCodec.slot(row.objects(), KeyCodec.check(key))).map(ObjectVersion::object);
    }

    boolean exists(BucketRow row) {
        return !row.deleted() || hasEntries(row.objects());
    }

    boolean hasEntries(String space) {
        return current(KeyCodec.start(space, "")).isPresent();
    }

    /** Whether a bucket no longer exists, and another user's has its name. */
    boolean hasLostName(String bucketKey) {
        return buckets.get(bucketKey).filter(this::exists).isEmpty()
                && !buckets.scan(BucketRow.nameOf(bucketKey) + "/")
                        .filter(this::exists)
                        .take(1)
                        .isEmpty();
    }

    /** The version of a live or an ended claim, if it has been written. */
    Optional<ObjectVersion> version(String claimKey) {
        return claims.find(claimKey).flatMap(ObjectRows::findVersion);
    }

    /** What a version of a bucket asks of its pin. Followers can read a pin's name, so it has no key. */
    PinOptions terms(String bucketKey) {
        PinOptions.Builder terms = PinOptions.builder().name("bucket " + BucketRow.nameOf(bucketKey));
        // Without the bucket's record, the cluster's factors apply.
        buckets.get(bucketKey)
                .ifPresent(row ->
                        terms.replication(row.bucket().minCopies(), row.bucket().maxCopies()));
        return terms.build();
    }

    /** A live claim as an owner of its pin. */
    PinOwner owner(ClaimRow row) {
        String bucket = BucketRow.nameOf(row.group());
        PinOptions terms = terms(row.group());
        return new PinOwner(
                row.claim().id(),
                bucket,
                ObjectRows.isPart(row)
                        ? terms.toBuilder()
                                .metadata(Map.of(PinOwner.PART_KEY, "true"))
                                .build()
                        : terms,
                "an object of the bucket " + bucket + "; delete it with an S3 client");
    }
}
