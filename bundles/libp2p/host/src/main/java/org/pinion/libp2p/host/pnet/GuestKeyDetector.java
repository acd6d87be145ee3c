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
package org.pinion.libp2p.host.pnet;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.libp2p.api.NetworkSecret;

/**
 * Finds out whether the dialer of an inbound connection uses a guest key, then leaves the pipeline and passes on all bytes.
 * It sends nothing and delays nothing that this side sends, so other dialers notice no difference.
 */
public final class GuestKeyDetector extends ByteToMessageDecoder {
    private final @Nullable NetworkSecret secret;
    private final Collection<NetworkSecret> guestKeys;
    private final Consumer<NetworkSecret> onGuest;

    /**
     * Creates the handler for one connection.
     *
     * @param secret the key of the host's own network; null for the public one
     * @param onGuest is given the dialer's guest key before any byte is passed on
     */
    public GuestKeyDetector(
            @Nullable NetworkSecret secret, Collection<NetworkSecret> guestKeys, Consumer<NetworkSecret> onGuest) {
        this.secret = secret;
        this.guestKeys = guestKeys;
        this.onGuest = onGuest;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!Greeting.isPlain(in)) {
            if (in.readableBytes() < Greeting.ENCRYPTED_BYTES) {
                return;
            }
            if (secret == null || !Greeting.isEncryptedWith(in, secret)) {
                guestKeys.stream()
                        .filter(key -> Greeting.isEncryptedWith(in, key))
                        .findFirst()
                        .ifPresent(onGuest);
            }
        }
        ctx.pipeline().remove(this);
    }

    /** The next handlers report why an incomplete greeting failed. */
    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.isReadable()) {
            out.add(in.readRetainedSlice(in.readableBytes()));
        }
    }
}
