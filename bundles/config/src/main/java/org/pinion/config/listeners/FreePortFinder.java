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
package org.pinion.config.listeners;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * Finds free ports. The TCP ports are distinct, because each stays bound until the finder is closed. If a UDP port had
 * the same number as a TCP port, so does its replacement, provided that port is free.
 */
public final class FreePortFinder implements AutoCloseable {
    private final List<Closeable> bound = new ArrayList<>();
    private final Map<String, Integer> ofTcp = new HashMap<>();

    /** Replaces the TCP or UDP port of an IP address with a free one. Other addresses are returned unchanged. */
    public String replace(String address) throws IOException {
        StringBuilder out = new StringBuilder();
        String ip = "";
        for (Multiaddr.Component part : Multiaddr.parse(address).components()) {
            String protocol = part.protocol().toString();
            if (protocol.equals("ip4") || protocol.equals("ip6")) {
                ip = String.valueOf(part.value());
            }
            boolean port = protocol.equals("tcp") || protocol.equals("udp");
            out.append(
                    port && !ip.isEmpty()
                            ? "/" + protocol + "/" + free(ip, protocol, String.valueOf(part.value()))
                            : part.toString());
        }
        return out.toString();
    }

    private int free(String ip, String protocol, String before) throws IOException {
        InetAddress host = InetAddress.getByName(ip);
        if (protocol.equals("udp")) {
            return freeUdp(host, ofTcp.getOrDefault(before, 0));
        }
        ServerSocket socket = new ServerSocket();
        bound.add(socket);
        socket.bind(new InetSocketAddress(host, 0));
        ofTcp.put(before, socket.getLocalPort());
        return socket.getLocalPort();
    }

    private int freeUdp(InetAddress host, int wished) throws IOException {
        try {
            DatagramSocket socket = new DatagramSocket(new InetSocketAddress(host, wished));
            bound.add(socket::close);
            return socket.getLocalPort();
        } catch (BindException e) {
            if (wished == 0) {
                throw e;
            }
            return freeUdp(host, 0);
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : bound) {
            socket.close();
        }
    }
}
