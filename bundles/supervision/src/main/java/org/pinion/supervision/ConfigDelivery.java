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
package org.pinion.supervision;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether the components are still reacting to a change of settings. Config Admin delivers its events in order on one thread, so
 * all earlier ones have been processed when a marker arrives. One thread at a time calls {@link #running}.
 */
final class ConfigDelivery implements ConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    private static final String MARKER = "org.pinion.supervision.marker";

    private final ConfigurationAdmin admin;
    private final InstantSource clock;

    /** The PIDs that have changed since the last marker was sent. */
    private final Set<String> changed = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Delivery awaited;

    /** The changes that precede a marker. */
    record Delivery(long sentMillis, Set<String> pids) {}

    ConfigDelivery(ConfigurationAdmin admin, InstantSource clock) {
        this.clock = clock;
        this.admin = admin;
    }

    /** The listener that learns of a change before any component does. */
    SynchronousConfigurationListener changes() {
        return event -> {
            if (!event.getPid().equals(MARKER)) {
                changed.add(event.getPid());
            }
        };
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        if (event.getPid().equals(MARKER)) {
            awaited = null;
        }
    }

    /** The unfinished delivery, if it has settings of a plugin's components. A replacement is not blamed for its predecessor. */
    Optional<Delivery> running(Bundle plugin, Collection<ComponentDescriptionDTO> components) {
        Delivery delivery = awaited;
        if (delivery == null && !changed.isEmpty()) {
            sendMarker();
        }
        return Optional.ofNullable(delivery)
                .filter(one -> plugin.getLastModified() <= one.sentMillis)
                .filter(one -> components.stream()
                        .flatMap(component -> Stream.of(component.configurationPid))
                        .anyMatch(one.pids::contains));
    }

    private void sendMarker() {
        Set<String> pids = Set.copyOf(changed);
        changed.removeAll(pids);
        awaited = new Delivery(clock.millis(), pids);
        try {
            admin.getConfiguration(MARKER, "?").delete();
        } catch (IOException | IllegalStateException e) {
            awaited = null;
            LOG.debug("cannot follow the delivery of a change of settings", e);
        }
    }
}
