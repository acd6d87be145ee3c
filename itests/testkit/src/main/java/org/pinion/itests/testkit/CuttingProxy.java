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
package org.pinion.itests.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards TCP connections to a port on loopback, counts what clients send, and can break the link after a number of bytes. Thread-safe. */
public final class CuttingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong cutAt = new AtomicLong(Long.MAX_VALUE);
    private final int target;

    /** Listens on a free port. */
    public CuttingProxy(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    /** The multiaddress for clients. */
    public String address() {
        return "/ip4/127.0.0.1/tcp/" + listener.getLocalPort();
    }

    /** The bytes that clients have sent since the last call. */
    public long takeSentBytes() {
        return sent.getAndSet(0);
    }

    /**
     * Cuts the connection that brings the count of {@link #takeSentBytes} to that number, once. The server sees the end of the stream, and
     * whatever it responds still reaches the client.
     */
    public void cutAt(long bytes) {
        cutAt.set(bytes);
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "cutting-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                start(() -> forward(client, server, true));
                start(() -> forward(server, client, false));
            }
        } catch (IOException closed) {
            // The listener or the target has ended.
        }
    }

    private void forward(Socket from, Socket to, boolean counts) {
        byte[] buffer = new byte[64 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
                if (counts && sent.addAndGet(size) >= cutAt.get()) {
                    cutAt.set(Long.MAX_VALUE);
                    to.shutdownOutput();
                    in.transferTo(OutputStream.nullOutputStream());
                    return;
                }
                to.getOutputStream().write(buffer, 0, size);
            }
        } catch (IOException closed) {
            // The other direction has ended.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
