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
package org.pinion.plugins;

import java.time.Duration;
import org.osgi.framework.BundleContext;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.internal.Deployments;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;

/** The parts of this bundle that exist once it is used. */
record PluginsModule(
        PluginServices services, PluginChanges changes, PluginAgent agent, PluginReports reports, RollingSwap swaps) {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

    static PluginsModule start(BundleContext context, Parts parts, PeerId self, PeerFolder peer, Executors executors) {
        PluginStore store = new PluginStore(parts, executors);
        PluginServices services = new PluginServices(
                store,
                new PluginPins(store, parts, executors.clock()),
                new PluginFolder(peer, parts),
                new Participation(self, parts),
                new ReadinessCheck(parts, executors),
                new Queries(parts),
                new PluginAudit(parts.of(AuditLog.class)),
                parts.of(Sealer.class));
        PluginInstaller installer =
                new PluginInstaller(services.folder(), services.readiness(), new PluginReliance(peer, parts), parts);
        PluginAgent agent = new PluginAgent(services, installer);
        agent.withdrawInterrupted();
        PluginReports reports = new PluginReports(services, installer, agent, context, executors);
        Job rollout = Job.define("plugins.rollout", JobScope.ONE_PEER, parts, executors)
                .needs(store.rows().storage())
                .build(new RolloutJob(services)::step);
        Job check = Job.define("plugins.check", JobScope.EVERY_PEER, parts, executors)
                .needs(store.rows().storage(), parts.of(Deployments.class), parts.of(Members.class))
                .build(run -> {
                    agent.recover();
                    reports.updateProblem();
                    return store.names().isEmpty() && services.folder().names().isEmpty()
                            ? Next.IDLE
                            : Next.after(CHECK_INTERVAL);
                });
        store.start(() -> {
            rollout.wake();
            check.wake();
        });
        parts.provide(ClaimKind.class, services.pins());
        parts.provide(ProblemSource.class, reports);
        return new PluginsModule(
                services,
                new PluginChanges(services, parts, executors),
                agent,
                reports,
                new RollingSwap(services, parts));
    }
}
