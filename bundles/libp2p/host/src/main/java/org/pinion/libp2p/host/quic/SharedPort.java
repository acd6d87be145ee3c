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
package org.pinion.libp2p.host.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.Arrays;

/**
 * The near end of a dial that leaves from the port on which we listen, so that others see the port at which they can reach
 * us. The system gives the socket of the dial everything that its peer sends to that port: packets of other connections,
 * as one that the peer has made to us, go on to the socket that listens. First in the pipeline of the dial's socket, and on the
 * event loop of both.
 *
 * @spec https://www.rfc-editor.org/rfc/rfc9000 "Matching Packets to Connections"
 */
final class SharedPort extends ChannelDuplexHandler {
    private static final int LONG_HEADER = 0x80;
    /** Where the length of the receiver's id is behind a long header; then come that id, and the same of the sender. */
    private static final int ID_LENGTH_AT = 5;

    private final Channel listener;
    /** By which the peer names our connection: what our first packet says. */
    private byte[] id = new byte[0];

    private boolean passedOn;

    SharedPort(Channel listener) {
        this.listener = listener;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (id.length == 0) {
            ByteBuf out = ((DatagramPacket) message).content();
            int lengthAt = out.readerIndex() + ID_LENGTH_AT;
            int ownAt = lengthAt + 1 + out.getByte(lengthAt);
            id = ByteBufUtil.getBytes(out, ownAt + 1, out.getByte(ownAt));
        }
        ctx.write(message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        if (isOurs(packet.content())) {
            ctx.fireChannelRead(packet);
        } else {
            passedOn = true;
            // a connection knows its near end as that of the socket that listens
            listener.pipeline()
                    .fireChannelRead(new DatagramPacket(
                            packet.content(), (InetSocketAddress) listener.localAddress(), packet.sender()));
        }
    }

    private boolean isOurs(ByteBuf in) {
        int start = in.readerIndex();
        int at = in.isReadable() && (in.getByte(start) & LONG_HEADER) != 0 ? ID_LENGTH_AT + 1 : 1;
        if (id.length == 0 || in.readableBytes() < at + id.length) {
            return false;
        }
        byte[] named = new byte[id.length];
        in.getBytes(start + at, named);
        return Arrays.equals(named, id);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.fireChannelReadComplete();
        if (passedOn) {
            passedOn = false;
            listener.pipeline().fireChannelReadComplete();
        }
    }
}
