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
package org.pinion.policy;

import java.util.ArrayList;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.TableRows;

/** Applies the cluster policy on this peer, and serves the {@code config} commands. While it is stopped, the last policy stays in force. */
@Component(
        name = "org.pinion.policy",
        immediate = true,
        service = {},
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PolicyComponent implements EndpointProvider {
    private final Parts parts;
    private final TableRows<PolicyRow> table;
    private final PolicySync sync;
    private final PolicyConfirmation confirmation;
    private final PeerSettingsHandler ownSettings;

    /** Reads the policy in the background; the services that it uses need not be available. */
    @Activate
    public PolicyComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        table = PolicyRow.TABLE.open(parts);
        sync = new PolicySync(parts, table, executors);
        confirmation = new PolicyConfirmation(parts, table, sync);
        ownSettings = new PeerSettingsHandler(parts);
        parts.provide(ProblemSource.class, sync);
        parts.provide(ClusterPolicy.class, sync);
        parts.provide(SealedValues.class, sync);
        parts.provide(EndpointProvider.class, this);
        new Queries(parts).answer(PeerSettingsHandler.QUERY, ownSettings);
        confirmation.start();
        sync.start();
    }

    @Override
    public List<Endpoint> endpoints() {
        List<Endpoint> all = new ArrayList<>(Declaration.bind(
                PolicyEndpoints.declarations(),
                new PolicyEndpoints(
                        parts.of(PolicySettings.class), new PolicyWriter(parts, table, sync), confirmation)));
        all.addAll(Declaration.bind(
                PeerSettingsEndpoints.declarations(),
                new PeerSettingsEndpoints(new PeerSettingsDispatcher(parts, ownSettings))));
        return all;
    }

    @Deactivate
    void close() {
        parts.close();
    }
}
