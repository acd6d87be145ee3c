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
package org.pinion.spi.consensus.internal;

import org.pinion.spi.flow.Cursor;

/** Changes the consensus of a running cluster. Any thread; blocks. */
public interface ConsensusSwap {
    /**
     * Begins a swap, which advances as its cursor is read. Closing the cursor before the decision leaves the old consensus running.
     * Reading fails with a {@link org.pinion.spi.ClusterException} that says which consensus runs.
     *
     * @param target {@code crdt} or {@code raft}
     */
    Cursor<Progress> begin(String target, Mode mode);

    /** How far a swap may go. */
    enum Mode {
        /** It only checks the members. */
        DRY_RUN,
        /** It is refused unless this peer is the only member. */
        LONE_PEER,
        /** It changes all members. */
        CLUSTER
    }

    /**
     * A line for the operator.
     *
     * @param message what has happened
     * @param done whether this is the last line, which reports success
     */
    record Progress(String message, boolean done) {}
}
