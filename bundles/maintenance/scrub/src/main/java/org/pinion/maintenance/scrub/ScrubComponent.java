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
package org.pinion.maintenance.scrub;

import java.time.Instant;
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
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;

/** Verifies this peer's copies periodically or on request, and reports the results. */
@Component(
        name = "org.pinion.maintenance.scrub",
        immediate = true,
        service = {EndpointProvider.class, ProblemSource.class, FigureSource.class},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ScrubComponent implements EndpointProvider, ProblemSource, FigureSource {
    private final Parts parts;
    private final ScrubServices services;
    private final ScrubJob job;

    /** Reads nothing yet; the services that it uses need not be available. */
    @Activate
    public ScrubComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        ScrubSettings settings = ScrubSettings.of(properties);
        parts = new Parts(context);
        services = new ScrubServices(secrets.peerId(), executors, parts);
        ScrubRows rows = new ScrubRows(services.store);
        job = new ScrubJob(services, rows, settings);
        ScrubQueries queries = new ScrubQueries(services, rows, job);
        services.queries.answerWithStream(
                ScrubProtocol.query(Record.class), (caller, request) -> Cursor.of(queries.answer(request)));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        job.configure(ScrubSettings.of(properties));
    }

    @Deactivate
    void close() {

        parts.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return new ScrubEndpoints(services).endpoints();
    }

    @Override
    public List<Problem> problems() {
        ScrubPass pass = job.loaded().orElse(null);
        if (pass == null) {
            return List.of();
        }
        List<Problem> problems = new ArrayList<>();
        pass.repair()
                .example()
                .ifPresent(damage -> problems.add(new Problem(
                        "scrub-unrepairable",
                        "the scrub could not repair " + pass.repair().unrepaired()
                                + " blocks, which \"scrub damage\" lists," + " such as one of pin " + damage.root()
                                + ": " + damage.reason(),
                        damage.since())));
        job.overdueSince()
                .ifPresent(since -> problems.add(new Problem(
                        "scrub-overdue",
                        "no scrub has finished within 1.5 times maintenance.scrub.interval ("
                                + GoDuration.format(job.settings().interval())
                                + "); see \"scrub status\", and raise its rate with \"config set maintenance.scrub.bytes_per_second BYTES\" if it is too slow",
                        since)));
        ScrubProgress progress = pass.progress();
        Instant started = progress.started;
        if (started != null && progress.skipped.get() > 0) {
            problems.add(new Problem(
                    "scrub-incomplete",
                    "the scrub skipped " + progress.skipped + " pins; " + progress.skipReason
                            + "; remove the cause, then run \"scrub start\"",
                    started));
        }
        return problems;
    }

    @Override
    public List<Figure> figures() {
        ScrubPass pass = job.loaded().orElse(null);
        if (pass == null) {
            return List.of();
        }
        ScrubProgress progress = pass.progress();
        Instant finished = progress.finished;
        return List.of(
                Figure.gauge("pinion_scrub_running", "Whether a scrub is unfinished: 1 or 0", progress.running ? 1 : 0),
                Figure.gauge(
                        "pinion_scrub_read_bytes",
                        "Bytes that the running or the last scrub has read",
                        progress.bytes.doubleValue()),
                Figure.gauge(
                        "pinion_scrub_repaired_blocks",
                        "Blocks repaired since the last scrub started",
                        progress.repaired.doubleValue()),
                Figure.gauge(
                        "pinion_scrub_unrepairable_blocks", "Damaged blocks that the scrub has not repaired", (double)
                                pass.repair().unrepaired()),
                Figure.gauge(
                        "pinion_scrub_finished_timestamp_seconds",
                        "When the last scrub finished, in seconds since 1970; 0 if none has",
                        finished == null ? 0 : (double) finished.getEpochSecond()));
    }
}
