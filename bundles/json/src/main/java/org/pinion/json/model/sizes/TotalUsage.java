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
package org.pinion.json.model.sizes;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code GET /usage/total}: the size of the whole pin set. */
public record TotalUsage(
        long pins,

        @DocumentField("One copy of each pin whose size is known")
        long bytes,

        @DocumentField("All allocated copies of those pins") long replicatedBytes,
        long estimatedPins,
        long unknownPins,
        Instant countedAt,

        @DocumentField(value = "The objects in all buckets; absent on a peer without buckets", optional = true)
        @Nullable
        Long objects,

        @DocumentField(value = "The sum of their lengths", optional = true) @Nullable
        Long objectBytes)
        implements Document {}
