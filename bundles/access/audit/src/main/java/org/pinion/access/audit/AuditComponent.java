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
package org.pinion.access.audit;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.query.Queries;

/** Assembles the audit log, and decides whose requests it records. */
@Component(
        name = "org.pinion.access.audit",
        immediate = true,
        service = {AuditLog.class, ProblemSource.class, FigureSource.class},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class AuditComponent implements AuditLog, ProblemSource, FigureSource {
    private final Parts parts;
    private final AuditJobs jobs;
    private final List<Authenticator> authenticators = new CopyOnWriteArrayList<>();

    /** Starts the log with its section of service.json. The datastore need not be available yet. */
    @Activate
    public AuditComponent(BundleContext context, Map<String, Object> section, @Reference Executors executors) {
        parts = new Parts(context);
        AuditStore store = new AuditStore(parts.of(Datastore.class));
        jobs = new AuditJobs(executors, parts, store, AuditSettings.of(section));
        AuditQuery query = new AuditQuery(store, jobs, this::recordsAll);
        new Queries(parts).answer(AuditProtocol.EITHER, (caller, request) -> query.answer(request));
        parts.provide(EndpointProvider.class, new AuditEndpoints(executors.clock(), parts)::endpoints);
    }

    @Modified
    void modified(Map<String, Object> section) {
        jobs.configure(AuditSettings.of(section));
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void addAuthenticator(Authenticator authenticator) {
        authenticators.add(authenticator);
    }

    void removeAuthenticator(Authenticator authenticator) {
        authenticators.remove(authenticator);
    }

    @Override
    public boolean records(Caller caller) {
        boolean openApi = caller.kind() == Caller.Kind.OPERATOR
                && caller.user().isEmpty()
                && caller.credential().isEmpty();
        return openApi ? recordsAll() : !jobs.settings().mode().equals("off");
    }

    private boolean recordsAll() {
        String mode = jobs.settings().mode();
        if (!mode.equals("auto")) {
            return mode.equals("on");
        }
        for (Authenticator authenticator : authenticators) {
            if (authenticator.isInUse()) {
                return true;
            }
        }
        return false;
    }

    /** The change that switches the log off is its last entry. */
    @Override
    public void record(AuditEntry entry) {
        if (records(entry.caller())
                || entry.action().equals(PUBLIC_ACCESS_CHANGED)
                || entry.target().startsWith("access.audit")
                || entry.target().startsWith(ClusterPolicy.PRIVATE_ROW)) {
            jobs.add(entry);
        }
    }

    @Override
    public List<Problem> problems() {
        return jobs.problems();
    }

    @Override
    public List<Figure> figures() {
        return Stream.of(AuditCategory.values())
                .map(category -> Figure.counter(
                                "pinion_audit_dropped",
                                "Entries that the audit log could not keep, by category",
                                (double) jobs.droppedSinceStart(category))
                        .with("category", category.text()))
                .toList();
    }

    @Deactivate
    void close() {
        jobs.close();
        parts.close();
    }
}
