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
import java.util.List;
import java.util.function.Consumer;
import org.pinion.libp2p.api.NetworkSecret;

/**
 * Finds out which of several network keys the dialer of an inbound connection uses, then leaves the pipeline and passes on all
 * bytes. A dialer sends its greeting without waiting, so the listener can answer under the same key, and the dialer needs no
 * support for this.
 */
public final class KeySelector extends ByteToMessageDecoder {
    private final List<NetworkSecret> keys;
    private final Consumer<NetworkSecret> onSelected;

    /** {@code onSelected} is given the dialer's key, or the first one if none fits, before any byte is passed on. */
    public KeySelector(List<NetworkSecret> keys, Consumer<NetworkSecret> onSelected) {
        this.keys = List.copyOf(keys);
        this.onSelected = onSelected;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        boolean plain = Greeting.isPlain(in);
        if (!plain && in.readableBytes() < Greeting.ENCRYPTED_BYTES) {
            return;
        }
        onSelected.accept(keys.stream()
                .filter(key -> !plain && Greeting.isEncryptedWith(in, key))
                .findFirst()
                .orElse(keys.get(0)));
        ctx.pipeline().remove(this);
    }
}
