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
package org.pinion.webhooks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;

/** Assembles the webhooks and registers their services. */
@Component(
        name = "org.pinion.webhooks",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class WebhooksComponent {
    private static final int MAX_QUEUED = 1024;

    private final WebhookServices services;
    private final Webhooks webhooks;
    private final WebhookEndpoints endpoints;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();

    /** The services that it uses need not be available yet. */
    @Activate
    public WebhooksComponent(BundleContext context, @Reference Executors executors, @Reference Secrets secrets) {
        this(context, executors, secrets.peerId(), new WebhookClient(executors.clock(), WebhookClient.TIMEOUT));
    }

    WebhooksComponent(BundleContext context, Executors executors, PeerId self, WebhookClient client) {
        services = new WebhookServices(
                self, executors, executors.lane("webhooks", MAX_QUEUED), new Parts(context), client);
        webhooks = new Webhooks(services);
        endpoints = new WebhookEndpoints(services, webhooks);
        register(context, PinsetListener.class, webhooks);
        register(context, RecordListener.class, webhooks);
        register(context, ProblemSource.class, webhooks);
        register(context, EndpointProvider.class, endpoints::endpoints);
        for (String query : List.of(SenderRounds.QUERY, Handover.QUERY, Webhooks.STATUS_QUERY)) {
            register(context, QueryHandler.class, new LaneQuery(query));
        }
        services.parts().of(ClusterRecords.class).listen(webhooks::reloadSoon);
        services.parts().of(Datastore.class).listen(webhooks::reloadSoon);
        webhooks.reloadSoon();
    }

    private <T> void register(BundleContext context, Class<T> type, T service) {
        registrations.add(context.registerService(type, service, null));
    }

    WebhookEndpoints endpoints() {
        return endpoints;
    }

    private final class LaneQuery implements QueryHandler {
        private final String name;

        LaneQuery(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
            return Cursor.of(List.of(Waits.await(
                    services.inLane(() -> webhooks.answer(name, request)), WebhookServices.QUERY_TIMEOUT, name)));
        }
    }

    /** Requests that are in flight are repeated after the next start. */
    @Deactivate
    void close() {
        registrations.forEach(ServiceRegistration::unregister);
        services.lane().executeAlways(webhooks::close);
        services.lane().close();
        services.client().close();
        services.parts().close();
    }
}
