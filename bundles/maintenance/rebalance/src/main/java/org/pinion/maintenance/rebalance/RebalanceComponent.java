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
package org.pinion.maintenance.rebalance;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.run.RebalanceCoordinator;
import org.pinion.maintenance.rebalance.run.RebalanceParts;
import org.pinion.maintenance.rebalance.run.RebalanceRecords;
import org.pinion.maintenance.rebalance.run.RebalanceService;
import org.pinion.maintenance.rebalance.run.RebalanceSettings;
import org.pinion.maintenance.rebalance.run.RebalanceStatus;
import org.pinion.maintenance.rebalance.run.RebalanceStatus.State;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.RecordListener;

/** Registers the rebalance with the peer: its endpoints, moves, query, problems and metrics. */
@Component(
        name = "org.pinion.maintenance.rebalance",
        service = {
            EndpointProvider.class,
            MoveSource.class,
            RecordListener.class,
            QueryHandler.class,
            ProblemSource.class,
            FigureSource.class
        },
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RebalanceComponent
        implements EndpointProvider, MoveSource, RecordListener, QueryHandler, ProblemSource, FigureSource {
    /** Longer than any hold that the controller's daily hours cause. */
    private static final Duration HELD_TOO_LONG = Duration.ofHours(24);

    private final Parts parts;
    private final InstantSource clock;
    private final RebalanceCoordinator coordinator;
    private final RebalanceEndpoints endpoints;
    private volatile RebalanceSettings settings;

    /** Takes its section of service.json, and resumes a rebalance that the records show as active. */
    @Activate
    public RebalanceComponent(BundleContext context, Map<String, Object> section, @Reference Executors executors) {
        settings = RebalanceSettings.of(section);
        parts = new Parts(context);
        clock = executors.clock();
        RebalanceParts others = RebalanceParts.of(parts);
        coordinator = new RebalanceCoordinator(others, executors, this::settings);
        endpoints = new RebalanceEndpoints(
                new RebalanceService(others, coordinator, clock, this::settings), new RebalanceDocuments(others));
        others.records().listen(coordinator::refresh);
        coordinator.refresh();
    }

    private RebalanceSettings settings() {
        return settings;
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = RebalanceSettings.of(section);
        coordinator.refresh();
    }

    @Deactivate
    void close() {
        endpoints.close();
        parts.close();
        coordinator.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return endpoints.endpoints();
    }

    @Override
    public String reason() {
        return coordinator.reason();
    }

    @Override
    public Optional<Move> next() {
        return coordinator.next();
    }

    @Override
    public void finished(Move move, boolean moved) {
        coordinator.finished(move, moved);
    }

    @Override
    public void changed(String table, String key) {
        if (table.equals(RebalanceRecords.TABLE)) {
            coordinator.refresh();
        }
    }

    @Override
    public String name() {
        return RebalanceService.STATUS_QUERY;
    }

    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        return Cursor.of(List.of(coordinator.localStatus().toDocument()));
    }

    @Override
    public List<Problem> problems() {
        RebalanceStatus status = coordinator.controlledStatus().orElse(RebalanceStatus.IDLE);
        Instant since = coordinator.stateSince();
        if (status.state() == State.INCOMPLETE) {
            return List.of(new Problem(
                    "rebalance-incomplete",
                    "the rebalance ended early: " + status.reason()
                            + "; remove the cause and run `rebalance` again, or dismiss this with `rebalance stop`",
                    since));
        }
        if (status.state() == State.HELD && since.plus(HELD_TOO_LONG).isBefore(clock.instant())) {
            return List.of(new Problem(
                    "rebalance-held",
                    "the rebalance has been held for over " + HELD_TOO_LONG.toHours() + " hours: " + status.reason()
                            + "; remove the cause, or run `rebalance stop`",
                    since));
        }
        return List.of();
    }

    @Override
    public List<Figure> figures() {
        RebalanceStatus status = coordinator.controlledStatus().orElse(RebalanceStatus.IDLE);
        RebalanceStatus.Progress progress = status.progress();
        boolean active = status.state().isActive();
        return List.of(
                Figure.gauge(
                        "pinion_rebalance_active", "Whether this peer controls an active rebalance", active ? 1 : 0),
                Figure.gauge(
                        "pinion_rebalance_held",
                        "Whether the rebalance that this peer controls is held",
                        status.state() == State.HELD ? 1 : 0),
                Figure.gauge("pinion_rebalance_moved_bytes", "Bytes that the latest rebalance has moved", (double)
                        progress.bytes()),
                Figure.gauge(
                        "pinion_rebalance_remaining_bytes",
                        "Bytes that the active rebalance has yet to move",
                        active ? (double) Math.max(0, progress.plannedBytes() - progress.bytes()) : 0));
    }
}
