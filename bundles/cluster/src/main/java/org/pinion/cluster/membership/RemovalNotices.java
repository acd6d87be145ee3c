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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.toolkit.internal.RemovalListener;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Tells a removed peer that still runs of its removal, which it cannot read in the records any more. It then refuses the writes that the
 * cluster would ignore. Members repeat the notice and it lapses, so a peer that is trusted again needs no other message. Any thread.
 */
final class RemovalNotices implements ProblemSource {
    private static final Query<Query.Empty, Query.Empty> NOTICE =
            new Query<>("members.removed", Query.Empty.class, Query.Empty.class, Duration.ofSeconds(2));
    private static final Duration VALIDITY = Duration.ofSeconds(6);

    private final PeerId self;
    private final Executors executors;
    private final MemberList members;
    private final Queries queries;
    private final LastingProblem problem;
    private volatile @Nullable Long receivedNanos;

    RemovalNotices(LocalPeer peer, MemberList members) {
        self = peer.id();
        executors = peer.executors();
        this.members = members;
        problem = new LastingProblem(ProblemCodes.TRUST_MISSING, Duration.ZERO, executors);
        queries = new Queries(peer.parts());
        queries.answer(NOTICE, (caller, request) -> {
            receivedNanos = executors.nanoTime();
            RemovalListener listener = peer.part(RemovalListener.class).now();
            if (listener != null) {
                listener.thisPeerWasRemoved();
            }
            return Query.EMPTY;
        });
    }

    /** Notifies the removed peers that ping and are distrusted. Blocks for two seconds at most. */
    void send() {
        ClusterMembership now = members.snapshot();
        List<PeerId> running = now.removed().stream()
                .filter(peer -> now.knowsTrust()
                        && !now.of(peer).trusted()
                        && now.of(peer).online())
                .toList();
        if (!running.isEmpty()) {
            queries.askAll(running, NOTICE, Query.EMPTY);
        }
    }

    /** Why this peer takes no writes; empty unless it was removed. Never blocks. */
    Optional<String> refusal() {
        Long received = receivedNanos;
        return received == null || executors.nanoTime() - received > VALIDITY.toNanos()
                ? Optional.empty()
                : Optional.of(
                        "this peer was removed from the cluster, which ignores its writes; stop it, or run \"ipfs-cluster-ctl peers trust "
                                + self + "\" at a member");
    }

    @Override
    public List<Problem> problems() {
        return problem.look(refusal().orElse(null));
    }
}
