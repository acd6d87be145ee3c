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

/** A row of {@code GET /gc/status}. A peer that is unsupported or unreachable has only a state and a message. */
public record PeerGcStatus(
        PeerId peer,
        String peername,

        @DocumentField(choices = {"idle", "collecting", "above_watermark", "blocked", "unsupported", "unreachable"})
        String state,

        @DocumentField(optional = true) @Nullable Long usedBytes,
        @DocumentField(optional = true) @Nullable Long capacityBytes,
        @DocumentField(optional = true) @Nullable Long usedPercent,

        @DocumentField(value = "0 if there is no watermark", optional = true) @Nullable
        Integer watermarkPercent,

        @DocumentField(value = "Collections since the node started", optional = true) @Nullable
        Long runs,

        @DocumentField(value = "Since the node started", optional = true) @Nullable
        Long removedBytes,

        @DocumentField(optional = true) @Nullable GcRun last,
        @DocumentField(optional = true) @Nullable String message)
        implements Document {
    /** A completed garbage collection. */
    public record GcRun(
            @DocumentField(choices = {"operator", "watermark", "full", "resumed"})
            String trigger,

            Instant finished,
            double seconds,
            long removedBlocks,
            long removedBytes) {}
}
