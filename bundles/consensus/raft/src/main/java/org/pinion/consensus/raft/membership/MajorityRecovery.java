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

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.pinion.consensus.raft.engine.RatisEngine;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.support.Recoveries;
import org.pinion.consensus.raft.transport.RaftTransport;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.QuorumRecovery;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the survivors go on when the majority of the members is gone for good. Thread-safe; methods do not wait for other peers.
 *
 * @spec bundles/consensus/raft/README.md "A lost majority"
 */
public final class MajorityRecovery implements QuorumRecovery {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    private final PeerId self;
    private final RatisEngine engine;
    private final RaftTransport transport;
    private final Lane lane;

    /** The members that respond and have a log, and those that do not respond. The others have lost their logs, and rejoin by themselves. */
    private record Census(List<PeerId> survivors, List<PeerId> lost) {}

    public MajorityRecovery(PeerId self, RatisEngine engine, RaftTransport transport, Lane lane) {
        this.self = self;
        this.engine = engine;
        this.transport = transport;
        this.lane = lane;
    }

    @Override
    public CompletionStage<List<PeerId>> lostMembers() {
        return census().thenApply(Census::lost);
    }

    @Override
    public CompletionStage<List<PeerId>> recover() {
        return census().thenCompose(census -> withNewestLog(census.survivors)
                .thenCompose(newest -> newest.equals(self)
                        ? CompletableFuture.runAsync(() -> continueWith(census.survivors), lane)
                        : transport
                                .request(newest, RequestType.RECOVER, encode(census.survivors), TIMEOUT)
                                .thenAccept(done -> {}))
                .thenCompose(begun -> elected(census.survivors, ELECTION_TIMEOUT))
                .thenApply(done -> census.lost));
    }

    private CompletableFuture<Census> census() {
        List<PeerId> members = engine.members();
        return transport
                .statuses(
                        members.stream().filter(member -> !member.equals(self)).toList(), TIMEOUT)
                .thenApply(others -> {
                    Map<PeerId, MemberStatus> responses = new HashMap<>(others);
                    responses.put(self, engine.view());
                    return census(members, responses);
                });
    }

    private Census census(List<PeerId> members, Map<PeerId, MemberStatus> responses) {
        List<PeerId> survivors = members.stream()
                .filter(member ->
                        responses.containsKey(member) && isSurvivor(Objects.requireNonNull(responses.get(member))))
                .toList();
        if (!survivors.contains(self)) {
            throw refusal("this peer has no log of the cluster; run the command at a member that has");
        }
        responses.forEach((member, status) -> {
            if (Recoveries.separate(engine.term(), status.term())
                    && !status.members().contains(self)) {
                throw refusal(member + " has already gone on without this peer, which has to join it as a new one");
            }
            if (survivors.contains(member) && !status.leader().isEmpty()) {
                throw refusal(
                        member + " follows the leader " + status.leader() + "; remove a lost member with \"peers rm\"");
            }
        });
        if (survivors.size() > members.size() / 2) {
            throw refusal(survivors.size() + " of " + members.size()
                    + " members respond, which is a majority; wait for their election");
        }
        return new Census(
                survivors,
                members.stream()
                        .filter(member -> !responses.containsKey(member))
                        .toList());
    }

    /** A member that has lost its whole folder leads a cluster of its own, which lacks this peer. */
    private boolean isSurvivor(MemberStatus status) {
        return status.term() > 0 && status.last() >= 0 && status.members().contains(self);
    }

    private static ClusterException refusal(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "nothing was changed: " + reason);
    }

    /** That log has every committed entry that any of the survivors has. */
    private CompletableFuture<PeerId> withNewestLog(List<PeerId> survivors) {
        Map<PeerId, CompletableFuture<TermIndex>> ends = new TreeMap<>();
        survivors.forEach(survivor -> ends.put(survivor, lastEntryOf(survivor)));
        return CompletableFuture.allOf(ends.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Collections.max(
                                ends.entrySet(),
                                Comparator.comparing(end -> end.getValue().join()))
                        .getKey());
    }

    private CompletableFuture<TermIndex> lastEntryOf(PeerId survivor) {
        return survivor.equals(self)
                ? CompletableFuture.completedFuture(engine.lastEntry())
                : transport
                        .request(survivor, RequestType.LAST_ENTRY, new byte[0], TIMEOUT)
                        .thenApply(ByteBuffer::wrap)
                        .thenApply(end -> TermIndex.valueOf(end.getLong(), end.getLong()));
    }

    /** Responds to {@link RequestType#LAST_ENTRY}. */
    public byte[] lastEntry() {
        TermIndex last = engine.lastEntry();
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(last.getTerm())
                .putLong(last.getIndex())
                .array();
    }

    private static byte[] encode(List<PeerId> peers) {
        return peers.stream()
                .map(PeerId::toString)
                .collect(Collectors.joining(","))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Carries out {@link RequestType#RECOVER}. */
    public void recoverFor(PeerId sender, byte[] request) {
        List<PeerId> survivors = Stream.of(new String(request, StandardCharsets.US_ASCII).split(",", -1))
                .map(PeerId::parse)
                .toList();
        if (!survivors.containsAll(List.of(self, sender)) || !engine.members().containsAll(survivors)) {
            throw refusal("the survivors " + survivors + " are not among the members that " + self
                    + " knows; run the command there");
        }
        continueWith(survivors);
    }

    /**
     * Goes on alone if the only other member has lost its log, because nobody could be elected to add it again. Of two members each has every
     * committed entry, so none is lost. Completes at once in any other case.
     *
     * @param leaving runs before this peer goes on alone
     */
    public CompletionStage<Void> makeRoomFor(PeerId partner, Runnable leaving) {
        List<PeerId> members = engine.members();
        if (members.size() != 2
                || !members.contains(partner)
                || engine.leader() != null
                || !isSurvivor(engine.view())) {
            return CompletableFuture.completedFuture(null);
        }
        return transport
                .status(partner, TIMEOUT)
                .thenAcceptAsync(
                        theirs -> {
                            if (theirs.waiting() && engine.members().equals(members)) {
                                leaving.run();
                                continueWith(List.of(self));
                            }
                        },
                        lane);
    }

    private void continueWith(List<PeerId> survivors) {
        List<PeerId> before = engine.members();
        try {
            if (!engine.continueWith(survivors)) {
                throw refusal("the cluster has a leader again");
            }
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "cannot store the term of the recovery: " + e + "; repair the disk and try again",
                    e);
        }
        LOG.warn("of the members {}, only {} go on", before, survivors);
    }

    private CompletableFuture<Void> elected(List<PeerId> survivors, Duration left) {
        if (engine.leader() != null && engine.members().equals(survivors)) {
            return engine.applied(engine.membersSince(), ELECTION_TIMEOUT);
        }
        if (left.isNegative()) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the survivors " + survivors + " have not elected a leader within " + ELECTION_TIMEOUT.toSeconds()
                            + " s; check them with \"health raft\", and run the command again");
        }
        CompletableFuture<Void> later = new CompletableFuture<>();
        lane.schedule(POLL, () -> later.complete(null));
        return later.thenCompose(due -> elected(survivors, left.minus(POLL)));
    }
}
