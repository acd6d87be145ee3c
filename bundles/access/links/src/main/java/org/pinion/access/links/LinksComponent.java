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

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.credential.CreatedCredentials;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.internal.LinkedContent;
import org.pinion.toolkit.internal.ShareLinks;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Dormant;

/** Registers the services of this bundle. Apart from one barrier after the start, it is dormant while the cluster has no links. */
@Component(
        name = "org.pinion.access.links",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class LinksComponent implements ShareLinks, SealedValues, EndpointProvider, UsageSource, LinkedContent {
    private final Parts parts;
    private final Dormant<LinksModule> module;
    private final Credentials<LinkRow> links;

    /** The services that it uses need not be available yet. */
    @Activate
    public LinksComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        links = LinkRow.KIND.open(parts, executors);
        module = new Dormant<>(() -> LinksModule.start(links, parts, executors));
        parts.provide(ShareLinks.class, this);
        parts.provide(SealedValues.class, this);
        parts.provide(EndpointProvider.class, this);
        parts.provide(ClaimKind.class, new LinkKind(parts.of(Claims.class), this));
        parts.provide(UsageSource.class, this);
        parts.provide(LinkedContent.class, this);
        parts.provide(
                CreatedCredentials.class,
                revocation -> links.endingWith(revocation).stream()
                        .map(link -> "share link " + link.id())
                        .toList());
        Job review = Job.define("links.review", JobScope.ONE_PEER_PER_KEY, parts, executors)
                .needs(links.rows().storage(), parts.of(Claims.class), parts.of(PinOwners.class))
                .paced(20, Duration.ofMinutes(1))
                .build(run -> module.ifBuilt().isPresent() || isUsed()
                        ? module.get().review().step(run)
                        : Next.IDLE);
        links.rows().listen(id -> review.wake());
        review.wake();
    }

    private boolean isUsed() {
        return links.rows().isReadable() && !links.rows().isEmpty();
    }

    @Override
    public List<Cid> erase(@Nullable Set<Cid> roots) {
        return isUsed() ? module.get().removals().erase(roots) : List.of();
    }

    @Override
    public int endReleased(String user, String name, Cid root) {
        return isUsed() ? module.get().removals().endReleased(user, name, root) : 0;
    }

    @Override
    public Map<String, Long> bytesByUser() {
        return isUsed() ? module.get().usage().bytesByUser() : Map.of();
    }

    @Override
    public long bytesOf(String user) {
        return isUsed() ? module.get().usage().bytesOf(user) : 0;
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
