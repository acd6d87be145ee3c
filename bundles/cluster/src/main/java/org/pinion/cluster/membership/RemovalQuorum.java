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
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.internal.RemovalState;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members that have to know of a removal under CRDT: so many that every majority has one of them, so that the removed peer can commit
 * nothing more. Any thread; blocks.
 *
 * @spec docs/concepts/guarantees.md "6. A removed peer stays removed"
 */
final class RemovalQuorum {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_NAMED = 5;

    private final Executors executors;
    private final MemberSnapshots snapshots;
    private final RemovalCatchUp probes;
    private final Part<RemovalState> removals;
    private final Part<RecordQuorum> records;

    /** How many members count for a removal, and the other voters that do not. */
    private record Tally(int counted, int voters, List<String> missing) {
        int needed() {
            return (voters + 1) / 2;
        }

        boolean suffices() {
            return counted >= needed();
        }

        String toStart() {
            int lacking = needed() - counted;
            return (lacking == missing.size() ? "" : lacking + " of ") + absent();
        }

        String absent() {
            return ReportTexts.firstOf(missing, MAX_NAMED);
        }
    }

    RemovalQuorum(LocalPeer peer, RemovalCatchUp probes) {

        executors = peer.executors();
        snapshots = MemberSnapshots.of(peer);
        this.probes = probes;
        removals = peer.part(RemovalState.class);
        records = peer.part(RecordQuorum.class);
    }

    /** Throws unless enough members respond. */
    void requireReachable(PeerId leaving) {
        Tally reachable = tally(leaving, digest -> true);
        if (!reachable.suffices()) {
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    snapshots.snapshot().of(leaving).name() + " was not removed: " + reachable.needed() + " of the "
                            + reachable.voters + " members have to know of the removal, and only " + reachable.counted
                            + " can be reached without it. Start " + reachable.toStart()
                            + ", or use --force. After --force, what it commits together with"
                            + " them stands, until they hear of the removal");
        }
    }

    /**
     * Catches up with the records, runs the write that puts a removal in force, and waits until enough members know of it.
     *
     * @return what is at stake because too few members know of the removal; empty if enough do
     */
    Optional<String> carryOut(PeerId leaving, Runnable write, Consumer<Duration> pause) {
        if (snapshots.snapshot().trustsEverybody()) {
            write.run();
            return Optional.empty();
        }
        catchUp();
        boolean isReachable = tally(leaving, digest -> true).suffices();
        String before = ownDigest();
        write.run();
        long began = executors.nanoTime();
        while (true) {
            Tally aware = tally(leaving, digest -> knows(digest, before));
            if (aware.suffices()) {
                return Optional.empty();
            }
            if (!isReachable || executors.nanoTime() - began > CONFIRMATION_TIMEOUT.toNanos()) {
                return Optional.of("only " + aware.counted + " of the " + aware.needed()
                        + " members that have to know of the removal do; until " + aware.absent()
                        + " can hear of it, what the removed peer commits together with them stands, and its unpins"
                        + " may delete their copies");
            }
            pause.accept(POLL);
        }
    }

    /** A commit that the leaving peer has acknowledged loses a copy, for which this peer makes up. A full one cannot, and goes on. */
    private void catchUp() {
        try {
            Waits.await(records.call(RecordQuorum::catchUp), CATCH_UP_TIMEOUT, "reading the records of a majority");
        } catch (ClusterException e) {
            LOG.info("the removal goes on although this peer may lack records: {}", e.getMessage());
        }
    }

    /** This peer's own digest follows the write with a delay. A member without a digest acknowledges no commit, and so need not know. */
    private boolean knows(String digest, String before) {
        RemovalState own = removals.now();
        return digest.isEmpty() || (own != null && !own.digest().equals(before) && own.agreesWith(digest));
    }

    private String ownDigest() {
        RemovalState own = removals.now();
        return own == null ? RemovalState.PENDING : own.digest();
    }

    /** The leaving peer is a voter even if an earlier attempt has removed it here, because the others may not know. */
    private Tally tally(PeerId leaving, Predicate<String> countsDigest) {
        ClusterMembership now = snapshots.snapshot();
        List<PeerId> others = now.trustsEverybody()
                ? List.of()
                : now.otherVoters().stream()
                        .filter(peer -> !peer.equals(leaving))
                        .toList();
        Map<PeerId, String> digests = probes.digestsOf(others);
        List<String> missing = others.stream()
                .filter(peer -> !digests.containsKey(peer) || !countsDigest.test(digests.get(peer)))
                .map(peer -> now.of(peer).name())
                .toList();
        return new Tally(1 + others.size() - missing.size(), others.size() + 2, missing);
    }
}
