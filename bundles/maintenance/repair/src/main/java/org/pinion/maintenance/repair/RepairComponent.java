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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.maintenance.repair.control.FailureReporter;
import org.pinion.maintenance.repair.control.RepairController;
import org.pinion.maintenance.repair.control.StatusDocuments;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.maintenance.repair.peers.PeerStates;
import org.pinion.maintenance.repair.removal.Evacuations;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.StatusListener;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.PeerEvacuation;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.RecordListener;

/** Assembles the replica controller, and registers it with its listeners, queries, endpoints, problems and metrics. */
@Component(
        name = "org.pinion.maintenance.repair",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RepairComponent {
    private static final int MAX_WAITING_COMMANDS = 256;

    private final BundleContext context;
    private final Parts parts;
    private final Lane timers;
    private final PeerStates states;
    private final RepairController controller;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private final List<MoveSource> sources = new CopyOnWriteArrayList<>();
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
        this.context = context;
        settings = RepairSettings.of(section);
        parts = new Parts(context);
        timers = executors.lane("maintenance.repair.commands", MAX_WAITING_COMMANDS);
        RepairParts others = new RepairParts(secrets.peerId(), executors, parts);
        states = new PeerStates(others);
        controller = new RepairController(others, states, () -> settings, () -> sources);
        StatusDocuments documents = new StatusDocuments(others, states, controller);
        commands = new RepairCommands(others, states, controller, documents, this::pause);
        Evacuations evacuations = new Evacuations(others, states, controller, documents);
        RepairHealth health = new RepairHealth(others, controller);
        List<Endpoint> endpoints = RepairEndpoints.of(commands);

        registerListeners(evacuations);
        register(AllocationFilter.class, (peer, bytes) -> {
            Departure state = states.of(peer);
            return state == null ? Optional.empty() : Optional.of("is " + state.state());
        });
        registerQuery(StatusDocuments.QUERY, (caller, request) -> documents.local());
        registerQuery(FailureReporter.QUERY, (caller, request) -> {
            controller.failedAt(caller, FailureReporter.decode(request));
            return Map.of();
        });
        register(PeerEvacuation.class, evacuations);
        register(ProblemSource.class, health::problems);
        register(FigureSource.class, health::figures);
        register(EndpointProvider.class, () -> endpoints);
        register(ReplicaController.class, controller);
        others.records.listen(this::recordsChanged);
        others.state.listen(controller::rescan);
        controller.refresh();
    }

    private void registerListeners(Evacuations evacuations) {
        register(RecordListener.class, (table, key) -> {
            if (table.equals(PeerStates.TABLE) || table.equals(PeerStates.REPAIR_TABLE)) {
                recordsChanged();
            }
        });
        register(AlertListener.class, alert -> controller.refresh());
        register(StatusListener.class, (cid, status, error, attempts) -> {
            if (status == TrackerStatus.PIN_ERROR) {
                controller.failedHere(cid, CopyState.of(status, error, attempts));
            }
        });
        register(PinsetListener.class, new PinsetListener() {
            @Override
            public void pinned(Pin pin) {
                controller.pinned(pin);
                evacuations.pinned(pin);
            }

            @Override
            public void unpinned(Pin pin) {}
        });
    }

    private void recordsChanged() {
        states.invalidate();
        controller.refresh();
    }

    private <T> void register(Class<T> contract, T service) {
        services.add(context.registerService(contract, service, null));
    }

    private void registerQuery(String name, BiFunction<PeerId, Map<String, Object>, Map<String, Object>> handler) {
        register(QueryHandler.class, new QueryHandler() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
                return Cursor.of(List.of(handler.apply(caller, request)));
            }
        });
    }

    private void pause(Duration time) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        timers.schedule(time, () -> over.complete(true));
        RepairParts.await(over);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSource(MoveSource source) {
        sources.add(source);
        controller.wake();
    }

    void removeSource(MoveSource source) {
        sources.remove(source);
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = RepairSettings.of(section);
        controller.refresh();
    }

    @Deactivate
    void close() {
        services.forEach(ServiceRegistration::unregister);
        parts.close();
        controller.close();
        timers.close();
    }
}
