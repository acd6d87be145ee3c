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
package org.pinion.names.resolver;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.names.DnsLinkSource;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.IpnsTransport;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ResolveOptions;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.part.Parts;

/** Offers name resolution and IPNS routing to other bundles. It is activated by its first user. */
@Component(
        name = "org.pinion.names.resolver",
        service = {NameResolver.class, IpnsRouting.class},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ResolverComponent implements NameResolver, IpnsRouting {
    private final Parts parts;
    private final RecordRouting records;
    private final DnsLinks links;
    private final ChainResolver resolver;

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<LocalNames> localNames = List.of();

    /** Starts no thread and reads no file. */
    @Activate
    public ResolverComponent(
            BundleContext context,
            Map<String, Object> properties,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        ResolverSettings settings = ResolverSettings.of(properties);
        parts = new Parts(context);
        records = new RecordRouting(
                parts.of(IpnsTransport.class),
                () -> localNames,
                folder.own().resolve("ipns"),
                settings.maxTtl(),
                executors);
        links = new DnsLinks(settings, parts.of(DnsLinkSource.class)::now, executors);
        resolver = new ChainResolver(records, links, System.getenv().getOrDefault(ChainResolver.NS_MAP, ""));
    }

    @Deactivate
    void close() {
        parts.close();
        links.close();
        records.close();
    }

    @Override
    public CompletableFuture<ResolvedName> resolve(IpfsPath path, ResolveOptions options) {
        return resolver.resolve(path, options);
    }

    @Override
    public CompletableFuture<IpnsRecord> get(PeerId name) {
        return records.get(name);
    }

    @Override
    public CompletableFuture<IpnsRecord> lookUp(PeerId name) {
        return records.lookUp(name);
    }

    @Override
    public CompletableFuture<Void> put(IpnsRecord record, boolean allowOffline) {
        return records.put(record, allowOffline);
    }
}
