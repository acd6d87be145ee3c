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
package org.pinion.api.acme;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Parts;

/** The plain HTTP listener that answers ACME challenges and redirects to HTTPS. Orders begin once it listens. */
@Component(
        name = AcmeApi.PID,
        service = HttpApi.class,
        configurationPid = AcmeApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true)
public final class AcmeApi implements HttpApi {
    static final String PID = "org.pinion.api.acme";

    private static final String NAME = "acme";

    private final AcmeSettings acme;
    private final HttpSettings http;
    private final Parts parts;
    private final Challenges challenges;
    private final RenewalJob renewal;

    /** Reads the section; nothing is ordered yet. */
    @Activate
    public AcmeApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference PeerFolder folder,
            @Reference Secrets secrets,
            @Reference Executors executors) {
        acme = AcmeSettings.of(section);
        http = reader.read(PID, section);
        parts = new Parts(context);
        challenges = new Challenges(parts);
        Path path = HttpSettings.Tls.acme(folder.root()).certificate();
        CertificateFile file = new CertificateFile(path);
        DnsChallenges dns =
                new DnsChallenges(acme, secrets.value(PID, "dns_update_key").orElse(""));
        OrderFile order = new OrderFile(path.resolveSibling("order"), acme, executors.clock());
        AcmeClient client = new AcmeClient(acme, path.resolveSibling("account.pem"), file, order, challenges, dns);
        renewal = new RenewalJob(acme, file, client, parts, executors);
        parts.provide(ProblemSource.class, renewal);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addListening(HttpListening listening) {
        if (listening.api().equals(NAME) && !listening.addresses().isEmpty()) {
            renewal.start();
        }
    }

    void removeListening(HttpListening listening) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public HttpSettings settings() {
        return http;
    }

    @Override
    public List<Route> routes() {
        return List.of(new Route(
                "Challenge", "GET", "/.well-known/acme-challenge/{token}", Route.Access.ANYONE, this::respond));
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return Requirement.NONE;
    }

    private CompletionStage<Void> respond(Exchange exchange) {
        return challenges
                .find(exchange.request().variable("token"))
                .thenCompose(response -> response.isEmpty()
                        ? text(exchange, 404, "no such challenge\n")
                        : text(exchange, 200, response));
    }

    @Override
    public Optional<Route.Handler> otherwise() {
        return Optional.of(this::redirect);
    }

    /** Only to the configured names, so that the listener is no open redirect. */
    private CompletionStage<Void> redirect(Exchange exchange) {
        String host = exchange.request()
                .header("host")
                .orElse("")
                .replaceFirst(":\\d*$", "")
                .toLowerCase(Locale.ROOT);
        String target = exchange.request().rawTarget();
        if (!acme.covers(host) || !target.startsWith("/")) {
            return text(exchange, 404, "this host name is not served here\n");
        }
        return text(exchange.header("Location", "https://" + host + target), 308, "");
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        text(exchange, status, message + "\n");
    }

    private static CompletionStage<Void> text(Exchange exchange, int status, String body) {
        return exchange.status(status)
                .header("Content-Type", "text/plain; charset=utf-8")
                .write(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    /** Stops renewing. The certificate stays in its file. */
    @Deactivate
    void close() {
        parts.close();
    }
}
