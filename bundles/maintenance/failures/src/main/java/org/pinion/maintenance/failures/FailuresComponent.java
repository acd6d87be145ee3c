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
package org.pinion.maintenance.failures;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.toolkit.job.internal.DormantListener;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Applies the deadlines of this peer's failed pins, and serves the commands for those of the whole cluster. */
@Component(
        name = "org.pinion.maintenance.failures",
        immediate = true,
        service = {ProblemSource.class, FigureSource.class},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class FailuresComponent implements ProblemSource, FigureSource {
    private final Parts parts;
    private final PinDeadlines deadlines;

    /** Reads nothing yet; the services that it uses need not be available. */
    @Activate
    public FailuresComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        Duration deadline = deadline(properties);
        parts = new Parts(context);
        MaintenanceParts services = new MaintenanceParts(secrets.peerId(), executors, parts);
        FailureRecords records = new FailureRecords(services.store);
        deadlines = new PinDeadlines(services, records, deadline);
        CopyInspector inspector = new CopyInspector(services, records);
        services.queries.answer(CopyInspector.QUERY, (caller, request) -> inspector.inspect(request.depths()));
        FailureJobs jobs = new FailureJobs(executors, parts, records, deadlines);
        deadlines.onCount(new DormantListener<>(parts, StatusListener.class, jobs, deadlines::hasFailures)::update);
        parts.provide(PinFailurePolicy.class, deadlines);
        parts.provide(EndpointProvider.class, () -> new FailureEndpoints(services).endpoints());
    }

    private static Duration deadline(Map<String, Object> properties) {
        return SectionValues.of(properties).duration("deadline");
    }

    @Modified
    void modified(Map<String, Object> properties) {
        deadlines.setDefaultDeadline(deadline(properties));
    }

    @Deactivate
    void close() {

        parts.close();
    }

    @Override
    public List<Problem> problems() {
        long count = deadlines.pastDeadline();
        return count == 0
                ? List.of()
                : List.of(new Problem(
                        "pins-past-deadline",
                        count
                                + " pins failed until their deadline and are no longer retried; list them with \"failures ls"
                                + " --reason deadline\", then use \"failures retry\" or \"failures rm\"",
                        deadlines.pastDeadlineSince()));
    }

    @Override
    public List<Figure> figures() {
        return List.of(Figure.gauge(
                "pinion_pins_past_deadline",
                "Failed pins that this peer no longer retries because of their deadline",
                (double) deadlines.pastDeadline()));
    }
}
