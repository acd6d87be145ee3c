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
package org.pinion.json.model.trash;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response of {@code GET /trash}: the latest unpins, whether there are {@code more}, and the peers that were asked. */
public record TrashListing(List<TrashedPin> pins, boolean more, List<TrashPeer> peers, String message)
        implements Document {
    /**
     * A removed pin or an ended claim with its former options, its size in bytes if that is known, and the names of the peers that still have a
     * copy. The name of a claim is its label, such as {@code photos/a.txt}.
     */
    public record TrashedPin(
            Cid cid,
            String name,
            boolean sharded,

            @DocumentField(choices = {"recursive", "direct"})
            String mode,

            int replicationFactorMin,
            int replicationFactorMax,
            Map<String, String> metadata,
            Instant unpinnedAt,
            Instant keptUntil,
            @DocumentField(optional = true) @Nullable Long bytes,
            List<String> holders,

            @DocumentField(value = "The name with the version, if it is a claim's", optional = true) @Nullable
            String label,

            @DocumentField(value = "The kind of the claim, such as object; missing for a pin", optional = true)
            @Nullable
            String kind,

            @DocumentField(value = "The user of the claim; missing for the operator", optional = true) @Nullable
            String user,

            @DocumentField(
                    value = "Why the claim ended",
                    optional = true,
                    choices = {"deleted", "replaced", "removed", "expired", "failed", "unknown"})
            @Nullable
            String reason,

            @DocumentField(value = "When the claim began; a restore as of this time brings it back", optional = true)
            @Nullable
            Instant beganAt,

            @DocumentField(
                    value = "Names the claim for a restore of this row alone; missing for a pin",
                    optional = true)
            @Nullable
            String id) {}

    /** A member, and whether it has a trash. If {@code error} is not empty, its trash is unknown. */
    public record TrashPeer(PeerId peer, String peername, String error, boolean supported, long retentionSeconds) {}
}
