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
package org.pinion.access.remote;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.RemoteAccess;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** Registers the services of this bundle. It is dormant until remote access has been opened for the first time. */
@Component(
        name = "org.pinion.access.remote",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class RemoteComponent implements RemoteAccess, EndpointProvider {
    private final Parts parts;
    private final TableRows<String> openings;
    private final Job job;
    private final Dormant<RemoteModule> module;

    /** The services that it uses need not be available yet. */
    @Activate
    public RemoteComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        // As text, so that an idle peer loads no class for the rows.
        openings = Table.of(RemoteTables.OPENING, RowCodec.TEXT).open(parts);
        job = Job.define("remote.access", JobScope.EVERY_PEER, parts, executors)
                .needs(openings.storage())
                .build(this::step);
        module = new Dormant<>(() -> RemoteModule.start(context, parts, executors, job));
        parts.provide(RemoteAccess.class, this);
        parts.provide(EndpointProvider.class, this);
        openings.listen(key -> job.retryNow());
        job.wake();
    }

    private Next step(JobRun run) throws IOException {
        return module.ifBuilt().isEmpty() && openings.isEmpty()
                ? Next.IDLE
                : module.get().member().step();
    }

    @Override
    public Optional<String> url(String api, String preferredHost) {
        return module.ifBuilt().flatMap(built -> built.listeners().url(api, preferredHost));
    }

    @Override
    public Optional<String> authority() {
        return module.ifBuilt().flatMap(built -> built.member().authorityPem());
    }

    @Override
    public List<Endpoint> endpoints() {
        return new RemoteEndpoints(module).endpoints();
    }

    /** Closes this peer's listeners for other machines. */
    @Deactivate
    public void close() {
        parts.close();
    }
}
