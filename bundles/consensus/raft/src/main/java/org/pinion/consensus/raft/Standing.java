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
package org.pinion.consensus.raft;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.Problem;

/** What is wrong with this peer's place in its cluster. Looked at every second by one thread; read by any. */
final class Standing {
    /** An election alone is no problem. */
    static final Duration ELECTION = Duration.ofSeconds(10);
    /** Under load the last entries are always on their way; so long, none is. */
    static final Duration CATCHING_UP = Duration.ofSeconds(30);

    private final InstantSource clock;
    private volatile @Nullable Instant leaderless;
    private volatile Goal goal = new Goal(-1, Instant.EPOCH);
    private volatile long missing;
    private volatile @Nullable Problem apart;
    private volatile List<String> members = List.of();

    /** An entry that was agreed on at that time, or before. */
    private record Goal(long index, Instant since) {}

    Standing(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Takes note.
     *
     * @param view how this peer sees the cluster
     * @param agreed the newest entry that any member is known to have as agreed on
     */
    void look(PeerView view, long agreed) {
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

    /** The leader of another cluster took this peer for a member since the last look; null = none did. */
    void claimedBy(@Nullable PeerId stranger) {
        if (stranger == null) {
            apart = null;
        } else if (apart == null) {
            apart = new Problem(
                    "raft-apart",
                    "this peer is a cluster by itself, but a member of the one that " + stranger
                            + " leads, too: they share no pins. Start it with --bootstrap, or remove it there",
                    clock.instant());
        }
    }

    /** What has to happen for a peer with these members to have a leader, as a clause. */
    static String needed(List<?> members) {
        return members.isEmpty()
                ? "a cluster that has one adds this peer, see --bootstrap"
                : "more than half of " + members + " run and reach each other";
    }

    /** What lasts for longer than it should. */
    List<Problem> problems() {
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
                    "raft has no leader: nothing can be pinned or unpinned until " + needed(members),
                    since));
        }
        Goal wanted = goal;
        if (missing > 0 && !now.isBefore(wanted.since.plus(CATCHING_UP))) {
            problems.add(new Problem(
                    "raft-behind",
                    "the pin set of this peer lacks " + missing + " entries that were agreed on, some for more than "
                            + CATCHING_UP.toSeconds()
                            + " s: it answers with old pins; look whether its disk is full or slow, or its link to the leader",
                    wanted.since));
        }
        return problems;
    }
}
