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
package org.pinion.spi.ipfsconnector.internal;

import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ipfsconnector.IpfsSwarm;

/** An ability of an {@link IpfsSwarm}: to reach the nodes of cluster peers over the cluster's own connections, and to serve only them. */
public interface MemberLinks {
    /** Names all connected cluster peers. Called before their nodes are dialled, and every ten seconds, by one thread at a time. Must not block. */
    void setMembers(List<Member> members);

    /**
     * A connected cluster peer.
     *
     * @param node the ID of its IPFS node, as the peer claims it
     * @param addresses those of that node
     * @param trusted whether this peer trusts it
     * @param confidential whether it may get the content of a private cluster
     */
    record Member(PeerId peer, PeerId node, List<Multiaddr> addresses, boolean trusted, boolean confidential) {
        /** Copies the list. */
        public Member {
            addresses = List.copyOf(addresses);
        }
    }
}
