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
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.maintenance.rebalance.run.Rebalance;
import org.pinion.maintenance.rebalance.run.Rebalance.State;
import org.pinion.maintenance.rebalance.run.RebalanceJob;
import org.pinion.maintenance.rebalance.run.RebalanceParts;
import org.pinion.maintenance.rebalance.run.RebalanceService;
import org.pinion.maintenance.rebalance.run.RebalanceSettings;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.MoveSource;

/** Registers the rebalance with the peer: its endpoints, moves, query, problems and metrics. */
@Component(
        name = "org.pinion.maintenance.rebalance",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class RebalanceComponent {
    /** Longer than any hold that the controller's daily hours cause. */
    private static final Duration HELD_TOO_LONG = Duration.ofHours(24);

    private final Parts parts;
    private final InstantSource clock;
    private final RebalanceJob job;
    private final RebalanceEndpoints endpoints;
    private volatile RebalanceSettings settings;

    /** Takes its section of service.json, and resumes a rebalance that the records show as active. */
    @Activate
    public RebalanceComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        settings = RebalanceSettings.of(section);
        parts = new Parts(context);
        clock = executors.clock();
        RebalanceParts others = new RebalanceParts(secrets.peerId(), executors, parts, () -> settings);
        job = new RebalanceJob(others);
        endpoints = new RebalanceEndpoints(new RebalanceService(others, job));
        parts.provide(MoveSource.class, job);
        parts.provide(EndpointProvider.class, endpoints::endpoints);
        parts.provide(ProblemSource.class, this::problems);
        parts.provide(FigureSource.class, this::figures);
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = RebalanceSettings.of(section);
        job.refresh();
    }

    @Deactivate
    void close() {
        endpoints.close();
        parts.close();
    }

    private List<Problem> problems() {
        Rebalance status = job.controlledStatus().orElse(Rebalance.IDLE);
        Instant since = job.stateSince();
        if (status.state() == State.INCOMPLETE) {
            return List.of(new Problem(
                    "rebalance-incomplete",
                    "the rebalance ended early: " + status.reason()
                            + "; remove the cause and run `rebalance start` again, or dismiss this with `rebalance stop`",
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

    private List<Figure> figures() {
        Rebalance status = job.controlledStatus().orElse(Rebalance.IDLE);
        Rebalance.Progress progress = status.progress();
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
