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
package org.pinion.libp2p.host.swarm;

import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.StreamHandler;

/** Implements {@link GuestAccess} on the listeners and event loops of a host. */
public final class GuestConnections implements GuestAccess {
    private final EventLoopGroup group;
    private final Upgrader upgrader;
    private final Resolver resolver;
    private final Duration dialTimeout;

    public GuestConnections(EventLoopGroup group, Upgrader upgrader, Resolver resolver, Duration dialTimeout) {
        this.group = group;
        this.upgrader = upgrader;
        this.resolver = resolver;
        this.dialTimeout = dialTimeout;
    }

    @Override
    public Registration admit(NetworkSecret key, String protocol, StreamHandler handler) {
        return upgrader.guestKeys().add(key, protocol, handler);
    }

    @Override
    public CompletionStage<Connection> visit(PeerId peer, List<Multiaddr> addresses, NetworkSecret key) {
        Dials dials = new Dials(group, upgrader.asGuest(key), resolver, new Dials.Limits(dialTimeout, 1));
        return dials.dial(peer, addresses).thenApply(Connection.class::cast);
    }
}
