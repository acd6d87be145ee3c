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

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.eclipse.jetty.util.BufferUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.api.server.HandDrivenTimers;

/** The test is the selector. */
@Timeout(30)
class DisconnectAwareEndPointTest {
    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener =
            ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    private final SocketChannel client = SocketChannel.open(listener.getLocalAddress());
    private final SocketChannel socket = listener.accept();
    private final SelectionKey key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);

    /** Runs once, inside the next read and just before it reaches the socket. */
    private final AtomicReference<Runnable> beforeRead = new AtomicReference<>(() -> {});

    private final DisconnectAwareEndPoint endPoint =
            new DisconnectAwareEndPoint(socket, null, key, new HandDrivenTimers(), Runnable::run) {
                @Override
                public SocketChannel getChannel() {
                    beforeRead.getAndSet(() -> {}).run();
                    return super.getChannel();
                }
            };

    DisconnectAwareEndPointTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        socket.close();
        client.close();
        listener.close();
        selector.close();
    }

    @Test
    void aDisconnectIsDetectedAfterASpuriousWakeUp() throws IOException {
        AtomicBoolean gone = new AtomicBoolean();
        endPoint.watch(() -> gone.set(true));

        endPoint.getFillInterest().fillable();
        assertThat(gone).isFalse();

        client.shutdownOutput();
        assertThat(selector.select(20_000)).isOne();
        endPoint.getFillInterest().fillable();
        assertThat(gone).isTrue();
    }

    @Test
    void bytesStayInOrderWhenTheWatcherWakesDuringARead() throws Exception {
        Thread watcher = new Thread(() -> endPoint.getFillInterest().fillable());
        endPoint.watch(() -> {});
        send("first ");
        beforeRead.set(() -> {
            watcher.start();
            while (watcher.isAlive() && watcher.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            send("second");
        });

        ByteBuffer received = BufferUtil.allocate(64);
        while (received.remaining() < "first second".length()) {
            endPoint.fill(received);
        }
        watcher.join();

        assertThat(watcher.getState()).isEqualTo(Thread.State.TERMINATED);
        assertThat(BufferUtil.toString(received)).isEqualTo("first second");
    }

    /** Returns when the server's socket is readable. */
    private void send(String text) {
        try {
            client.write(US_ASCII.encode(text));
            selector.selectedKeys().clear();
            assertThat(selector.select(20_000)).isOne();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
