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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** An object, or a folder, which has only its key. */
public record BucketItem(
        String key,
        @DocumentField(optional = true) @Nullable Cid cid,
        @DocumentField(optional = true) @Nullable Long bytes,
        @DocumentField(optional = true) @Nullable Instant updated,

        @DocumentField(
                value = "What anybody may do with it over S3, or partly for a folder; absent if it is private",
                optional = true,
                choices = {"read", "list", "read, list", "partly"})
        @Nullable
        String publicAccess)
        implements Document {}
