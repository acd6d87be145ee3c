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
import java.util.List;
import java.util.Map;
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
import org.pinion.api.common.pins.CallerPart;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Parts;

/**
 * The IPFS Pinning Services API (https://ipfs.github.io/pinning-services-api-spec, version 1). Users work with
 * their own requests ({@link RequestCalls}), and operators with the pin set itself ({@link PinsetCalls}).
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
    private volatile AccessSettings access;
    private final Parts parts;
    private final PinsetCalls pins;
    private final RequestCalls requests;

    /** Checks the section. */
    @Activate
    public PinningServiceApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference HttpSettingsReader reader,
            @Reference Executors executors) {
        this.reader = reader;
        this.settings = reader.read(PID, section);
        this.access = AccessSettings.of(section);
        this.parts = new Parts(context);
        this.pins = new PinsetCalls(parts, executors);
        this.requests = new RequestCalls(parts, pins);
    }

    /** Takes changed settings: the server reads them with the next request, and opens listeners again that differ. */
    @Modified
    void modified(Map<String, Object> section) {
        settings = reader.read(PID, section);
        access = AccessSettings.of(section);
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
    public boolean derivesHead(Route route) {
        // IPFS Cluster refuses HEAD here.
        return false;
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
    public Requirement requirement(@Nullable Route route, Exchange.Request request) {
        return switch (route == null ? "" : route.name()) {
            case "Health" -> Requirement.NONE;
            case "ListPins", "GetPin", "Token" -> Requirement.scoped(Permission.READ);
            case "AddPin" -> Requirement.scoped(Permission.ADD);
            case "ReplacePin", "RemovePin" -> Requirement.scoped(Permission.WRITE);
            default -> Requirement.ADMIN;
        };
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        if (status == ErrorCode.UNAVAILABLE.httpStatus()) {
            exchange.header("Retry-After", "1");
        }
        String reason = switch (status) {
            case 400 -> "BAD_REQUEST";
            case 401 -> "UNAUTHORIZED";
            case 403 -> isOperator(exchange) ? "REQUEST_FAILED" : "FORBIDDEN";
            case 404 -> "NOT_FOUND";
            case 413 -> "REQUEST_TOO_LARGE";
            case 503 -> "SERVICE_UNAVAILABLE";
            default -> status < 500 ? "REQUEST_FAILED" : "INTERNAL_SERVER_ERROR";
        };
        PinStatusJson.error(exchange, status, reason, message);
    }

    private CompletionStage<Void> list(Exchange exchange) {
        return isOperator(exchange) ? pins.list(exchange) : requests.list(exchange);
    }

    private CompletionStage<Void> add(Exchange exchange) throws IOException {
        PinObject wanted = PinObject.read(body(exchange));
        return isOperator(exchange) ? pins.add(exchange, wanted) : requests.add(exchange, wanted);
    }

    private CompletionStage<Void> get(Exchange exchange) {
        return isOperator(exchange) ? pins.get(exchange) : requests.get(exchange);
    }

    private CompletionStage<Void> replace(Exchange exchange) throws IOException {
        return isOperator(exchange)
                ? pins.replace(exchange, PinsetCalls.requestId(exchange), PinObject.read(body(exchange)))
                : requests.replace(exchange, PinObject.read(body(exchange)));
    }

    private CompletionStage<Void> remove(Exchange exchange) {
        return isOperator(exchange) ? pins.remove(exchange) : requests.remove(exchange);
    }

    private static boolean isOperator(Exchange exchange) {
        return CallerPart.isOperator(exchange.caller());
    }

    private CompletionStage<Void> token(Exchange exchange) {
        String token = exchange.token(null)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAUTHORIZED, "no tokens: pinsvcapi.basic_auth_credentials has no users"));
        return PinStatusJson.send(exchange, 200, Map.of("token", token));
    }

    private static CompletionStage<Void> health(Exchange exchange) {
        exchange.status(204);
        return CompletableFuture.completedFuture(null);
    }

    private static byte[] body(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new ClusterException(ErrorCode.TOO_LARGE, "the body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        return body;
    }
}
