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
package org.pinion.api.restapi;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.json.ClusterResponses;
import org.pinion.json.PlainJson;
import org.pinion.json.RecordWriter;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.cluster.internal.Components.Row;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CrossSiteGuard;
import org.pinion.spi.http.internal.NonBlockingHandler;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Health, metrics, alerts, garbage collection. */
final class HealthRoutes {
    private final Part<Peers> peers;
    private final Part<Health> health;
    private final Part<Components> installed;
    private final Part<Bandwidth> bandwidth;
    private final Part<Quorum> quorum;
    private final Part<ClusterHealth> troubles;
    private final Part<ApiAuthentication> authentication;
    private final Part<Secrets> identity;

    HealthRoutes(Parts parts) {
        peers = parts.of(Peers.class);
        health = parts.of(Health.class);
        installed = parts.of(Components.class);
        bandwidth = parts.of(Bandwidth.class);
        quorum = parts.of(Quorum.class);
        troubles = parts.of(ClusterHealth.class);
        authentication = parts.of(ApiAuthentication.class);
        identity = parts.of(Secrets.class);
    }

    static List<Declaration<HealthRoutes>> declarations() {
        return List.of(
                Endpoint.post("RepoGC", "/ipfs/gc", "Runs garbage collection on the IPFS nodes")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.ADMIN)
                        .parameters(CommonParameters.LOCAL)
                        .response(Responses.GLOBAL_REPO_GC)
                        .rawOf(HealthRoutes::collect),
                Endpoint.get(
                                "ConnectionGraph",
                                "/health/graph",
                                "Returns the connections between peers and between IPFS nodes")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .response(Responses.CONNECT_GRAPH)
                        .rawOf((self, exchange) ->
                                Replies.later(exchange, self.peers.call(all -> all.graph()), JsonBuffer::json)),
                Endpoint.get("Alerts", "/health/alerts", "Lists the latest alerts, newest first")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .response(Responses.ALERTS)
                        .rawOf(HealthRoutes::alerts),
                Endpoint.get("Bandwidth", "/health/bandwidth", "Returns the traffic of the cluster network by protocol")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .response(Responses.BANDWIDTH_BY_PROTOCOL)
                        .rawOf(HealthRoutes::bandwidth),
                Endpoint.get(
                                "Components",
                                "/health/components",
                                "Lists the components with their states, and missing ones")
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .response(Responses.READINESS)
                        .rawOf(HealthRoutes::components),
                Endpoint.get("HealthOfCluster", "/health/cluster", "Lists current and resolved problems of all peers")
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .response(Responses.CLUSTER_HEALTH)
                        .rawOf(HealthRoutes::cluster),
                Endpoint.get("Raft", "/health/raft", "Returns the Raft leader and each member's lag; 404 with CRDT")
                        .tag(Tags.PINION)
                        .permission(Permission.READ)
                        .response(Responses.QUORUM)
                        .rawOf(HealthRoutes::raft),
                Endpoint.get("Metrics", "/monitor/metrics/{name}", "Lists every peer's current value of a metric")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .parameters(Parameter.path("name", "The name of the metric"))
                        .response(Responses.METRICS)
                        .rawOf(HealthRoutes::metrics),
                Endpoint.get("MetricNames", "/monitor/metrics", "Lists the names of the metrics")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .response(Payload.json(ApiSchema.arrayOf(ApiSchema.STRING)))
                        .rawOf(HealthRoutes::names),
                Endpoint.post("GetToken", "/token", "Issues a bearer token for a user in basic_auth_credentials")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(Parameter.query(
                                "expire-in",
                                ApiSchema.STRING,
                                "Its lifetime, such as 1h30m; unlimited by default (Pinion)"))
                        .response(Payload.json(Schemas.TOKEN))
                        .rawOf(HealthRoutes::token),
                Endpoint.get("Ready", "/health/ready", "Readiness probe: 200 when the peer is ready, else 503")
                        .tag(Tags.PINION)
                        .permission(Permission.NONE)
                        .response(Responses.READY)
                        .rawOf(HealthRoutes::ready),
                Endpoint.get("Health", "/health", "Liveness probe: 204 while the peer serves requests")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.NONE)
                        .completedBy((self, builder) -> builder.raw((NonBlockingHandler) Replies::empty)));
    }

    /** A token for who asks; with a lifetime of our own parameter's, else as long as the password. */
    private CompletionStage<Void> token(Exchange exchange) {
        String text = exchange.request().parameter("expire-in");
        Duration lifetime = null;
        if (!text.isEmpty()) {
            try {
                lifetime = GoDuration.parse(text);
            } catch (IllegalArgumentException e) {
                throw PinParameters.bad("parameter expire-in invalid: " + e.getMessage());
            }
            if (lifetime.compareTo(Duration.ofSeconds(1)) < 0) {
                throw PinParameters.bad("parameter expire-in invalid: " + text + " is less than a second");
            }
        }
        String token = exchange.token(lifetime)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAUTHORIZED,
                        "unauthorized: this API has no users: set basic_auth_credentials in service.json"));
        return Replies.json(exchange, Map.of("token", token));
    }

    private CompletionStage<Void> cluster(Exchange exchange) {
        ClusterHealth known = troubles.get();
        return Replies.json(exchange, new ClusterResponses.ClusterHealth(known.problems(), known.past()));
    }

    private CompletionStage<Void> raft(Exchange exchange) {
        Quorum members = quorum.now();
        if (members == null) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "this peer does not run raft");
        }
        return Replies.later(exchange, members.state(), JsonBuffer::json);
    }

    private CompletionStage<Void> bandwidth(Exchange exchange) {
        Bandwidth counted = bandwidth.now(); // null when nothing counts the traffic
        if (counted == null) {
            return Replies.json(exchange, null);
        }
        SortedMap<String, Bandwidth.Usage> usage = new TreeMap<>(counted.byProtocol());
        usage.replaceAll((protocol, one) -> new Bandwidth.Usage(
                one.totalInBytes(), one.totalOutBytes(), rounded(one.rateIn()), rounded(one.rateOut())));
        return Replies.json(exchange, usage);
    }

    private static double rounded(double bytesPerSecond) {
        return new BigDecimal(bytesPerSecond, new MathContext(6))
                .setScale(6, RoundingMode.HALF_UP)
                .doubleValue();
    }

    private CompletionStage<Void> collect(Exchange exchange) {
        CompletionStage<List<RepoGc>> results = PinParameters.local(exchange.request())
                ? health.call(all -> all.collectGarbageLocal()).thenApply(HealthRoutes::alone)
                : health.call(all -> all.collectGarbage());
        return Replies.later(exchange, results.thenApply(ClusterResponses.GlobalRepoGc::of), JsonBuffer::json);
    }

    /** The only peer that was asked: its failure is the failure of the request. */
    private static List<RepoGc> alone(RepoGc result) {
        if (!result.error().isEmpty()) {
            throw new ClusterException(ErrorCode.INTERNAL, result.error());
        }
        return List.of(result);
    }

    private CompletionStage<Void> alerts(Exchange exchange) {
        return Replies.json(exchange, health.get().alerts());
    }

    private CompletionStage<Void> metrics(Exchange exchange) {
        String name = exchange.request().variable("name");
        return Replies.json(exchange, health.get().metrics(name));
    }

    private CompletionStage<Void> names(Exchange exchange) {
        return Replies.json(exchange, health.get().metricNames());
    }

    private CompletionStage<Void> components(Exchange exchange) {
        List<String> missing = missingParts();
        Components listed = installed.now();
        List<Row> rows = listed == null ? List.of() : listed.list();
        return Replies.json(exchange, new ClusterResponses.Readiness(missing.isEmpty(), missing, rows, reachable()));
    }

    /** Whether others can reach this peer, by its networks; those of which nobody knows are left out. */
    private SortedMap<String, String> reachable() {
        SortedMap<String, String> all = new TreeMap<>();
        Health cluster = health.now();
        if (cluster != null) {
            cluster.reach().forEach((network, reach) -> all.put(network, reach.text()));
        }
        all.values().removeIf(String::isEmpty);
        return all;
    }

    private List<String> missingParts() {
        Health cluster = health.now(); // whoever asks wants to know at once
        return cluster == null ? List.of(health.name() + " is not available") : cluster.missing();
    }

    /** Whether the peer can do its work; who answers at all is alive, which {@code /health} tells. */
    private CompletionStage<Void> ready(Exchange exchange) {
        List<String> missing = missingParts();
        List<Problem> problems = problems(exchange);
        boolean isReady = missing.isEmpty();
        Secrets own = identity.now();
        if (own != null) {
            // A new peer needs the ID to dial this one, and has no token.
            exchange.header("X-Pinion-Peer-Id", own.peerId().toString());
        }
        int status = isReady ? 200 : ErrorCode.UNAVAILABLE.httpStatus();
        Map<String, @Nullable Object> fields = isReady
                ? PlainJson.object()
                : PlainJson.object("code", status, "message", "peer is not ready: " + String.join("; ", missing));
        fields.putAll(RecordWriter.fields(new ClusterResponses.Ready(isReady, missing, problems)));
        return Replies.document(exchange, status, out -> out.json(fields));
    }

    /** The texts of problems can name CIDs, which a cluster with authentication shows only to callers who see all pins. */
    private List<Problem> problems(Exchange exchange) {
        Health cluster = health.now();
        List<Problem> all = cluster == null ? List.of() : cluster.problems();
        ApiAuthentication state = authentication.now();
        if (exchange.caller().seesAllPins()
                || (state != null && !state.isRequired() && !CrossSiteGuard.isFromBrowser(exchange.request()))) {
            return all;
        }
        return all.stream()
                .map(problem -> new Problem(problem.code(), "the role manage sees the details", problem.since()))
                .toList();
    }
}
