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
package org.pinion.access.links;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.SealedValues;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.internal.ShareLinks;
import org.pinion.toolkit.job.Dormant;

/** Registers the services of this bundle. Apart from one barrier after the start, it is dormant until a link is created, listed or opened here. */
@Component(
        name = "org.pinion.access.links",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class LinksComponent implements ShareLinks, SealedValues, EndpointProvider {
    private final Parts parts;
    private final Dormant<LinksModule> module;

    /** The services that it uses need not be available yet. */
    @Activate
    public LinksComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        Credentials<LinkRow> links = LinkRow.KIND.open(parts, executors);
        module = new Dormant<>(() -> LinksModule.start(links, parts, executors));
        parts.provide(ShareLinks.class, this);
        parts.provide(SealedValues.class, this);
        parts.provide(EndpointProvider.class, this);
    }

    @Override
    public Grant verify(String secret) {
        return module.get().verifier().verify(secret);
    }

    @Override
    public String table() {
        return SigningKeys.TABLE_NAME;
    }

    @Override
    public int reseal() {
        return module.get().keys().rotate();
    }

    @Override
    public List<Endpoint> endpoints() {
        return new LinkEndpoints(module).endpoints();
    }

    /** No link works at this peer while the bundle is stopped. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
