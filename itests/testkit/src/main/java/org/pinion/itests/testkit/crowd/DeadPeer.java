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
package org.pinion.itests.testkit.crowd;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.pinion.ipld.multiformats.Multiaddr;

/** A peer that others still know but that does not respond. It holds its port so that nothing else takes it. */
final class DeadPeer implements AutoCloseable {
    private final Closeable socket;
    private final Multiaddr address;

    private DeadPeer(Closeable socket, String ip, int port) {
        this.socket = socket;
        address = Multiaddr.parse(CrowdNetwork.tcp(ip, port));
    }

    /** Its port refuses connections. */
    static DeadPeer refusing() throws IOException {
        String ip = CrowdNetwork.nextIp();
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(ip, 0));
        return new DeadPeer(socket, ip, socket.getLocalPort());
    }

    /** The kernel accepts connections at its port, and nothing ever reads them. */
    static DeadPeer silent() throws IOException {
        String ip = CrowdNetwork.nextIp();
        ServerSocket socket = new ServerSocket();
        socket.bind(new InetSocketAddress(ip, 0));
        return new DeadPeer(socket, ip, socket.getLocalPort());
    }

    Multiaddr address() {
        return address;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
