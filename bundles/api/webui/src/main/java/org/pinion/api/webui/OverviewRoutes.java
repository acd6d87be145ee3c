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
package org.pinion.api.webui;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.json.PlainJson;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.FreeSpace;

/** What the console shows first, in one answer that asks no other peer, and how figures went. */
final class OverviewRoutes {
    private static final String GATEWAY = "gateway";
    private static final int MAX_COUNTED_PINS = 10_000;

    private final Part<PinState> state;
    private final Part<PinTracker> tracker;
    private final Part<FreeSpace> space;
    private final Part<ClusterConfig> config;
    private final Part<HttpApi> gateway;
    private final Supplier<List<HttpListening>> listeners;
    private final Function<Caller, ConsoleSettings.Rules> rules;
    private final History history;

    OverviewRoutes(
            Parts parts,
            Supplier<List<HttpListening>> listeners,
            Function<Caller, ConsoleSettings.Rules> rules,
            History history) {
        this.state = parts.of(PinState.class);
        this.tracker = parts.of(PinTracker.class);
        this.space = parts.of(FreeSpace.class);
        this.config = parts.of(ClusterConfig.class);
        this.gateway = parts.of(HttpApi.class, "(component.name=org.pinion.api.gateway)");
        this.listeners = listeners;
        this.rules = rules;
        this.history = history;
    }

    List<Route> routes() {
        return List.of(
                new Route("Overview", "GET", "/ui/api/overview", this::overview),
                new Route("PinCount", "GET", "/ui/api/pin-count", this::pinCount),
                new Route("Space", "GET", "/ui/api/space", this::space),
                new Route("History", "GET", "/ui/api/history", history::answer));
    }

    private CompletionStage<Void> overview(Exchange exchange) {
        boolean seesAll = exchange.caller().seesAllPins();
        PinState pins = seesAll ? state.now() : null;
        PinTracker tracking = seesAll ? tracker.now() : null;
        ConsoleSettings.Rules now = rules.apply(exchange.caller());
        Map<String, @Nullable Object> fields = PlainJson.object("version", Versions.FULL);
        if (pins != null) {
            fields.put("pins", pins.size());
        }
        if (tracking != null) {
            fields.put("queued", tracking.pinQueueSize());
        }
        fields.put("gateway_url", now.gateway());
        fields.put("gateway_needs_token", gatewayNeedsToken());
        fields.put(
                "gateways",
                listeners.get().stream()
                        .filter(listening -> listening.api().equals(GATEWAY))
                        .flatMap(listening -> listening.addresses().stream())
                        .toList());
        fields.put("obstacle", now.obstacle());
        return ConsoleBodies.answer(exchange, fields);
    }

    /** The rows of the pin list, which leaves out shards and the pins of objects. No counter has that number, so a large pin set gets only its size. */
    private CompletionStage<Void> pinCount(Exchange exchange) {
        PinState pins = state.get();
        long all = pins.size();
        return ConsoleBodies.answer(
                exchange,
                all > MAX_COUNTED_PINS
                        ? Map.of("all", all)
                        : PlainJson.object("all", all, "listed", countListed(pins)));
    }

    private static long countListed(PinState pins) {
        return pins.list(null)
                .filter(pin -> (pin.type() == PinType.DATA || pin.type() == PinType.META)
                        && !OwnerMarks.isOwnedOnlyBy(pin, "object"))
                .map(Pin::type)
                .take(2 * MAX_COUNTED_PINS)
                .size();
    }

    private boolean gatewayNeedsToken() {
        HttpApi api = gateway.now();
        return api != null
                && (api.access().authentication() == AccessSettings.Authentication.REQUIRED
                        || !api.settings().credentials().isEmpty());
    }

    private CompletionStage<Void> space(Exchange exchange) {
        OptionalLong usable = space.get().usableBytes();
        ClusterSettings settings = config.get().settings();
        Map<String, Number> fields = new LinkedHashMap<>();
        usable.ifPresent(bytes -> fields.put("usable_bytes", bytes));
        fields.put("replication_factor_min", settings.replicationMin());
        fields.put("replication_factor_max", settings.replicationMax());
        return ConsoleBodies.answer(exchange, fields);
    }
}
