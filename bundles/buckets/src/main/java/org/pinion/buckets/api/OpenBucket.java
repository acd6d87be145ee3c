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
package org.pinion.buckets.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A bucket as one caller may use it. A change returns when a majority of the members has its records, and its content has the bucket's minimum
 * of copies. After a failure with {@code UNAVAILABLE} or {@code TIMEOUT} it may still take effect.
 *
 * <p>For one thread. Methods block and fail as those of {@link Buckets} do. A key has 1 to 1,024 bytes of UTF-8, and no NUL.
 */
public interface OpenBucket extends ReadableBucket {
    /** The limit of one {@linkplain #note note} in UTF-8. */
    int MAX_NOTE_BYTES = 32 << 10;

    /** Sets the replication factors, from 1 to 100. Existing objects follow in the background. */
    Bucket setCopies(int min, int max);

    /** Replaces the CORS rules. */
    void setCors(List<CorsRule> rules);

    /** What anybody may read now; none while a private cluster's administrator does not allow it. */
    List<PublicGrant> publicGrants();

    /**
     * Replaces the grants of one origin. It needs the role {@code own} in the whole bucket. In a private cluster, opening more is refused with {@code
     * ACCESS_DENIED} unless an administrator has allowed it for this bucket.
     */
    void setPublicGrants(PublicGrant.Origin origin, List<PublicGrant> grants);

    /** The lifecycle rules, in the order in which they were set. */
    List<LifecycleRule> lifecycle();

    /** Replaces the lifecycle rules, which also apply to existing objects. It needs the role {@code own} in the whole bucket. */
    void setLifecycle(List<LifecycleRule> rules);

    /** A text that an API keeps with the bucket, such as its tags. Buckets do not interpret it. */
    Optional<String> note(String name);

    /** Replaces a note, or deletes it if the text is empty. It needs the role {@code own} in the whole bucket. */
    void setNote(String name, String text);

    /** Deletes the bucket, which must have no objects. Its unfinished uploads and its snapshot go with it. */
    void delete();

    /** Sets what runs every few seconds while a change waits for its copies. An exception from it ends the wait. */
    void whileWaiting(Runnable heartbeat);

    /** Throws unless the caller may write this key now. Call it before receiving content that {@link #put} would refuse. For the role {@code add}, only the content shows whether the write of an existing key is a repetition. */
    void checkWrite(String key, Precondition condition);

    /** Writes an object whose blocks have just been added without a pin. */
    StoredObject put(String key, ObjectContent content, Precondition condition);

    /** Writes an object with the content of another, which counts against the caller's quota again. */
    StoredObject copy(String key, ObjectContent content, Precondition condition);

    /** Deletes objects; keys that have none are ignored. */
    void remove(List<String> keys);

    /**
     * Deletes an object if it passes a test at the commit. A key that has none is ignored. A CRDT cluster of several members refuses this with {@code
     * NOT_SUPPORTED}, and a failed test is {@code PRECONDITION_FAILED}.
     */
    void removeIf(String key, Predicate<StoredObject> condition);

    /** Replaces the tags of an object, and keeps its content and modification time. It needs the role {@code own}. Fails with {@code NO_SUCH_KEY}. */
    void setTags(String key, Map<String, String> tags);

    /** Throws unless the caller may delete this key, so that a bulk deletion can report each refusal. */
    void checkRemove(String key);

    /** Begins a multipart upload. It is aborted after seven days. */
    Upload beginUpload(String key, Map<String, String> attributes);

    /** The unfinished upload with an ID. */
    Optional<Upload> findUpload(String key, String id);

    /** The unfinished uploads, sorted by key and age. {@code afterId} selects among those of the key {@code query.after()}; empty for none. */
    Page<Upload> uploads(ListQuery query, String afterId);

    /** Writes a part, from 1 to 10,000, whose blocks have just been added without a pin, as by {@code add --cid-version 1}. */
    StoredObject putPart(Upload upload, int number, ObjectContent content);

    /** Up to {@code max} parts behind a number. The key of each is its number, with leading zeros. */
    List<StoredObject> parts(Upload upload, int afterNumber, int max);

    /** Writes the object that consists of some of an upload's parts, without copying them, and ends the upload. */
    StoredObject complete(
            Upload upload,
            List<StoredObject> parts,
            String etag,
            Map<String, String> attributes,
            Precondition condition);

    /** Ends an upload, and releases its parts. */
    void abort(Upload upload);
}
