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
import org.pinion.cluster.heartbeat.IpfsIdCache;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;

/** Reports a problem when this peer's IPFS node does not respond. Any thread. */
final class IpfsNodeCheck implements ProblemSource {
    /** Long enough for the node to restart without raising a problem. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(20);

    private final IpfsIdCache node;
    private final LastingProblem problem;

    IpfsNodeCheck(LocalPeer peer, IpfsIdCache node) {
        this.node = node;
        problem = new LastingProblem(ProblemCodes.IPFS_AWAY, GRACE_PERIOD, peer.executors());
    }

    @Override
    public List<Problem> problems() {
        String error = node.current().error();
        return problem.look(
                error.isEmpty()
                        ? null
                        : "the IPFS node of this peer is unreachable, so nothing is pinned here: " + error
                                + "; start it, or correct its address in service.json");
    }
}
