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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.toolkit.internal.RetainedContent;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashRetention;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.internal.PolicyGate;

/** Assembles the trash and registers its services. */
@Component(
        name = "org.pinion.maintenance.trash",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class TrashComponent {
    private final Parts parts;
    private final LocalTrash trash;
    private final TrashReleaseJob releases;
    private final TrashJobs jobs;
    private final TrashEndpoints endpoints;

    /** Starts the trash with its section of service.json. The services that it uses need not be available yet. */
    @Activate
    public TrashComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        parts = new Parts(context);
        NodeCopies copies = new NodeCopies(parts);
        PolicyGate policy = new PolicyGate("maintenance.trash", parts);
        trash = new LocalTrash(secrets.peerId(), executors, parts, policy);
        releases = new TrashReleaseJob(executors, parts, trash, copies);
        jobs = new TrashJobs(executors, parts, trash, releases);
        endpoints = new TrashEndpoints(executors, parts, copies);
        read(section);
        parts.provide(UnpinRetention.class, trash);
        parts.provide(TrashRetention.class, trash);
        parts.provide(ReclaimableContent.class, releases);
        parts.provide(KeptBytesSource.class, new TrashedBytesSource(executors, parts, trash, copies));
        parts.provide(ProblemSource.class, jobs);
        parts.provide(FigureSource.class, this::figures);
        parts.provide(EndpointProvider.class, endpoints);
        parts.provide(RetainedContent.class, endpoints);
        Queries queries = new Queries(parts);
        new TrashQueries(executors.clock(), parts, trash, releases, copies).answer(queries);
        TrashHandOver handOver = new TrashHandOver(executors.clock(), parts, trash, copies);
        queries.answer(TrashProtocol.HAND_OVER, (caller, request) -> handOver.handOver(request));
        queries.answer(TrashProtocol.ONLY_COPIES, (caller, request) -> handOver.check(request));
        TrashAdoption adoption = new TrashAdoption(executors, parts, trash, copies, jobs::changed);
        queries.answer(TrashProtocol.ADOPT, (caller, request) -> adoption.adopt(request));
        jobs.reconfigure();
        policy.start(executors, jobs::reconfigure);
    }

    /** Applies changed settings, also to the pins that are in the trash. */
    @Modified
    void modified(Map<String, Object> section) {
        read(section);
        jobs.reconfigure();
    }

    private void read(Map<String, Object> section) {
        Duration retention = SectionValues.of(section).duration("retention");
        if (!retention.isZero()) {
            // This comes first, so that the listener misses no removal.
            jobs.listen();
        }
        trash.retention(retention);
    }

    private List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.gauge("pinion_trash_pins", "Removed pins in this peer's trash", trash.size()));
        figures.add(Figure.counter(
                "pinion_trash_restored", "Pins restored from the trash at this peer", endpoints.restored()));
        for (TrashReleaseJob.Reason reason : TrashReleaseJob.Reason.values()) {
            figures.add(Figure.counter(
                            "pinion_trash_released",
                            "Pins removed from this peer's trash for good, by reason",
                            releases.count(reason))
                    .with("reason", reason.text()));
        }
        return figures;
    }

    /** Stops the trash. The tracker keeps its content until it runs again. */
    @Deactivate
    void close() {

        parts.close();
        releases.close();
        trash.close();
    }
}
