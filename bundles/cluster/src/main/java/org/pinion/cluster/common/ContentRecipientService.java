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
package org.pinion.cluster.common;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.ContentRecipients;

/** Decides which peers a private cluster gives content to. Any thread; never blocks. */
public final class ContentRecipientService implements ContentRecipients {
    /** A peer lists this protocol while its {@code cluster.private} is set. It has no messages. */
    public static final String PRIVATE_PROTOCOL = "/pinion/private/1.0.0";

    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final Part<TrustPolicy> trust;
    private final Part<Host> host;

    public ContentRecipientService(LocalPeer peer) {
        self = peer.id();
        config = peer.part(ClusterConfig.class);
        trust = peer.part(TrustPolicy.class);
        host = peer.host();
    }

    @Override
    public boolean contains(PeerId peer) {
        ClusterConfig own = config.now();
        return (own != null && !own.isPrivate()) || peer.equals(self) || keepsContentPrivate(peer);
    }

    /** Trust is not enough: a member that has joined with other settings, or with Kubo, would publish what it gets. */
    public boolean keepsContentPrivate(PeerId peer) {
        TrustPolicy policy = trust.now();
        Host current = host.now();
        return policy != null
                && current != null
                && policy.isTrusted(peer)
                && current.peerstore().protocols(peer).contains(PRIVATE_PROTOCOL);
    }
}
