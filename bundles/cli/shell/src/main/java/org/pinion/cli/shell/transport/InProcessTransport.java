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
package org.pinion.cli.shell.transport;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.part.Part;

/** Carries the requests of one client to the endpoints of this peer. Any thread. */
public final class InProcessTransport implements AutoCloseable {
    /** A client needs an address; this one is never dialed. */
    private static final Multiaddr ADDRESS = Multiaddr.parse("/unix/in-process");

    private final Part<EndpointRegistry> endpoints;
    private final Part<AuditLog> audit;
    private final Executor workers;
    private final ShellUser user;
    private final List<FutureTask<?>> uploads = new CopyOnWriteArrayList<>();

    /**
     * Creates a transport for the local user.
     *
     * @param workers runs the handlers and uploads, which block
     */
    public InProcessTransport(Part<EndpointRegistry> endpoints, Part<AuditLog> audit, Executor workers) {
        this(endpoints, audit, workers, ShellUser.LOCAL);
    }

    private InProcessTransport(
            Part<EndpointRegistry> endpoints, Part<AuditLog> audit, Executor workers, ShellUser user) {
        this.user = user;
        this.endpoints = endpoints;
        this.audit = audit;
        this.workers = workers;
    }

    /** A new transport whose requests are those of another user. */
    public InProcessTransport as(ShellUser other) {
        return new InProcessTransport(endpoints, audit, workers, other);
    }

    /** A client on this transport. Closing it cancels its requests. */
    public ClusterClient client() {
        return client(Duration.ZERO);
    }

    /** A client whose requests fail after a timeout. */
    public ClusterClient client(Duration timeout) {
        return new ClusterClient(
                ClientSettings.of(ADDRESS).withTimeout(timeout), () -> new InProcessCall(user, workers, this::start));
    }

    /** Runs an upload of the client, and interrupts it if it still waits for its source when this transport is closed. */
    public void upload(Runnable sender) {
        FutureTask<Boolean> task = new FutureTask<>(sender, true);
        uploads.add(task);
        execute(task);
    }

    /**
     * Starts the handler of a request. Waits, as for any component, while the endpoints are being replaced.
     *
     * @throws ClusterException {@code UNAVAILABLE} if their bundle is not active, or too many requests are running
     */
    private void start(PipedExchange exchange) {
        EndpointRegistry registry;
        try {
            registry = endpoints.get();
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this command needs the endpoints of the bundle org.pinion.api.restapi, which is not active;"
                            + " bundle:list shows its state, and bundle:start or feature:install pinion-api-restapi brings it back",
                    e);
        }
        // The stage also captures what dispatch throws.
        execute(() -> CompletableFuture.completedStage(exchange)
                .thenCompose(registry::dispatch)
                .whenComplete((none, failure) -> exchange.finish(failure, () -> {
                    AuditLog log = audit.now();
                    if (log != null) {
                        RequestAudit.record(log, user, registry.endpoints(), exchange);
                    }
                })));
    }

    private void execute(Runnable task) {
        try {
            workers.execute(task);
        } catch (RejectedExecutionException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the shell cannot start another request: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        uploads.forEach(upload -> upload.cancel(true));
    }
}
