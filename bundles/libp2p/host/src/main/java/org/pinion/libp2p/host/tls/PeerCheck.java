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

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PublicKey;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.NetworkException.Reason;

/** Checks the certificate of the peer of one connection. Thread-safe. */
public final class PeerCheck extends ChainCheck {
    private final Optional<PeerId> expected;
    private volatile @Nullable PublicKey proved;
    private volatile @Nullable PeerId wrongPeer;

    /** Takes this peer only, or anybody. */
    public PeerCheck(Optional<PeerId> expected) {
        this.expected = expected;
    }

    /** The identity that the peer has proved; empty until then. */
    public Optional<PublicKey> proved() {
        return Optional.ofNullable(proved);
    }

    /** Why a handshake failed: the wrong peer, or what the library says. */
    public NetworkException failure(String protocol, @Nullable Throwable cause) {
        if (wrongPeer != null) {
            return new NetworkException(Reason.WRONG_PEER, "the peer is " + wrongPeer, cause);
        }
        String why = cause == null ? "the peer sent no certificate" : String.valueOf(cause.getMessage());
        return new NetworkException(Reason.HANDSHAKE_FAILED, protocol + ": " + why, cause);
    }

    @Override
    public void check(X509Certificate[] chain, @Nullable SSLEngine engine) throws CertificateException {
        PublicKey key = PeerCertificate.verify(chain, Clock.systemUTC());
        PeerId peer = PeerId.of(key);
        if (expected.isPresent() && !expected.get().equals(peer)) {
            wrongPeer = peer;
            throw new CertificateException("the peer is " + peer);
        }
        proved = key;
    }
}
