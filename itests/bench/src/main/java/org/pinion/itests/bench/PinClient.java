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

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends pins from a process of its own, as users' programs do. It is warm before the first pin, so that the server's speed
 * counts. For one thread.
 */
final class PinClient implements AutoCloseable {
    private static final int WARM_UP = 100_000;
    private static final byte[] ANSWER =
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}".getBytes(StandardCharsets.US_ASCII);

    private final Process process;
    private final BufferedReader answers;
    private final AtomicInteger next = new AtomicInteger();

    /** Starts it, and waits until it is warm. */
    PinClient() throws IOException {
        process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PinClient.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        answers = process.inputReader(StandardCharsets.UTF_8);
        answer();
    }

    /** Pins that nobody had before, of content that the IPFS node has, as many a second. */
    double perSecond(int port, int clients, int count) throws IOException {
        return perSecond(port, clients, count, true);
    }

    /** The same; pins of content that is not {@code atHand} stay queued, and make no work beside their acknowledgement. */
    double perSecond(int port, int clients, int count, boolean atHand) throws IOException {
        return send(port, clients, next.getAndAdd(count), count, atHand);
    }

    /**
     * Sends new pins of content that the IPFS node has, and waits until they are pinned.
     *
     * @param peers the API ports of all peers that pin them
     */
    PinRates pin(int port, int clients, int count, List<Integer> peers) throws IOException, InterruptedException {
        long start = System.nanoTime();
        double acknowledged = perSecond(port, clients, count);
        long end = PinRates.awaitPinned(peers, cid(next.get() - 1));
        PinRates.checkNoErrors(peers);
        return new PinRates(count / ((end - start) / 1e9), acknowledged);
    }

    /** Sends the same new pins several times, so that a long warm-up leaves few to wait for, and waits until they are pinned. */
    void warmUp(int port, int clients, int distinct, int passes, List<Integer> peers)
            throws IOException, InterruptedException {
        int first = next.getAndAdd(distinct);
        for (int pass = 0; pass < passes; pass++) {
            send(port, clients, first, distinct, true);
        }
        PinRates.awaitPinned(peers, cid(first + distinct - 1));
    }

    /** How many different pins were sent so far. */
    int sent() {
        return next.get();
    }

    private double send(int port, int clients, int first, int count, boolean atHand) throws IOException {
        OutputStream out = process.getOutputStream();
        String request = port + " " + clients + " " + count + " " + first + " " + atHand + "\n";
        out.write(request.getBytes(StandardCharsets.UTF_8));
        out.flush();
        return Double.parseDouble(answer());
    }

    private String answer() throws IOException {
        String line = answers.readLine();
        if (line == null) {
            throw new IOException("the client that sends pins has ended, see above");
        }
        return line;
    }

    /** A raw block of eight bytes that is its own CID: every IPFS node has it. */
    static String cid(int number) {
        return "f01550008" + HexFormat.of().toHexDigits((long) number);
    }

    /** Answers requests of lines like {@code port clients count firstNumber atHand} with pins a second. */
    public static void main(String[] none) throws Exception {
        try (ServerSocket nobody = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread server = new Thread(() -> answerAll(nobody));
            server.setDaemon(true);
            server.start();
            PinLoad.perSecond(nobody.getLocalPort(), 1, WARM_UP, new AtomicInteger(), PinClient::cid, "");
        }
        System.out.println("warm");
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            String[] words = line.split(" ");
            System.out.println(PinLoad.perSecond(
                    Integer.parseInt(words[0]),
                    Integer.parseInt(words[1]),
                    Integer.parseInt(words[2]),
                    new AtomicInteger(Integer.parseInt(words[3])),
                    Boolean.parseBoolean(words[4]) ? PinClient::cid : Pins::cid,
                    ""));
        }
    }

    private static void answerAll(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            InputStream in = new BufferedInputStream(socket.getInputStream());
            int newlines = 0;
            for (int b = in.read(); b >= 0; b = in.read()) {
                newlines = b == '\n' ? newlines + 1 : b == '\r' ? newlines : 0;
                if (newlines == 2) {
                    newlines = 0;
                    socket.getOutputStream().write(ANSWER);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        try {
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
