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

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.spi.records.RecordCommit;

/** The records of a bucket's unfinished uploads, as a reader shows them. Thread-safe; methods block. */
record BucketUploads(BucketReader reader, BucketRow row) {
    static final int MAX_PARTS = 10_000;

    /** It separates an upload's key from its ID, and sorts before every other character. */
    private static final char ID_SEPARATOR = 1;

    /** The key of an upload's record. */
    static String storedKey(String key, String id) {
        return key + ID_SEPARATOR + id;
    }

    private static String keyOf(String stored) {
        return stored.substring(0, stored.lastIndexOf(ID_SEPARATOR));
    }

    static String partKey(int number) {
        return String.format(Locale.ROOT, "%05d", number);
    }

    static Upload toUpload(StoredObject object) {
        return new Upload(
                keyOf(object.key()),
                object.upload(),
                object.modified(),
                object.user(),
                object.content().attributes(),
                object.content().holders());
    }

    String slot(Upload upload) {
        return KeyCodec.slot(row.uploads(), storedKey(upload.key(), upload.id()));
    }

    Optional<Upload> find(String key, String id) {
        return id.matches("[0-9a-f]{1,64}")
                ? reader.current(KeyCodec.slot(row.uploads(), storedKey(KeyCodec.check(key), id)))
                        .map(version -> toUpload(version.object()))
                : Optional.empty();
    }

    Page<Upload> page(KeyScope scope, ListQuery query, String afterId) {
        String after = query.after().isEmpty() ? "" : storedKey(query.after(), afterId.isEmpty() ? "~" : afterId);
        Page<ObjectVersion> page = new KeyListing(reader, scope)
                .page(
                        row.uploads(),
                        new ListQuery(query.prefix(), query.delimiter(), after, query.max()),
                        BucketUploads::keyOf);
        return new Page<>(
                page.items().stream().map(version -> toUpload(version.object())).toList(),
                page.commonPrefixes(),
                page.next().map(last -> page.commonPrefixes().contains(last) ? last : keyOf(last)));
    }

    List<StoredObject> parts(Upload upload, int afterNumber, int max) {
        ListQuery query = new ListQuery("", "", partKey(Math.min(afterNumber, MAX_PARTS)), max);
        return new KeyListing(reader)
                .page(BucketRow.partsOf(upload.id()), query, key -> key).items().stream()
                        .map(ObjectVersion::object)
                        .toList();
    }

    /** An upload, and as many of its parts as one commit could end. */
    List<ObjectVersion> recordsOf(Upload upload) {
        List<ObjectVersion> records = new ArrayList<>(reader.versions(slot(upload)));
        records.addAll(reader.scan(KeyCodec.start(BucketRow.partsOf(upload.id()), ""), "")
                .take(RecordCommit.MAX_WRITES));
        return records;
    }

    void requireUnfinished(Upload upload) {
        if (reader.current(slot(upload)).isEmpty()) {
            throw new BucketException(
                    BucketException.Reason.NO_SUCH_UPLOAD, "the upload " + upload.id() + " has ended");
        }
    }

    /** Aborted parts no longer count against the quota, so they must not become an object. A client may repeat a slow completion. */
    void requireCompletable(Upload upload) {
        if (reader.current(KeyCodec.slot(row.objects(), upload.key()))
                .filter(current -> current.object().upload().equals(upload.id()))
                .isEmpty()) {
            requireUnfinished(upload);
        }
    }
}
