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

import java.time.Duration;
import java.util.List;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.Reach;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.health.internal.ReachSource;
import org.pinion.spi.part.Part;

/** Reports whether peers outside this peer's network can reach its cluster host. Any thread. */
final class ReachabilityCheck implements ReachSource, ProblemSource {

    /** Long enough to get a relay reservation, or for a router to restart. */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

    private final Part<Host> host;
    private final LastingProblem problem;

    ReachabilityCheck(LocalPeer peer) {
        host = peer.host();
        problem = new LastingProblem(ProblemCodes.UNREACHABLE, GRACE_PERIOD, peer.executors());
    }

    @Override
    public String network() {
        return ProblemSources.CLUSTER_NETWORK;
    }

    @Override
    public Reach reach() {
        Host host = this.host.now();
        return host == null
                ? Reach.UNKNOWN
                : Reach.of(Reach.State.valueOf(host.reachability().name()), host.addresses(), PublicNetwork::contains);
    }

    @Override
    public List<Problem> problems() {
        return problem.look(reach().advice("this peer", "cluster.announce_multiaddress"));
    }
}
