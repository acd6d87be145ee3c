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
package org.pinion.cluster.privacy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.toolkit.text.ReportTexts;

/** Reports the online members that may not hold content because they are less private than the cluster, including this one. Any thread. */
final class PrivacyCheck implements ProblemSource {
    /** Longer than a change of {@code cluster.private} takes to reach the members, or an IPFS node to connect. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final int MAX_NAMED = 3;

    private final LocalPeer local;
    private final MemberSnapshots members;
    private final Supplier<String> refusal;
    private final LastingProblem problem;

    /** {@code refusal} says why this peer cannot become private, and is empty if it can. */
    PrivacyCheck(LocalPeer peer, Supplier<String> refusal) {
        this.refusal = refusal;
        local = peer;
        members = MemberSnapshots.of(peer);
        problem = new LastingProblem(ProblemCodes.PRIVACY_DIFFERS, PATIENCE, peer.executors());
    }

    /** A member that stops withdraws its announcement of privacy, and its last ping stays valid for a while. */
    private boolean isPresent(PeerId member) {
        Host host = local.host().now();
        return member.equals(local.id())
                || (host != null
                        && host.connections().stream()
                                .anyMatch(one -> one.remotePeer().equals(member)));
    }

    @Override
    public List<Problem> problems() {
        List<String> findings = new ArrayList<>();
        String own = refusal.get();
        if (!own.isEmpty()) {
            findings.add("this peer cannot become private: " + own);
        }
        List<String> refused = members.snapshot().peers().stream()
                .filter(peer -> peer.online() && peer.writes() && !peer.mayHoldContent())
                .filter(peer -> isPresent(peer.peer()))
                .map(peer -> peer.name() + " " + peer.contentRefusal())
                .toList();
        if (!refused.isEmpty()) {
            findings.add(
                    ReportTexts.firstOf(refused, MAX_NAMED)
                            + "; such a member gets no content, so give it the embedded node and the cluster's settings, or remove it");
        }
        return problem.look(findings.isEmpty() ? null : String.join(". ", findings));
    }
}
