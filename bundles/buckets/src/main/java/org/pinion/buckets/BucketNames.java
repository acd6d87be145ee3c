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

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.Cursors;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ObjectNames;
import org.pinion.toolkit.claim.ClaimRow;

/** Lets the commands that take the name of a pin take that of an object. Thread-safe; blocks. */
record BucketNames(BucketCatalog catalog) implements ObjectNames {

    private static final int MAX_BUCKETS = 100_000;
    private static final int MAX_NAME_CHARS = 63;

    @Override
    public boolean hasBucket(Caller caller, String bucket) {
        return !readable(caller, bucket + "/").take(1).isEmpty();
    }

    /** The buckets whose records' keys begin with a text. */
    private Cursor<BucketRow> readable(Caller caller, String start) {
        if (!start.matches("[a-z0-9.-]{0," + MAX_NAME_CHARS + "}(/[0-9a-f]*)?")) {
            return Cursor.empty();
        }
        BucketReader reader = local();
        return reader.buckets()
                .scan(start)
                .filter(row -> BucketCatalog.mayUse(caller, row.bucket()) && reader.exists(row));
    }

    private BucketReader local() {
        return catalog.module().tables().local();
    }

    @Override
    public Optional<Entry> find(Caller caller, String bucket, String key) {
        return isKey(key) && KeyScope.of(caller, bucket).covers(key)
                ? open(caller, bucket).flatMap(open -> open.find(key)).map(object -> entry(bucket, object))
                : Optional.empty();
    }

    private static boolean isKey(String text) {
        try {
            var unused = KeyCodec.check(text);
            return true;
        } catch (ClusterException invalid) {
            return false;
        }
    }

    private Optional<OpenBucket> open(Caller caller, String bucket) {
        try {
            return Optional.of(catalog.open(caller, bucket));
        } catch (BucketException e) {
            if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public Optional<Cursor<Entry>> list(Caller caller, String bucket, String prefix, String after) {
        if ((!prefix.isEmpty() && !isKey(prefix))
                || !KeyScope.of(caller, bucket).overlaps(prefix)) {
            return Optional.empty();
        }
        return open(caller, bucket)
                .map(open -> entries(
                        bucket, after, from -> open.list(new ListQuery(prefix, "/", from, ListQuery.MAX_KEYS))));
    }

    @Override
    public Cursor<Entry> startingWith(Caller caller, String text) {
        int keyAt = text.indexOf('/') + 1;
        String prefix = keyAt == 0 ? "" : text.substring(keyAt);
        if (!prefix.isEmpty() && !isKey(prefix)) {
            return Cursor.empty();
        }
        List<BucketRow> rows =
                readable(caller, keyAt == 0 ? text : text.substring(0, keyAt)).take(MAX_BUCKETS);
        return Cursors.flatMap(
                Cursor.of(rows), row -> entries(row.bucket().name(), "", from -> localPage(caller, row, prefix, from)));
    }

    private Page<StoredObject> localPage(Caller caller, BucketRow row, String prefix, String after) {
        return new KeyListing(local(), KeyScope.of(caller, row.bucket().name()))
                .objects(row, new ListQuery(prefix, "", after, ListQuery.MAX_KEYS));
    }

    @Override
    public Cursor<Entry> withCid(Caller caller, Cid cid) {
        BucketReader reader = local();
        // Empty objects have no pin that could lead to them.
        return (cid.equals(ObjectContent.EMPTY)
                        ? Cursor.<ClaimRow>empty()
                        : reader.claims().withCid(cid, ""))
                .filter(row -> ObjectRows.isObject(row)
                        && !readable(caller, row.group()).take(1).isEmpty())
                .map(ObjectRows::version)
                .filter(version -> KeyScope.of(caller, BucketRow.nameOf(version.bucket()))
                                .covers(version.object().key())
                        && reader.current(version.slot()).equals(Optional.of(version)))
                .map(version -> entry(BucketRow.nameOf(version.bucket()), version.object()));
    }

    private static Entry entry(String bucket, StoredObject object) {
        Cid cid = object.content().cid();
        return new Entry(
                bucket,
                object.key(),
                cid.equals(ObjectContent.EMPTY) ? EMPTY : cid,
                object.content().size(),
                object.modified());
    }

    private static Cursor<Entry> entries(String bucket, String after, Function<String, Page<StoredObject>> pageAfter) {
        return Cursors.flatMap(KeyListing.pagesAfter(after, pageAfter), page -> Cursor.of(sorted(bucket, page)));
    }

    private static List<Entry> sorted(String bucket, Page<StoredObject> page) {
        return Stream.concat(
                        page.commonPrefixes().stream().map(folder -> new Entry(bucket, folder, null, 0, null)),
                        page.items().stream().map(object -> entry(bucket, object)))
                .sorted(Comparator.comparing(Entry::key, Utf8Order.INSTANCE))
                .toList();
    }
}
