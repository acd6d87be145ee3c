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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.Alert;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Versions;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.HttpSettingsReader;
import org.pinion.spi.http.Route;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.StatusListener;

/** The cluster's REST API: routes as data, answered from whatever components are there. */
@Component(
        name = RestApi.PID,
        service = {HttpApi.class, PinsetListener.class, AlertListener.class, StatusListener.class},
        configurationPid = RestApi.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RestApi implements HttpApi, PinsetListener, AlertListener, StatusListener, HostListener {
    static final String PID = "org.pinion.api.restapi";

    /** Events that a reader who comes back can still get. */
    private static final int KEPT_EVENTS = 4096;

    private final HttpSettingsReader reader;
    private final BundleContext context;
    private volatile HttpSettings settings;
    private volatile Optional<HttpSettings> legacySettings;
    private final List<Route> routes;
    private final Events events;
    private final PeerId self;
    private final Parts parts;
    private final PinRoutes pins;
    private final Part<Host> host;
    private @Nullable Host heard;
    private @Nullable Registration connections;
    private @Nullable ServiceRegistration<HttpApi> legacy;

    /** Checks the section. */
    @Activate
    public RestApi(
            BundleContext context,
            Map<String, Object> section,
            @Reference Secrets secrets,
            @Reference HttpSettingsReader reader,
            @Reference Executors executors) {
        this.context = context;
        this.reader = reader;
        this.settings = RestSettings.of(section, reader);
        this.legacySettings = RestSettings.legacy(section, reader);
        this.self = secrets.peerId();
        this.events = new Events(executors, KEPT_EVENTS);
        this.parts = new Parts(context);
        this.pins = new PinRoutes(parts, executors);
        StatusRoutes statusRoutes = new StatusRoutes(parts, pins, executors);
        // ours come first: what follows decides between the reference's 404 and 405
        List<Route> all = new ArrayList<>(statusRoutes.syncs());
        all.addAll(new BulkRoutes(parts, executors).routes());
        all.addAll(new StateRoutes(parts, executors).routes());
        all.add(new FollowerTemplateRoute(parts, this::settings).route());
        all.add(new Route("Events", "GET", "/events", events::read));
        all.add(new Route("OpenApi", "GET", "/openapi.json", this::document));
        // the order is the reference's: it decides between 404 and 405, and that "recover" is no CID
        all.addAll(new PeerRoutes(parts, executors).routes());
        all.addAll(new AddRoutes(parts, executors).routes());
        all.addAll(pins.allocations());
        all.addAll(statusRoutes.routes());
        all.addAll(pins.changes());
        all.addAll(new HealthRoutes(parts).routes());
        this.routes = List.copyOf(all);
        host = parts.of(Host.class, "(pinion.host=cluster)");
        host.listen(this::hear);
        hear();
        openLegacy();
    }

    /** Takes changed settings: the server reads them with the next request, and opens listeners again that differ. */
    @Modified
    synchronized void modified(Map<String, Object> section) {
        HttpSettings changed = RestSettings.of(section, reader);
        Optional<HttpSettings> old = RestSettings.legacy(section, reader);
        settings = changed;
        if (!old.equals(legacySettings)) {
            legacySettings = old;
            closeLegacy();
            openLegacy();
        }
    }

    private void openLegacy() {
        legacySettings.ifPresent(old -> legacy = context.registerService(HttpApi.class, new Legacy(this, old), null));
    }

    private void closeLegacy() {
        ServiceRegistration<HttpApi> old = legacy;
        legacy = null;
        if (old != null) {
            old.unregister();
        }
    }

    /** Ends the readers of events; the server ends everything else. */
    @Deactivate
    synchronized void close() {
        closeLegacy();
        parts.close();
        pins.close();
        hear();
        events.close();
    }

    private CompletionStage<Void> document(Exchange exchange) {
        byte[] text = OpenApi.of(routes, Versions.FULL);
        exchange.header("Content-Type", "application/json").header("Content-Length", Integer.toString(text.length));
        return exchange.write(ByteBuffer.wrap(text));
    }

    // ---- what happens, for the readers of events ----

    @Override
    public void pinned(Pin pin) {
        events.publish("pin_added", out -> JsonRecords.pin(out.raw("\"pin\":"), pin, false));
    }

    @Override
    public void unpinned(Pin pin) {
        events.publish("pin_removed", out -> JsonRecords.pin(out.raw("\"pin\":"), pin, false));
    }

    @Override
    public void alert(Alert alert) {
        events.publish("alert", out -> JsonRecords.alert(out.raw("\"alert\":"), alert));
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        events.publish("status_changed", out -> {
            JsonRecords.cid(out.raw("\"cid\":"), cid);
            out.raw(",\"peer\":").quoted(self.toString());
            out.raw(",\"status\":").quoted(status.text());
            out.raw(",\"error\":").string(error).raw(",\"attempt_count\":").number(attempts);
        });
    }

    @Override
    public void peerConnected(PeerId peer) {
        events.publish("peer_up", out -> out.raw("\"peer\":").quoted(peer.toString()));
    }

    @Override
    public void peerDisconnected(PeerId peer) {
        events.publish("peer_down", out -> out.raw("\"peer\":").quoted(peer.toString()));
    }

    /** Listens to the cluster's host that is there now. */
    private synchronized void hear() {
        Host now = host.now();
        if (Objects.equals(now, heard)) {
            return;
        }
        heard = now;
        Registration old = connections;
        connections = now == null ? null : now.listen(this);
        if (old != null) {
            old.close();
        }
    }

    @Override
    public String name() {
        return "restapi";
    }

    @Override
    public HttpSettings settings() {
        return settings;
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    @Override
    public void fail(Exchange exchange, int status, String message) {
        if (status == ErrorCode.UNAVAILABLE.httpStatus()) {
            exchange.header("Retry-After", "1");
        }
        Replies.document(exchange, status, out -> JsonRecords.error(out, status, message));
    }
}
