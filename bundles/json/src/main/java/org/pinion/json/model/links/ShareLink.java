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
package org.pinion.json.model.links;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A line of {@code GET /shares}. It has no secret. */
public record ShareLink(
        String id,

        @DocumentField("The name of the file or folder in the link")
        String label,

        @DocumentField("Empty if an operator has created it")
        String user,

        Cid cid,

        @DocumentField("The path from the pin's root to the shared content")
        String source,

        Instant created,
        Instant expires,

        @DocumentField(value = "What to do, if the removal of a peer has voided its URL", optional = true) @Nullable
        String note)
        implements Document {}
