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

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The UDP sockets of a host. A call to the system for each packet costs as much as everything else that is done with it, and
 * Linux takes many at once; Netty's event loops for that are not those of the other sockets, so there is one of its own.
 * Elsewhere the host's loops serve these sockets too. Thread-safe.
 */
final class UdpSockets implements AutoCloseable {
    /** What an Ethernet frame may carry, and a little more. */
    static final int MAX_PACKET = 1500;
    /** Packets that one call sends at most. */
    private static final int AT_ONCE = 32;

    /** The system joins packets of one sender that follow each other, up to so many bytes. */
    private static final int MAX_TRAIN = 64 << 10;

    /** How many of these, or of single packets, one call receives. */
    private static final int TRAINS = 8;

    /** Packets that are read, if they are there, before they are acknowledged and given to readers. */
    private static final int PER_TURN = 256;
    /** Asked for; the system gives what it allows. Bursts wait here while the loop is busy. */
    private static final int SOCKET_BUFFER = 4 << 20;

    private static final long CLOSE_SECONDS = 5;

    private final EventLoopGroup group;
    private final boolean many;

    UdpSockets(EventLoopGroup hostLoops, ThreadFactory threads) {
        many = Epoll.isAvailable();
        group = many ? new MultiThreadIoEventLoopGroup(1, threads, EpollIoHandler.newFactory()) : hostLoops;
    }

    /** A socket to bind to, or connect with, {@code address}. */
    Bootstrap socket(InetSocketAddress address) {
        SocketProtocolFamily family =
                address.getAddress() instanceof Inet6Address ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET;
        Bootstrap socket = new Bootstrap()
                .group(group)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER);
        return many
                ? socket.channelFactory(() -> new EpollDatagramChannel(family))
                        .option(EpollChannelOption.UDP_GRO, true)
                        .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, MAX_TRAIN)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(TRAINS * MAX_TRAIN).maxMessagesPerRead(PER_TURN))
                : socket.channelFactory(() -> new NioDatagramChannel(family))
                        .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(MAX_PACKET));
    }

    /** For {@link QuicChannelOption#SEGMENTED_DATAGRAM_PACKET_ALLOCATOR}. */
    SegmentedDatagramPacketAllocator segments() {
        return many ? EpollQuicUtils.newSegmentedAllocator(AT_ONCE) : SegmentedDatagramPacketAllocator.NONE;
    }

    /** Ends the loop if it is one of its own. */
    @Override
    public void close() {
        if (many) {
            group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                    .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }
}
