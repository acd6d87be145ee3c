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
package org.pinion.itests.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Clients of a gateway that play a film at a fixed rate, and connections that stall, all served by one thread. */
final class Viewers implements AutoCloseable {
    private static final long BYTES_PER_SECOND = 30_000;

    /** How far a viewer may fall behind before the film counts as stopped: a player's buffer. */
    private static final Duration BUFFER = Duration.ofSeconds(5);

    /** After this time a stalled connection is replaced, because it cannot tell whether the peer has closed it. */
    private static final Duration STALL = Duration.ofMinutes(1);

    /** The time over which the stalled connections arrive, and then that over which the viewers do. */
    private static final Duration ARRIVAL = Duration.ofSeconds(20);

    private static final long TURN_MILLIS = 250;

    /** The clients' socket buffers would be on other machines, and must not use up this one's. */
    private static final int VIEWER_SOCKET_BYTES = 64 << 10;

    private static final int STALLED_SOCKET_BYTES = 4 << 10;

    /** The outcome: how many viewers played without a stop, the longest wait for a first byte, and the failures with their numbers. */
    record Outcome(long playing, double slowestStartSeconds, Map<String, Long> failures) {}

    private final InetSocketAddress gateway;
    private final String cid;
    private final byte[] film;
    private final List<Viewer> viewers = new ArrayList<>();
    private final Deque<SocketChannel> stalled = new ArrayDeque<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final ByteBuffer received = ByteBuffer.allocate(VIEWER_SOCKET_BYTES);
    private int clients;

    /** The viewers start all over the first half of the film, so the second half must outlast the run. */
    Viewers(int gatewayPort, String cid, byte[] film) {
        this.gateway = new InetSocketAddress("127.0.0.1", gatewayPort);
        this.cid = cid;
        this.film = film;
    }

    Outcome play(int viewerCount, int stalledCount, Duration time) throws IOException, InterruptedException {
        long start = System.nanoTime();
        long opened = 0;
        for (long elapsed = 0; elapsed < time.plus(ARRIVAL).toNanos(); elapsed = System.nanoTime() - start) {
            double arrived = Math.min(1, (double) elapsed / ARRIVAL.toNanos());
            double replaced = Math.max(0, (double) (elapsed - ARRIVAL.toNanos()) / STALL.toNanos());
            while (viewers.size() < viewerCount * Math.min(1, (double) elapsed / ARRIVAL.toNanos() - 1)) {
                viewers.add(new Viewer(random.nextInt(film.length / 2)));
            }
            for (; opened < stalledCount * (arrived + replaced); opened++) {
                if (stalled.size() == stalledCount) {
                    stalled.remove().close();
                }
                // Half of them never read their response, and the others never finish their request.
                stalled.add(connect(
                        STALLED_SOCKET_BYTES, head(random.nextInt(film.length / 2)) + (opened % 2 == 0 ? "\r\n" : "")));
            }
            viewers.forEach(Viewer::read);
            Thread.sleep(TURN_MILLIS);
        }
        List<String> failures = viewers.stream()
                .map(Viewer::failure)
                .filter(text -> !text.isEmpty())
                .toList();
        return new Outcome(
                viewers.size() - failures.size(),
                viewers.stream().mapToDouble(Viewer::startSeconds).max().orElse(0),
                failures.stream().collect(Collectors.groupingBy(text -> text, Collectors.counting())));
    }

    private String head(int offset) {
        return "GET /ipfs/" + cid + " HTTP/1.1\r\nHost: 127.0.0.1\r\nRange: bytes=" + offset + "-\r\n";
    }

    private SocketChannel connect(int socketBytes, String request) throws IOException {
        SocketChannel channel = SocketChannel.open();
        channel.setOption(StandardSocketOptions.SO_RCVBUF, socketBytes);
        // The peer is fair among addresses, so each client has its own.
        clients++;
        channel.bind(new InetSocketAddress("127.1." + (clients / 250 % 250) + "." + (1 + clients % 250), 0));
        channel.connect(gateway);
        channel.write(StandardCharsets.US_ASCII.encode(request));
        channel.configureBlocking(false);
        return channel;
    }

    @Override
    public void close() throws IOException {
        for (Viewer viewer : viewers) {
            viewer.channel.close();
        }
        for (SocketChannel channel : stalled) {
            channel.close();
        }
    }

    /** Compares each byte with the film. */
    private final class Viewer {
        private final SocketChannel channel;
        private final int offset;
        private final long requested = System.nanoTime();
        private final StringBuilder responseHead = new StringBuilder();
        private boolean playing;
        private long started;
        private int played;
        private String failure = "";

        Viewer(int offset) throws IOException {
            this.offset = offset;
            channel = connect(VIEWER_SOCKET_BYTES, head(offset) + "\r\n");
        }

        void read() {
            try {
                if (failure.isEmpty()) {
                    readWhatIsDue();
                }
            } catch (IOException stopped) {
                failure = String.valueOf(stopped.getMessage());
            }
        }

        private void readWhatIsDue() throws IOException {
            long due = playing ? (System.nanoTime() - started) * BYTES_PER_SECOND / 1_000_000_000 - played : 4096;
            int wanted = (int) Math.max(0, Math.min(due, received.capacity()));
            int length = channel.read(received.clear().limit(wanted));
            if (length < 0) {
                throw new IOException("the peer closed the connection");
            }
            if (length < wanted && due - length > BUFFER.toSeconds() * BYTES_PER_SECOND) {
                throw new IOException("the film stopped");
            }
            int body = 0;
            while (!playing && body < length) {
                responseHead.append((char) received.get(body++));
                playing = responseHead.indexOf("\r\n\r\n", responseHead.length() - 4) >= 0;
                started = System.nanoTime();
            }
            if (playing && responseHead.indexOf("HTTP/1.1 206") != 0) {
                throw new IOException(responseHead.substring(0, responseHead.indexOf("\r")));
            }
            int position = offset + played;
            if (!Arrays.equals(received.array(), body, length, film, position, position + length - body)) {
                throw new IOException("the bytes differ");
            }
            played += length - body;
        }

        double startSeconds() {
            return ((playing ? started : System.nanoTime()) - requested) / 1e9;
        }

        String failure() {
            return playing ? failure : "no response " + failure;
        }
    }
}
