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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The limit for a gateway: it answers every request with one file by {@code sendfile}, without parsing the request. */
final class BareServer implements AutoCloseable {
    private static final int REQUEST_BYTES = 4096;

    private final ServerSocketChannel listener;
    private final Path file;

    BareServer(Path file) throws IOException {
        this.file = file;
        listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        // Each thread ends with an exception when its socket is closed.
        var unused = Bench.inThread(() -> {
            while (listener.isOpen()) {
                SocketChannel client = listener.accept();
                var unusedToo = Bench.inThread(() -> serve(client));
            }
        });
    }

    String url() {
        return Machine.LOOPBACK.url(listener.socket().getLocalPort()) + "/";
    }

    private void serve(SocketChannel client) throws IOException {
        try (client;
                FileChannel content = FileChannel.open(file)) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            long size = content.size();
            byte[] head =
                    ("HTTP/1.1 200 OK\r\nContent-Length: " + size + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
            ByteBuffer request = ByteBuffer.allocateDirect(REQUEST_BYTES);
            while (client.read(request.clear()) > 0) {
                client.write(ByteBuffer.wrap(head));
                for (long sent = 0; sent < size; ) {
                    sent += content.transferTo(sent, size - sent, client);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
