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
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.Problem;

/**
 * Derives this peer's Raft health problems from a status sample taken every second. Written by one thread, read by any.
 */
final class RaftHealth {
    /** How long the cluster may be without a leader before it is reported. A normal election takes less. */
    static final Duration ELECTION = Duration.ofSeconds(10);
    /** How long a committed entry may stay unapplied. Under load, the newest entries always lag briefly. */
    static final Duration CATCHING_UP = Duration.ofSeconds(30);

    private final InstantSource clock;
    private volatile @Nullable Instant leaderless;
    private volatile Goal goal = new Goal(-1, Instant.EPOCH);
    private volatile long missing;
    private volatile @Nullable Problem apart;
    private volatile List<String> members = List.of();

    /** An index that was committed at or before the given time. */
    private record Goal(long index, Instant since) {}

    RaftHealth(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Records a sample.
     *
     * @param view this peer's view of the cluster
     * @param agreed the highest commit index known of any member
     */
    void sample(MemberStatus view, long agreed) {
        Instant now = clock.instant();
        members = view.members().stream().map(Object::toString).toList();
        if (!view.leader().isEmpty()) {
            leaderless = null;
        } else if (leaderless == null) {
            leaderless = now;
        }
        missing = Math.max(0, agreed - view.applied());
        if (view.applied() >= goal.index) {
            goal = new Goal(agreed, now);
        }
    }

    /**
     * Records the leader of another cluster that treated this peer as a member since the last sample, or null if none
     * did.
     */
    void claimedBy(@Nullable PeerId foreignLeader) {
        if (foreignLeader == null) {
            apart = null;
        } else if (apart == null) {
            apart = new Problem(
                    "raft-apart",
                    "this peer is a cluster by itself, but a member of the one that " + foreignLeader
                            + " leads, too: they share no pins. Start it with --bootstrap, or remove it there",
                    clock.instant());
        }
    }

    /** Returns a clause that says what a peer with these members needs in order to have a leader. */
    static String leaderRequirement(List<?> members, boolean abstaining) {
        if (abstaining) {
            return "more of " + members + " run and can reach each other; this peer started without a log,"
                    + " so in an existing cluster it does not count towards the majority until it has caught up."
                    + " A new cluster needs all of them at its first start, because an absent one may have the pins that the others have lost."
                    + " Former members that have all lost their data found one only after \"state import\"";
        }
        return members.isEmpty()
                ? "a cluster that has one adds this peer, which asks its former members and those of --bootstrap."
                        + " If none of them has the pins any more, found a new cluster with \"state import\""
                : "a majority of " + members
                        + " run and can reach each other. If they are gone for good, run \"ipfs-cluster-ctl peers recover\"";
    }

    /** Returns the conditions that have lasted longer than their threshold. */
    List<Problem> problems(boolean abstaining) {
        Instant now = clock.instant();
        List<Problem> problems = new ArrayList<>();
        Problem claim = apart;
        if (claim != null) {
            problems.add(claim);
        }
        Instant since = leaderless;
        if (since != null && !now.isBefore(since.plus(ELECTION))) {
            problems.add(new Problem(
                    "no-leader",
                    "raft has no leader: nothing can be pinned or unpinned until "
                            + leaderRequirement(members, abstaining),
                    since));
        }
        Goal wanted = goal;
        if (missing > 0 && !now.isBefore(wanted.since.plus(CATCHING_UP))) {
            problems.add(new Problem(
                    "raft-behind",
                    "the pin set of this peer lacks " + missing + " committed entries, some for more than "
                            + CATCHING_UP.toSeconds()
                            + " s: it serves a stale pin set; check whether its disk is full or slow, and its connection to the leader",
                    wanted.since));
        }
        return problems;
    }
}
