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
package org.pinion.json.model.repair;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The state of a peer. The optional fields show the progress of its drain, once its pins have been counted. */
public record PeerState(
        PeerId peer,
        String name,

        @DocumentField(choices = {"active", "draining", "retired"})
        String state,

        boolean online,
        boolean safeToRemove,
        String message,

        @DocumentField(value = "When the state was set, in milliseconds since 1970", optional = true) @Nullable
        Long drainId,

        @DocumentField(optional = true) @Nullable Long pinsTotal,
        @DocumentField(optional = true) @Nullable Long pinsLeft,
        @DocumentField(optional = true) @Nullable Long bytesTotal,
        @DocumentField(optional = true) @Nullable Long bytesLeft,
        @DocumentField(optional = true) @Nullable Long secondsLeft,
        @DocumentField(optional = true) @Nullable Long pinsUnderReplicated,
        @DocumentField(optional = true) @Nullable Long pinsBlocked,

        @DocumentField(value = "The CID of a blocked pin", optional = true) @Nullable
        String example,

        @DocumentField(optional = true) @Nullable String holdReason)
        implements Document {
    /** A peer without the progress of a drain, which is therefore not safe to remove. */
    public static PeerState withoutProgress(PeerId peer, String name, String state, boolean online, String message) {
        return new PeerState(
                peer, name, state, online, false, message, null, null, null, null, null, null, null, null, null, null);
    }
}
