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

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;

/**
 * What some peers reported about one pin.
 *
 * @param states the state of each peer that was asked
 * @param disputed whether other peers have another version of the pin, or none, and no other peer has this one. This peer's
 *     pin set may then be behind, and a write could undo an unpin
 * @param unavailable the peers whose state is {@code UNKNOWN} because their copy is on a disk that they cannot read now
 */
public record CopySurvey(Map<PeerId, CopyState> states, boolean disputed, Set<PeerId> unavailable) {
    /** Copies the collections. */
    public CopySurvey {
        states = Map.copyOf(states);
        unavailable = Set.copyOf(unavailable);
    }

    /** A survey without unavailable copies. */
    public CopySurvey(Map<PeerId, CopyState> states, boolean disputed) {
        this(states, disputed, Set.of());
    }

    /** The state of a peer; {@code UNKNOWN} if it was not asked. */
    public CopyState state(PeerId peer) {
        return states.getOrDefault(peer, CopyState.UNKNOWN);
    }

    /** How many of the peers have a complete copy. */
    public int complete(Collection<PeerId> peers) {
        return (int) peers.stream()
                .distinct()
                .filter(peer -> state(peer) == CopyState.COMPLETE)
                .count();
    }
}
