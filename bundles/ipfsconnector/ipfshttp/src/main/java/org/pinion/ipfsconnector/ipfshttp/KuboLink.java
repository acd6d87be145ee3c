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
package org.pinion.ipfsconnector.ipfshttp;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.wire.Link;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A TCP, TLS or unix socket to Kubo. It is a blocking channel, so an interrupt or {@link #close} ends a connect, read or write. */
final class KuboLink implements Link {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.ipfshttp");
    private static final int CONNECT_MILLIS = 15_000;

    /** Java keeps a direct buffer for each thread that is as large as the thread's largest read or write. */
    private static final int MAX_TRANSFER_BYTES = 128 << 10;

    private final RpcEndpoint endpoint;
    private final String host;
    private volatile @Nullable SocketChannel channel;
    private volatile @Nullable SSLSocket secured;
    private volatile boolean closed;

    KuboLink(RpcEndpoint endpoint) {
        this.endpoint = endpoint;
        String name = endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
        host = endpoint.port() == (endpoint.secure() ? 443 : 80) ? name : name + ":" + endpoint.port();
    }

    /** Connects, with TLS unless {@code tls} is null. The caller closes the link if that fails. */
    void connect(@Nullable SSLContext tls) throws IOException {
        String path = endpoint.socket();
        if (path != null) {
            adopt(SocketChannel.open(StandardProtocolFamily.UNIX)).connect(UnixDomainSocketAddress.of(path));
            return;
        }
        Socket socket = connectTcp();
        if (tls != null) {
            SSLSocket layer =
                    (SSLSocket) tls.getSocketFactory().createSocket(socket, endpoint.host(), endpoint.port(), true);
            SSLParameters parameters = layer.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            layer.setSSLParameters(parameters);
            layer.setSoTimeout(CONNECT_MILLIS);
            layer.startHandshake();
            layer.setSoTimeout(0);
            secured = layer;
        }
    }

    private Socket connectTcp() throws IOException {
        IOException last = null;
        for (InetAddress address : InetAddress.getAllByName(endpoint.host())) {
            Socket socket = adopt(SocketChannel.open()).socket();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(new InetSocketAddress(address, endpoint.port()), CONNECT_MILLIS);
                return socket;
            } catch (IOException e) {
                socket.close();
                last = e;
            }
        }
        throw last == null ? new UnknownHostException(endpoint.host()) : last;
    }

    private SocketChannel adopt(SocketChannel opened) throws IOException {
        channel = opened;
        if (closed) {
            opened.close();
        }
        return opened;
    }

    private SocketChannel channel() throws IOException {
        SocketChannel open = channel;
        if (open == null) {
            throw new ClosedChannelException();
        }
        return open;
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public InputStream in() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                SSLSocket tls = secured;
                return tls != null
                        ? tls.getInputStream().read(target, offset, length)
                        : channel().read(ByteBuffer.wrap(target, offset, Math.min(length, MAX_TRANSFER_BYTES)));
            }
        };
    }

    @Override
    public OutputStream out() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                SSLSocket tls = secured;
                if (tls != null) {
                    tls.getOutputStream().write(source, offset, length);
                    return;
                }
                for (int done = 0; done < length; ) {
                    done += channel()
                            .write(ByteBuffer.wrap(source, offset + done, Math.min(length - done, MAX_TRANSFER_BYTES)));
                }
            }
        };
    }

    @Override
    public void readTimeout(Duration timeout) throws IOException {
        if (!timeout.isZero()) {
            throw new IOException("a blocking channel has no read timeout; close it to end a read");
        }
    }

    /** An idle server sends nothing, so a byte is as final as the end of the stream: it starts a TLS alert or a 408. */
    @Override
    public boolean isStale() {
        try {
            SocketChannel open = channel();
            open.configureBlocking(false);
            int read = open.read(ByteBuffer.allocate(1));
            open.configureBlocking(true);
            return read != 0;
        } catch (IOException e) {
            return true;
        }
    }

    /** Closes the channel under a TLS socket, because closing that socket can block. */
    @Override
    public void close() {
        closed = true;
        try {
            channel().close();
        } catch (IOException e) {
            LOG.debug("closing a connection to {}: {}", endpoint, e.toString());
        }
    }
}
