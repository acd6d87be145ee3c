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
package org.pinion.consensus.crdt.sync;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.SnapshotMerge;
import org.pinion.ipld.multiformats.PeerId;

/** Merges the nodes that a {@link DagFetcher} has fetched. */
public interface MergeTarget {
    /** Returns the replica, or null while there is no datastore. */
    @Nullable
    Replica replica();

    /**
     * Merges a node.
     *
     * @param announcer the peer that announced it as a head; null if it was wanted
     * @throws RuntimeException if the datastore fails
     */
    void merge(DagNode node, @Nullable PeerId announcer);

    /** Starts merging the snapshot of a peer. */
    SnapshotMerge mergeSnapshot(PeerId source);

    /** Receives the pin changes that a snapshot caused. */
    void changed(List<PinChange> changes);

    /** Returns the maximum backoff before failed fetches are retried. */
    Duration retryAfter();
}
