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
package org.pinion.cluster.health;

import java.util.Dictionary;
import java.util.Hashtable;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.copies.UnderReplicatedPinService;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.heartbeat.IpfsIdCache;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.health.internal.ReachSource;
import org.pinion.spi.monitor.internal.AlertListener;
import org.pinion.spi.observations.FigureSource;
import org.pinion.toolkit.internal.UnderReplicatedPins;

/** Assembles this package: the {@link Health} and {@link ClusterHealth} services, readiness, and the checks for problems. */
public final class HealthModule {
    private static final String OPERATIONAL = "pinion.operational";
    private static final String READY = "pinion.ready";

    private final LocalPeer peer;
    private final IpfsIdCache node;
    private final ProblemJob problems;
    private final AllocationCheck allocation;
    private final PeerReadiness readiness;
    private final AlertHistory alerts;
    private final ServiceRegistration<Health> health;

    /**
     * Registers {@link Health}, which reports that the peer is not ready, and stays registered until {@link #close}.
     *
     * @param whenOperational called once when the peer can take part in the cluster, before the service property says so
     */
    public HealthModule(
            BundleContext context,
            LocalPeer peer,
            HeartbeatModule heartbeat,
            PinAllocator allocator,
            Runnable whenOperational) {
        this.peer = peer;
        node = heartbeat.node();
        problems = new ProblemJob(peer, heartbeat::pingNow);
        allocation = new AllocationCheck(peer, allocator, problems.history());
        readiness = new PeerReadiness(peer, () -> becameOperational(whenOperational), this::becameReady);
        alerts = new AlertHistory(peer);
        health = context.registerService(Health.class, new HealthService(peer, readiness, alerts), properties());
    }

    public void register(Registrations services) {
        problems.replicaCounts().digests().register();
        peer.parts().provide(UnderReplicatedPins.class, underReplicatedPins());
        services.add(AlertListener.class, alerts);
        services.add(ProblemSource.class, new IpfsNodeCheck(peer, node));
        services.add(ProblemSource.class, allocation);
        services.add(ReachSource.class, new ReachabilityCheck(peer), ProblemSource.class);
        services.add(ClusterHealth.class, problems.history());
        services.add(ProblemSource.class, problems.replicaCounts(), FigureSource.class, PinsetListener.class);
    }

    public UnderReplicatedPinService underReplicatedPins() {
        return new UnderReplicatedPinService(peer, problems.replicaCounts().digests());
    }

    public void start() {
        problems.start();
    }

    public void partsChanged() {
        readiness.partsChanged();
    }

    /** Whether the peer has ever been operational, which it is before its APIs listen. */
    public boolean wasOperational() {
        return readiness.wasOperational();
    }

    private void becameOperational(Runnable whenOperational) {
        whenOperational.run();
        allocation.start();
        health.setProperties(properties(OPERATIONAL));
    }

    private void becameReady() {
        health.setProperties(properties(OPERATIONAL, READY));
    }

    private static Dictionary<String, Object> properties(String... reached) {
        Dictionary<String, Object> properties = new Hashtable<>(Map.of(OPERATIONAL, false, READY, false));
        for (String step : reached) {
            properties.put(step, true);
        }
        return properties;
    }

    public void close() {
        health.unregister();
        problems.close();
        allocation.close();
        readiness.close();
    }
}
