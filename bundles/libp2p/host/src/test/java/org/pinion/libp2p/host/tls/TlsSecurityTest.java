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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.host.secure.SecureOutcome;
import org.pinion.libp2p.host.secure.SecureSettings;
import org.pinion.libp2p.host.secure.Secured;

/** Both libraries, each with itself and with the other. */
@EnabledOnOs(OS.LINUX)
@ParameterizedClass
@CsvSource({"BORINGSSL, BORINGSSL", "BORINGSSL, JAVA", "JAVA, BORINGSSL", "JAVA, JAVA"})
class TlsSecurityTest {
    private static final String YAMUX = "/yamux/1.0.0";

    private final End dialer;
    private final End listener;

    TlsSecurityTest(TlsLibrary dials, TlsLibrary listens) {
        dialer = new End(dials);
        listener = new End(listens);
    }

    private static final class End implements SecureOutcome {
        final PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        final PeerId id = PeerId.of(key.publicKey());
        final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        final CompletableFuture<Secured> outcome = new CompletableFuture<>();
        final TlsLibrary library;

        End(TlsLibrary library) {
            this.library = library;
        }

        void start(Optional<PeerId> expected, String... muxers) {
            new TlsSecurity(key, new SecureRandom())
                    .start(
                            channel.pipeline().firstContext(),
                            new SecureSettings(expected.isPresent(), key, expected, List.of(muxers)),
                            this,
                            library);
        }

        @Override
        public void secured(ChannelHandlerContext ctx, Secured secured) {
            outcome.complete(secured);
        }

        @Override
        public void failed(NetworkException error) {
            outcome.completeExceptionally(error);
        }

        void sendTo(End other) {
            for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
                other.channel.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
            }
        }
    }

    private void talk() {
        for (int round = 0; round < 3; round++) {
            dialer.sendTo(listener);
            listener.sendTo(dialer);
        }
    }

    @AfterEach
    void close() {
        dialer.channel.pipeline().close();
        listener.channel.pipeline().close();
    }

    @Test
    void bothProveWhoTheyAreAndAgreeOnTheMultiplexer() {
        listener.start(Optional.empty(), YAMUX);
        dialer.start(Optional.of(listener.id), "/other", YAMUX);
        talk();

        assertThat(dialer.outcome)
                .isCompletedWithValue(new Secured(listener.id, listener.key.publicKey(), Optional.of(YAMUX)));
        assertThat(listener.outcome)
                .isCompletedWithValue(new Secured(dialer.id, dialer.key.publicKey(), Optional.of(YAMUX)));
    }

    @Test
    void withoutACommonMultiplexerNoneIsSettled() {
        listener.start(Optional.empty(), YAMUX);
        dialer.start(Optional.of(listener.id), "/other");
        talk();

        assertThat(dialer.outcome)
                .isCompletedWithValueMatching(secured -> secured.muxer().isEmpty());
        assertThat(listener.outcome)
                .isCompletedWithValueMatching(secured -> secured.muxer().isEmpty());
    }

    @Test
    void anotherPeerThanTheDialedOneIsRefusedByName() {
        listener.start(Optional.empty(), YAMUX);
        dialer.start(Optional.of(dialer.id), YAMUX);
        talk();

        assertThatThrownBy(() -> dialer.outcome.getNow(null)).hasMessageContaining("the peer is " + listener.id);
        assertThat(listener.outcome).isCompletedExceptionally();
    }

    @Test
    void aDialerWithoutACertificateIsRefused() throws SSLException {
        listener.start(Optional.empty(), YAMUX);
        dialer.channel
                .pipeline()
                .addLast(SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(new PeerCheck(Optional.empty()))
                        .build()
                        .newHandler(dialer.channel.alloc()));
        talk();

        assertThat(listener.outcome).isCompletedExceptionally();
    }

    @Test
    void aClosedConnectionHoldsNoNativeMemory() {
        listener.start(Optional.empty(), YAMUX);
        dialer.start(Optional.of(listener.id), YAMUX);
        talk();
        SSLEngine engine = dialer.channel.pipeline().get(SslHandler.class).engine();

        dialer.channel.finishAndReleaseAll();

        assertThat(ReferenceCountUtil.refCnt(engine)).isNotPositive();
    }
}
