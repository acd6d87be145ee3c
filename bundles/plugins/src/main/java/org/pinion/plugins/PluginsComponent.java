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
package org.pinion.plugins;

import java.nio.file.Files;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** Registers the services of this bundle. Everything behind them is dormant until the cluster has a plugin, or a command is run. */
@Component(
        name = "org.pinion.plugins",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PluginsComponent implements SealedValues, EndpointProvider {
    private final Parts parts;
    private final Dormant<PluginsModule> module;

    /** The services that it uses need not be available yet. */
    @Activate
    public PluginsComponent(
            BundleContext context,
            @Reference Secrets secrets,
            @Reference PeerFolder folder,
            @Reference Executors executors) {
        parts = new Parts(context);
        module = new Dormant<>(() -> PluginsModule.start(context, parts, secrets.peerId(), folder, executors));
        if (Files.exists(folder.own().resolve(PluginFolder.NAME))) {
            var unused = module.get();
        }
        // Only the keys matter here, so that an idle peer loads no codec.
        TableRows<String> rows = Table.of(PluginStore.TABLE_NAME, RowCodec.TEXT).open(parts);
        Job starter = Job.define("plugins.start", JobScope.EVERY_PEER, parts, executors)
                .needs(rows.storage())
                .build(run -> {
                    if (!rows.isEmpty()) {
                        var unused = module.get();
                    }
                    return Next.IDLE;
                });
        rows.listen(key -> starter.wake());
        starter.wake();
        Queries queries = new Queries(parts);
        queries.answer(
                PluginProtocol.APPLY, (sender, request) -> module.get().agent().apply(sender, request));
        queries.answer(
                PluginProtocol.REPORT,
                (sender, request) -> module.get().reports().ofThisPeer());
        queries.answer(
                RollingSwap.SWAP, (sender, request) -> module.get().swaps().swapHere(sender, request));
        parts.provide(SealedValues.class, this);
        parts.provide(EndpointProvider.class, this);
    }

    @Override
    public String table() {
        return PluginStore.TABLE_NAME;
    }

    @Override
    public int reseal() {
        return module.get().changes().reseal();
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(PluginEndpoints.declarations(), new PluginEndpoints(module));
    }

    /** The installed plugins keep running while the bundle is stopped. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
