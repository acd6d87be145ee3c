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
package org.pinion.spi.placement;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/** The rules of a pin, evaluated against the tags of one moment. Not thread-safe. */
public interface PlacementConstraint {
    /** Permits every peer and does not spread. */
    PlacementConstraint NONE = peer -> Verdict.PERMITTED;

    /** What the rules say about a copy on a peer. */
    Verdict verdict(PeerId peer);

    /**
     * What the rules say about one peer.
     *
     * @param refusal why the peer gets no new copy, as words that follow its name; null if it may get one
     * @param violated whether a copy there is known to break the rules; false if the refusal is for lack of knowledge
     * @param group the peer's group if the copies are spread, such as {@code region=eu}; otherwise empty. Peers without the tag
     *     share the empty group.
     */
    record Verdict(@Nullable String refusal, boolean violated, String group) {
        /** No objection, and no group. */
        public static final Verdict PERMITTED = new Verdict(null, false, "");
    }
}
