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
package org.pinion.events;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostListener;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.Alert;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.events.Event;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.StatusListener;

/** Publishes the changes of the pin set, of local pin statuses and of connections, and alerts. Any thread. */
@Component(
        name = "org.pinion.events.builtin",
        service = {PinsetListener.class, AlertListener.class, StatusListener.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class BuiltInEvents implements PinsetListener, AlertListener, StatusListener, HostListener, AutoCloseable {
    private static final int MAX_ERROR_CHARS = Event.MAX_TEXT_CHARS / 2;

    private final MemoryEventLog log;
    private final PeerId self;
    private final Parts parts;
    private final Part<Host> host;
    private @Nullable Host observed;
    private @Nullable Registration connections;

    /** Starts to observe the cluster's host. */
    @Activate
    public BuiltInEvents(BundleContext context, @Reference MemoryEventLog log, @Reference Secrets secrets) {
        this.log = log;
        this.self = secrets.peerId();
        this.parts = new Parts(context);
        this.host = parts.of(Host.class, "(pinion.host=cluster)");
        host.listen(this::followHost);
        followHost();
    }

    private synchronized void followHost() {
        Host current = host.now();
        if (Objects.equals(current, observed)) {
            return;
        }
        observed = current;
        Registration old = connections;
        connections = current == null ? null : current.listen(this);
        if (old != null) {
            old.close();
        }
    }

    @Override
    public void pinned(Pin pin) {
        log.publishLazily(() -> new Event("pin_added", Map.of("pin", pin)));
    }

    @Override
    public void unpinned(Pin pin) {
        log.publishLazily(() -> new Event("pin_removed", Map.of("pin", pin)));
    }

    @Override
    public void alert(Alert alert) {
        log.publish(new Event("alert", Map.of("alert", alert)));
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        String shortened = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
        log.publishLazily(() -> statusEvent(cid, status, shortened, attempts));
    }

    private Event statusEvent(Cid cid, TrackerStatus status, String error, int attempts) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cid", cid);
        fields.put("peer", self);
        fields.put("status", status.text());
        fields.put("error", error);
        fields.put("attempt_count", attempts);
        return new Event("status_changed", fields);
    }

    @Override
    public void peerConnected(PeerId peer) {
        log.publish(new Event("peer_up", Map.of("peer", peer)));
    }

    @Override
    public void peerDisconnected(PeerId peer) {
        log.publish(new Event("peer_down", Map.of("peer", peer)));
    }

    @Deactivate
    @Override
    public void close() {
        parts.close();
        followHost();
    }
}
