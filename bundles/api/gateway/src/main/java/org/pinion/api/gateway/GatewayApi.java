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
package org.pinion.api.gateway;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.ClientGoneException;
import org.pinion.api.common.Download;
import org.pinion.api.common.Downloads;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.Exchanges;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.common.Redaction;
import org.pinion.common.http.ExtraListener;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.NonBlockingHandler;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.toolkit.internal.SiteDomains;
import org.pinion.toolkit.internal.SiteLinks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only HTTP gateway: blocks and CARs for clients that verify them, files and directories for browsers.
 *
 * @spec https://specs.ipfs.tech/http-gateways/path-gateway/ and https://specs.ipfs.tech/http-gateways/trustless-gateway/
 */
@Component(
        name = GatewayApi.PID,
        service = HttpApi.class,
        configurationPid = GatewayApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class GatewayApi implements HttpApi {
    static final String PID = "org.pinion.api.gateway";

    private static final Logger LOG = LoggerFactory.getLogger(PID);

    private static final String METHODS = "GET, HEAD, OPTIONS";
    private static final List<String> EXPOSED = List.of(
            "Content-Length", "Content-Range", "X-Chunked-Output", "X-Ipfs-Path", "X-Ipfs-Roots", "X-Stream-Output");

    /** A request holds one of these threads until its content has been found. Threads are started as they are needed. */
    private static final int MAX_RUNNING = 256;

    private final HttpSettingsReader reader;
    private volatile HttpSettings settings;
    private volatile AccessSettings configuredAccess;
    private final Part<LocalPrivacy> privacy;
    private final EmbeddedNode node;
    private final Executors executors;
    private final Downloads downloads;
    private final Parts parts;
    private final BlockCache fetched = new BlockCache();
    private final GatewayHandler handler;

    private volatile GatewaySettings serving;

    /** Validates the section. The node is looked up by the first request. */
    @Activate
    public GatewayApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference Executors executors) {
        this.serving = GatewaySettings.of(section);
        this.reader = reader;
        this.settings = read(reader, section);
        this.configuredAccess = AccessSettings.of(section);
        this.node = new EmbeddedNode(context);
        this.executors = executors;
        this.downloads = new Downloads("api.gateway", MAX_RUNNING, executors);
        this.parts = new Parts(context);
        this.privacy = parts.of(LocalPrivacy.class);
        this.handler = new GatewayHandler(GatewayServices.of(node, parts), fetched, executors);
        fetched.setLimit(serving.cacheBytes());
        parts.provide(SiteLinks.class, this::link);
        parts.provide(SiteDomains.class, (name, ipnsName) -> serving.domains(name, ipnsName));
    }

    /** Applies changed settings: the server reads them with the next request and reopens the listeners that differ. */
    @Modified
    void modified(Map<String, Object> section) {
        serving = GatewaySettings.of(section);
        fetched.setLimit(serving.cacheBytes());
        settings = read(reader, section);
        configuredAccess = AccessSettings.of(section);
    }

    /** Whether the cluster's privacy requires a credential. An operator can waive that for a swarm key, but not for a private cluster. */
    private boolean isClosedByPrivacy() {
        LocalPrivacy peer = privacy.now();
        Privacy content = peer == null ? Privacy.PRIVATE : peer.ofContent();
        return configuredAccess.authentication() == AccessSettings.Authentication.NONE
                ? content.isPrivate()
                : !content.isPublic();
    }

    /** A gateway that its operator has closed makes no exception for published sites. */
    private boolean opensPublished() {
        return isClosedByPrivacy()
                && configuredAccess.authentication() != AccessSettings.Authentication.REQUIRED
                && settings.credentials().isEmpty();
    }

    /** Stops the running requests. */
    @Deactivate
    void close() {
        node.close();
        parts.close();
        downloads.close();
    }

    @Override
    public String name() {
        return "gateway";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public boolean isPublicToPages() {
        return true;
    }

    @Override
    public AccessSettings access() {
        AccessSettings own = configuredAccess;
        return isClosedByPrivacy()
                ? new AccessSettings(AccessSettings.Authentication.REQUIRED, own.trustedProxies(), own.allowedHosts())
                : own.publicByDefault();
    }

    private Optional<String> link(String name, String ipnsName) {
        HttpSettings http = settings;
        return http.listen().stream()
                .flatMap(address -> address.value("tcp").stream())
                .flatMap(port -> serving.link(name, ipnsName, port, http.tls().isPresent()).stream())
                .findFirst();
    }

    /** The handler checks what a user may read, and the secret of a share link, which is its own credential. */
    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return LinkPath.matches(request) || (opensPublished() && handler.isPublished(request, serving))
                ? Requirement.NONE
                : Requirement.scoped(Permission.READ);
    }

    @Override
    public boolean cleansPaths() {
        return false;
    }

    /** The routes take every request. So no other API can share the gateway's address, and with it the origin of its pages. */
    @Override
    public List<Route> routes() {
        return Stream.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "CONNECT")
                .flatMap(method -> Stream.of("/{path...}", "/")
                        .map(path -> new Route(method, method, path, (NonBlockingHandler) this::start)))
                .toList();
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        protectLink(exchange);
        if (status == 503) {
            exchange.header("Retry-After", "1");
        }
        // This may run on the selector thread, which must not wait for a client.
        Exchanges.startText(exchange, status, message);
    }

    private CompletionStage<Void> start(Exchange exchange) {
        String method = exchange.request().method();
        crossOrigin(exchange);
        protectLink(exchange);
        if (method.equals("OPTIONS")) {
            exchange.header("Allow", METHODS).header("Content-Length", "0");
            return exchange.write(ByteBuffer.allocate(0));
        }
        if (method.equals("CONNECT")) {
            // A client that uses the gateway as its proxy then sends its requests on this connection. Nothing is
            // forwarded.
            // Without a length, the server would end a chunked body there.
            exchange.header("Content-Length", "0");
            return exchange.write(ByteBuffer.allocate(0));
        }
        if (!method.equals("GET") && !method.equals("HEAD") && !DelegatedIpnsRequest.isPut(exchange)) {
            exchange.header("Allow", METHODS);
            return Exchanges.startText(exchange, 405, "Method " + method + " not allowed: read only access");
        }
        GatewaySettings current = servingFor(exchange.request());
        return downloads.serve(
                exchange, download -> run(download, current), failure -> report(exchange, current, failure));
    }

    private GatewaySettings servingFor(Exchange.Request request) {
        // Anybody can point a DNSLink at private content.
        GatewaySettings own = isClosedByPrivacy() ? serving.withoutDnsLinkHosts() : serving;
        return request.variables().containsKey(ExtraListener.PINNED_ONLY) ? own.inClusterScope() : own;
    }

    private void protectLink(Exchange exchange) {
        if (LinkPath.matches(exchange.request())) {
            LinkResponses.protect(exchange, settings.cors());
        }
    }

    /** Sends the CORS headers even without an {@code Origin}, because caches serve one response to all clients. */
    private void crossOrigin(Exchange exchange) {
        HttpSettings.Cors cors = settings.cors();
        exchange.header("Access-Control-Allow-Methods", METHODS)
                .header("Access-Control-Allow-Headers", String.join(", ", cors.allowedHeaders()));
        // For a request with an Origin, the server has set these headers already.
        if (exchange.request().header("origin").isEmpty()
                && cors.allowedOrigins().contains("*")) {
            exchange.header("Access-Control-Allow-Origin", "*")
                    .header("Access-Control-Expose-Headers", String.join(", ", cors.exposedHeaders()));
        }
    }

    private static HttpSettings read(HttpSettingsReader reader, Map<String, Object> section) {
        HttpSettings read = reader.read(PID, section);
        HttpSettings.Cors given = read.cors();
        boolean all = given.allowedOrigins().isEmpty() || given.allowedOrigins().contains("*");
        HttpSettings.Cors cors = new HttpSettings.Cors(
                all ? List.of("*") : given.allowedOrigins(),
                List.of("GET", "HEAD", "OPTIONS"),
                union(List.of("Content-Type", "Range", "User-Agent", "X-Requested-With"), given.allowedHeaders()),
                union(EXPOSED, given.exposedHeaders()),
                given.allowCredentials() && !all,
                given.maxAge());
        return new HttpSettings(
                read.listen(),
                read.tls(),
                read.credentials(),
                read.timeouts(),
                read.maxHeaderBytes(),
                cors,
                read.headers(),
                read.requestLog());
    }

    private static List<String> union(List<String> always, List<String> more) {
        return Stream.concat(always.stream(), more.stream()).distinct().toList();
    }

    private void run(Download download, GatewaySettings current) throws IOException {
        Exchange exchange = download.exchange();
        RequestDeadline deadline = download.watch(RequestDeadline.perBlock(GatewayBlocks.BLOCK_TIMEOUT, executors));
        handler.answer(download, RequestHost.of(exchange, settings.tls().isPresent()), current, deadline);
    }

    private static void report(Exchange exchange, GatewaySettings current, Exception failure) throws IOException {
        if (failure instanceof HttpStatusException e) {
            // The denylist names the blocked path, which may begin at a parent of what a link shares.
            boolean hidesPath =
                    LinkPath.matches(exchange.request()) && e.getMessage().contains(Denylist.REFUSAL);
            refuse(
                    exchange,
                    e.status(),
                    hidesPath ? new HttpStatusException(e.status(), "this content " + Denylist.REFUSAL) : e);
        } else if (failure instanceof ClientGoneException e) {
            throw e.toClusterException();
        } else if (failure instanceof KuboApiException e) {
            boolean isNotHere = current.scope() == GatewaySettings.Scope.LOCAL && e.isNotLocal();
            int status = e.isTimeout() ? 504 : isNotHere ? 404 : 500;
            refuse(exchange, GatewayHandler.isOnlyIfCached(exchange.request()) ? 412 : status, e);
        } else if (failure instanceof ClusterException e) {
            refuse(exchange, e.code() == ErrorCode.TIMEOUT ? 504 : e.code().httpStatus(), e);
        } else if (failure instanceof IOException || failure instanceof DagWalkException) {
            refuse(exchange, 500, failure);
        } else {
            throw ClusterException.of(failure);
        }
    }

    private static void refuse(Exchange exchange, int status, Exception failure) throws IOException {
        String reason = String.valueOf(failure.getMessage());
        if (LOG.isDebugEnabled()) {
            // The stack trace repeats the message, which may quote a path with the secret of a link.
            boolean isClean = Redaction.redact(reason).equals(reason);
            LOG.debug("{} {}", status, Redaction.redact(exchange.request().path()), isClean ? failure : null);
        }
        if (exchange.isCommitted()) {
            // Only a broken connection shows the client that the response is incomplete.
            throw new ClusterException(ErrorCode.INTERNAL, reason, failure);
        }
        if (status == 429 || status == 503) {
            exchange.header("Retry-After", "1");
        }
        if (status == 404 || status == 410 || status == 503) {
            // Caches may keep these without being told to, but a pin, a name or a rule can change at any time.
            exchange.header("Cache-Control", "no-store");
        }
        if (LinkPath.matches(exchange.request())) {
            LinkResponses.refuse(exchange, status, Redaction.redact(reason));
        } else {
            Exchanges.sendText(exchange, status, reason);
        }
    }
}
