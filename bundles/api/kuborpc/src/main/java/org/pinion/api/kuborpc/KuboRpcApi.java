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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.ClientGoneException;
import org.pinion.api.common.Download;
import org.pinion.api.common.Downloads;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.Exchanges;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.internal.Dormant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of Kubo's RPC API ({@code /api/v0}) that clients of a cluster use, answered by the node in this process.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/
 */
@Component(
        name = KuboRpcApi.PID,
        service = HttpApi.class,
        configurationPid = KuboRpcApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class KuboRpcApi implements HttpApi {
    static final String PID = "org.pinion.api.kuborpc";

    private static final Logger LOG = LoggerFactory.getLogger(PID);
    private static final String PREFIX = "/api/v0/";
    private static final List<String> EXPOSED = List.of("X-Stream-Output", "X-Chunked-Output", "X-Content-Length");
    private static final int MAX_RUNNING = 64;
    private static final Map<String, MemoryUse> MEMORY_USES = Map.of(
            "add",
            MemoryUse.UPLOAD,
            "block/put",
            MemoryUse.UPLOAD,
            "dag/put",
            MemoryUse.UPLOAD,
            "dag/import",
            MemoryUse.UPLOAD,
            "ls",
            MemoryUse.LISTING,
            "refs",
            MemoryUse.LISTING,
            "pin/ls",
            MemoryUse.LISTING,
            "refs/local",
            MemoryUse.LISTING);

    private final HttpSettings settings;
    private final Access access;
    private final AccessSettings authentication;
    private final Executors executors;
    private final EmbeddedNode node;
    private final Parts parts;
    private final UserCommands userCommands;
    private final Downloads downloads;
    private final Dormant<Map<String, Command>> commands;
    private final ClusterConnectors connectors = new ClusterConnectors();

    /** The commands for pins that cannot be the cluster's. */
    private final Dormant<Map<String, Command>> localCommands;

    /** Checks the section. */
    @Activate
    public KuboRpcApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        settings = settings(section, reader);
        access = new Access(settings);
        authentication = AccessSettings.of(section);
        String profile = profile(section);
        this.executors = executors;
        node = new EmbeddedNode(context);
        parts = new Parts(context);
        userCommands = new UserCommands(parts, executors, profile);
        downloads = new Downloads("api.kuborpc", MAX_RUNNING, executors);
        NodeKeystore keys = new NodeKeystore(folder.own().resolve("ipfs"));
        KeyPublisher publisher = new KeyPublisher(keys, node::ipns, parts, executors);
        boolean pinsInCluster = SectionValues.of(section).flag("cluster_pins");
        commands = new Dormant<>(() -> declareCommands(
                section,
                profile,
                keys,
                publisher,
                pinsInCluster ? new ClusterPinBackend(node, parts) : new NodePinBackend(node, parts, true)));
        localCommands = pinsInCluster
                ? new Dormant<>(() ->
                        declareCommands(section, profile, keys, publisher, new NodePinBackend(node, parts, false)))
                : commands;
    }

    private Map<String, Command> declareCommands(
            Map<String, Object> section, String profile, NodeKeystore keys, KeyPublisher publisher, PinBackend pins) {
        Map<String, Command> available = new TreeMap<>();
        Stream.of(
                        new NodeCommands(node, parts, section, available).commands(),
                        new AddCommand(node, pins, profile).commands(),
                        new FileCommands(node).commands(),
                        new BlockCommands(node, pins).commands(),
                        new DagCommands(node, pins).commands(),
                        new PinCommands(node, pins).commands(new PinListing(node, pins, parts.of(NodeRetrieval.class))),
                        new RefCommands(node).commands(),
                        new RepoCommands(node).commands(),
                        new SwarmCommands(node).commands(),
                        new RoutingCommands(node).commands(),
                        new NameCommands(node, keys, publisher).commands(),
                        new RecordCommands(node, executors.clock()).commands(),
                        new KeyCommands(keys).commands(),
                        new BandwidthCommand(node).commands())
                .flatMap(List::stream)
                .forEach(command -> available.put(command.name(), command));
        Map<String, Command> all = new TreeMap<>(available);
        UnsupportedCommands.commands().forEach(command -> all.putIfAbsent(command.name(), command));
        return all;
    }

    /** Ends what runs. */
    @Deactivate
    void close() {
        node.close();
        parts.close();
        downloads.close();
    }

    /** The import profile of the section, checked here, so that a wrong one is named at the start and not with every add. */
    private static String profile(Map<String, Object> section) {
        String name = SectionValues.of(section).text("import_profile");
        if (!name.isEmpty()) {
            ImportOptions.ofProfile(name);
        }
        return name;
    }

    private static HttpSettings settings(Map<String, Object> section, HttpSettingsReader reader) {
        Map<String, Object> named = new HashMap<>(section);
        named.put("http.listen.multiaddress", section.get("listen.multiaddress"));
        HttpSettings read = reader.read(PID, named);
        HttpSettings.Cors cors = new HttpSettings.Cors(
                Access.origins(read),
                List.of("POST"),
                List.of("Authorization", "Content-Type", "X-Requested-With", "Range", "User-Agent"),
                EXPOSED,
                read.cors().allowCredentials(),
                read.cors().maxAge());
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

    @Override
    public String name() {
        return "kuborpc";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public AccessSettings access() {
        return authentication;
    }

    /** As in Kubo: clients put long lists of CIDs into it. */
    @Override
    public int maxRequestLineBytes() {
        return 1 << 20;
    }

    @Override
    public List<Route> routes() {
        return Stream.of("POST", "GET", "HEAD", "PUT", "DELETE", "PATCH", "OPTIONS")
                .map(method ->
                        new Route(method.equals("POST") ? "Command" : method, method, "/{command...}", this::run))
                .toList();
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        try {
            if (status == 404) {
                Exchanges.sendText(exchange, 404, "404 page not found");
            } else {
                Reply.error(exchange, status, message);
            }
        } catch (IOException gone) {
            LOG.debug("client left: {}", gone.getMessage());
        }
    }

    @Override
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        Invocation invocation = find(request);
        return invocation == null ? Requirement.ADMIN : CommandRequirements.of(invocation.command.name(), request);
    }

    @Override
    public Optional<MemoryUse> memoryUse(@Nullable Route route, Exchange.Request request) {
        return Optional.ofNullable(find(request)).map(invocation -> MEMORY_USES.get(invocation.command.name()));
    }

    /** @param segment the argument that was given as the last segment of the path; null if there is none */
    private record Invocation(Command command, @Nullable String segment) {}

    /** The command of a request, for both its authorization and its execution; null if there is none. */
    private @Nullable Invocation find(Exchange.Request request) {
        String name = request.path().startsWith(PREFIX) ? request.path().substring(PREFIX.length()) : "";
        Command command = commands.get().get(name);
        if (command != null) {
            return new Invocation(command, null);
        }
        int slash = name.lastIndexOf('/');
        Command above =
                slash < 0 || slash == name.length() - 1 ? null : commands.get().get(name.substring(0, slash));
        return above == null ? null : new Invocation(above, name.substring(slash + 1));
    }

    private CompletionStage<Void> run(Exchange exchange) throws IOException {
        String path = exchange.request().path();
        if (!path.startsWith(PREFIX) || path.equals(PREFIX)) {
            Exchanges.sendText(exchange, 404, "404 page not found");
        } else if (access.refuses(exchange)) {
            LOG.debug("refused {} {}", exchange.request().method(), path);
        } else {
            Invocation invocation = find(exchange.request());
            if (invocation != null) {
                Downloads.Handler handler = download -> answer(download, invocation.command, invocation.segment);
                Downloads.FailureHandler failures = failure -> report(exchange, invocation.command, failure);
                // The server's reservation lasts only while this method runs.
                return MEMORY_USES.containsKey(invocation.command.name())
                        ? downloads.serveHere(exchange, handler, failures)
                        : downloads.serve(exchange, handler, failures);
            }
            Exchanges.sendText(exchange, 404, "404 page not found");
        }
        return CompletableFuture.completedFuture(null);
    }

    private void answer(Download download, Command command, @Nullable String segment) throws Exception {
        KuboCall call =
                new KuboCall(download, command.name(), segment == null ? List.of() : List.of(segment), node, executors);
        if (!userCommands.run(call, command.name(), segment)) {
            ClusterConfig config = parts.of(ClusterConfig.class).now();
            // A follower cannot change the pin set.
            boolean isLocal = connectors.hasSent(command.name(), call.exchange().request())
                    || (config != null && config.settings().followerMode());
            (isLocal ? localCommands.get().getOrDefault(command.name(), command) : command)
                    .handler()
                    .run(call);
        }
    }

    private static void report(Exchange exchange, Command command, Exception failure) throws IOException {
        if (failure instanceof UsageException && exchange.isCommitted()) {
            Reply.error(exchange, 400, String.valueOf(failure.getMessage()));
        } else if (failure instanceof UsageException) {
            Exchanges.sendText(exchange, 400, String.valueOf(failure.getMessage()));
        } else if (failure instanceof ClientGoneException e) {
            throw e.toClusterException();
        } else if (failure instanceof ClusterException e) {
            int status = e.code() == ErrorCode.NOT_SUPPORTED
                    ? e.code().httpStatus()
                    : KuboReplies.status(exchange.caller(), e);
            failed(exchange, command, status, e);
        } else if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the API is closing", failure);
        } else {
            failed(exchange, command, 500, failure);
        }
    }

    private static void failed(Exchange exchange, Command command, int status, Exception failure) throws IOException {
        LOG.debug("{} failed", command.name(), failure);
        if (!(failure instanceof KuboApiException
                || failure instanceof DagWalkException
                || failure instanceof ClusterException
                || failure instanceof IOException)) {
            LOG.warn("{} failed: {}", command.name(), failure.toString());
        }
        String text = failure.getMessage();
        Reply.error(exchange, status, text == null ? failure.toString() : text);
    }
}
