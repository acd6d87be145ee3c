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
package org.pinion.json.model.names;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A line of {@code GET /versions}: a version of a named pin, or an attempt to make one. */
public record PinVersion(
        String name,

        @DocumentField("Whose name it is; empty for the operator")
        String user,

        Cid cid,

        @DocumentField(choices = {"live", "kept", "released", "pending", "failed"})
        String state,

        Instant time,

        @DocumentField(value = "The number of the version, such as v2", optional = true) @Nullable
        String version,

        @DocumentField(optional = true) @Nullable String message)
        implements Document {}
