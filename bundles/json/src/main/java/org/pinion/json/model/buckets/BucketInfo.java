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
package org.pinion.json.model.buckets;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A bucket. */
public record BucketInfo(
        String name,

        @DocumentField("To whom it belongs; empty for the operator")
        String user,

        Instant created,

        @DocumentField("The copies that an object has before its write is acknowledged")
        int minCopies,

        @DocumentField("The copies that the cluster aims for")
        int maxCopies,

        @DocumentField(value = "Its objects, as the responding peer has them", optional = true) @Nullable
        Long objects,

        @DocumentField(value = "The sum of their lengths", optional = true) @Nullable
        Long bytes,

        @DocumentField(value = "What anybody may read or list over S3 now", optional = true) @Nullable
        List<BucketGrant> grants,

        @DocumentField(value = "The grants for people, such as: read media/*. Empty if it is private", optional = true)
        @Nullable
        String publicAccess,

        @DocumentField(
                value = "Whether an administrator lets its user make it public in a private cluster",
                optional = true)
        @Nullable
        Boolean publicAllowed,

        @DocumentField(value = "The result of a change, for people", optional = true) @Nullable
        String message)
        implements Document {}
