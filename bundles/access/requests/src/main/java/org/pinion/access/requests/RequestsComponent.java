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
package org.pinion.access.requests;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.internal.UserPins;

/** Assembles the requests and quotas of users, and registers their services. */
@Component(
        name = "org.pinion.access.requests",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class RequestsComponent {
    private final RequestServices services;
    private final Parts parts;

    /** The services that it uses need not be available yet. */
    @Activate
    public RequestsComponent(BundleContext context, @Reference Executors executors) {
        services = RequestServices.of(new Parts(context), executors);
        RequestChanges changes = new RequestChanges(services);
        parts = new Parts(context);
        new RequestJobs(services, changes).start();
        parts.provide(ClaimKind.class, new RequestKind(services, changes));
        parts.provide(PinRequests.class, new UserRequests(services, changes));

        parts.provide(UserPins.class, new NamedRequests(services, changes));
        parts.provide(ByteQuotas.class, services.quotas());
        QuotaGuard.provide(services.quotas(), services.parts(), executors);
        parts.provide(EndpointProvider.class, new QuotaEndpoints(services, changes));
    }

    /** Users, and unpins of the pins that they have requested, get 503 until the bundle is back. */
    @Deactivate
    void close() {
        // The listeners go last, so that no quota is checked against an index that misses changes.
        parts.close();
        services.parts().close();
        services.workers().close();
    }
}
