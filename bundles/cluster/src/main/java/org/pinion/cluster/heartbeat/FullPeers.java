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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/**
 * Finds the members without free space: those that announce the problem, and those whose {@code freespace} metric is 0,
 * which includes peers of the reference. Any thread.
 */
public final class FullPeers implements ProblemSource {
    public static final String TEXT =
            "its IPFS node has no free space (freespace is 0); unpin content and run garbage collection, or add storage";

    private static final String SPACE = "freespace";

    private final PeerId self;

    private final Part<Monitor> monitor;
    private final LastingProblem problem;

    public FullPeers(LocalPeer peer) {
        self = peer.id();
        problem = new LastingProblem(ProblemCodes.DISK_FULL, Duration.ZERO, peer.executors());
        monitor = peer.part(Monitor.class);
    }

    /** The members without free space, as a new mutable set. */
    public Set<PeerId> full() {
        Monitor monitor = this.monitor.now();
        Set<PeerId> full = new HashSet<>();
        if (monitor == null) {
            return full;
        }
        for (Metric space : monitor.latest(SPACE)) {
            if (space.weight() <= 0) {
                full.add(space.peer());
            }
        }
        for (Metric ping : monitor.latest("ping")) {
            if (ping.value().contains(PingValue.PROBLEMS)
                    && PingValue.parse(ping.value()).problems().containsKey(ProblemCodes.DISK_FULL)) {
                full.add(ping.peer());
            }
        }
        return full;
    }

    @Override
    public List<Problem> problems() {
        Monitor monitor = this.monitor.now();
        boolean full = monitor != null
                && monitor.latest(SPACE).stream().anyMatch(space -> space.peer().equals(self) && space.weight() <= 0);
        return problem.look(full ? TEXT : null);
    }
}
