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
package org.pinion.libp2p.host.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.ssl.ClientAuth;
import io.netty.util.AttributeKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.host.tls.ChainCheck;
import org.pinion.libp2p.host.tls.PeerCheck;
import org.pinion.libp2p.host.tls.TlsSecurity;

/**
 * The TLS of QUIC connections: the certificates of libp2p, in the library's own implementation. Its contexts are costly, so one
 * serves all connections, and who is expected is remembered by the engine of each. Thread-safe.
 *
 * @spec https://github.com/libp2p/specs/blob/master/tls/tls.md
 */
final class QuicTls {
    private static final AttributeKey<PeerCheck> CHECK = AttributeKey.valueOf(QuicTls.class, "check");

    private final TlsSecurity security;
    private final Map<SSLEngine, PeerCheck> checks = new ConcurrentHashMap<>();
    private @Nullable QuicSslContext client;
    private @Nullable QuicSslContext server;

    QuicTls(TlsSecurity security) {
        this.security = security;
    }

    /** For a connection to a peer. */
    QuicSslEngine client(QuicChannel channel, PeerId expected) {
        return engine(clientContext(), channel, new PeerCheck(Optional.of(expected)));
    }

    /** For a connection of anybody. */
    QuicSslEngine server(QuicChannel channel) {
        return engine(serverContext(), channel, new PeerCheck(Optional.empty()));
    }

    private QuicSslEngine engine(QuicSslContext context, QuicChannel channel, PeerCheck check) {
        QuicSslEngine engine = context.newEngine(channel.alloc());
        checks.put(engine, check);
        channel.attr(CHECK).set(check);
        channel.closeFuture().addListener(closed -> checks.remove(engine));
        return engine;
    }

    /** What the peer of a connection has proved. */
    static PeerCheck check(QuicChannel channel) {
        PeerCheck check = channel.attr(CHECK).get();
        return check == null ? new PeerCheck(Optional.empty()) : check;
    }

    private synchronized QuicSslContext clientContext() {
        QuicSslContext known = client;
        if (known == null) {
            known = build(QuicSslContextBuilder.forClient().keyManager(security.ownKey(), null));
            client = known;
        }
        return known;
    }

    private synchronized QuicSslContext serverContext() {
        QuicSslContext known = server;
        if (known == null) {
            known = build(
                    QuicSslContextBuilder.forServer(security.ownKey(), null).clientAuth(ClientAuth.REQUIRE));
            server = known;
        }
        return known;
    }

    private QuicSslContext build(QuicSslContextBuilder builder) {
        return builder.trustManager(new ByEngine())
                .applicationProtocols(TlsSecurity.ALPN)
                .earlyData(false)
                .build();
    }

    /** Asks the check of the connection. */
    private final class ByEngine extends ChainCheck {
        @Override
        public void check(X509Certificate[] chain, @Nullable SSLEngine engine) throws CertificateException {
            if (engine == null) {
                throw new CertificateException("QUIC has no sockets of its own to check a certificate for");
            }
            PeerCheck check = checks.get(engine);
            if (check == null) {
                throw new CertificateException("the connection is gone");
            }
            check.check(chain, engine);
        }
    }
}
