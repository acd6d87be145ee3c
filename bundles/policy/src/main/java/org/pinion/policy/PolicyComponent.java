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

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.SealedValues;
import org.pinion.spi.config.ClusterPolicy;
import org.pinion.spi.config.PolicySettings;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.TableRows;

/** Applies the cluster policy on this peer, and serves its commands. While it is stopped, the last policy stays in force. */
@Component(
        name = "org.pinion.policy",
        immediate = true,
        service = {},
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PolicyComponent {
    private final Parts parts;

    /** Reads the policy in the background; the services that it uses need not be available. */
    @Activate
    public PolicyComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        TableRows<PolicyRow> table = PolicyRow.TABLE.open(parts);
        PolicySync sync = new PolicySync(parts, table, executors);
        PolicyConfirmation confirmation = new PolicyConfirmation(parts, table, sync);
        parts.provide(ProblemSource.class, sync);
        parts.provide(ClusterPolicy.class, sync);
        parts.provide(SealedValues.class, sync);
        parts.provide(
                EndpointProvider.class,
                new PolicyEndpoints(
                        parts.of(PolicySettings.class), new PolicyWriter(parts, table, sync), confirmation));
        confirmation.start();
        sync.start();
    }

    @Deactivate
    void close() {
        parts.close();
    }
}
