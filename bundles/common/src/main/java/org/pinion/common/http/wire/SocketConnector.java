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
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.pinion.common.http.ProxyServer;
import org.pinion.common.http.ProxyVariables;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.tls.SystemTrust;

/** TCP, with and without TLS, and unix sockets. A name stands for all its addresses, which are tried in order. */
public final class SocketConnector {
    /** The end of the message of a failure to connect to a server without TLS. */
    public static final String NO_TLS = "the server does not speak TLS; leave https out";

    private static final List<String> HOSTS = List.of("ip4", "ip6", "dns4", "dns6", "dns");

    private final boolean https;
    private final boolean checkCertificate;
    private final @Nullable SSLContext tls;
    private final ProxyVariables proxies;

    /** Makes the socket of each attempt to connect. That of a channel can be interrupted, and notices when it is stale. */
    public interface Sockets {
        /** Returns a socket that is not connected. */
        Socket create() throws IOException;
    }

    /**
     * Creates a connector.
     *
     * @param https whether TCP connections use TLS
     * @param checkCertificate whether the server's certificate is verified
     * @param tls keys and trusted certificates; null for those that Java and the system trust
     */
    public SocketConnector(boolean https, boolean checkCertificate, @Nullable SSLContext tls, ProxyVariables proxies) {
        this.https = https;
        this.checkCertificate = checkCertificate;
        this.tls = tls;
        this.proxies = proxies;
    }

    /** Connects, and blocks until the connection is established or the timeout expires. */
    public Link open(Multiaddr address, Duration timeout) throws IOException {
        return open(address, timeout, Socket::new);
    }

    /** Connects with sockets that the caller makes, and may close to cancel the attempt. */
    public Link open(Multiaddr address, Duration timeout, Sockets sockets) throws IOException {
        Optional<String> unix = address.value("unix");
        if (unix.isPresent()) {
            return new UnixLink(unix.get());
        }
        String host = host(address);
        int port = Integer.parseInt(address.value("tcp")
                .orElseThrow(() -> new IOException("address has neither a TCP port nor a unix path")));
        Optional<ProxyServer> proxy = proxies.select(https, host, port);
        if (proxy.isPresent()) {
            return through(proxy.get(), host, port, timeout, sockets);
        }
        IOException last = null;
        for (InetAddress target : resolve(address, host)) {
            Socket socket = sockets.create();
            try {
                socket.setTcpNoDelay(true);
                socket.connect(new InetSocketAddress(target, port), (int) timeout.toMillis());
                Socket used = https ? secure(socket, host, port, timeout) : socket;
                return new TcpLink(socket, used, header(host, port), "", Map.of());
            } catch (IOException | RuntimeException e) {
                socket.close();
                last = e instanceof IOException io ? io : new IOException(e);
            }
        }
        throw last == null ? new UnknownHostException("no address behind the name " + host) : last;
    }

    private static String name(String host, int port) {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    /** The usual port is left out, as everywhere: there are signatures over this header. */
    private String header(String host, int port) {
        return port == (https ? 443 : 80) ? name(host, port).replaceFirst(":[0-9]+$", "") : name(host, port);
    }

    /** A proxy gets requests of plain HTTP as they are, and only carries the bytes of TLS. */
    private Link through(ProxyServer proxy, String host, int port, Duration timeout, Sockets sockets)
            throws IOException {
        InetSocketAddress at = new InetSocketAddress(proxy.host(), proxy.port());
        Map<String, String> credentials = proxy.user().isEmpty()
                ? Map.of()
                : Map.of("Proxy-Authorization", HttpConnection.basicAuthorization(proxy.user()));
        boolean socks = proxy.scheme().equals("socks5");
        Socket socket = socks ? new Socket(new Proxy(Proxy.Type.SOCKS, at)) : sockets.create();
        try {
            // A SOCKS proxy looks the name up.
            socket.connect(socks ? InetSocketAddress.createUnresolved(host, port) : at, (int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            Socket top = proxy.scheme().equals("https") ? secure(socket, proxy.host(), proxy.port(), timeout) : socket;
            if (!socks && !https) {
                return new TcpLink(socket, top, header(host, port), "http://" + name(host, port), credentials);
            }
            if (!socks) {
                tunnel(new TcpLink(socket, top, name(host, port), "", credentials), proxy, timeout);
            }
            return new TcpLink(
                    socket, https ? secure(top, host, port, timeout) : top, header(host, port), "", Map.of());
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw new IOException("by the proxy " + name(proxy.host(), proxy.port()) + ": " + e.getMessage(), e);
        }
    }

    /** The server sends nothing before the client's TLS hello, so the connection's buffer takes none of its bytes. */
    private static void tunnel(Link link, ProxyServer server, Duration timeout) throws IOException {
        HttpConnection proxy = new HttpConnection(link);
        link.readTimeout(timeout);
        proxy.send("CONNECT", link.host(), Map.of());
        if (proxy.read("CONNECT").status() > 299) {
            throw new IOException("the proxy " + name(server.host(), server.port()) + " does not connect to "
                    + link.host() + "; it answered \"" + proxy.statusLine() + "\"");
        }
    }

    private static String host(Multiaddr address) throws IOException {
        for (String protocol : HOSTS) {
            Optional<String> host = address.value(protocol);
            if (host.isPresent()) {
                return host.get();
            }
        }
        throw new IOException("address has no host");
    }

    private static List<InetAddress> resolve(Multiaddr address, String host) throws IOException {
        List<InetAddress> all = new ArrayList<>();
        try {
            for (InetAddress one : InetAddress.getAllByName(host)) {
                boolean other = (address.has("dns4") && !(one instanceof Inet4Address))
                        || (address.has("dns6") && !(one instanceof Inet6Address));
                if (!other) {
                    all.add(one);
                }
            }
        } catch (UnknownHostException e) {
            throw new IOException("the name " + host + " cannot be resolved", e);
        }
        return all;
    }

    private Socket secure(Socket socket, String host, int port, Duration timeout) throws IOException {
        SSLSocket secure = (SSLSocket) context().getSocketFactory().createSocket(socket, host, port, true);
        if (checkCertificate) {
            var parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
        }
        secure.setSoTimeout((int) timeout.toMillis());
        try {
            secure.startHandshake();
        } catch (SSLException e) {
            throw new IOException(reason(String.valueOf(e.getMessage())), e);
        }
        secure.setSoTimeout(0);
        return secure;
    }

    private static String reason(String text) {
        if (text.contains("Unsupported or unrecognized SSL message")) {
            return NO_TLS;
        }
        return text.contains("unable to find valid certification path")
                ? "TLS failed: neither Java nor this system trusts who signed the server's certificate; SSL_CERT_FILE can"
                        + " name a file with that authority"
                : "TLS failed: " + text;
    }

    private SSLContext context() throws IOException {
        if (tls != null) {
            return tls;
        }
        try {
            if (checkCertificate) {
                return SystemTrust.context(System.getenv());
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, TrustAll.MANAGERS, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available: " + e.getMessage(), e);
        }
    }
}
