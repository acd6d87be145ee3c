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
package org.pinion.libp2p.host.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.pinion.libp2p.boringssl.BoringSslLibrary;

/** Who does the TLS of a connection. Each gets a context of its own: sessions are never resumed, so certificates are always checked. */
enum TlsLibrary {
    /** Takes half of the processor time that Java's does, and needs no compiler for that. */
    BORINGSSL {
        @Override
        SslHandler handler(
                ByteBufAllocator buffers, boolean initiator, List<String> protocols, KeyManager own, PeerCheck check)
                throws SSLException {
            SslContextBuilder side = initiator
                    ? SslContextBuilder.forClient().keyManager(own)
                    : SslContextBuilder.forServer(own).clientAuth(ClientAuth.REQUIRE);
            SslContext context = side.sslProvider(SslProvider.OPENSSL_REFCNT)
                    .protocols(VERSION)
                    .trustManager(check)
                    // a peer is known by its key, not by a name
                    .endpointIdentificationAlgorithm(null)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            protocols))
                    .build();
            try {
                return context.newHandler(buffers);
            } finally {
                // the handler holds it until it leaves its pipeline
                ReferenceCountUtil.release(context);
            }
        }
    },
    /**
     * For platforms without that library. It parses certificates itself and refuses those with an empty issuer, so dials to
     * such peers fall back to Noise.
     */
    JAVA {
        @Override
        SslHandler handler(
                ByteBufAllocator buffers, boolean initiator, List<String> protocols, KeyManager own, PeerCheck check)
                throws GeneralSecurityException {
            SSLContext context = SSLContext.getInstance(VERSION);
            context.init(new KeyManager[] {own}, new TrustManager[] {check}, null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(initiator);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setProtocols(new String[] {VERSION});
            parameters.setApplicationProtocols(protocols.toArray(String[]::new));
            parameters.setNeedClientAuth(!initiator);
            engine.setSSLParameters(parameters);
            return new SslHandler(engine);
        }
    };

    private static final String VERSION = "TLSv1.3";

    /** The best one on this machine; found with the first use of this class. */
    static final TlsLibrary BEST = find();

    private static TlsLibrary find() {
        BoringSslLibrary.load();
        return OpenSsl.isAvailable() ? BORINGSSL : JAVA;
    }

    /** For one end of one connection; {@code protocols} are offered by ALPN, the best first. */
    abstract SslHandler handler(
            ByteBufAllocator buffers, boolean initiator, List<String> protocols, KeyManager own, PeerCheck check)
            throws GeneralSecurityException, SSLException;
}
