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

import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.CreatedCredentials;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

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

    /** The services that it uses need not be available yet. */
    @Activate
    public WebhooksComponent(BundleContext context, @Reference Executors executors, @Reference Secrets secrets) {
        this(
                context,
                executors,
                secrets.peerId(),
                new WebhookClient(executors, executors.clock(), WebhookClient.TIMEOUT));
    }

    WebhooksComponent(BundleContext context, Executors executors, PeerId self, WebhookClient client) {
        Parts parts = new Parts(context);
        services = new WebhookServices(
                self,
                executors,
                executors.lane("webhooks", MAX_QUEUED),
                parts,
                client,
                new Queries(parts),
                new Creators(parts),
                new SecretEpochs(parts),
                WebhookRow.TABLE.open(parts),
                DisabledTarget.TABLE.open(parts));
        webhooks = new Webhooks(services);
        endpoints = new WebhookEndpoints(services, webhooks);
        parts.provide(ProblemSource.class, webhooks.role()::problems);
        parts.provide(ProblemSource.class, webhooks.sealing()::problems);
        parts.provide(EndpointProvider.class, endpoints::endpoints);
        parts.provide(SealedValues.class, webhooks.sealing());
        parts.provide(SecretReplacement.class, webhooks.sealing().replacement());
        parts.provide(
                CreatedCredentials.class,
                revocation -> services.rows().stream()
                        .filter(row -> row.creator().revocations().contains(revocation) && !services.hasEnded(row))
                        .map(WebhookRow::toString)
                        .toList());
        services.queries()
                .answer(
                        WebhookProtocol.ROWS,
                        (caller, request) -> webhooks.sealing().answer());
        services.queries().answer(WebhookProtocol.COPY, (caller, copy) -> {
            webhooks.sealing().keep(copy);
            webhooks.reloadSoon();
            return Query.EMPTY;
        });
        answerInLane(WebhookProtocol.SENDER, webhooks.role()::answer);
        answerInLane(WebhookProtocol.OFFER, webhooks::accept);
        answerInLane(WebhookProtocol.STATUS, request -> webhooks.status());
        services.targets().listen(name -> webhooks.targetsChanged());
        services.disabled().listen(id -> webhooks.reloadSoon());
        Runnable reload = webhooks::reloadSoon;
        services.targets().storage().listen(reload);
        services.creators().listen(reload);
        parts.of(Sealer.class).listen(reload);
        parts.of(Datastore.class).listen(reload);
        // This runs after the listeners are withdrawn, and while the datastore can still be used.
        parts.untilClosed(() -> {
            services.lane().executeAlways(webhooks::close);
            services.lane().close();
        });
        webhooks.start();
    }

    private <Q extends Record, R extends Record> void answerInLane(Query<Q, R> query, Function<Q, R> handler) {
        services.queries()
                .answer(
                        query,
                        (caller, request) -> Waits.await(
                                services.inLane(() -> handler.apply(request)), query.timeout(), query.name()));
    }

    WebhookEndpoints endpoints() {
        return endpoints;
    }

    /** Requests that are in flight are repeated after the next start. */
    @Deactivate
    void close() {
        services.parts().close();
        services.client().close();
    }
}
