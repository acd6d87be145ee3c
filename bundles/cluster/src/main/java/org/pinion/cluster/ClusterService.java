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

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.bundle.EventHook;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.Peers;
import org.pinion.spi.cluster.PinStatuses;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.ClusterHealth;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.ReachSource;
import org.pinion.spi.informer.InformerTrigger;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.pintracker.StatusListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster service: registers {@link Health}, {@link Pinset}, {@link PinStatuses} and {@link Peers}. APIs may call them
 * before the peer is ready; {@code Health} has the service property {@value #READY} once consensus is ready and the IPFS
 * node answered.
 */
@Component(
        name = "org.pinion.cluster",
        service = {},
        immediate = true)
public final class ClusterService {
    static final String READY = "pinion.ready";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final int WORKERS = 32;
    private static final int MAX_CALLS = 1024;

    private final Parts parts;
    private final Informers informers;
    private final BundleContext context;
    private final Workers workers;
    private final Repinner repinner;
    private final RemovedPeers removedPeers;
    private final PeerRemover remover;
    private final Upkeep upkeep;
    private final Loops loops;
    private final Introductions introductions;
    private final Swarms swarms;
    private final ProblemWatch problems;
    private final Relocator relocator;
    private final PinsetService pinset;
    private final Backups backups;
    private final Readiness readiness;
    private final ServiceRegistration<Health> health;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private volatile boolean closing;

    /** Hear of every change of the pin set that this peer makes. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    volatile List<OperationListener> listeners = List.of();

    /** Registers the services and starts to wait for what makes the peer ready. */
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
        Known known = new Known(peer);
        pinset = new PinsetService(peer);
        pinset.commits().heardBy(() -> listeners);
        repinner = new Repinner(peer, pinset);
        upkeep = new Upkeep(peer, pinset);
        loops = new Loops(peer, upkeep, this::shutDown);
        removedPeers = new RemovedPeers(peer);
        remover = new PeerRemover(peer, pinset, removedPeers::forget);
        PeersService peers = new PeersService(peer, known, loops, remover);
        swarms = new Swarms(peer, peers);
        loops.whenJoined(swarms::joined);
        introductions = new Introductions(peer, peers, loops);
        relocator = new Relocator(peer, pinset);
        problems = new ProblemWatch(peer, pinset, loops::pingNow);
        readiness = new Readiness(peer, this::ready);
        HealthService healthService = new HealthService(peer, readiness, repinner, known);
        health = context.registerService(Health.class, healthService, readyIs(false));
        services.add(context.registerService(Peers.class, peers, null));
        services.add(context.registerService(Pinset.class, pinset, null));
        registerMoves(peer);
        services.add(context.registerService(PinsetImport.class, new PinImport(peer, pinset), null));
        services.add(context.registerService(PinStatuses.class, new StatusService(peer, pinset, known), null));
        services.add(context.registerService(InformerTrigger.class, loops.measuring(), null));
        services.add(context.registerService(AlertListener.class, repinner, null));
        services.add(context.registerService(StatusListener.class, relocator, null));
        services.add(context.registerService(ProblemSource.class, new Clocks(peer), null));
        services.add(context.registerService(ProblemSource.class, new Room(peer), null));
        services.add(context.registerService(ProblemSource.class, new NodeAway(peer, loops.node()), null));
        services.add(context.registerService(
                new String[] {ReachSource.class.getName(), ProblemSource.class.getName()}, new OwnReach(peer), null));
        backups = new Backups(peer);
        services.add(context.registerService(ProblemSource.class, backups, null));
        services.add(context.registerService(ClusterHealth.class, problems.chronicle(), null));
        services.add(context.registerService(AlertListener.class, problems.absent(), null));
        services.add(context.registerService(
                new String[] {
                    ProblemSource.class.getName(), FigureSource.class.getName(), PinsetListener.class.getName()
                },
                problems.copies(),
                null));
        parts.listen(this::partsChanged);
        informers.listen(this::partsChanged);
        introductions.start();
        problems.start();
        partsChanged();
    }

    private void registerMoves(LocalPeer peer) {
        services.add(context.registerService(ReplicaCheck.class, pinset.mover().survey(), null));
        services.add(
                context.registerService(PinsetListener.class, pinset.mover().writes(), null));
        services.add(context.registerService(PinsetListener.class, pinset.draining(), null));
        services.add(context.registerService(PeerRemoval.class, remover, null));
        services.add(context.registerService(
                EventHook.class, new LeaveOnShutdown(peer, remover, readiness::wasReady), null));
    }

    private void partsChanged() {
        if (closing) {
            return;
        }
        readiness.partsChanged();
        introductions.partsChanged();
        loops.partsChanged();
        upkeep.settingsChanged();
    }

    private void ready() {
        loops.start();
        swarms.start();
        removedPeers.start();
        pinset.mover().pending().resume();
        health.setProperties(readyIs(true));
    }

    private static Dictionary<String, Object> readyIs(boolean ready) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(READY, ready);
        return properties;
    }

    private void shutDown() {
        try {
            context.getBundle(Constants.SYSTEM_BUNDLE_ID).stop();
        } catch (BundleException e) {
            LOG.error("the process cannot be ended, stop it by hand", e);
        }
    }

    /** Takes the services away and stops. */
    @Deactivate
    void close() {
        closing = true;
        informers.forgetListeners();
        services.forEach(ServiceRegistration::unregister);
        parts.close();
        health.unregister();
        introductions.close();
        problems.close();
        relocator.close();
        readiness.close();
        swarms.close();
        loops.close();
        upkeep.close();
        repinner.close();
        remover.close();
        removedPeers.close();
        pinset.mover().pending().close();
        pinset.shards().close();
        backups.close();
        workers.close();
    }
}
