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

import java.util.Dictionary;
import java.util.Hashtable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.health.ClusterHealth;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.ReachSource;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.observations.FigureSource;

/** Assembles this package: the {@link Health} and {@link ClusterHealth} services, readiness, and the checks for problems. */
final class HealthModule {
    private static final String READY = "pinion.ready";

    private final LocalPeer peer;
    private final OwnNode node;
    private final ProblemWatch problems;
    private final Readiness readiness;
    private final AlertHistory alerts;
    private final ServiceRegistration<Health> health;

    /**
     * Registers {@link Health}, which reports that the peer is not ready, and stays registered until {@link #close}.
     *
     * @param whenReady called once when the peer becomes ready, before the service property says so
     */
    HealthModule(BundleContext context, LocalPeer peer, HeartbeatModule heartbeat, Runnable whenReady) {
        this.peer = peer;
        node = heartbeat.node();
        problems = new ProblemWatch(peer, heartbeat::pingNow);
        readiness = new Readiness(peer, () -> becameReady(whenReady));
        alerts = new AlertHistory(peer);
        health = context.registerService(Health.class, new HealthService(peer, readiness, alerts), properties(false));
    }

    void register(Registrations services) {
        services.add(AlertListener.class, alerts);
        services.add(ProblemSource.class, new NodeAway(peer, node));
        services.add(ReachSource.class, new OwnReach(peer), ProblemSource.class);
        services.add(ClusterHealth.class, problems.chronicle());
        services.add(AlertListener.class, problems.absent());
        services.add(ProblemSource.class, problems.copies(), FigureSource.class, PinsetListener.class);
    }

    void start() {
        problems.start();
    }

    void partsChanged() {
        readiness.partsChanged();
    }

    /** Whether the peer has ever been ready. */
    boolean wasReady() {
        return readiness.wasReady();
    }

    private void becameReady(Runnable whenReady) {
        whenReady.run();
        health.setProperties(properties(true));
    }

    private static Dictionary<String, Object> properties(boolean ready) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(READY, ready);
        return properties;
    }

    void close() {
        health.unregister();
        problems.close();
        readiness.close();
    }
}
