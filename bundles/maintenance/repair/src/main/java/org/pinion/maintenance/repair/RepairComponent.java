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
package org.pinion.maintenance.repair;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.maintenance.repair.control.RepairJobs;
import org.pinion.maintenance.repair.control.StatusDocuments;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.maintenance.repair.removal.Evacuations;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.placement.ReplicaController;

/** Assembles the replica controller, and registers it with its listeners, queries, endpoints, problems and metrics. */
@Component(
        name = "org.pinion.maintenance.repair",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RepairComponent {
    private final Parts parts;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final RepairJobs controller;
    private volatile RepairSettings settings;

    /** The commands, for tests in this package. */
    final RepairCommands commands;

    /** Takes its section of service.json, and starts watching the peers. */
    @Activate
    public RepairComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        settings = RepairSettings.of(section);
        parts = new Parts(context);
        RepairParts others = new RepairParts(secrets.peerId(), executors, parts);
        PeerStates states = new PeerStates(parts, executors);
        controller = new RepairJobs(others, states, () -> settings, wake -> parts.all(MoveSource.class, wake));
        StatusDocuments documents = new StatusDocuments(others, states, controller);
        commands = new RepairCommands(others, states, controller, documents, closed);
        Evacuations evacuations = new Evacuations(others, states, controller, documents);
        RepairHealth health = new RepairHealth(others, controller);

        states.start(controller::reconsider);
        registerListeners(evacuations);
        parts.provide(AllocationFilter.class, (peer, bytes) -> {
            Departure state = states.of(peer);
            return state == null ? Optional.empty() : Optional.of("is " + state.state());
        });
        parts.provide(PeerEvacuation.class, evacuations);
        parts.provide(ProblemSource.class, health::problems);
        parts.provide(FigureSource.class, health::figures);
        parts.provide(EndpointProvider.class, () -> RepairEndpoints.of(commands));
        parts.provide(ReplicaController.class, controller);
        others.state.listen(controller::rescan);
        controller.reconsider();
    }

    private void registerListeners(Evacuations evacuations) {
        parts.provide(AlertListener.class, alert -> controller.refresh());
        parts.provide(StatusListener.class, (cid, status, error, attempts) -> {
            if (status == TrackerStatus.PIN_ERROR) {
                controller.failedHere(cid, CopyState.of(status, error, attempts));
            }
        });
        parts.provide(PinsetListener.class, new PinsetListener() {
            @Override
            public void pinned(Pin pin) {
                controller.pinned(pin);
                evacuations.pinned(pin);
            }

            @Override
            public void unpinned(Pin pin) {}
        });
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = RepairSettings.of(section);
        controller.reconsider();
    }

    @Deactivate
    void close() {
        closed.complete(true);
        parts.close();
        controller.close();
    }
}
