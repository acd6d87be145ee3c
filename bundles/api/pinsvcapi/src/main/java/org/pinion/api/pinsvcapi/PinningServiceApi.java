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
package org.pinion.api.pinsvcapi;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.pinsvcapi.PinStatusJson.Status;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Peers;
import org.pinion.spi.cluster.PinStatuses;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.exec.CallerWaits;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.CrossSiteGuard;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinIndexes;

/**
 * The IPFS Pinning Services API (https://ipfs.github.io/pinning-services-api-spec, version 1) over the shared pin set. A
 * CID is pinned once in a cluster, so it is also the request id: pinning it again changes its pin.
 */
@Component(
        name = PinningServiceApi.PID,
        service = HttpApi.class,
        configurationPid = PinningServiceApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class PinningServiceApi implements HttpApi {
    static final String PID = "org.pinion.api.pinsvcapi";

    private static final int MAX_BODY_BYTES = 256 << 10;

    private final HttpSettingsReader reader;
    private volatile HttpSettings settings;
    private final Executors executors;
    private final Listing listing;
    private final Parts parts;
    private final Part<Pinset> pinset;
    private final Part<PinStatuses> statuses;
    private final Part<Peers> peers;
    private final Part<PinIndexes> indexes;

    /** Checks the section. */
    @Activate
    public PinningServiceApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference Executors executors) {
        this.reader = reader;
        this.settings = reader.read(PID, section);
        this.executors = executors;
        this.listing = new Listing(executors::nanoTime);
        this.parts = new Parts(context);
        this.pinset = parts.of(Pinset.class);
        this.statuses = parts.of(PinStatuses.class);
        this.peers = parts.of(Peers.class);
        this.indexes = parts.of(PinIndexes.class);
    }

    /** Takes changed settings: the server reads them with the next request, and opens listeners again that differ. */
    @Modified
    void modified(Map<String, Object> section) {
        settings = reader.read(PID, section);
    }

    /** Who waits for a component gets an error. */
    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public String name() {
        return "pinsvcapi";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    /** As in Kubo: clients put long lists of CIDs into it. */
    @Override
    public int maxRequestLineBytes() {
        return 1 << 20;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                new Route("ListPins", "GET", "/pins", this::list),
                new Route("AddPin", "POST", "/pins", this::add),
                new Route("GetPin", "GET", "/pins/{requestid}", this::get),
                new Route("ReplacePin", "POST", "/pins/{requestid}", this::replace),
                new Route("RemovePin", "DELETE", "/pins/{requestid}", this::remove),
                new Route("Token", "POST", "/token", this::token),
                new Route("Health", "GET", "/health", PinningServiceApi::health));
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        if (status == ErrorCode.UNAVAILABLE.httpStatus()) {
            exchange.header("Retry-After", "1");
        }
        String reason = switch (status) {
            case 400 -> "BAD_REQUEST";
            case 401 -> "UNAUTHORIZED";
            case 404 -> "NOT_FOUND";
            case 413 -> "REQUEST_TOO_LARGE";
            case 503 -> "SERVICE_UNAVAILABLE";
            default -> status < 500 ? "REQUEST_FAILED" : "INTERNAL_SERVER_ERROR";
        };
        PinStatusJson.error(exchange, status, reason, message);
    }

    /**
     * The default CORS settings allow any origin but no {@code Authorization} header, which every client of this protocol
     * sends. They would therefore show the pins only to pages that are not its clients.
     */
    private void refuseForeignReader(Exchange.Request request) {
        HttpSettings.Cors cors = settings.cors();
        boolean anyOrigin =
                cors.allowedOrigins().isEmpty() || cors.allowedOrigins().contains("*");
        boolean forClients = cors.allowedHeaders().stream()
                .anyMatch(name -> name.equals("*") || name.equalsIgnoreCase("authorization"));
        if (anyOrigin && !forClients && request.header("origin").isPresent()) {
            CrossSiteGuard.foreignOrigin(request).ifPresent(origin -> {
                throw new ClusterException(
                        ErrorCode.FORBIDDEN,
                        "pages of " + origin + " may not read pins here; name the origin in"
                                + " api.pinsvcapi.cors_allowed_origins");
            });
        }
    }

    private CompletionStage<Void> list(Exchange exchange) {
        refuseForeignReader(exchange.request());
        ListQuery query = ListQuery.of(exchange.request());
        if (query.cids().isEmpty()) {
            Window.Page page = listing.page(query, pinset.get(), statuses.get(), indexes.get());
            return PinStatusJson.send(exchange, page.count(), page.results());
        }
        List<CompletableFuture<GlobalPinInfo>> asked = new ArrayList<>();
        for (Cid cid : query.cids()) {
            asked.add(statuses.call(all -> all.status(cid)).toCompletableFuture());
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> indexes.call(rows -> {
                    List<Status> found = new ArrayList<>();
                    asked.forEach(answer -> offer(query, rows, answer.join(), found));
                    found.sort(Comparator.comparingLong(Status::created).reversed());
                    return PinStatusJson.send(
                            exchange, found.size(), found.subList(0, Math.min(found.size(), query.limit())));
                }));
    }

    private static void offer(ListQuery query, PinIndexes rows, GlobalPinInfo pin, List<Status> into) {
        PinState.of(pin.peers().values()).ifPresent(state -> {
            long created = created(rows, pin.cid(), pin.created());
            if (query.wants(pin, state, created)) {
                into.add(Status.of(pin, state, created));
            }
        });
    }

    /** The time that listings give this pin, which depends on the others of its second. */
    private static long created(PinIndexes rows, Cid cid, @Nullable Instant made) {
        Moments moments = new Moments();
        long second = Moments.second(made);
        if (second > 0) {
            try (Cursor<Cid> others = rows.madeIn(second)) {
                for (Cid other = others.next(); other != null && other.compareTo(cid) < 0; other = others.next()) {
                    moments.next(other, made);
                }
            }
        }
        return moments.next(cid, made);
    }

    private CompletionStage<Void> add(Exchange exchange) throws IOException {
        PinObject wanted = PinObject.read(body(exchange));
        return CallerWaits.during(() -> pinset.call(pins -> pins.pin(wanted.pin())))
                .thenCompose(pin -> accepted(exchange, wanted, pin));
    }

    private CompletionStage<Void> get(Exchange exchange) {
        refuseForeignReader(exchange.request());
        Cid cid = requestId(exchange);
        return statuses.call(all -> all.status(cid))
                .thenCompose(info -> pinset.call(pins -> indexes.call(rows -> {
                    PinState state = PinState.of(info.peers().values()).orElseGet(() -> {
                        requirePinned(pins, cid);
                        return PinState.QUEUED;
                    });
                    return PinStatusJson.send(
                            exchange, 200, Status.of(info, state, created(rows, cid, info.created())));
                })));
    }

    /** The new pin is durable before the old one is removed; with the same CID there is nothing to remove. */
    private CompletionStage<Void> replace(Exchange exchange) throws IOException {
        Cid old = requestId(exchange);
        PinObject wanted = PinObject.read(body(exchange));
        Pinset pins = pinset.get();
        requirePinned(pins, old);
        return pins.pin(wanted.pin())
                .thenCompose(pin -> old.equals(pin.cid())
                        ? CompletableFuture.completedFuture(pin)
                        : pins.unpin(old).thenApply(removed -> pin))
                .thenCompose(pin -> accepted(exchange, wanted, pin));
    }

    private CompletionStage<Void> remove(Exchange exchange) {
        Cid cid = requestId(exchange);
        return pinset.call(pins -> pins.unpin(cid))
                .thenAccept(removed -> exchange.status(202).header("Content-Length", "0"));
    }

    private CompletionStage<Void> token(Exchange exchange) {
        String token = exchange.token(null)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAUTHORIZED, "no tokens: pinsvcapi.basic_auth_credentials has no users"));
        return PinStatusJson.send(exchange, 200, out -> {
            out.writeStartObject();
            out.writeStringField("token", token);
            out.writeEndObject();
        });
    }

    private static CompletionStage<Void> health(Exchange exchange) {
        exchange.status(204);
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> accepted(Exchange exchange, PinObject wanted, Pin pin) {
        Instant made = pin.timestamp() == null ? executors.clock().instant() : pin.timestamp();
        return delegates(pin)
                .thenCompose(delegates -> indexes.call(rows -> {
                    long created = created(rows, pin.cid(), made);
                    return PinStatusJson.send(exchange, 202, new Status(wanted, PinState.QUEUED, created, delegates));
                }));
    }

    /** The IPFS nodes that will pin it; one that cannot be asked is left out. */
    private CompletionStage<Set<Multiaddr>> delegates(Pin pin) {
        if (pin.allocations().isEmpty()) {
            // everywhere: the tracker of each peer knows its node
            return statuses.call(all -> all.status(pin.cid())).handle((info, failure) -> {
                Set<Multiaddr> found = new LinkedHashSet<>();
                if (info != null) {
                    for (PeerPinStatus peer : info.peers().values()) {
                        if (peer.status() != TrackerStatus.REMOTE) {
                            PinStatusJson.addressed(found, peer.ipfsPeerId(), peer.ipfsAddresses());
                        }
                    }
                }
                return found;
            });
        }
        return peers.call(all -> nodes(all, pin.allocations()));
    }

    private static CompletionStage<Set<Multiaddr>> nodes(Peers all, List<PeerId> holders) {
        Set<Multiaddr> found = new LinkedHashSet<>();
        CompletionStage<Void> chain = CompletableFuture.completedFuture(null);
        for (PeerId peer : holders) {
            chain = chain.thenCompose(before -> all.ipfsId(peer).handle((node, failure) -> {
                if (node != null) {
                    PinStatusJson.addressed(found, node.id(), node.addresses());
                }
                return null;
            }));
        }
        return chain.thenApply(done -> found);
    }

    private static void requirePinned(Pinset pins, Cid cid) {
        if (pins.get(cid).isEmpty()) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "no pin with requestid " + cid);
        }
    }

    /** Request ids are CIDs here, so another text is one that was never given out. */
    private static Cid requestId(Exchange exchange) {
        String text = exchange.request().variable("requestid");
        try {
            return Cid.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "no pin with requestid " + text, e);
        }
    }

    private static byte[] body(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new ClusterException(ErrorCode.TOO_LARGE, "the body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        return body;
    }
}
