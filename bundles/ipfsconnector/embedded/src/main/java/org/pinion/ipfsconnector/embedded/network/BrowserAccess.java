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
package org.pinion.ipfsconnector.embedded.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.tls.TlsContexts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Lets browsers reach the node: it serves the {@code /tls/ws} listeners, follows changes of their certificate, and announces
 * them and the gateway under the machine's name. Thread-safe.
 */
public final class BrowserAccess implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    /** Long enough for the HTTP server to start, and for a first order by ACME. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final Settings settings;
    private final Host host;
    private final Part<TlsContexts> contexts;
    private final Part<HttpApi> gateway;
    private final LastingProblem problem;
    private final Job job;
    private volatile @Nullable SSLContext context;
    private volatile List<Problem> problems = List.of();

    /**
     * The settings for browsers.
     *
     * @param listen the {@code /tls/ws} addresses; empty without a certificate
     * @param certificate their certificate
     * @param hostName the name to announce; empty to announce nothing
     */
    public record Settings(List<Multiaddr> listen, Optional<HttpSettings.Tls> certificate, String hostName) {
        /** Reads the node's section. Relative paths are resolved against the peer's folder. */
        public static Settings of(SectionValues section, Path folder) {
            Optional<HttpSettings.Tls> files = Optional.of(section.text("ssl_cert_file"))
                    .filter(file -> !file.isEmpty())
                    .map(file ->
                            new HttpSettings.Tls(folder.resolve(file), folder.resolve(section.text("ssl_key_file"))))
                    .or(() -> Optional.of(HttpSettings.Tls.acme(folder)).filter(acme -> section.flag("ssl_acme")));
            List<Multiaddr> listen = section.addresses("listen_multiaddresses").stream()
                    .filter(address -> files.isPresent() && isSecureWebSocket(address))
                    .toList();
            return new Settings(listen, files, section.text("host_name"));
        }

        /** Whether there is anything to serve or to announce. */
        public boolean isUsed() {
            return !listen.isEmpty() || !hostName.isEmpty();
        }
    }

    /** Opens the listeners. */
    BrowserAccess(Settings settings, Host host, Parts parts, Executors executors) throws IOException {
        this.settings = settings;
        this.host = host;
        if (!settings.listen().isEmpty()) {
            host.listenWithTls(settings.listen(), () -> context);
        }
        contexts = parts.of(TlsContexts.class);
        gateway = parts.of(HttpApi.class, "(component.name=org.pinion.api.gateway)");
        problem = new LastingProblem("certificate-unusable", GRACE, executors);
        job = Job.define("ipfs.browser-access", JobScope.EVERY_PEER, parts, executors)
                .build(run -> refresh());
        job.wake();
    }

    private static boolean isSecureWebSocket(Multiaddr address) {
        return !address.has("p2p-circuit") && (address.has("wss") || (address.has("tls") && address.has("ws")));
    }

    private Next refresh() {
        problems = problem.look(settings.listen().isEmpty() ? null : loadCertificate());
        if (!settings.hostName().isEmpty()) {
            List<Multiaddr> announced = new ArrayList<>(gatewayAddresses());
            if (context != null) {
                announced.addAll(named(
                        host.listenAddresses().stream()
                                .filter(BrowserAccess::isSecureWebSocket)
                                .toList(),
                        "ws"));
            }
            host.alsoAnnounce(announced);
        }
        return Next.after(INTERVAL);
    }

    /** Returns what is wrong, or null. The last good certificate stays in use. */
    private @Nullable String loadCertificate() {
        TlsContexts reader = contexts.now();
        if (reader == null) {
            return "the IPFS node cannot read its certificate, because the bundle org.pinion.api.server is not running";
        }
        HttpSettings.Tls files = settings.certificate().orElseThrow();
        try {
            context = reader.load(files);
            return null;
        } catch (IOException e) {
            return "the /tls/ws listeners of the IPFS node "
                    + (context == null ? "refuse connections" : "keep their old certificate") + ": " + e.getMessage()
                    + (files.isAcme() ? "; check the section api.acme" : "; correct the file");
        }
    }

    /** Clients on the public network have no credentials, and browsers need TLS. */
    private List<Multiaddr> gatewayAddresses() {
        HttpApi api = gateway.now();
        if (api == null || api.access().authentication() == AccessSettings.Authentication.REQUIRED) {
            return List.of();
        }
        HttpSettings http = api.settings();
        boolean isPublic = http.credentials().isEmpty()
                && http.tls().filter(tls -> Files.exists(tls.certificate())).isPresent();
        return isPublic ? named(http.listen(), "http") : List.of();
    }

    private List<Multiaddr> named(List<Multiaddr> listen, String protocol) {
        return listen.stream()
                .flatMap(address -> address.value("tcp").stream())
                .distinct()
                .map(port -> Multiaddr.parse("/dns/" + settings.hostName() + "/tcp/" + port + "/tls/" + protocol))
                .toList();
    }

    /** What is wrong with the certificate. Never blocks. */
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public void close() {
        job.close();
    }
}
