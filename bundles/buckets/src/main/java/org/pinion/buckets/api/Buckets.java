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
import org.pinion.spi.access.Caller;

/**
 * The buckets of the cluster. A caller has the buckets of their user, or all with the role {@code manage}. The role {@code read} lists and
 * reads, {@code add} also writes new keys, and {@code own} also overwrites and deletes. So that restic can back up with it,
 * {@code add} may also repeat a write of the same bytes, which changes nothing, and delete restic's locks, {@code locks/} and 64 hexadecimal digits.
 *
 * <p>Anybody can {@link #openPublic open} a bucket that has a {@link PublicGrant}, to find and list what the grants open. For {@link Caller#ANONYMOUS}, anything else is {@code
 * ACCESS_DENIED}, also a bucket that does not exist and, unless it may be listed, a missing key.
 *
 * <p>Thread-safe. Methods block, and throw {@link BucketException}, {@code UNAVAILABLE} without a majority of the members, or
 * {@code UNAUTHORIZED} if that majority knows that the caller's credential has ended.
 */
public interface Buckets {
    /** This {@linkplain Caller#attributes attribute} limits a caller to some buckets, whose names are separated by commas. An entry {@code
     * BUCKET/PREFIX}, with the prefix encoded by {@link java.net.URLEncoder}, limits the caller to the keys that begin with it. Such a caller cannot change the
     * bucket's settings, and a listing shows only those keys and the folders that lead to them.
     */
    String ONLY = "buckets";

    /** The buckets of a caller, sorted by name. */
    List<Bucket> list(Caller caller);

    /** Creates a bucket with two to three copies, or one to three in a cluster of one member. If the user has it already, nothing changes. */
    Bucket create(Caller caller, String name);

    /** Opens a bucket for one request. Reads then see every write that was acknowledged before this call, at any peer. */
    OpenBucket open(Caller caller, String name);

    /** As {@link #open}, but for anybody. Only here do the bucket's grants count, so they open nothing outside of an API that asks for them. */
    ReadableBucket openPublic(String name);

    /**
     * As {@link #open}, but the wait for the majority overlaps the upload of the content. Until another method is called, {@link OpenBucket#bucket}, {@link
     * OpenBucket#checkWrite} and {@link OpenBucket#findUpload} may admit the upload by this peer's own records, so their results must not be sent to the
     * client. Every refusal and every write is decided as after {@link #open}.
     */
    OpenBucket openForUpload(Caller caller, String name);

    /** The CORS rules of a bucket as this peer has them, for anybody; none if it does not exist. */
    List<CorsRule> corsRules(String name);
}
