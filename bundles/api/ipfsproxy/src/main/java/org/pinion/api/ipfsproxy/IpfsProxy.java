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
package org.pinion.api.ipfsproxy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.pins.ClusterAddCommand;
import org.pinion.api.common.pins.ClusterPinCommands;
import org.pinion.api.common.pins.ClusterPinListing;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.ReadGuard;

/**
 * Kubo's RPC API with the cluster in it: commands for pins and for adding act on the cluster, everything else goes to
 * the IPFS node as it is.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/
 */
@Component(
        name = IpfsProxy.PID,
        service = HttpApi.class,
        configurationPid = IpfsProxy.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class IpfsProxy implements HttpApi {
    static final String PID = "org.pinion.api.ipfsproxy";

    /** They are for the next hop only. */
    private static final Set<String> REFUSED = Set.of("CONNECT", "TRACE");

    private static final Set<String> READING =
            Set.of(ProxyCommand.PREFIX + "pin/ls", ProxyCommand.PREFIX + "repo/stat");

    private final HttpSettings settings;
    private final AccessSettings access;
    private final Node node;
    private final NodeHeaders headers;
    private final NodeOriginPolicy origins;
    private final Parts parts;
    private final ClusterPinCommands pins;
    private final ClusterPinListing listing;
    private final RepoCalls repo;
    private final ClusterAddCommand adding;
    private final PutCalls putting;
    private final ReadGuard reads;

    /** Checks the section; the IPFS node is not asked before the first request. */
    @Activate
    public IpfsProxy(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference Secrets secrets,
            @Reference Executors executors) {
        ProxySettings own = ProxySettings.of(section);
        this.settings = reader.read(PID, ProxySettings.listeners(section));
        this.access = AccessSettings.of(section);
        this.parts = new Parts(context);
        this.node = new Node(own.node(), System.getenv(), new NodeCredentials(parts, own.node())::header);
        this.headers = new NodeHeaders(node, own, executors.clock());
        this.origins = new NodeOriginPolicy(node);
        this.pins = new ClusterPinCommands(parts);
        this.listing = new ClusterPinListing(parts);
        this.repo = new RepoCalls(secrets.peerId(), parts);
        ImportSettings imports = new ImportSettings(node, executors.clock());
        this.adding = new ClusterAddCommand(
                parts,
                executors.clock(),
                imports::parameters,
                (exchange, path) -> new FilesTarget(node, exchange, path));
        this.putting = new PutCalls(parts, node);
        this.reads = new ReadGuard(parts);
    }

    /** Ends what is under way to the IPFS node, or waits for a component. */
    @Deactivate
    void close() {
        parts.close();
        node.close();
    }

    @Override
    public String name() {
        return "ipfsproxy";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    /** None: what is a command depends on more than its path. */
    @Override
    public List<Route> routes() {
        return List.of();
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return ProxyCommand.requirement(request);
    }

    /** What is forwarded needs no more than one buffer here. */
    @Override
    public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
        return switch (ProxyCommand.of(request).kind()) {
            case ADD -> Optional.of(MemoryUse.UPLOAD);
            case PIN_LS -> Optional.of(MemoryUse.LISTING);
            default -> Optional.empty();
        };
    }

    @Override
    public AccessSettings access() {
        return access;
    }

    /** As in Kubo: clients put long lists of CIDs into it. */
    @Override
    public int maxRequestLineBytes() {
        return 1 << 20;
    }

    @Override
    public boolean cleansPaths() {
        return false;
    }

    @Override
    public Optional<Route.Handler> otherwise() {
        return Optional.of(this::handle);
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        exchange.header("Content-Type", "application/json");
        if (status == ErrorCode.UNAVAILABLE.httpStatus()) {
            exchange.header("Retry-After", "1");
        }
        KuboReplies.error(exchange, status, message);
    }

    private CompletionStage<Void> handle(Exchange exchange) {
        Exchange.Request request = exchange.request();
        if (REFUSED.contains(request.method()) || !request.rawTarget().startsWith("/")) {
            exchange.header("Content-Type", "application/json")
                    .header("Allow", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS")
                    .header("Connection", "close");
            return KuboReplies.error(
                    exchange, 405, request.method() + " " + request.rawTarget() + " is not passed on to the IPFS node");
        }
        if (request.rawTarget().startsWith("//")) {
            exchange.status(301).header("Location", request.rawTarget().replaceFirst("^/+", "/"));
            return CompletableFuture.completedFuture(null);
        }
        Command command = command(exchange);
        if (command == null) {
            return pass(exchange);
        }
        Optional<String> refusal = isPlainRead(request) ? Optional.empty() : origins.refusal(request);
        if (refusal.isPresent()) {
            exchange.header("Content-Type", "application/json");
            return KuboReplies.error(exchange, ErrorCode.FORBIDDEN.httpStatus(), refusal.get());
        }
        return answer(exchange, command);
    }

    /** A listing opened in a browser's address bar changes nothing, and no script can read it. */
    private static boolean isPlainRead(Exchange.Request request) {
        return request.header("origin").isEmpty() && READING.contains(request.path());
    }

    /** The cluster's command for a request; null if the request is for the IPFS node. */
    private @Nullable Command command(Exchange exchange) {
        ProxyCommand command = ProxyCommand.of(exchange.request());
        return switch (command.kind()) {
            case PIN_ADD -> () -> pins.add(exchange, command.segment());
            case PIN_RM -> () -> pins.remove(exchange, command.segment());
            case PIN_LS -> () -> listing.list(exchange, command.segment());
            case PIN_UPDATE -> () -> pins.update(exchange);
            case ADD -> () -> adding.add(exchange);
            case REPO_STAT -> () -> repo.stat(exchange);
            case REPO_GC -> () -> repo.collect(exchange);
            case BLOCK_PUT -> () -> putting.block(exchange);
            case DAG_PUT -> () -> putting.dag(exchange);
            case FORWARD -> null;
        };
    }

    private CompletionStage<Void> pass(Exchange exchange) {
        CompletableFuture<Void> passed;
        try {
            passed = CheckedRead.isNeeded(exchange, reads)
                    ? CheckedRead.pass(exchange, reads, node)
                    : Passing.pass(exchange, node, exchange.request().rawTarget());
        } catch (IOException | ClusterException refused) {
            exchange.header("Content-Type", "application/json");
            return commandError(exchange, ClusterException.of(refused));
        }
        return passed.handle((done, failure) ->
                        failure == null || exchange.isCommitted() ? ended(failure) : gatewayError(exchange, failure))
                .thenCompose(stage -> stage);
    }

    private CompletionStage<Void> gatewayError(Exchange exchange, Throwable failure) {
        exchange.header("Content-Type", "application/json");
        return KuboReplies.error(exchange, 502, Replies.unreachable(node.address(), failure));
    }

    private CompletionStage<Void> answer(Exchange exchange, Command command) {
        headers.set(exchange);
        CompletionStage<Void> stage;
        try {
            stage = command.run();
        } catch (IOException | RuntimeException e) {
            stage = CompletableFuture.failedFuture(e);
        }
        return stage.handle((done, failure) -> failure == null || exchange.isCommitted()
                        ? ended(failure)
                        : commandError(exchange, ClusterException.of(failure)))
                .thenCompose(next -> next);
    }

    private static CompletionStage<Void> commandError(Exchange exchange, ClusterException failure) {
        return KuboReplies.error(exchange, KuboReplies.status(exchange.caller(), failure), failure.getMessage());
    }

    private static CompletionStage<Void> ended(@Nullable Throwable failure) {
        return failure == null ? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(failure);
    }

    /** What a command does. */
    private interface Command {
        CompletionStage<Void> run() throws IOException;
    }
}
