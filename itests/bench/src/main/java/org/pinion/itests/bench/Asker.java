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
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** One connection of {@link PinLoad}: a request without a body at a time, whose answer is short JSON. For one thread. */
final class Asker implements AutoCloseable {
    private static final String LENGTH = "\r\nContent-Length: ";
    private static final String EMPTY_LINE = "\r\n\r\n";

    private final SocketChannel socket;
    private final ByteBuffer received = ByteBuffer.allocate(16 << 10);
    private String request = "";

    /** Connects; {@code selector} tells when to {@link #read}. */
    Asker(int port, Selector selector) throws IOException {
        socket = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true)
                .configureBlocking(false)
                .register(selector, SelectionKey.OP_READ, this);
    }

    /** Sends a method and a path, which a line break and a bearer token may follow. */
    void ask(String text) throws IOException {
        int lineEnd = text.indexOf('\n');
        request = lineEnd < 0 ? text : text.substring(0, lineEnd);
        String authorization = lineEnd < 0 ? "" : "\r\nAuthorization: Bearer " + text.substring(lineEnd + 1);
        ByteBuffer bytes = ByteBuffer.wrap(
                (request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 0" + authorization + EMPTY_LINE)
                        .getBytes(StandardCharsets.US_ASCII));
        socket.write(bytes);
        if (bytes.hasRemaining()) {
            throw new IOException(request + " does not fit the socket's buffer");
        }
    }

    /** Takes what has come; true when the answer is whole. Fails unless its status is 200. */
    boolean read() throws IOException {
        boolean cut = socket.read(received) < 0 || !received.hasRemaining();
        String answer = new String(received.array(), 0, received.position(), StandardCharsets.ISO_8859_1);
        if (cut) {
            throw new IOException(request + ": the answer ends early, or is too long: " + answer);
        }
        if (!isWhole(answer)) {
            return false;
        }
        if (!answer.startsWith("HTTP/1.1 200 ")) {
            throw new IOException(request + ": " + answer);
        }
        received.clear();
        return true;
    }

    private static boolean isWhole(String answer) {
        int head = answer.indexOf(EMPTY_LINE);
        if (head < 0) {
            return false;
        }
        int field = answer.indexOf(LENGTH);
        if (field < 0) {
            // chunks; JSON has no carriage returns
            return answer.indexOf("\r\n0\r\n", head) > 0 && answer.endsWith(EMPTY_LINE);
        }
        int digits = field + LENGTH.length();
        return answer.length()
                == head + EMPTY_LINE.length() + Integer.parseInt(answer, digits, answer.indexOf('\r', digits), 10);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
