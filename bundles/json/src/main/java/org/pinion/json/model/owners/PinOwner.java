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
package org.pinion.json.model.owners;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** A line of {@code GET /owners/{cid}}: one owner of a pin, with its terms. */
public record PinOwner(
        @DocumentField("operator, request, version, name, follow, root, or a kind that a bundle has added")
        String kind,

        String id,
        @DocumentField("The user, name or root") String owner,

        @DocumentField("False if this peer has no record of it; the terms are then those of the pin")
        boolean known,

        @DocumentField("-1 is every peer, and 0 the cluster's default")
        int replicationFactorMin,

        @DocumentField("-1 is every peer, and 0 the cluster's default")
        int replicationFactorMax,

        @DocumentField(choices = {"recursive", "direct"}) String mode,
        @DocumentField(optional = true) @Nullable Instant expireAt,
        String name,
        Map<String, String> metadata)
        implements Document {}
