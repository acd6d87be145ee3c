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

/** An access key, without its secret. */
public record AccessKeyInfo(
        String id,
        @DocumentField("Empty for the operator") String user,
        String role,

        @DocumentField("Each is a bucket, BUCKET/FOLDER/ or BUCKET/PREFIX*; empty for all that its user and role allow")
        List<String> buckets,

        Instant created,

        @DocumentField(
                value = "The token that has created it and whose end it shares; absent if an administrator has",
                optional = true)
        @Nullable
        String endsWith,

        @DocumentField(value = "When that token expires", optional = true) @Nullable
        Instant expires,

        @DocumentField(value = "What to do, if the removal of a peer has voided its secret", optional = true) @Nullable
        String note)
        implements Document {}
