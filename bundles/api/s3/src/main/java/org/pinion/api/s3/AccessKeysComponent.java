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
package org.pinion.api.s3;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.AccessKeyIssuer;
import org.pinion.toolkit.credential.CreatedCredentials;

/** Provides the access keys and their commands, also while the API is switched off. */
@Component(
        name = "org.pinion.api.s3.keys",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class AccessKeysComponent implements EndpointProvider {
    private final Parts parts;
    private final S3Endpoints endpoints;

    /** The services that it uses need not be available yet. */
    @Activate
    public AccessKeysComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        AccessKeys keys = new AccessKeys(parts, executors);
        endpoints = new S3Endpoints(keys);
        parts.provide(AccessKeyIssuer.class, endpoints);
        parts.provide(AccessKeys.class, keys);
        parts.provide(SealedValues.class, keys);
        parts.provide(CreatedCredentials.class, keys::endingWith);
        parts.provide(EndpointProvider.class, this);
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(S3Endpoints.declarations(), endpoints);
    }

    @Deactivate
    void close() {
        parts.close();
    }
}
