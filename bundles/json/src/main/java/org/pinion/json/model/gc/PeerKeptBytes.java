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
package org.pinion.json.model.gc;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A row of {@code GET /kept}: content that one peer keeps for one reason, although the pin set does not ask for it there. */
public record PeerKeptBytes(
        PeerId peer,
        String peername,

        @DocumentField(
                "Such as trash or withheld-unpin; none if the peer keeps nothing; unknown if the peer, or a part of it, cannot tell")
        String kind,

        @DocumentField(value = "Absent if unknown", optional = true) @Nullable
        Long count,

        @DocumentField(value = "What is counted, such as pin or block", optional = true) @Nullable
        String unit,

        @DocumentField(value = "A shared block counts for each; absent if unknown", optional = true) @Nullable
        Long bytes,

        @DocumentField("Whether there may be more than was counted")
        boolean partial,

        String reason,

        @DocumentField(value = "When it ends by itself; absent if no time ends it", optional = true) @Nullable
        Instant until,

        @DocumentField("The command that ends it; empty if there is none")
        String command,

        @DocumentField("The row for people") String message)
        implements Document {
    /** The kind of a row that says why a peer may keep content that is not listed. */
    public static final String UNKNOWN = "unknown";

    /** The kind of the only row of a peer that keeps nothing. */
    public static final String NONE = "none";
}
