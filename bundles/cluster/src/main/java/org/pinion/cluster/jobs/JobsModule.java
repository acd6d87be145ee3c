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
package org.pinion.cluster.jobs;

import java.util.List;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.jobs.JobState;
import org.pinion.json.model.jobs.PeerJobs;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.internal.ScanBudget;

/** Assembles this package. */
public final class JobsModule {
    private final JobAssigner assigner;
    private final JobEndpoints endpoints;

    public JobsModule(LocalPeer peer, HeartbeatModule heartbeat) {
        assigner = new JobAssigner(peer, heartbeat::offerJobs);
        endpoints = new JobEndpoints(peer, assigner.jobs(), new JobPauses(peer));
    }

    public void register(Registrations services) {
        services.add(EndpointProvider.class, endpoints);
        services.add(
                FigureSource.class,
                () -> assigner.jobs().stream().flatMap(JobsModule::figures).toList());
        services.add(ScanBudget.class, new ScanBudget());
        services.add(MetricListener.class, metric -> {
            if (metric.name().equals("ping")) {
                assigner.wake();
            }
        });
        services.add(AlertListener.class, alert -> assigner.wake());
        services.add(
                ProblemSource.class,
                () -> assigner.jobs().stream()
                        .flatMap(job -> job.problem().stream())
                        .toList());
    }

    private static Stream<Figure> figures(ManagedJob job) {
        JobState state = job.state();
        return Stream.of(
                        Figure.counter("pinion_job_runs", "Steps that a background job has run, by name", (double)
                                state.runs()),
                        Figure.counter("pinion_job_failures", "Steps of a background job that failed, by name", (double)
                                state.failures()),
                        Figure.counter(
                                "pinion_job_seconds",
                                "Time that the steps of a background job took, by name",
                                state.busySeconds()))
                // Prometheus itself uses the label "job".
                .map(figure -> figure.with("name", state.name()));
    }

    /** Asks peers for their jobs, and blocks for a few seconds at most. */
    public List<PeerJobs> of(List<PeerId> peers) {
        return endpoints.of(peers);
    }

    public void peerReady() {
        assigner.peerReady();
    }

    public void close() {
        assigner.close();
    }
}
