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

import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.copies.PinsetDigests;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.ClusterHealth;

/** Opens the checks for problems to the simulator, which has no readiness. */
public final class SimulatedHealth {
    private SimulatedHealth() {}

    /** Starts the checks, and returns the digests that their counts use. */
    public static PinsetDigests start(LocalPeer peer, HeartbeatModule heartbeat, Registrations services) {
        ProblemJob problems = new ProblemJob(peer, heartbeat::pingNow);
        services.add(ClusterHealth.class, problems.history());
        services.add(ProblemSource.class, problems.replicaCounts(), PinsetListener.class);
        problems.start();
        return problems.replicaCounts().digests();
    }
}
