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
package org.pinion.cli.shell;

import java.util.List;
import org.pinion.client.PeerCalls;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.Peers;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.Versions;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.config.FollowerTemplates;
import org.pinion.spi.flow.Cursor;

/** The members, as this peer's own services tell them. For one thread. */
record LocalPeers(Services services) implements PeerCalls {
    private Peers members() {
        return services.get(Peers.class);
    }

    @Override
    public PeerInfo id() {
        return Answers.await(members().id());
    }

    @Override
    public String version() {
        return Versions.FULL;
    }

    @Override
    public Cursor<PeerInfo> peers() {
        return members().list();
    }

    @Override
    public PeerInfo addPeer(PeerId peer) {
        return Answers.await(members().add(peer));
    }

    @Override
    public void removePeer(PeerId peer) {
        Answers.await(members().remove(peer));
    }

    @Override
    public Cursor<PeerRemoval.Progress> removePeer(PeerId peer, boolean force) {
        return services.get(PeerRemoval.class).start(peer, force);
    }

    @Override
    public ConnectGraph graph() {
        return Answers.await(members().graph());
    }

    @Override
    public List<SettingDifference> compareSettings(PeerId peer) {
        return Answers.await(members().compareSettings(peer));
    }

    @Override
    public FollowerTemplate followerTemplate() {
        return Answers.await(services.get(FollowerTemplates.class).create());
    }
}
