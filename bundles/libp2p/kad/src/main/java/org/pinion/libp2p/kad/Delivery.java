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
package org.pinion.libp2p.kad;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.kad.KadMessage.Link;
import org.pinion.libp2p.kad.KadMessage.Peer;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;

/**
 * Tells one peer, on one stream, about all that we have of some keys. The peer has stored the records when it ends the
 * stream after us. Go peers send no response, while others echo each message as the specification says. Belongs to the lane.
 */
final class Delivery {
    private static final int GROUP_BYTES = 64 * 1024;

    private final Host host;
    private final Lane lane;
    private final Duration patience;
    private final CompletableFuture<Void> result = new CompletableFuture<>();
    private @Nullable Stream stream;
    private @Nullable Cancellable timer;
    private boolean sentAll;

    /** @param patience how long one step may take */
    Delivery(Host host, Lane lane, Duration patience) {
        this.host = host;
        this.lane = lane;
        this.patience = patience;
    }

    /** Begins; completes in the lane when the peer has read everything, or fails. */
    CompletableFuture<Void> start(PeerId peer, Scope scope, List<byte[]> keys) {
        restartTimer(peer);
        host.newStream(peer, List.of(scope.protocol())).whenComplete((opened, error) -> {
            boolean queued = lane.executeAlways(() -> opened(opened, error, scope, keys));
            if (!queued && opened != null) {
                opened.reset(Stream.RESET_NONE);
            }
        });
        return result;
    }

    private void opened(@Nullable Stream opened, @Nullable Throwable error, Scope scope, List<byte[]> keys) {
        if (opened == null) {
            end(error == null ? new NetworkException(Reason.CLOSED, "no stream") : error);
            return;
        }
        if (result.isDone()) {
            opened.reset(Stream.RESET_NONE);
            return;
        }
        stream = opened;
        boolean sameMachine = Addresses.isLoopback(opened.connection().remoteAddress());
        List<Multiaddr> addresses = scope.credible(host.addresses(), sameMachine);
        if (addresses.isEmpty()) {
            end(new NetworkException(Reason.NO_ADDRESS, "we have no address for " + opened.remotePeer()));
            return;
        }
        discardEchoes(opened);
        write(opened, new Peer(host.id(), addresses, Link.NOT_CONNECTED), keys, 0);
    }

    /** Reads while we write, because a peer whose echoes are not read stops reading. */
    private void discardEchoes(Stream from) {
        from.read()
                .whenComplete((data, error) -> lane.executeAlways(() -> {
                    if (error != null) {
                        end(error);
                    } else if (data.isEmpty()) {
                        end(sentAll ? null : new NetworkException(Reason.RESET, "the stream ended early"));
                    } else if (!result.isDone()) {
                        discardEchoes(from);
                    }
                }));
    }

    private void write(Stream to, Peer self, List<byte[]> keys, int first) {
        if (result.isDone()) {
            return;
        }
        restartTimer(to.remotePeer());
        if (first == keys.size()) {
            then(to.closeWrite(), () -> {});
            return;
        }
        List<ByteBuffer> frames = new ArrayList<>();
        int bytes = 0;
        int at = first;
        while (at < keys.size() && bytes < GROUP_BYTES) {
            ByteBuffer frame = MessageWriter.frame(KadCodec.encode(KadMessage.addProvider(keys.get(at++), self)));
            frames.add(frame);
            bytes += frame.remaining();
        }
        ByteBuffer group = ByteBuffer.allocate(bytes);
        frames.forEach(group::put);
        int next = at;
        sentAll = next == keys.size();
        then(to.write(group.flip()), () -> write(to, self, keys, next));
    }

    private void then(CompletionStage<?> step, Runnable next) {
        step.whenComplete((done, error) -> lane.executeAlways(() -> {
            if (error != null) {
                end(error);
            } else {
                next.run();
            }
        }));
    }

    private void restartTimer(PeerId peer) {
        if (timer != null) {
            timer.cancel();
        }
        timer = lane.schedule(
                patience, () -> end(new NetworkException(Reason.TIMEOUT, peer + " took nothing for " + patience)));
    }

    private void end(@Nullable Throwable error) {
        if (result.isDone()) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        if (stream != null && error == null) {
            stream.close();
        } else if (stream != null) {
            stream.reset(Stream.RESET_NONE);
        }
        if (error == null) {
            result.complete(null);
        } else {
            result.completeExceptionally(NetworkException.unwrap(error));
        }
    }
}
