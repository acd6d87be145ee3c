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
package org.pinion.spi.query;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;

/** The members of the cluster with the names that operators gave them. Any thread; never asks the network. */
@ProviderType
public interface PeerNames {
    /**
     * This peer, the members that the consensus lists, and those that have stopped pinging since this peer started; sorted.
     * A peer that is offline and draining or retired is left out.
     */
    List<PeerId> members();

    /** Whether a peer is this one, or its latest ping is still valid. */
    boolean isAlive(PeerId peer);

    /** The last known {@code peername} of a peer, or its ID as text. */
    String name(PeerId peer);

    /**
     * The peer with an ID or a name. A valid ID need not belong to a member.
     *
     * @throws ClusterException if no member has that name, or several do
     */
    PeerId resolve(String idOrName);
}
