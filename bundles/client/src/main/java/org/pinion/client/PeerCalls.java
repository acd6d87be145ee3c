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
package org.pinion.client;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.flow.Cursor;

/** What a cluster can be asked about its members, over HTTP or within one of them. Every method blocks. */
@ConsumerType
public interface PeerCalls {
    /** The peer that answers. */
    PeerInfo id();

    /** Its version. */
    String version();

    /** All peers, as they answer; those that could not be reached come last, with an error. */
    Cursor<PeerInfo> peers();

    /** Lets a peer in. */
    PeerInfo addPeer(PeerId peer);

    /** Ends a peer's membership. */
    void removePeer(PeerId peer);

    /**
     * Ends a peer's membership and reports progress, as {@link PeerRemoval#start} does. The removal has succeeded when the
     * cursor ends without a failure. Peers of IPFS Cluster report nothing and drain nothing.
     */
    default Cursor<PeerRemoval.Progress> removePeer(PeerId peer, boolean force) {
        removePeer(peer);
        return Cursor.empty();
    }

    /** Who is connected to whom. */
    ConnectGraph graph();

    /** What differs between the settings of the peer that answers and another's, and should not. Pinion peers only. */
    default List<SettingDifference> compareSettings(PeerId peer) {
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "these calls know nothing about settings");
    }

    /**
     * The configuration to publish for followers of this cluster; it contains the cluster secret. Pinion peers only. Fails
     * under Raft and when everybody is trusted.
     */
    default FollowerTemplate followerTemplate() {
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "these calls know nothing about settings");
    }
}
