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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;

/** Reports members through which somebody could change pins without a role: see the two {@link ProblemCodes}. Any thread. */
final class AccessBypassCheck implements ProblemSource {

    /** The other members announce the first token with their next ping. */
    private static final int PINGS_OF_PATIENCE = 2;

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<NamedCluster> named;
    private final Part<ApiAuthentication> authentication;
    private final MemberSnapshots members;
    private final LastingProblem notEnforced;
    private final LastingProblem followersTrusted;

    AccessBypassCheck(LocalPeer peer) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        named = peer.part(NamedCluster.class);
        authentication = peer.part(ApiAuthentication.class);
        members = MemberSnapshots.of(peer);
        notEnforced = new LastingProblem(ProblemCodes.ROLES_NOT_ENFORCED, Duration.ZERO, executors);
        followersTrusted = new LastingProblem(ProblemCodes.FOLLOWERS_TRUSTED, Duration.ZERO, executors);
    }

    @Override
    public List<Problem> problems() {
        ClusterConfig config = this.config.now();
        ClusterMembership now = members.snapshot();
        if (config == null || !now.knowsTrust() || config.settings().followerMode()) {
            notEnforced.look(null);
            return followersTrusted.look(null);
        }
        ApiAuthentication authentication = this.authentication.now();
        boolean hasUsers = authentication != null && authentication.isInUse();
        // Only CRDT has a named cluster, and a list of trusted peers.
        boolean trustsAll = named.now() != null && now.trustsEverybody();
        List<PeerId> open = new ArrayList<>();
        List<PeerId> followers = new ArrayList<>();
        for (PeerId peer : now.othersOnline()) {
            MemberProfile profile = now.lastPing(peer).profile();
            if (trustsAll && profile.role() == MemberProfile.Role.FOLLOWER) {
                followers.add(peer);
            } else if (hasUsers
                    && !profile.authenticates()
                    && now.hasPinged(peer)
                    && now.of(peer).trusted()) {
                open.add(peer);
            }
        }
        List<Problem> problems =
                new ArrayList<>(followersTrusted.look(followers.isEmpty() ? null : followersText(followers)));
        Instant due = executors
                .clock()
                .instant()
                .minus(config.settings().monitorPingInterval().multipliedBy(PINGS_OF_PATIENCE));
        notEnforced.look(open.isEmpty() ? null : openText(open)).stream()
                .filter(problem -> !problem.since().isAfter(due))
                .forEach(problems::add);
        return problems;
    }

    private static String followersText(List<PeerId> followers) {
        return "consensus.crdt.trusted_peers is \"*\", so the follower " + TrustCheck.names(followers)
                + " can change every pin and create administrators; list only your own peers there, on every peer";
    }

    private static String openText(List<PeerId> open) {
        return "the APIs of " + TrustCheck.names(open)
                + " enforce no users, roles or quotas, as is so for IPFS Cluster; replace such peers, or let only administrators reach their APIs";
    }
}
