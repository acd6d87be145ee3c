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

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;

/**
 * Dials of a peer that dials us at the same moment: each side's router lets the other one in because something just went
 * out there. Both ends are the ports on which the peers listen. All fields belong to one event loop.
 */
final class Punch {
    /** A router that answers "nobody is there" may let us in when the peer has dialed too. */
    private static final long AGAIN_MILLIS = 100;

    private final PeerId peer;
    private final Dials dials;

    /** Sets up a connected channel; on its event loop, as the next thing there. */
    private final BiFunction<Channel, Multiaddr, CompletableFuture<MuxedConnection>> upgrade;

    private final EventExecutor loop;
    private final CompletableFuture<MuxedConnection> result = new CompletableFuture<>();
    /** What ends the dial of an address that is under way. */
    private final Map<Multiaddr, Runnable> running = new HashMap<>();

    Punch(
            PeerId peer,
            Dials dials,
            BiFunction<Channel, Multiaddr, CompletableFuture<MuxedConnection>> upgrade,
            EventExecutor loop) {
        this.peer = peer;
        this.dials = dials;
        this.upgrade = upgrade;
        this.loop = loop;
    }

    /** Begins with all addresses at once. Who completes or cancels the result ends it. */
    CompletableFuture<MuxedConnection> start(List<Multiaddr> addresses, Duration timeout) {
        loop.schedule(
                () -> result.completeExceptionally(new NetworkException(
                        Reason.TIMEOUT,
                        "no direct way to " + peer + " at " + addresses + " within " + timeout.toMillis() + " ms")),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        result.whenComplete((connection, error) ->
                loop.execute(() -> List.copyOf(running.values()).forEach(Runnable::run)));
        loop.execute(() -> addresses.forEach(this::dial));
        return result;
    }

    private void dial(Multiaddr address) {
        if (result.isDone()) {
            return;
        }
        Addresses.quicTarget(address)
                .ifPresentOrElse(
                        target -> dialQuic(address, new InetSocketAddress(target.host(), target.port())),
                        () -> dialTcp(address));
    }

    /** Both sides dial: what one sends opens its router for the other, and two connections do no harm. */
    private void dialQuic(Multiaddr address, InetSocketAddress socket) {
        CompletableFuture<MuxedConnection> dialed = dials.overQuic(socket, peer);
        running.put(address, () -> dialed.cancel(false));
        dialed.whenComplete((connection, error) -> loop.execute(() -> onDone(address, connection)));
    }

    private void dialTcp(Multiaddr address) {
        Addresses.Target target = Addresses.target(address).orElseThrow();
        ChannelFuture connecting = dials.connect(new InetSocketAddress(target.host(), target.port()), true);
        Channel channel = connecting.channel();
        running.put(address, channel::close);
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                upgrade.apply(channel, address)
                        .whenComplete((connection, error) -> loop.execute(() -> onDone(address, connection)));
            } else {
                loop.execute(() -> onDone(address, null));
            }
        });
    }

    private void onDone(Multiaddr address, @Nullable MuxedConnection connection) {
        running.remove(address);
        if (connection == null) {
            loop.schedule(() -> dial(address), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        } else if (!connection.remotePeer().equals(peer) || !result.complete(connection)) {
            connection.close();
        }
    }
}
