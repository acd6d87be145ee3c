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

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.ipld.multiformats.Cid;

/**
 * One immutable version of an object, an upload, a part or a snapshot.
 *
 * @param space what it belongs to, such as {@link BucketRow#objects}
 * @param order higher than that of every version which its writer has seen
 * @param id unique, and sorted by age
 * @param bucket the key of its bucket's record
 * @param parent for a part, the {@link #slot} of its upload; otherwise empty
 */
record ObjectVersion(String space, long order, String id, String bucket, String parent, StoredObject object) {
    /** The prefix that all versions of this key share in the table of keys. */
    String slot() {
        return KeyCodec.slot(space, object.key());
    }

    /** Its key in the table of keys, in which the newest version is the first of its slot. */
    String rowKey() {
        return slot() + HexFormat.of().toHexDigits(~order) + id;
    }

    Cid cid() {
        return object.content().cid();
    }

    boolean hasPin() {
        return !cid().equals(ObjectContent.EMPTY);
    }

    /** Its key in the tables of owners and of ends. The owners of one CID are sorted by bucket. */
    String ownerKey() {
        return cid() + "/" + bucket.substring(bucket.indexOf('/') + 1) + "-" + id;
    }

    boolean isObject() {
        return space.startsWith("o");
    }

    boolean isUpload() {
        return space.startsWith("u");
    }

    /** This version, placed above another one whatever the clocks say. */
    ObjectVersion above(@Nullable ObjectVersion newest) {
        return newest == null || newest.order < order
                ? this
                : new ObjectVersion(space, newest.order + 1, id, bucket, parent, object);
    }
}
