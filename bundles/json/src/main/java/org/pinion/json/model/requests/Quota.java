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
package org.pinion.json.model.requests;

import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The usage and the limits of a user, and whether any limit is set for that user in particular. */
public record Quota(
        @DocumentField("* stands for the default") String user,
        boolean ownQuota,
        long bytes,
        @DocumentField("-1 is unlimited") long maxBytes,
        long pins,
        @DocumentField("-1 is unlimited") long maxPins,
        long unfinished,
        @DocumentField("-1 is unlimited") long maxUnfinished,
        String message,

        @DocumentField(
                value = "The objects that the user has written into buckets; absent on a peer without buckets",
                optional = true)
        @Nullable
        Long objects,

        @DocumentField(value = "The sum of their lengths", optional = true) @Nullable
        Long objectBytes,

        @DocumentField(
                value = "What the user has deleted or replaced, and the trash still has; max_bytes limits it too",
                optional = true)
        @Nullable
        Long trashBytes)
        implements Document {}
