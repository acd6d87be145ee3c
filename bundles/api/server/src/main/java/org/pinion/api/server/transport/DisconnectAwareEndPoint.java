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
package org.pinion.api.server.transport;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ReadPendingException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * A socket that can detect a client's disconnect while its request is being handled. Jetty does not read between the
 * end of a request and the end of its response, so this end point reads one buffer ahead and gives it to the next
 * reader.
 *
 * <p>The watcher and the connection share one socket and one fill interest. Every read and every registration therefore
 * happens under the lock, which keeps the bytes in order; neither of them blocks. Thread-safe.
 */
public class DisconnectAwareEndPoint extends SocketChannelEndPoint {
    private static final int AHEAD_BYTES = 4096;

    private static final ByteBuffer FULL = BufferUtil.toBuffer(
            "HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");

    private final Executor executor;
    private final Object lock = new Object();
    /** The bytes that were read ahead. */
    private ByteBuffer ahead = BufferUtil.EMPTY_BUFFER;

    private boolean ended;
    /** Runs when the client disconnects; null if no request is watching. */
    private @Nullable Runnable onDisconnect;
    /** The connection's read callback, held while the watcher has the fill interest. */
    private @Nullable Callback reader;

    private boolean watching;

    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean hasFixedSendBuffer;
    /** The current idle timeout, which is longer during a request; 0 means no limit. */
    private volatile long idleMillis;
    /** The interval of the idle check; 0 until a timeout has been set. */
    private volatile long checkMillis;

    /** Accounts for long request heads; null if the API does not allow them. */
    private volatile RequestHeadBudget.@Nullable Head head;

    DisconnectAwareEndPoint(
            SocketChannel channel, ManagedSelector selector, SelectionKey key, Scheduler scheduler, Executor executor) {
        super(channel, selector, key, scheduler);
        this.executor = executor;
    }

    /** Returns the socket of a request, or null if it did not arrive on such an end point. */
    public static @Nullable DisconnectAwareEndPoint of(Request request) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        if (endPoint instanceof SslConnection.SslEndPoint inside) {
            endPoint = inside.getSslConnection().getEndPoint();
        }
        return endPoint instanceof DisconnectAwareEndPoint socket ? socket : null;
    }

    /**
     * Chooses whether closing resets the connection. A response to HTTP/1.0 without a length ends with the connection, so only a
     * TCP reset shows that it is incomplete.
     */
    public void resetOnClose(boolean reset) {
        try {
            getChannel().setOption(StandardSocketOptions.SO_LINGER, reset ? 0 : -1);
        } catch (IOException broken) {
            close(broken);
        }
    }

    /** The size of the socket's send buffer; 0 if it is closed. */
    public int sendBufferBytes() {
        try {
            return getChannel().getOption(StandardSocketOptions.SO_SNDBUF);
        } catch (IOException closed) {
            return 0;
        }
    }

    /** Sets the size of the send buffer, which the kernel then no longer tunes. */
    public void fixSendBuffer(int bytes) {
        hasFixedSendBuffer = true;
        try {
            getChannel().setOption(StandardSocketOptions.SO_SNDBUF, bytes);
        } catch (IOException closed) {
            return;
        }
    }

    /** Whether {@link #fixSendBuffer} was called. */
    public boolean hasFixedSendBuffer() {
        return hasFixedSendBuffer;
    }

    /** Whether the client has yet to send a request, or to read a response. */
    boolean waitsForClient() {
        return requests.get() == 0 || getWriteFlusher().isPending();
    }

    /** Closes the connection in favour of a new one. */
    void displace() {
        if (requests.get() > 0) {
            resetOnClose(true);
        }
        close(new EofException("the server has reached its limit of connections"));
    }

    /** Sets the budget to which long request heads are charged. */
    void count(@Nullable RequestHeadBudget heads) {
        head = heads == null ? null : heads.new Head();
    }

    /** Called when the head of a request is complete. */
    public void requestBegins(HttpVersion version) {
        requests.incrementAndGet();
        RequestHeadBudget.Head counted = head;
        if (counted != null) {
            counted.begin();
            if (version == HttpVersion.HTTP_2) {
                head = null; // HTTP/2 allows no long heads
                counted.end();
            }
        }
    }

    /** Called when a request has ended. */
    public void requestEnds() {
        requests.decrementAndGet();
        releaseHead();
    }

    private void releaseHead() {
        RequestHeadBudget.Head counted = head;
        if (counted != null) {
            counted.end();
        }
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        releaseHead();
        super.onClose(cause);
    }

    @Override
    public long getIdleTimeout() {
        return idleMillis;
    }

    /** Jetty changes the timeout twice per request. Keeping one timer avoids waking the scheduler each time. */
    @Override
    public void setIdleTimeout(long millis) {
        idleMillis = millis;
        if (millis > 0 && (checkMillis == 0 || millis < checkMillis)) {
            checkMillis = millis;
            super.setIdleTimeout(millis);
        }
    }

    @Override
    protected long checkIdleTimeout() {
        long left = super.checkIdleTimeout();
        return left > 0 && left < checkMillis || !isOpen() ? left : checkMillis;
    }

    /** Runs a task once if the client disconnects before {@link #forget} is called. */
    public void watch(Runnable task) {
        synchronized (lock) {
            onDisconnect = task;
            if (watching || ended || ahead.hasRemaining() || super.isFillInterested()) {
                return;
            }
            awaitBytes();
        }
    }

    /** The callback is a blocking one, so Jetty runs it and the task of {@link #watch} off the selector. */
    private void awaitBytes() {
        watching = true; // set first, because a registration that fails calls back immediately
        if (!super.tryFillInterested(Callback.from(InvocationType.BLOCKING, this::readable, this::failed))) {
            watching = false;
        }
    }

    /** Stops watching because the response is complete. */
    public void forget() {
        synchronized (lock) {
            onDisconnect = null;
        }
    }

    private void readable() {
        Callback next;
        Runnable task = null;
        synchronized (lock) {
            watching = false;
            next = reader;
            reader = null;
            if (next == null) {
                readAhead();
                if (ended) {
                    task = onDisconnect;
                    onDisconnect = null;
                } else if (!ahead.hasRemaining()) {
                    awaitBytes(); // the connection has already read the bytes that the selector reported
                }
            }
        }
        if (next != null) {
            next.succeeded();
        }
        if (task != null) {
            task.run();
        }
    }

    private void readAhead() {
        ByteBuffer buffer = BufferUtil.allocate(AHEAD_BYTES);
        try {
            ended = super.fill(buffer) < 0;
        } catch (IOException broken) {
            ended = true;
        }
        ahead = buffer;
    }

    private void failed(Throwable failure) {
        Callback next;
        Runnable task;
        synchronized (lock) {
            watching = false;
            next = reader;
            reader = null;
            task = onDisconnect;
            onDisconnect = null;
        }
        if (next != null) {
            next.failed(failure);
        }
        if (task != null) {
            task.run();
        }
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        int size;
        synchronized (lock) {
            if (ahead.hasRemaining()) {
                size = BufferUtil.append(buffer, ahead);
            } else {
                size = ended ? -1 : super.fill(buffer);
            }
        }
        RequestHeadBudget.Head counted = head;
        if (size > 0 && counted != null && !counted.read(size)) {
            if (!(getConnection() instanceof SslConnection)) {
                flush(FULL.slice());
            }
            throw new EofException("too many requests with long heads at once");
        }
        return size;
    }

    @Override
    public boolean isFillInterested() {
        synchronized (lock) {
            return watching ? reader != null : super.isFillInterested();
        }
    }

    @Override
    public void fillInterested(Callback callback) {
        if (!tryFillInterested(callback)) {
            throw new ReadPendingException();
        }
    }

    @Override
    public boolean tryFillInterested(Callback callback) {
        synchronized (lock) {
            if (watching) {
                if (reader != null) {
                    return false;
                }
                reader = callback;
                return true;
            }
            if (ended || ahead.hasRemaining()) {
                executor.execute(callback::succeeded);
                return true;
            }
            return super.tryFillInterested(callback);
        }
    }
}
