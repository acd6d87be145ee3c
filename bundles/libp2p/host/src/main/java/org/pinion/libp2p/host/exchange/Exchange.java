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
package org.pinion.libp2p.host.exchange;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;

/**
 * Messages to and fro on one stream, all of them within one time limit: the stream is reset when it is over. One of
 * {@link #end}, {@link #fail} and {@link #release} has to be called. Any thread, one read at a time.
 */
public final class Exchange {
    /** Bytes of a message; the longest are those of AutoNAT with 4096 bytes of data. */
    private static final int MAX_MESSAGE_BYTES = 8192;

    private final Stream stream;
    private final MessageReader reader;
    private final ScheduledFuture<?> limit;

    /**
     * Begins.
     *
     * @param timers runs the limit
     * @param seconds the limit
     * @throws RejectedExecutionException if the host is closed; the stream is reset
     */
    public Exchange(Stream stream, ScheduledExecutorService timers, long seconds) {
        this.stream = stream;
        reader = new MessageReader(stream, MAX_MESSAGE_BYTES);
        try {
            limit = timers.schedule(() -> stream.reset(Stream.RESET_NONE), seconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            stream.reset(Stream.RESET_NONE);
            throw e;
        }
    }

    /** The stream, for its peer and connection. */
    public Stream stream() {
        return stream;
    }

    /** Sends a message. */
    public CompletableFuture<Void> write(byte[] message) {
        return MessageWriter.write(stream, message).toCompletableFuture();
    }

    /** The next message; fails with {@link IOException} when the peer sends no more, and as {@link MessageReader}. */
    public CompletableFuture<byte[]> read() {
        return reader.read()
                .toCompletableFuture()
                .thenCompose(message -> message.map(CompletableFuture::completedFuture)
                        .orElseGet(
                                () -> CompletableFuture.failedFuture(new IOException("no message, the stream ended"))));
    }

    /** Decodes a message, as a step of a chain of futures. */
    public static <T> CompletableFuture<T> decode(byte[] message, ProtoMessage.Decoder<byte[], T> decoder) {
        try {
            return CompletableFuture.completedFuture(decoder.decode(message));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends a question and gives the next message. */
    public CompletableFuture<byte[]> ask(byte[] question) {
        return write(question).thenCompose(done -> read());
    }

    /** Closes the stream, or gives up if there was an error. */
    public void end(@Nullable Throwable error) {
        if (error == null) {
            limit.cancel(false);
            stream.close();
        } else {
            fail();
        }
    }

    /** Gives up. */
    public void fail() {
        limit.cancel(false);
        stream.reset(Stream.RESET_NONE);
    }

    /** Ends the time limit and leaves the stream open; gives what came behind the last message. */
    public ByteBuffer release() {
        limit.cancel(false);
        return reader.leftover();
    }

    /** Gives {@code value} after a pause, as a step of a chain of futures; fails if the host is closed. */
    public static <T> CompletableFuture<T> after(ScheduledExecutorService timers, long pauseNanos, T value) {
        CompletableFuture<T> then = new CompletableFuture<>();
        try {
            timers.schedule(() -> then.complete(value), pauseNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            then.completeExceptionally(e);
        }
        return then;
    }
}
