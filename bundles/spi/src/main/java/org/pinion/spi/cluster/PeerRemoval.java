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
package org.pinion.spi.cluster;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;

/** Removes a peer from the cluster without losing the content that it holds. Any thread. */
public interface PeerRemoval {
    /**
     * Begins a removal; reading the cursor does the work and may block. A reachable peer is drained first: it stays a member
     * until every pin that it holds has {@code replication_factor_min} complete copies elsewhere. An unreachable peer is
     * removed at once, unless it may have the only copy of a pin. The cursor yields a value about once a second, and the result last.
     *
     * <p>The cursor fails with {@code NOT_ENOUGH_PEERS} and the number of pins at risk if they still need the peer. After
     * a failure, or if the cursor is closed early, the peer is still a member and moves that have begun still finish.
     *
     * @param force remove the peer at once, whatever it holds
     */
    default Cursor<Progress> start(PeerId peer, boolean force) {
        return start(peer, force, false);
    }

    /**
     * As {@link #start(PeerId, boolean)}.
     *
     * @param keepSecrets the operator vouches that nobody else gets the peer's disks, so no secret of the cluster is replaced
     */
    Cursor<Progress> start(PeerId peer, boolean force, boolean keepSecrets);

    /**
     * Goes on with the Raft members that respond, although they are no majority, and removes the others. Blocks.
     *
     * @param isConfirmed false only finds the lost members, and fails with {@code BAD_REQUEST} and their names
     * @return what has been done, and what is left to the operator
     */
    String recover(boolean isConfirmed);

    /**
     * How far a removal is.
     *
     * @param moved pins that are no longer allocated to the peer
     * @param remaining pins that still depend on the peer's copy
     * @param underReplicated pins left with fewer complete copies than {@code replication_factor_min}
     * @param done whether the peer has been removed
     * @param notice what else the operator should know; may be empty
     */
    record Progress(long moved, long remaining, long underReplicated, boolean done, String notice) {
        /** Progress without a notice. */
        public Progress(long moved, long remaining, long underReplicated, boolean done) {
            this(moved, remaining, underReplicated, done, "");
        }
    }
}
