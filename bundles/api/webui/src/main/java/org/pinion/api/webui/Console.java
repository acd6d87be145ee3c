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

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.BrowserSignIn;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.http.AccessSettings.Authentication;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.toolkit.internal.PublicGateway;

/** Serves the console beside the REST API, whenever and wherever that is there. */
@Component(
        name = Console.PID,
        service = {},
        immediate = true,
        configurationPid = Console.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class Console {
    static final String PID = "org.pinion.api.webui";

    /** Changes of the REST API that may wait. */
    private static final int MAX_CHANGES = 16;

    private final BundleContext context;
    private final Parts parts;
    private final Part<HttpApi> rest;
    private final Part<ApiAuthentication> authentication;
    private final Lane lane;
    private final Workers workers;
    private final List<Route> routes;
    private volatile ConsoleSettings settings;

    /** The API that is served beside {@link #there}; both belong to the lane. */
    private @Nullable ServiceRegistration<HttpApi> registration;

    private @Nullable HttpApi there;

    /** Where the peer's APIs listen: the gateway's address is shown. */
    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    volatile List<HttpListening> listening = List.of();

    @Reference(cardinality = MULTIPLE, policy = DYNAMIC)
    volatile List<Authenticator> authenticators = List.of();

    /** Waits for the REST API. */
    @Activate
    public Console(BundleContext context, Map<String, Object> section, @Reference Executors executors) {
        this.context = context;
        this.settings = ConsoleSettings.of(SectionValues.of(section));
        this.parts = new Parts(context);
        this.rest = parts.of(HttpApi.class, "(component.name=org.pinion.api.restapi)");
        this.authentication = parts.of(ApiAuthentication.class);
        this.lane = executors.lane("api.webui", MAX_CHANGES);
        this.workers = executors.workers("api.webui.search", 1, 1);
        List<Route> all = new ArrayList<>();
        History history = new History(parts, executors, lane);
        all.addAll(new OverviewRoutes(parts, () -> listening, this::rules, history).routes());
        all.add(new Route("Stuck", "GET", "/ui/api/stuck", new Stuck(parts, executors, workers)::answer));
        all.add(new Route("Owners", "GET", "/ui/api/owners", new OwnersRoute(parts)::answer));
        all.add(new Route("Members", "GET", "/ui/api/members", new MembersRoute(parts)::answer));
        all.addAll(new SettingsRoutes(parts, this::rules).routes());
        all.add(new Route("SignIn", "GET", "/ui/api/sign-in", Route.Access.ANYONE, this::offerSignIn));
        all.addAll(new SignInLinks(parts.of(BrowserSignIn.class)).routes());
        all.addAll(new Pages(new ConsoleFiles(context)).routes());
        this.routes = List.copyOf(all);
        parts.provide(PublicGateway.class, () -> settings.gateway());
        rest.listen(() -> lane.executeAlways(this::follow));
        new PendingStart("org.pinion.api.webui").during(context, lane, this::follow);
    }

    /** Takes changed settings; they count from the next request on. */
    @Modified
    void modified(Map<String, Object> section) {
        settings = ConsoleSettings.of(SectionValues.of(section));
    }

    private ConsoleSettings.Rules rules(Caller caller) {
        return settings.rules(caller);
    }

    private CompletionStage<Void> offerSignIn(Exchange exchange) {
        HttpApi api = rest.get();
        ApiAuthentication server = authentication.now();
        Authentication mode = api.access().authentication();
        return SignInOffer.of(
                        mode == Authentication.AUTO && server != null && server.isRequired()
                                ? Authentication.REQUIRED
                                : mode,
                        !api.settings().credentials().isEmpty(),
                        authenticators.stream()
                                .filter(Authenticator::isInUse)
                                .map(Authenticator::name)
                                .toList(),
                        exchange.request().header("authorization").isPresent())
                .send(exchange);
    }

    private void follow() {
        HttpApi now = rest.now();
        if (now != there) {
            leave();
            there = now;
            registration =
                    now == null ? null : context.registerService(HttpApi.class, new ConsoleApi(now, routes), null);
        }
    }

    private void leave() {
        ServiceRegistration<HttpApi> before = registration;
        registration = null;
        if (before != null) {
            before.unregister();
        }
    }

    @Deactivate
    void close() {
        lane.close();
        workers.close();
        leave();
        parts.close();
    }
}
