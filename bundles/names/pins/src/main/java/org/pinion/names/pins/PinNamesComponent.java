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
package org.pinion.names.pins;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.names.common.switching.SiteVersions;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.internal.PinAliases;
import org.pinion.toolkit.internal.PinNames;
import org.pinion.toolkit.internal.VersionedAdder;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** Registers the services of this bundle. Everything behind them is dormant until the first name exists. */
@Component(
        name = "org.pinion.names.pins",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PinNamesComponent {
    private final Parts parts;

    /** Provides the services, which have to go before the store stops following its table. */
    private final Parts offered;

    private final TableRows<String> rows;
    private final Dormant<PinNamesModule> module;
    private final Job starter;
    private final AtomicLong changes = new AtomicLong();

    /** The value of {@link #changes} at which the table was last found empty. */
    private volatile long emptyAtChanges = -1;

    /** The services that it uses need not be available yet. */
    @Activate
    public PinNamesComponent(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        parts = new Parts(context);
        offered = new Parts(context);
        // Only the keys matter here, so that an idle peer loads no codec.
        rows = Table.of(PinNamespace.TABLE_NAME, RowCodec.TEXT).open(parts);
        module = new Dormant<>(() -> PinNamesModule.start(secrets.peerId(), parts, executors));
        starter = Job.define("versions.start", JobScope.EVERY_PEER, parts, executors)
                .needs(rows.storage())
                .build(run -> {
                    // The job also runs when the records are replaced, whose rows arrive without a notification.
                    changes.incrementAndGet();
                    var unused = moduleIfUsed();
                    return Next.IDLE;
                });
        rows.listen(key -> tableChanged());
        starter.wake();
        PinNameService names = new PinNameService(this);
        offered.provide(ClaimKind.class, new PinNameKind(this, rows, parts, executors));
        offered.provide(PinNames.class, names);
        offered.provide(PinAliases.class, names);
        offered.provide(VersionedAdder.class, names);
        offered.provide(EndpointProvider.class, names);
    }

    Part<SiteVersions> sites() {
        return parts.of(SiteVersions.class);
    }

    private void tableChanged() {
        if (module.ifBuilt().isEmpty()) {
            changes.incrementAndGet();
            starter.wake();
        }
    }

    /** Never blocks. */
    Optional<PinNamesModule> moduleIfBuilt() {
        return module.ifBuilt();
    }

    /** The module with the records that this peer has received; empty while no name has any. May block on the disk. */
    Optional<PinNamesModule> moduleIfUsed() {
        if (module.ifBuilt().isEmpty()) {
            long seen = changes.get();
            if (seen == emptyAtChanges || !rows.isReadable()) {
                return Optional.empty();
            }
            if (rows.isEmpty()) {
                emptyAtChanges = seen;
                return Optional.empty();
            }
        }
        PinNamesModule built = module.get();
        built.store().refresh();
        return Optional.of(built);
    }

    /** The module for a command, which must not take absent records for a cluster without names. Waits for them, or fails. */
    PinNamesModule module() {
        try {
            rows.storage().get();
        } catch (ClusterException e) {
            if (parts.of(Consensus.class).now() == null
                    || parts.of(ConditionalConsensus.class).now() != null) {
                throw e;
            }
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED, "this peer's consensus keeps no records, which versions need", e);
        }
        PinNamesModule built = module.get();
        built.store().refresh();
        return built;
    }

    /** The versions keep their pins while the bundle is stopped. */
    @Deactivate
    void close() {
        offered.close();
        parts.close();
    }
}
