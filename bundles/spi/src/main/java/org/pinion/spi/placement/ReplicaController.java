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

import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/** Compares the wanted copies with the actual ones and schedules all moves. One peer controls at a time. Any thread; never blocks. */
public interface ReplicaController {
    /** The controlling peer as this peer sees it; empty if no peer can control. */
    Optional<PeerId> controllingPeer();

    /** Why the controller on this peer takes no moves from a {@link MoveSource} now, such as "paused"; empty if it does. */
    Optional<String> holdReason();

    /** How many moves the controller on this peer has in flight, for whatever reason. */
    int movesInFlight();

    /** Whether a peer is draining or retired, so that it is to hold nothing. */
    boolean isLeaving(PeerId peer);

    /** Whether an operator has said that a peer is gone for good. A draining peer is not, and may still write. */
    boolean isRetired(PeerId peer);

    /** Makes the controller on this peer look for work soon. */
    void wake();
}
