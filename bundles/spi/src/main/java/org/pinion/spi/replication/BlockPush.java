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
package org.pinion.spi.replication;

import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;

/**
 * Transfers the blocks of an add over the connections between IPFS nodes, which are faster than the cluster's. Those
 * nodes are public, so each transfer needs a ticket from its receiver. Thread-safe.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Block push"
 */
public interface BlockPush {

    /** The peer ID of this IPFS node, to which tickets for its pushes must be bound. */
    PeerId nodeId();

    /**
     * Permits one push to this node within a short time. The caller has authorized the requesting peer.
     *
     * @param sender the only IPFS node that may use the ticket
     * @throws ClusterException {@code UNAVAILABLE} if too many tickets are unused
     */
    PushTicket issueTicket(PeerId sender);

    /**
     * Starts a push to the node of each ticket; blocks for a few seconds at most. The nodes forward blocks to each other
     * in the order of the list, so the caller must send the same blocks to all streams, in the same order.
     *
     * @return the streams by their tickets; a node that is unreachable or refuses its ticket has none
     */
    Map<PushTicket, PushStream> open(List<PushTicket> chain);
}
