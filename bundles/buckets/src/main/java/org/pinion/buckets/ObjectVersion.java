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
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.toolkit.claim.ClaimTable;

/**
 * One version of an object, an upload, a part or a snapshot. Only its tags can change.
 *
 * @param space what it belongs to, such as {@link BucketRow#objects}
 * @param order the time of its commit in milliseconds, but higher than that of every version which its writer has seen
 * @param id unique, and sorted by age
 * @param bucket the key of its bucket's record
 * @param parent for a part, the {@link #slot} of its upload; otherwise empty
 * @param agesFrom the time from which lifecycle rules count, if that is not its modification: it was restored, or written at a slow clock
 */
record ObjectVersion(
        String space,
        long order,
        String id,
        String bucket,
        String parent,
        StoredObject object,
        @DocumentField(optional = true) @Nullable Instant agesFrom) {
    ObjectVersion(String space, long order, String id, String bucket, String parent, StoredObject object) {
        this(space, order, id, bucket, parent, object, null);
    }

    /** What the places of all versions of this key begin with. */
    String slot() {
        return KeyCodec.slot(space, object.key());
    }

    /** The place of its claim. The newest version is the first of its slot. */
    String rowKey() {
        return slot() + HexFormat.of().toHexDigits(~order) + id;
    }

    Cid cid() {
        return object.content().cid();
    }

    boolean hasPin() {
        return !cid().equals(ObjectContent.EMPTY);
    }

    /** Its ID among the owners of its pin, which are thus sorted by bucket. */
    String claimId() {
        return BucketRow.idOf(bucket) + "-" + id;
    }

    /** What its claim is found by. */
    String claimKey() {
        return ClaimTable.keyOf(cid(), claimId());
    }

    /** What counts against its user's quota. */
    long chargedBytes() {
        return isObject() || isPart() ? object.content().size() : 0;
    }

    /** Whether its end is recorded. */
    boolean getsEnd() {
        return hasPin() || isObject();
    }

    /** What the trash calls an object. Anything else has its space in the place of the bucket's name. */
    String label() {
        return (isObject() ? BucketRow.nameOf(bucket) : space) + "/" + object.key();
    }

    Instant began() {
        return Instant.ofEpochMilli(order);
    }

    /** Whether both have the same bytes, ETag and metadata. */
    boolean hasContentOf(ObjectVersion other) {
        return object.content().equals(other.object.content());
    }

    boolean isObject() {
        return space.startsWith("o");
    }

    boolean isPart() {
        return space.startsWith("p");
    }

    boolean isUpload() {
        return space.startsWith("u");
    }

    /** This version as it is committed at a time, placed above another one whatever the clocks say. */
    ObjectVersion committedAt(long millis, @Nullable ObjectVersion newest) {
        long lowest = newest == null ? order : Math.max(order, newest.order + 1);
        return new ObjectVersion(space, Math.max(millis, lowest), id, bucket, parent, object, agesFrom);
    }

    /** An equal version just above this one. */
    ObjectVersion successor(String newId) {
        return new ObjectVersion(space, order + 1, newId, bucket, parent, object, agesFrom);
    }

    ObjectVersion agingFrom(Instant time) {
        return new ObjectVersion(space, order, id, bucket, parent, object, time);
    }

    ObjectVersion restoredAt(Instant time) {
        StoredObject again = new StoredObject(object.key(), object.content(), time, object.user(), object.upload());
        return new ObjectVersion(space, order, id, bucket, parent, again, time);
    }

    ObjectVersion withTags(Map<String, String> tags) {
        StoredObject tagged = new StoredObject(
                object.key(), object.content().withTags(tags), object.modified(), object.user(), object.upload());
        return new ObjectVersion(space, order, id, bucket, parent, tagged, agesFrom);
    }
}
