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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.buckets.BucketInfo;
import org.pinion.json.model.buckets.BucketItem;
import org.pinion.json.model.buckets.BucketSnapshot;

/** Manages buckets and their objects, which S3 clients use too. See {@link ClusterTopics} for threads and errors. */
public final class BucketCalls {
    private final DocumentCalls calls;

    BucketCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The caller's buckets, or all for a manager. */
    public List<BucketInfo> list() {
        return calls.request("GET", "/buckets").list(BucketInfo.class);
    }

    /**
     * Up to 1,000 objects and folders of one folder, ordered by key.
     *
     * @param prefix the folder with a slash at its end; empty for the top
     * @param after the last key of the previous page; empty for the first page
     */
    public List<BucketItem> objects(String bucket, String prefix, String after) {
        return calls.request("GET", "/buckets/{name}/objects", bucket)
                .withUnlessEmpty("prefix", prefix)
                .withUnlessEmpty("after", after)
                .list(BucketItem.class);
    }

    /** Creates a bucket of the caller's user. If the user has it already, nothing changes. */
    public BucketInfo create(String bucket) {
        return calls.request("POST", "/buckets").with("name", bucket).one(BucketInfo.class);
    }

    /** Deletes a bucket, which must have no objects. */
    public CommandResult remove(String bucket) {
        return calls.request("DELETE", "/buckets/{name}", bucket).one(CommandResult.class);
    }

    /**
     * Writes an object as S3's {@code PutObject} does, and returns when it has the bucket's minimum of copies.
     *
     * @param contentType empty for none
     * @param content is read to its end, and is not closed
     * @param overwrite whether to replace an existing object, which otherwise fails the call with status 412
     * @throws IOException if the content cannot be read; nothing is written then
     */
    public BucketItem upload(String bucket, String key, String contentType, InputStream content, boolean overwrite)
            throws IOException {
        return calls.request("POST", "/buckets/{name}/objects", bucket)
                .with("key", key)
                .withUnlessEmpty("content-type", contentType)
                .with("overwrite", overwrite)
                .upload(content, BucketItem.class);
    }

    /** Deletes an object. A key that has none is ignored. */
    public CommandResult removeObject(String bucket, String key) {
        return calls.request("DELETE", "/buckets/{name}/objects", bucket)
                .with("key", key)
                .one(CommandResult.class);
    }

    /** Deletes all objects whose keys begin with a folder, which has a slash at its end. After a failure, a part of them may be deleted. */
    public CommandResult removeFolder(String bucket, String folder) {
        return calls.request("DELETE", "/buckets/{name}/objects", bucket)
                .with("folder", folder)
                .one(CommandResult.class);
    }

    /** Sets the copies that a write waits for and those that the cluster aims for, each from 1 to 100. Stored objects follow in the background. */
    public BucketInfo setCopies(String bucket, int min, int max) {
        return calls.request("POST", "/buckets/{name}", bucket)
                .with("min-copies", min)
                .with("max-copies", max)
                .one(BucketInfo.class);
    }

    /**
     * Lets anybody read objects over S3, in place of whatever was public in the bucket. A private cluster needs an administrator for that, or
     * {@link #allowPublic}.
     *
     * @param prefixes at least one; each is a folder, such as {@code media}, or the beginning of keys with an asterisk, such as {@code img-*}
     * @param listing whether anybody may also list those keys
     */
    public BucketInfo makePublic(String bucket, List<String> prefixes, boolean listing) {
        return calls.request("POST", "/buckets/{name}", bucket)
                .with("public-prefix", prefixes)
                .with("public-listing", listing)
                .one(BucketInfo.class);
    }

    /** As {@link #makePublic(String, List, boolean)}, for all objects of the bucket. */
    public BucketInfo makePublic(String bucket, boolean listing) {
        return calls.request("POST", "/buckets/{name}", bucket)
                .with("public", true)
                .with("public-listing", listing)
                .one(BucketInfo.class);
    }

    /** Ends all public reading of a bucket. */
    public BucketInfo makePrivate(String bucket) {
        return calls.request("POST", "/buckets/{name}", bucket)
                .with("private", true)
                .one(BucketInfo.class);
    }

    /** Lets a bucket's user make it public in a private cluster, or withdraws that and closes the bucket. It needs an administrator. */
    public BucketInfo allowPublic(String bucket, boolean isAllowed) {
        return calls.request("POST", "/buckets/{name}", bucket)
                .with(isAllowed ? "allow-public" : "disallow-public", true)
                .one(BucketInfo.class);
    }

    /**
     * Pins a folder of all objects, in place of the bucket's previous snapshot.
     *
     * @param skipInvalid whether to leave out the keys that cannot be paths, which otherwise fail the call
     */
    public BucketSnapshot snapshot(String bucket, boolean skipInvalid) {
        return calls.request("POST", "/buckets/{name}/snapshot", bucket)
                .with("skip-invalid", skipInvalid)
                .one(BucketSnapshot.class);
    }
}
