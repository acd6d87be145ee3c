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

import java.time.Duration;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PeerRemoval;

/** Moves the pins of a peer that {@link PeerRemoval} removes. It works with and without cluster records. Any thread. */
public interface PeerEvacuation {
    /**
     * Prepares the drain of a reachable peer, which is done when no pin depends on the peer. Closing it earlier cancels the
     * drain, unless the peer was draining before; moves that have begun still finish.
     *
     * @param catchUp returns when the local pin set has all acknowledged writes
     */
    Job drain(PeerId peer, Runnable catchUp);

    /**
     * Prepares the check that takes the place of a drain for an unreachable peer. It changes nothing, and fails unless each pin that the peer may
     * hold has a complete copy on another member.
     */
    Job checkOtherCopies(PeerId peer);

    /**
     * Prepares the allocation of a peer's pins to others, which does not wait for their copies.
     *
     * @param gone whether the peer is dropped from the pins at once; otherwise it stays allocated until others have them
     * @param drained whether a drain has already found copies of the pins that are allocated everywhere
     */
    Job reallocate(PeerId peer, boolean gone, boolean drained);

    /** Work in bounded steps, so that the caller can report progress and stop. For one thread at a time. */
    interface Job extends AutoCloseable {
        /**
         * Takes one step, and may block.
         *
         * @return how long to pause before the next call
         * @throws ClusterException {@code NOT_ENOUGH_PEERS} if a pin still needs the peer
         */
        Duration advance();

        /** Whether the job has ended. */
        boolean isDone();

        /** The pins so far; {@code done} is false. */
        PeerRemoval.Progress progress();

        @Override
        void close();
    }
}
