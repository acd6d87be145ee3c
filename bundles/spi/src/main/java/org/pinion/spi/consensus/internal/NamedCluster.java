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

import org.pinion.ipld.multiformats.PeerId;

/**
 * Registered by a consensus component under which a name, not a list of members, decides which peers of the network share
 * a pin set. Never blocks; any thread. It is called for each peer in each allocation.
 */
public interface NamedCluster {
    /** The name that is in effect, which is not the configured one while a change of it waits for a restart. */
    String name();

    /** What the consensus protocol shows of the cluster that {@code peer} takes part in. */
    Affiliation affiliation(PeerId peer);

    /** Whether this peer lacks a part of the history, without which a peer of IPFS Cluster does not get the whole pin set. */
    default boolean isHistoryPruned() {
        return false;
    }

    /** Which cluster a peer takes part in. */
    enum Affiliation {
        /** This one. */
        SAME,
        /** One with another name, now or when the protocol last showed it. */
        OTHER,
        /** The protocol does not show it, for example because the peer is starting or is not connected directly. */
        UNKNOWN
    }
}
