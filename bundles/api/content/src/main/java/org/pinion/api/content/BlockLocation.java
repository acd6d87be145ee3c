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
package org.pinion.api.content;

import org.pinion.ipld.multiformats.PeerId;

/** A place that may have a block. */
sealed interface BlockLocation {
    /** The places that this peer's IPFS node reads. */
    enum Node implements BlockLocation {
        /** Its own storage. */
        STORAGE,
        /** Other IPFS nodes, by bitswap. The node stores what it fetches until its next garbage collection. */
        NETWORK,
        /** Like {@link #NETWORK}, but the node stores nothing. */
        NETWORK_UNSTORED,
        /** The nodes of the members, by bitswap, which is several times faster than a query. The node stores nothing. */
        MEMBER_NODES
    }

    /** The storage of another peer's IPFS node. */
    record Member(PeerId peer) implements BlockLocation {}
}
