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
package org.pinion.libp2p.host.yamux;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The pings of a session: one at its start and every 30 seconds. While a ping is unanswered, the peer is given up after 10 seconds in which
 * nothing was received, or 20 if we sent something, because the ping may wait behind the data of a slow line. Everything happens on the event
 * loop of the session.
 *
 * @spec https://github.com/hashicorp/yamux/blob/master/spec.md "Ping"
 */
final class KeepAlive {
    static final long PONG_SECONDS = 10;
    private static final long PING_SECONDS = 30;

    /** What the pings need of their session. */
    interface Session {
        /** Sends a frame. */
        void send(Frame frame);

        Progress progress();

        /** The peer is silent. */
        void pongMissing();
    }

    /**
     * The bytes of a session so far.
     *
     * @param sent what the socket has taken
     * @param backlogged whether it is full, so that it takes more only when the peer acknowledges data
     */
    record Progress(long received, long sent, boolean backlogged) {}

    private final Session session;
    private final EventExecutor loop;
    private long value;
    private long sentNanos;
    private long roundTripNanos;
    private boolean waiting;
    private @Nullable ScheduledFuture<?> timer;

    KeepAlive(Session session, EventExecutor loop) {
        this.session = session;
        this.loop = loop;
    }

    void ping() {
        value++;
        waiting = true;
        sentNanos = System.nanoTime();
        // the ping itself is no sign of life
        Progress now = session.progress();
        Progress before = new Progress(now.received(), now.sent() + Frame.BYTES, now.backlogged());
        session.send(new Frame(Frame.PING, Frame.SYN, 0, value & Frame.MAX_U32));
        lookAfter(before, false);
    }

    private void lookAfter(Progress before, boolean wasSilent) {
        timer = loop.schedule(
                () -> {
                    Progress now = session.progress();
                    boolean sent = now.sent() > before.sent();
                    boolean silent = now.received() == before.received() && !(sent && before.backlogged());
                    if (silent && (wasSilent || !sent)) {
                        session.pongMissing();
                    } else {
                        lookAfter(now, silent);
                    }
                },
                PONG_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Answers a ping, or takes an answer; answers to nothing are ignored. */
    void onFrame(Frame frame) {
        if (frame.has(Frame.SYN)) {
            session.send(new Frame(Frame.PING, Frame.ACK, 0, frame.length()));
        } else if (frame.has(Frame.ACK) && waiting && frame.length() == (value & Frame.MAX_U32)) {
            stop();
            waiting = false;
            roundTripNanos = Math.max(1, System.nanoTime() - sentNanos);
            timer = loop.schedule(this::ping, PING_SECONDS, TimeUnit.SECONDS);
        }
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Time of the last answered ping; 0 before. */
    long roundTripNanos() {
        return roundTripNanos;
    }
}
