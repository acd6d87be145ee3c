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

import java.util.Optional;

/** The reads that a {@link PublicGrant} can open to anybody. For one thread. Methods block and fail as those of {@link Buckets} do. */
public interface ReadableBucket {

    /** The bucket's settings when it was opened. */
    Bucket bucket();

    /** The object with a key. */
    Optional<StoredObject> find(String key);

    /** Up to {@code query.max()} objects and common prefixes. */
    Page<StoredObject> list(ListQuery query);
}
