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

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.Redaction;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The built-in and the contributed endpoints of this peer. It needs no configuration, so the shell can call them while the REST
 * API has no listener. Any thread.
 */
@Component(
        name = "org.pinion.api.restapi.endpoints",
        service = {PeerEndpoints.class, ProblemSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PeerEndpoints implements EndpointRegistry, ProblemSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestApi.PID);

    private record Snapshot(
            long revision,
            EndpointTable table,
            List<Route> routes,
            Map<List<String>, Endpoint> byRoute,
            Set<String> secretParameters,
            List<Problem> problems) {}

    private final Executors executors;
    private final Parts parts;
    private final ReferenceBinder references;
    private final StorageRoutes storage;
    private final PinRoutes pins;
    private final EventStreams events;
    private final List<Endpoint> builtIn;
    private final Set<InProcessExchange> running = ConcurrentHashMap.newKeySet();
    private final ServiceRegistration<EndpointRegistry> registration;
    private final Map<EndpointProvider, EndpointTable.Contribution> contributions = new LinkedHashMap<>();
    private List<EndpointTable.ForeignRoute> foreignRoutes = List.of();
    private volatile Snapshot current;
    private volatile boolean closed;

    private final Predicate<EndpointProvider> mayDefer;
    /** The providers that have not been asked for their endpoints yet. Guarded by the contributions. */
    private final Set<EndpointProvider> deferred = new LinkedHashSet<>();

    private volatile boolean deferring = true;

    /** Declares the built-in endpoints and registers the {@link EndpointRegistry}. */
    @Activate
    public PeerEndpoints(BundleContext context, @Reference Executors executors) {
        this(context, executors, PeerEndpoints::isShipped);
    }

    PeerEndpoints(BundleContext context, Executors executors, Predicate<EndpointProvider> mayDefer) {
        this.mayDefer = mayDefer;
        this.executors = executors;
        this.parts = new Parts(context);
        this.references = new ReferenceBinder(parts);
        this.storage = new StorageRoutes(parts, executors);
        this.pins = new PinRoutes(parts, executors, storage);
        this.events = new EventStreams(parts, executors);
        StatusRoutes statuses = new StatusRoutes(parts, pins, executors);
        // Pinion's own endpoints come first, because the end of the list decides between IPFS Cluster's 404 and 405.
        List<Endpoint> all = new ArrayList<>(Declaration.bind(StatusRoutes.syncs(), statuses));
        all.addAll(Declaration.bind(StorageRoutes.declarations(), storage));
        all.addAll(Declaration.bind(BulkRoutes.declarations(), new BulkRoutes(parts, pins, executors)));
        all.addAll(Declaration.bind(ObjectRoutes.declarations(), new ObjectRoutes(parts, executors)));
        all.addAll(Declaration.bind(StateRoutes.declarations(), new StateRoutes(parts, executors)));
        all.addAll(Declaration.bind(FollowerTemplateRoute.declarations(), new FollowerTemplateRoute(parts)));
        all.addAll(Declaration.bind(WhoAmI.declarations(), parts));
        all.addAll(Declaration.bind(EventStreams.declarations(), events));
        all.addAll(Declaration.bind(OpenApi.declarations(), this));
        all.addAll(Declaration.bind(CommandList.declarations(), this));
        // These are in IPFS Cluster's order, which also keeps "recover" from being read as a CID.
        all.addAll(Declaration.bind(PeerRoutes.declarations(), new PeerRoutes(parts, executors)));
        all.addAll(Declaration.bind(AddRoutes.declarations(), new AddRoutes(parts, executors, storage)));
        all.addAll(Declaration.bind(PinRoutes.allocations(), pins));
        all.addAll(Declaration.bind(StatusRoutes.statuses(), statuses));
        all.addAll(Declaration.bind(PinRoutes.changes(), pins));
        all.addAll(Declaration.bind(HealthRoutes.declarations(), new HealthRoutes(parts)));
        this.builtIn = List.copyOf(all);
        this.current = snapshot(0, new EndpointTable(builtIn, List.of()), List.of());
        this.registration = context.registerService(EndpointRegistry.class, this, revisionProperty());
    }

    private static boolean isShipped(EndpointProvider provider) {
        Bundle bundle = FrameworkUtil.getBundle(provider.getClass());
        return bundle != null
                && String.valueOf(bundle.getSymbolicName()).startsWith("org.pinion.")
                && bundle.getVersion()
                        .equals(FrameworkUtil.getBundle(PeerEndpoints.class).getVersion());
    }

    /**
     * Serves the endpoints of a provider, except those that clash with others. Declaring them loads their handlers, so the bundles of
     * this release are asked only when the built-in endpoints do not suffice. Any other is checked against them at once.
     */
    public void add(EndpointProvider provider) {
        synchronized (contributions) {
            if (deferring && mayDefer.test(provider)) {
                deferred.add(provider);
                return;
            }
        }
        readDeferred();
        EndpointTable.Contribution contribution = read(provider);
        change(() -> contributions.put(provider, contribution));
    }

    /** Stops serving the endpoints of a provider. Requests that have begun run to their end. */
    public void remove(EndpointProvider provider) {
        change(() -> {
            deferred.remove(provider);
            contributions.remove(provider);
        });
    }

    /** Whether the routes may be incomplete. Never blocks. */
    boolean isDeferring() {
        return deferring;
    }

    /** Completes the routes, and defers no provider from now on. */
    void readDeferred() {
        while (deferring) {
            change(() -> {
                deferred.forEach(provider -> contributions.put(provider, checkSecrets(read(provider))));
                deferred.clear();
            });
            // Only now, so that a caller that finds the routes complete also finds them published.
            synchronized (contributions) {
                deferring = !deferred.isEmpty();
            }
        }
    }

    /** Requests are logged before a deferred endpoint is known, so its secrets must be recognizable by their names. */
    private static EndpointTable.Contribution checkSecrets(EndpointTable.Contribution contribution) {
        for (Endpoint endpoint : contribution.endpoints()) {
            if (!endpoint.secretParameters().stream().allMatch(Redaction::isSecretParameter)) {
                return new EndpointTable.Contribution(
                        contribution.owner(),
                        List.of(),
                        "the secret parameters " + endpoint.secretParameters() + " of " + endpoint
                                + " need names that end in secret or token");
            }
        }
        return contribution;
    }

    /** Sets the routes of the other APIs on the REST API's addresses. */
    void reserve(List<EndpointTable.ForeignRoute> routes) {
        // It is called for every provider, and building the table is a noticeable part of the start.
        synchronized (contributions) {
            if (routes.equals(foreignRoutes)) {
                return;
            }
        }
        change(() -> foreignRoutes = routes);
    }

    private static EndpointTable.Contribution read(EndpointProvider provider) {
        Bundle bundle = FrameworkUtil.getBundle(provider.getClass());
        String owner = bundle == null
                ? provider.getClass().getName()
                : "bundle " + bundle.getSymbolicName() + " " + bundle.getVersion();
        try {
            return new EndpointTable.Contribution(owner, List.copyOf(provider.endpoints()), "");
        } catch (RuntimeException | LinkageError e) {
            return new EndpointTable.Contribution(
                    owner, List.of(), ClusterException.of(e).getMessage());
        }
    }

    private void change(Runnable change) {
        synchronized (contributions) {
            change.run();
            EndpointTable table = EndpointTable.of(builtIn, List.copyOf(contributions.values()), foreignRoutes);
            Snapshot before = current;
            if (closed || table.equals(before.table)) {
                return;
            }
            table.refusals().stream()
                    .filter(refusal -> !before.table.refusals().contains(refusal))
                    .forEach(refusal -> LOG.error("{}", refusal));
            current = snapshot(before.revision + 1, table, before.problems);
        }
        try {
            // Outside the lock, because the listeners of the service run on this thread.
            registration.setProperties(revisionProperty());
        } catch (IllegalStateException unregistered) {
            LOG.debug("the endpoints changed while the bundle was stopping", unregistered);
        }
    }

    private Dictionary<String, ?> revisionProperty() {
        return FrameworkUtil.asDictionary(Map.of("revision", current.revision));
    }

    private Snapshot snapshot(long revision, EndpointTable table, List<Problem> before) {
        List<Problem> problems = List.of();
        if (!table.refusals().isEmpty()) {
            int more = table.refusals().size() - 1;
            problems = List.of(new Problem(
                    "endpoint-refused",
                    table.refusals().get(0) + (more == 0 ? "" : "; the log names " + more + " more"),
                    before.isEmpty()
                            ? executors.clock().instant()
                            : before.get(0).since()));
        }
        Map<List<String>, Endpoint> byRoute = new HashMap<>();
        Set<String> secrets = new HashSet<>();
        for (Endpoint endpoint : table.endpoints()) {
            byRoute.put(List.of(endpoint.name(), endpoint.method(), endpoint.path()), endpoint);
            secrets.addAll(endpoint.secretParameters());
        }
        return new Snapshot(
                revision,
                table,
                table.endpoints().stream().map(this::route).toList(),
                byRoute,
                Set.copyOf(secrets),
                problems);
    }

    private Route route(Endpoint endpoint) {
        Route.Handler declared = endpoint.rawHandler()
                .orElseGet(() ->
                        new JsonHandlerAdapter(endpoint, endpoint.jsonHandler().orElseThrow(), executors));
        EmptyParameters empty = new EmptyParameters(endpoint);
        // The check follows the binding, which turns a list of blanks and commas into an empty value.
        Route.Handler handler = references.bind(endpoint, exchange -> {
            empty.check(exchange.request());
            return declared.handle(exchange);
        });
        Route.Access access = endpoint.permission() == Permission.NONE ? Route.Access.ANYONE : Route.Access.USERS;
        return new Route(
                endpoint.name(),
                endpoint.method(),
                endpoint.path(),
                access,
                endpoint.isSensitive() ? new SensitiveHandler(endpoint, handler) : handler);
    }

    List<Route> routes() {
        return current.routes;
    }

    /** A route whose endpoint has just been removed is for administrators. */
    Requirement requirement(Route route) {
        return endpointOf(route).map(Endpoint::requirement).orElse(Requirement.ADMIN);
    }

    Optional<Endpoint> endpointOf(Route route) {
        return Optional.ofNullable(current.byRoute.get(List.of(route.name(), route.method(), route.path())));
    }

    Set<String> secretParameters() {
        return current.secretParameters;
    }

    long revision() {
        return current.revision;
    }

    @Override
    public List<Endpoint> endpoints() {
        readDeferred();
        return current.table.endpoints();
    }

    @Override
    public List<Problem> problems() {
        return current.problems;
    }

    @Override
    public CompletionStage<Void> dispatch(Exchange exchange) {
        if (closed) {
            return Replies.error(exchange, ErrorCode.UNAVAILABLE.httpStatus(), "restapi is stopping");
        }
        readDeferred();
        Exchange.Request request = exchange.request();
        Set<String> allowed = new TreeSet<>();
        for (Route route : routes()) {
            Map<String, String> variables = PathPattern.of(route.path()).match(request.path());
            if (variables != null && route.method().equals(request.method())) {
                InProcessExchange call = new InProcessExchange(exchange, variables);
                if (!call.caller().meets(requirement(route))) {
                    return Replies.error(exchange, 403, "forbidden: the caller's role does not allow " + route.name());
                }
                running.add(call);
                return call.run(route.handler()).whenComplete((done, failure) -> running.remove(call));
            }
            if (variables != null) {
                allowed.add(route.method());
            }
        }
        return allowed.isEmpty()
                ? Replies.error(exchange, 404, Replies.unknownRoute(request.path()))
                : Replies.error(exchange.header("Allow", String.join(", ", allowed)), 405, "method not allowed");
    }

    /** Ends event streams and in-process calls; the HTTP server ends its own requests. */
    @Deactivate
    @Override
    public void close() {
        synchronized (contributions) {
            if (closed) {
                return;
            }
            closed = true;
        }
        registration.unregister();
        running.forEach(InProcessExchange::stop);
        parts.close();
        pins.close();
        storage.close();
        events.close();
    }
}
