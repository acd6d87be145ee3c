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
import java.util.Optional;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.ReadableBucket;
import org.pinion.buckets.api.StoredObject;

/** A bucket as anybody may use it: to find and list what its grants open. */
final class AnonymousBucket implements ReadableBucket {
    private final BucketReader reader;
    private final BucketRow row;
    private final KeyScope readable;
    private final KeyScope listable;

    AnonymousBucket(BucketReader reader, BucketRow row, List<PublicGrant> grants) {
        this.reader = reader;
        this.row = row;
        readable = PublicAccess.readable(grants);
        listable = PublicAccess.listable(grants);
    }

    /** Every refusal is the same, so that none tells whether a bucket or a key exists. */
    static BucketException denied() {
        return new BucketException(
                BucketException.Reason.ACCESS_DENIED, "this is not public; sign the request with an access key");
    }

    @Override
    public Bucket bucket() {
        return row.bucket();
    }

    @Override
    public Optional<StoredObject> find(String key) {
        if (!readable.covers(key)) {
            throw denied();
        }
        Optional<StoredObject> found = reader.object(row, key);
        if (found.isEmpty() && !listable.covers(key)) {
            throw denied();
        }
        return found;
    }

    @Override
    public Page<StoredObject> list(ListQuery query) {
        if (!listable.covers(query.prefix())) {
            throw denied();
        }
        return new KeyListing(reader).objects(row, query);
    }
}
