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
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.toolkit.internal.MemberState;

/** Reports live peers that have the network secret of this cluster but belong to another one. Any thread. */
public final class ForeignPeers implements ProblemSource {
    private static final int MAX_NAMED = 3;

    private final MemberSnapshots members;
    private final LastingProblem problem;

    public ForeignPeers(LocalPeer peer) {
        members = MemberSnapshots.of(peer);
        problem = new LastingProblem(ProblemCodes.CLUSTER_DIFFERS, Duration.ZERO, peer.executors());
    }

    /** Describes as a clause how a peer's cluster differs from this one; empty if it is not known to differ. */
    String describe(PeerId peer) {
        return members.snapshot().rules(peer).runsAnotherCluster()
                ? "it has " + settingOf(peer) + ", not " + setting(members.ownCluster())
                        + ", so it is allocated no pins"
                : "";
    }

    @Override
    public List<Problem> problems() {
        ClusterMembership now = members.snapshot();
        List<PeerId> foreign = now.peers().stream()
                .map(MemberState::peer)
                .filter(peer -> now.isPinging(peer) && now.rules(peer).runsAnotherCluster())
                .toList();
        return problem.look(foreign.isEmpty() ? null : text(foreign));
    }

    private String text(List<PeerId> foreign) {
        String named = foreign.stream()
                .limit(MAX_NAMED)
                .map(peer -> peer + " has " + settingOf(peer))
                .collect(Collectors.joining(", "));
        String more = foreign.size() > MAX_NAMED ? " and " + (foreign.size() - MAX_NAMED) + " more peers differ" : "";
        return "this peer has " + setting(members.ownCluster()) + ", but " + named + more
                + "; such peers do not share the pin set and are allocated no pins from here. Correct the consensus section"
                + " of service.json on the peer that is wrong and restart it, or give each cluster its own cluster.secret";
    }

    private String settingOf(PeerId peer) {
        return setting(members.snapshot().lastPing(peer).profile().cluster());
    }

    private static String setting(String cluster) {
        if (cluster.startsWith(MemberProfile.CRDT)) {
            return "cluster_name \"" + printable(cluster.substring(MemberProfile.CRDT.length())) + "\"";
        }
        return cluster.isEmpty() ? "another cluster_name" : "consensus " + printable(cluster);
    }

    /** The text comes from another peer and goes into one line of the log. */
    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
