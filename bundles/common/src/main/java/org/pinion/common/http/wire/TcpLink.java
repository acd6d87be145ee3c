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
package org.pinion.common.http.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;

/**
 * A TCP connection.
 *
 * @param socket the one that is closed, because closing a TLS socket can block
 * @param top the one that is read and written: the same, or TLS over it
 */
record TcpLink(Socket socket, Socket top, String host, String base, Map<String, String> headers) implements Link {
    @Override
    public InputStream in() throws IOException {
        return top.getInputStream();
    }

    @Override
    public OutputStream out() throws IOException {
        return top.getOutputStream();
    }

    @Override
    public void readTimeout(Duration timeout) throws IOException {
        socket.setSoTimeout(timeout.isZero() ? 0 : (int) Math.max(1, timeout.toMillis()));
    }

    /** An idle server sends nothing, so a byte is as final as the end of the stream: it starts a TLS alert or a 408. */
    @Override
    public boolean isStale() throws IOException {
        SocketChannel channel = socket.getChannel();
        if (channel == null) {
            return false;
        }
        channel.configureBlocking(false);
        int read = channel.read(ByteBuffer.allocate(1));
        channel.configureBlocking(true);
        return read != 0;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            return; // nothing is lost: the connection is given up
        }
    }
}
