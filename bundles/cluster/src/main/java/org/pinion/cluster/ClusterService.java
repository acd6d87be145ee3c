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
package org.pinion.cluster;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.cluster.backup.BackupModule;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.health.HealthModule;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.jobs.JobsModule;
import org.pinion.cluster.joining.JoiningModule;
import org.pinion.cluster.kept.KeptBytesEndpoint;
import org.pinion.cluster.membership.MembershipModule;
import org.pinion.cluster.overview.OverviewEndpoint;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.cluster.privacy.PrivacyService;
import org.pinion.cluster.receipts.CopyStoreService;
import org.pinion.cluster.status.StatusService;
import org.pinion.cluster.stored.PinStorageService;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.toolkit.internal.FreeSpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster service. It composes the packages of this bundle, each of which registers its own services, and decides the
 * order in which they start and stop. APIs may call the services before the peer is ready; {@code Health} has the service
 * property {@code pinion.operational=true} once consensus is ready and the IPFS node has responded, and {@code pinion.ready=true}
 * once all bundles and API listeners have started, too.
 */
@Component(
        name = "org.pinion.cluster",
        service = {},
        immediate = true)
public final class ClusterService {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final int WORKERS = 32;
    private static final int MAX_CALLS = 1024;

    private final Parts parts;
    private final Informers informers;
    private final BundleContext context;
    private final Workers workers;
    private final Registrations services;
    private final HeartbeatModule heartbeat;
    private final JobsModule jobs;
    private final PlacementModule placement;
    private final PinningModule pinning;
    private final MembershipModule membership;
    private final JoiningModule joining;
    private final BackupModule backup;
    private final HealthModule health;
    private volatile boolean closing;

    /** Notified of every write to the pin set that this peer makes. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Asked before a peer gets a new copy. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<AllocationFilter> filters = List.of();

    /** Asked who wants a pin. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<OwnerSource> ownerSources = List.of();

    /** Registers the services and starts waiting for the components that the peer needs to become ready. */
    @Activate
    public ClusterService(
            BundleContext context,
            @Reference Executors executors,
            @Reference Secrets secrets,
            @Reference Informers informers,
            @Reference ProblemSources sources) {
        this.context = context;
        this.informers = informers;
        parts = new Parts(context);
        workers = executors.workers("cluster.calls", WORKERS, MAX_CALLS);
        LocalPeer peer = new LocalPeer(secrets.peerId(), executors, workers, parts, informers, sources);
        ConsensusGateway gateway = new ConsensusGateway(peer, () -> listeners);
        heartbeat = new HeartbeatModule(peer);
        jobs = new JobsModule(peer, heartbeat);
        placement = new PlacementModule(peer, gateway);
        placement.allocator().filterWith(() -> filters);
        pinning = new PinningModule(peer, gateway, placement, () -> ownerSources);
        membership = new MembershipModule(peer, heartbeat, gateway, pinning::recoverSoon, this::shutDown);
        joining = new JoiningModule(peer);
        backup = new BackupModule(peer, pinning);
        health = new HealthModule(context, peer, heartbeat, placement.allocator(), this::peerReady);

        services = new Registrations(context);
        new PrivacyService(peer).register(services);
        joining.register(services);
        placement.register(services);
        membership.register(services, health::wasOperational);
        pinning.register(services);
        services.add(PinStatuses.class, new StatusService(peer, pinning.shards()));
        heartbeat.register(services);
        new PinStorageService(peer).register(services);
        new CopyStoreService(peer).register(services);
        jobs.register(services);
        OverviewEndpoint overview =
                new OverviewEndpoint(peer, heartbeat.members(), health.underReplicatedPins(), jobs::of);
        services.add(EndpointProvider.class, overview);
        peer.parts().provide(FreeSpace.class, overview);
        KeptBytesEndpoint.register(peer);
        backup.register(services);
        health.register(services);

        parts.listen(this::partsChanged);
        informers.listen(this::partsChanged);
        joining.start();
        membership.start();
        health.start();
        partsChanged();
    }

    private void partsChanged() {
        if (closing) {
            return;
        }
        health.partsChanged();
        membership.partsChanged();
        heartbeat.partsChanged();
    }

    private void peerReady() {
        heartbeat.peerReady();
        jobs.peerReady();
        pinning.peerReady();
        membership.peerReady();
        placement.peerReady();
    }

    private void shutDown() {
        try {
            context.getBundle(Constants.SYSTEM_BUNDLE_ID).stop();
        } catch (BundleException e) {
            LOG.error("cannot shut down; stop the process manually", e);
        }
    }

    /** Unregisters the services and ends the jobs, then stops each package before those that its background tasks call. */
    @Deactivate
    void close() {
        closing = true;
        informers.forgetListeners();
        services.close();
        jobs.close();
        parts.close();
        health.close();
        joining.close();
        membership.close();
        heartbeat.close();
        pinning.close();
        backup.close();
        workers.close();
    }
}
