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
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamResetException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.host.mux.RawStream;
import org.pinion.libp2p.host.mux.SendQueue;

/**
 * One stream of a QUIC connection. Bytes are taken from the library only for a reader, so what the peer may send is bounded
 * by the windows of stream and connection. Everything happens on the event loop of the connection; futures complete there.
 *
 * @spec https://www.rfc-editor.org/rfc/rfc9000 "Streams"
 */
final class QuicStream extends ChannelInboundHandlerAdapter implements RawStream {
    /** Bytes that are given to the library or taken from it at once: they have to be outside of the heap, which is small there. */
    private static final int MAX_PIECE = 128 * 1024;
    /** What a peer may still send on a stream that was reset, before it is told to stop. */
    private static final long MAX_DROPPED = 1 << 20;
    /** How long a stream that nobody reads any more waits for the end of the peer's data. */
    private static final long LINGER_SECONDS = 60;

    private final QuicSession session;
    private final QuicStreamChannel channel;
    private final ArrayDeque<ByteBuffer> received = new ArrayDeque<>(1);
    private final SendQueue sending = new SendQueue();
    private @Nullable CompletableFuture<Optional<ByteBuffer>> reader;
    private @Nullable CompletableFuture<Void> closing;
    private @Nullable NetworkException failure;
    private @Nullable ScheduledFuture<?> linger;
    /** The peer has ended its data. */
    private boolean ended;
    /** Our end is sent, or the peer wants nothing more of us. */
    private boolean done;

    private boolean discarding;
    private long dropped;
    /** Something is being sent, or will be in this turn of the loop. */
    private boolean queued;
    /** A reader is being called. */
    private boolean handing;

    QuicStream(QuicSession session, QuicStreamChannel channel) {
        this.session = session;
        this.channel = channel;
        channel.config()
                .setAutoRead(false)
                .setReadFrames(true)
                .setAllowHalfClosure(true)
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(MAX_PIECE));
    }

    /** True if we opened it. */
    boolean isOurs() {
        return channel.isLocalCreated();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.fireChannelActive();
        if (!isOurs()) {
            session.opened(this);
        }
    }

    @Override
    public boolean execute(Runnable task) {
        return session.execute(task);
    }

    // ---- receiving ----

    @Override
    public CompletableFuture<Optional<ByteBuffer>> read() {
        if (reader != null) {
            return CompletableFuture.failedFuture(new IllegalStateException("a read is outstanding already"));
        }
        ByteBuffer next = received.poll();
        if (next != null) {
            return CompletableFuture.completedFuture(Optional.of(next));
        }
        if (failure != null && !ended) {
            return CompletableFuture.failedFuture(failure);
        }
        if (discarding) {
            return CompletableFuture.failedFuture(closedError());
        }
        if (ended) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<ByteBuffer>> result = new CompletableFuture<>();
        reader = result;
        if (handing) {
            // more packets are being taken from the socket: what they bring comes as one piece then
            session.later(channel::read);
        } else {
            channel.read();
        }
        return result;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        QuicStreamFrame frame = (QuicStreamFrame) message;
        try {
            ByteBuf in = frame.content();
            ended |= frame.hasFin();
            dropped += discarding ? in.readableBytes() : 0;
            if (!discarding && in.isReadable()) {
                ByteBuffer data = ByteBuffer.allocate(in.readableBytes());
                in.readBytes(data);
                received.add(data.flip());
            }
        } finally {
            frame.release();
        }
        if (ended) {
            cancelLinger();
        } else if (failure != null && dropped > MAX_DROPPED) {
            stop((int) Stream.RESET_NONE);
        }
        hand();
        closeIfDone();
    }

    /** Gives what came to who waits for it. */
    private void hand() {
        CompletableFuture<Optional<ByteBuffer>> waits = reader;
        if (waits == null) {
            return;
        }
        ByteBuffer data = received.poll();
        if (data != null || ended) {
            reader = null;
            handing = true;
            waits.complete(Optional.ofNullable(data));
            handing = false;
        } else {
            channel.read();
        }
    }

    // ---- sending ----

    @Override
    public CompletableFuture<Void> write(ByteBuffer data) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (closing != null) {
            return CompletableFuture.failedFuture(closedError());
        }
        if (sending.bytes() + data.remaining() > SendQueue.MAX_BYTES && !sending.isEmpty()) {
            NetworkException error = new NetworkException(
                    Reason.LIMIT, sending.bytes() + " bytes wait on " + this + ", limit " + SendQueue.MAX_BYTES);
            reset(Stream.RESET_RESOURCE_LIMIT, error);
            return CompletableFuture.failedFuture(error);
        }
        if (!data.hasRemaining()) {
            return CompletableFuture.completedFuture(null);
        } else if (done) {
            return CompletableFuture.failedFuture(stoppedError());
        }
        CompletableFuture<Void> written = new CompletableFuture<>();
        sending.add(data, written);
        enqueue();
        return written;
    }

    @Override
    public CompletableFuture<Void> closeWrite() {
        if (closing != null) {
            return closing;
        }
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        closing = end;
        if (done) {
            end.complete(null);
        } else {
            enqueue();
        }
        return end;
    }

    /** Sends later in this turn of the loop, so that small writes leave together. */
    private void enqueue() {
        if (!queued) {
            queued = true;
            session.later(this::send);
        }
    }

    private void send() {
        if (failure != null) {
            return;
        }
        int count = (int) Math.min(MAX_PIECE, sending.bytes());
        ByteBuf piece = channel.alloc().directBuffer(count, Math.max(1, count));
        List<CompletableFuture<Void>> finished = sending.take(count, piece);
        boolean last = closing != null && sending.isEmpty();
        ChannelFuture sent = channel.writeAndFlush(new DefaultQuicStreamFrame(piece, last));
        if (!sent.isDone() && ended && channel.bytesBeforeUnwritable() > 0) {
            // quiche forgets a stream after the peer's FIN and STOP_SENDING, and Netty then queues writes for ever
            // (netty/netty#15924). A write that waits for flow control leaves no capacity.
            onSent(finished, last, new ChannelOutputShutdownException("STOP_SENDING"));
        } else {
            sent.addListener(result -> onSent(finished, last, result.cause()));
        }
    }

    private void onSent(List<CompletableFuture<Void>> finished, boolean last, @Nullable Throwable error) {
        queued = false;
        // After STOP_SENDING the peer may still have data for us, so only the writes fail, not the stream.
        boolean refused = error instanceof ChannelOutputShutdownException;
        if (error != null && !refused) {
            fail(session.describe(error));
        }
        NetworkException failed = failure;
        if (failed != null) {
            finished.forEach(write -> write.completeExceptionally(failed));
            return;
        }
        done |= last || refused;
        if (refused) {
            NetworkException stopped = stoppedError();
            finished.forEach(write -> write.completeExceptionally(stopped));
            sending.fail(stopped);
        } else {
            if (!done && (!sending.isEmpty() || closing != null)) {
                enqueue();
            }
            finished.forEach(write -> write.complete(null));
        }
        if (done && closing != null) {
            closing.complete(null);
        }
        closeIfDone();
    }

    // ---- the end ----

    @Override
    public void reset(long code) {
        reset(code, NetworkException.reset(this + " was reset by us", code));
    }

    private void reset(long code, NetworkException error) {
        if (failure != null || (done && ended)) {
            discarding = true;
            received.clear();
            return;
        }
        fail(error);
        discarding = true;
        done = true;
        int shortCode = (int) Math.min(Integer.MAX_VALUE, code);
        channel.shutdownOutput(shortCode);
        // Most peers end their own data then, which closes the channel. It is better to wait for that: after a request
        // to
        // stop, the library does not see the end any more, and keeps what it knows of the stream as long as the
        // connection.
        linger(() -> stop(shortCode));
        closeIfDone();
    }

    /** Has the peer stop to send. */
    private void stop(int code) {
        channel.shutdownInput(code);
        channel.close();
    }

    /** Drops what comes until the peer ends its data, for a while. */
    private void linger(Runnable afterwards) {
        if (!ended) {
            linger = channel.eventLoop().schedule(afterwards, LINGER_SECONDS, TimeUnit.SECONDS);
            // the credit of what is dropped has to go back to the peer
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public void close() {
        if (discarding) {
            return;
        }
        discarding = true;
        received.clear();
        CompletableFuture<Optional<ByteBuffer>> waits = reader;
        reader = null;
        if (failure == null) {
            closeWrite();
            linger(() -> reset(Stream.RESET_NONE));
        }
        if (waits != null) {
            waits.completeExceptionally(closedError());
        }
    }

    private void closeIfDone() {
        if (done && ended) {
            channel.close();
        }
    }

    private NetworkException stoppedError() {
        return NetworkException.reset("the peer has stopped reading " + this, Stream.RESET_NONE);
    }

    private NetworkException closedError() {
        return new NetworkException(Reason.CLOSED, this + " is closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof QuicStreamResetException reset) {
            ended |= failure != null;
            long code = reset.applicationProtocolCode();
            fail(NetworkException.reset(this + " was reset by the peer with code 0x" + Long.toHexString(code), code));
        } else {
            fail(session.describe(cause));
        }
        ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        session.ended(this);
        cancelLinger();
        if (!done || !ended) {
            fail(session.describe(null));
        }
    }

    private void fail(NetworkException error) {
        if (failure != null) {
            return;
        }
        failure = error;
        cancelLinger();
        if (!ended) {
            received.clear();
        }
        CompletableFuture<Optional<ByteBuffer>> waits = reader;
        reader = null;
        sending.fail(error);
        if (closing != null) {
            closing.completeExceptionally(error);
        }
        if (waits != null) {
            waits.completeExceptionally(error);
        }
    }

    private void cancelLinger() {
        if (linger != null) {
            linger.cancel(false);
            linger = null;
        }
    }

    @Override
    public String toString() {
        return "stream " + channel.streamId();
    }
}
