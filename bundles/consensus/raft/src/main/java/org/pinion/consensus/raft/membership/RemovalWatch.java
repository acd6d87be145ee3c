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
package org.pinion.consensus.raft.membership;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.support.Recoveries;
import org.pinion.ipld.multiformats.PeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this peer has been removed. A removed member gets no further message, so it has to ask the others. Thread-safe; never blocks.
 *
 * @spec bundles/consensus/raft/README.md "Joins and removals"
 */
final class RemovalWatch {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private final PeerId self;
    private final RatisEngine engine;
    private final Function<PeerId, CompletableFuture<MemberStatus>> statuses;
    private final Set<PeerId> unanswered = ConcurrentHashMap.newKeySet();
    private volatile @Nullable List<PeerId> membersWithoutUs;

    /** The index of the newest configuration that included this peer, or -1. */
    private long memberSince = -1;

    RemovalWatch(PeerId self, RatisEngine engine, Function<PeerId, CompletableFuture<MemberStatus>> statuses) {
        this.self = self;
        this.engine = engine;
        this.statuses = statuses;
    }

    /** The members that have gone on without this peer; null unless it is known to have been removed. */
    @Nullable
    List<PeerId> membersWithoutUs() {
        return membersWithoutUs;
    }

    /** Returns the members in this peer's own log, which may show its removal. */
    List<PeerId> members() {
        List<PeerId> members = engine.members();
        observe(members, engine.membersSince());
        return members;
    }

    /** An older configuration returns if the leader fails while adding this peer; that is no removal. */
    private synchronized void observe(List<PeerId> members, long since) {
        if (members.contains(self)) {
            memberSince = Math.max(memberSince, since);
        } else if (memberSince >= 0 && since > memberSince && !members.isEmpty()) {
            removed(members);
        }
    }

    void removed(List<PeerId> others) {
        if (membersWithoutUs == null) {
            LOG.info("this peer was removed; members are {}", others);
            membersWithoutUs = others;
        }
    }

    /** Asks the members that may have gone on without this peer. With a leader and no change under way, those are the ones that ignore it. */
    void askIfInDoubt() {
        boolean isSteady = engine.isAlive() && engine.leader() != null && !engine.isChangingMembers();
        var unused = ask(isSteady ? engine.silentFollowers(SILENCE) : engine.members());
    }

    /** Completes when these peers have responded or failed to. */
    CompletableFuture<?> ask(List<PeerId> peers) {
        if (membersWithoutUs != null || !members().contains(self)) {
            return CompletableFuture.completedFuture(null);
        }
        long since = engine.membersSince();
        return CompletableFuture.allOf(peers.stream()
                .filter(peer -> !peer.equals(self) && unanswered.add(peer))
                .map(peer -> statuses.apply(peer)
                        .thenAccept(theirs -> received(theirs, since))
                        .handle((done, silent) -> unanswered.remove(peer)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** As a response to {@link #ask}. */
    void learn(MemberStatus theirs) {
        if (members().contains(self)) {
            received(theirs, engine.membersSince());
        }
    }

    private void received(MemberStatus theirs, long ownSince) {
        if (theirs.members().contains(self) || theirs.members().isEmpty()) {
            return;
        }
        if (Recoveries.separate(engine.term(), theirs.term())) {
            // The indexes of the two sides cannot be compared.
            if (ownSince >= 0) {
                removed(theirs.members());
            }
        } else if (theirs.membersSince() > ownSince && !Recoveries.separate(theirs.term(), engine.term())) {
            observe(theirs.members(), theirs.membersSince());
        }
    }
}
