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

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PublicKey;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;
import org.pinion.libp2p.host.secure.SecureOutcome;
import org.pinion.libp2p.host.secure.SecureSettings;
import org.pinion.libp2p.host.secure.Secured;

/**
 * TLS 1.3 in which both sides prove their identity by a certificate extension. One per host; any thread.
 *
 * @spec https://github.com/libp2p/specs/blob/master/tls/tls.md
 */
public final class TlsSecurity {
    /** What is negotiated when no multiplexer is settled. */
    public static final String ALPN = "libp2p";

    private static final String ALIAS = "libp2p";

    private final org.pinion.ipld.multiformats.PrivateKey identity;
    private final SecureRandom random;
    private @Nullable HostCertificate certificate;

    /** For a host with this identity. */
    public TlsSecurity(org.pinion.ipld.multiformats.PrivateKey identity, SecureRandom random) {
        this.identity = identity;
        this.random = random;
    }

    /** Made for the first connection: most hosts never need it. */
    private synchronized HostCertificate certificate() {
        HostCertificate known = certificate;
        if (known == null) {
            known = HostCertificate.create(identity, random, Clock.systemUTC());
            certificate = known;
        }
        return known;
    }

    /** Presents our certificate in a handshake of another library, whatever the other side asks for. */
    public KeyManager ownKey() {
        return new OwnKey(certificate());
    }

    /** Starts the handshake in a pipeline, behind {@code ctx}. */
    public void start(ChannelHandlerContext ctx, SecureSettings settings, SecureOutcome outcome) {
        start(ctx, settings, outcome, TlsLibrary.BEST);
    }

    void start(ChannelHandlerContext ctx, SecureSettings settings, SecureOutcome outcome, TlsLibrary library) {
        PeerCheck check = new PeerCheck(settings.expected());
        List<String> protocols = new ArrayList<>(settings.muxers());
        protocols.add(ALPN);
        SslHandler handler;
        try {
            handler = library.handler(ctx.alloc(), settings.initiator(), protocols, ownKey(), check);
        } catch (GeneralSecurityException | SSLException e) {
            outcome.failed(new NetworkException(Reason.HANDSHAKE_FAILED, "tls: " + e.getMessage(), e));
            return;
        }

        // the set-up as a whole has a time limit
        handler.setHandshakeTimeoutMillis(0);
        // reads end inside records: its buffer would grow beyond what is pooled before it drops what was read
        handler.setDiscardAfterReads(1);
        ctx.pipeline().addAfter(ctx.name(), "tls", handler);
        ctx.pipeline().addAfter("tls", "tls-end", new End(settings, handler.engine(), check, outcome));
    }

    /** Waits for the end of the handshake, then leaves the pipeline. */
    private static final class End extends ChannelInboundHandlerAdapter {
        private final SecureSettings settings;
        private final SSLEngine engine;
        private final PeerCheck check;
        private final SecureOutcome outcome;

        private End(SecureSettings settings, SSLEngine engine, PeerCheck check, SecureOutcome outcome) {
            this.settings = settings;
            this.engine = engine;
            this.check = check;
            this.outcome = outcome;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent done)) {
                ctx.fireUserEventTriggered(event);
                return;
            }
            PublicKey key = check.proved().orElse(null);
            if (!done.isSuccess() || key == null) {
                outcome.failed(check.failure("tls", done.cause()));
                return;
            }
            String protocol = engine.getApplicationProtocol();
            Optional<String> muxer = Optional.ofNullable(protocol).filter(settings.muxers()::contains);
            outcome.secured(ctx, new Secured(PeerId.of(key), key, muxer));
            ctx.pipeline().remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            outcome.failed(check.failure("tls", cause));
        }
    }

    /** Presents our certificate, whatever the other side asks for. */
    private static final class OwnKey extends X509ExtendedKeyManager {
        private final HostCertificate own;

        private OwnKey(HostCertificate own) {
            this.own = own;
        }

        @Override
        public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return ALIAS;
        }

        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return List.of(types).contains("EC") ? ALIAS : null;
        }

        @Override
        public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return ALIAS;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
            return type.equals("EC") ? ALIAS : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {own.certificate()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.key();
        }
    }
}
