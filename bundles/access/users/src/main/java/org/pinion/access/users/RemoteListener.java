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
package org.pinion.access.users;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import org.pinion.common.LocalAddresses;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.tls.CertificateFingerprint;

/** Opens the REST API's listener for other machines. Thread-safe; blocks. */
final class RemoteListener {
    private static final String KEY = "api.restapi.remote_listen_multiaddress";
    private static final int DEFAULT_PORT = 9443;

    private final Parts parts;

    /** How a client reaches and recognizes the listener. */
    record Opened(String url, CertificateFingerprint fingerprint) {}

    RemoteListener(Parts parts) {
        this.parts = parts;
    }

    /**
     * Opens the listener and runs {@code then}. If either fails, a listener that this call has opened is closed again. An open
     * listener stays as it is, and a different port in {@code address} is then taken for a forwarded one.
     */
    synchronized Opened open(String address, Runnable then) throws IOException {
        URI outer = parse(address);
        Part<HttpListening> state = parts.of(HttpListening.class, "(pinion.api=restapi.remote)");
        if (state.now() != null) {
            Opened opened = describe(outer, state.get());
            then.run();
            return opened;
        }
        String port = "/tcp/" + (outer.getPort() < 0 ? DEFAULT_PORT : outer.getPort());
        String listen = "/ip4/0.0.0.0" + port
                + (outer.getHost().startsWith("[") || LocalAddresses.hasIpv6() ? ",/ip6/::" + port : "");
        LiveConfig config = parts.of(LiveConfig.class).get();
        try {
            config.set(KEY, listen);
        } catch (ClusterException e) {
            throw cannotOpen(e.getMessage());
        }
        boolean isSaved = false;
        try {
            Opened opened = describe(outer, state.get());
            config.save(KEY, listen);
            isSaved = true;
            then.run();
            return opened;
        } catch (IOException | RuntimeException e) {
            close(config, isSaved, e);
            throw e;
        }
    }

    private static void close(LiveConfig config, boolean isSaved, Exception cause) throws IOException {
        // Ctrl-C in the shell interrupts this thread, and an interrupted thread cannot write a file.
        boolean wasInterrupted = Thread.interrupted();
        try {
            try {
                config.set(KEY, "null");
            } finally {
                if (isSaved) {
                    config.save(KEY, "null");
                }
            }
        } catch (IOException | RuntimeException e) {
            e.addSuppressed(cause);
            throw new IOException(
                    cause.getMessage() + "; also set " + KEY + " to null, which failed: " + e.getMessage(), e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Opened describe(URI outer, HttpListening state) throws IOException {
        int bound = boundPort(state);
        return new Opened(
                "https://" + outer.getHost() + ":" + (outer.getPort() < 0 ? bound : outer.getPort()), fingerprint());
    }

    /** Reads the parameter {@code address}. */
    static URI parse(String address) {
        String advice =
                "address is \"" + address + "\"; use a host such as a.example.org, 203.0.113.7:9443 or [2001:db8::7]";
        try {
            URI url = new URI("https://" + address).parseServerAuthority();
            if (!address.equals(url.getRawAuthority())
                    || url.getUserInfo() != null
                    || url.getPort() == 0
                    || url.getPort() > 65_535) {
                throw new IllegalArgumentException(advice);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(advice, e);
        }
    }

    private static int boundPort(HttpListening state) {
        return state.addresses().stream()
                .flatMap(address -> address.value("tcp").stream())
                .map(Integer::valueOf)
                .findFirst()
                .orElseThrow(() -> cannotOpen(state.failure().orElse("it has no TCP port")));
    }

    private static HttpStatusException cannotOpen(String reason) {
        return new HttpStatusException(
                409, "the port cannot be opened; choose a free one, as in --address HOST:9444 (" + reason + ")");
    }

    private CertificateFingerprint fingerprint() throws IOException {
        Path file = HttpSettings.Tls.selfSigned(parts.of(PeerFolder.class).get().root())
                .certificate();
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFingerprint.of(
                    CertificateFactory.getInstance("X.509").generateCertificate(in));
        } catch (CertificateException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }
}
