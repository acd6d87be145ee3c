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

/**
 * Discards, on a guest's side, the greeting that a listener sends for its own network before it knows the dialer's key. A
 * listener that accepts the guest key greets again under that key; any other closes the connection.
 */
public final class GreetingSkipper extends ByteToMessageDecoder {
    private final Runnable onRefusal;
    private boolean skipped;

    /** {@code onRefusal} runs if the connection ends after the first greeting. */
    public GreetingSkipper(Runnable onRefusal) {
        this.onRefusal = onRefusal;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (skipped) {
            ctx.pipeline().remove(this);
            return;
        }
        int length = Greeting.isPlain(in) ? Greeting.PLAIN_BYTES : Greeting.ENCRYPTED_BYTES;
        if (in.readableBytes() >= length) {
            in.skipBytes(length);
            skipped = true;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        ended();
        super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ended();
        ctx.fireExceptionCaught(cause);
    }

    private void ended() {
        if (skipped) {
            onRefusal.run();
        }
    }
}
