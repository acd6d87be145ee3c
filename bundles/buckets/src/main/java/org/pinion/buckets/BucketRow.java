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

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.pinion.buckets.api.Bucket;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.document.DocumentField;

/**
 * The record of a bucket. It is never removed, because an object may be written while its bucket is being deleted.
 *
 * @param deleted the bucket nevertheless exists while it has objects
 * @param copiesChosen whether somebody has set its copies, which then stay as they are while the cluster grows
 */
record BucketRow(
        Bucket bucket,
        boolean deleted,
        @DocumentField(optional = true) boolean copiesChosen) {
    private static final int ID_BYTES = 8;

    BucketRow(Bucket bucket, boolean deleted) {
        this(bucket, deleted, false);
    }

    BucketRow withDeleted(boolean isDeleted) {
        return new BucketRow(bucket, isDeleted, copiesChosen);
    }

    String key() {
        return bucket.name() + "/" + id();
    }

    /** Concurrent creations by one user agree on it, and those of two users keep their objects apart. */
    String id() {
        byte[] hash = Multihash.sha256((bucket.name() + "/" + bucket.user()).getBytes(StandardCharsets.UTF_8))
                .digest();
        return HexFormat.of().formatHex(hash, 0, ID_BYTES);
    }

    String objects() {
        return "o" + id();
    }

    String uploads() {
        return "u" + id();
    }

    String snapshots() {
        return snapshotsOf(key());
    }

    static String nameOf(String key) {
        return key.substring(0, key.indexOf('/'));
    }

    static String idOf(String key) {
        return key.substring(key.indexOf('/') + 1);
    }

    static String snapshotsOf(String key) {
        return "s" + idOf(key);
    }

    /** The objects of the bucket that an {@link ObjectVersion#claimKey} names. */
    static String objectsOfClaim(String key) {
        return "o" + key.substring(key.indexOf('/') + 1, key.lastIndexOf('-'));
    }

    /** The objects, uploads and snapshots of the bucket whose record has a key. */
    static List<String> spacesOf(String key) {
        String id = idOf(key);
        return List.of("o" + id, "u" + id, "s" + id);
    }

    static String partsOf(String uploadId) {
        return "p" + uploadId;
    }
}
