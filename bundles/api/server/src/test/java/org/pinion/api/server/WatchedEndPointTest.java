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
package org.pinion.api.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.util.thread.Scheduler;
import org.junit.jupiter.api.Test;

/** The test is the selector. */
class WatchedEndPointTest {
    @Test
    void theEndOfAClientIsSeenAlsoAfterAFalseAlarm() throws IOException {
        try (Selector selector = Selector.open();
                ServerSocketChannel listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel client = SocketChannel.open(listener.getLocalAddress());
                SocketChannel socket = listener.accept()) {
            SelectionKey key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            Scheduler timers = new HandDrivenTimers();
            WatchedEndPoint endPoint =
                    new WatchedEndPoint(socket, null, key, timers, new Relief(Runnable::run, timers, () -> 0, true));
            AtomicBoolean gone = new AtomicBoolean();
            endPoint.watch(() -> gone.set(true));

            endPoint.getFillInterest().fillable();
            assertThat(gone).isFalse();

            client.shutdownOutput();
            assertThat(selector.select(20_000)).isOne();
            endPoint.getFillInterest().fillable();
            assertThat(gone).isTrue();
        }
    }
}
