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
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Waits until this peer's pin set has the acknowledged writes that a removal must not overlook. Any thread; blocks. */
final class RemovalCatchUp {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Query<Query.Empty, LastWrite> LAST_WRITE =
            new Query<>("members.last-write", Query.Empty.class, LastWrite.class, Duration.ofSeconds(5));

    private final PeerId self;
    private final Executors executors;
    private final Part<Quorum> quorum;
    private final Part<PinState> state;
    private final Part<RemovalState> removals;
    private final Part<MemberAgreement> agreement;
    private final Queries queries;

    /**
     * The pin that a peer has written last, as its pin set has it now; {@code cid} is null if it has written none. {@code removals} is its
     * {@link RemovalState#digest}, and {@code history} its {@link RemovalState#acceptedHistory}.
     */
    private record LastWrite(
            @DocumentField(optional = true) @Nullable Cid cid,
            boolean pinned,
            List<PeerId> allocations,
            @DocumentField(optional = true) @Nullable Long second,
            @DocumentField(optional = true) @Nullable String removals,
            @DocumentField(optional = true) @Nullable String history) {}

    RemovalCatchUp(LocalPeer peer, ConsensusGateway gateway) {
        self = peer.id();
        executors = peer.executors();
        quorum = peer.part(Quorum.class);
        state = peer.part(PinState.class);
        removals = peer.part(RemovalState.class);
        agreement = peer.part(MemberAgreement.class);
        queries = new Queries(peer.parts());
        queries.answer(LAST_WRITE, (caller, request) -> {
            Cid cid = gateway.lastWritten().orElse(null);
            RemovalState own = removals.now();
            return own == null ? describe(cid, null, null) : describe(cid, own.digest(), own.acceptedHistory());
        });
    }

    private LastWrite describe(@Nullable Cid cid, @Nullable String digest, @Nullable String history) {
        Optional<Pin> pin = cid == null ? Optional.empty() : state.get().get(cid);
        return new LastWrite(
                cid,
                pin.isPresent(),
                pin.map(Pin::allocations).orElse(List.of()),
                pin.map(Pin::timestamp).map(Instant::getEpochSecond).orElse(null),
                digest,
                history);
    }

    /** The {@link RemovalState#digest} of each of these peers that responds. It is empty for a peer of IPFS Cluster. */
    Map<PeerId, String> digestsOf(List<PeerId> peers) {
        Map<PeerId, String> digests = new HashMap<>();
        for (PeerOutcome<LastWrite> outcome : queries.askAll(peers, LAST_WRITE, Query.EMPTY)) {
            if (!outcome.isUnknown()) {
                digests.put(
                        outcome.peer(),
                        outcome.response().map(LastWrite::removals).orElse(""));
            }
        }
        return digests;
    }

    /** Under Raft, waits for every committed write. */
    void withQuorum(Consumer<Duration> pause) {
        Quorum members = quorum.now();
        if (members != null) {
            long newest = members(members)
                    .mapToLong(QuorumState.Member::applied)
                    .max()
                    .orElse(-1);
            await(
                    () -> members(members).noneMatch(member -> member.peer().equals(self) && member.applied() < newest),
                    pause,
                    "run the removal at the leader");
        }
    }

    /** Whether Raft's configuration lacks a peer. Throws while Raft is not running, and is false under CRDT. */
    boolean hasLeftConfiguration(PeerId peer) {
        Quorum members = quorum.now();
        return members != null
                && members(members).noneMatch(member -> member.peer().equals(peer));
    }

    private static Stream<QuorumState.Member> members(Quorum quorum) {
        return BlockingWaits.awaitWrite(quorum.state()).members().stream();
    }

    /**
     * Under CRDT, waits for the last write of a peer and for all that it has merged, since nobody fetches from it once it is distrusted. It is
     * the only current member if the others have new datastores or folders from earlier. IPFS Cluster cannot tell.
     */
    void withWritesOf(PeerId peer, Consumer<Duration> pause) {
        // The first history stays the goal, because that of a busy cluster keeps growing.
        AtomicReference<@Nullable String> history = new AtomicReference<>();
        await(
                () -> {
                    PeerOutcome<LastWrite> outcome = queries.ask(peer, LAST_WRITE, Query.EMPTY);
                    outcome.response().ifPresent(last -> history.compareAndSet(null, last.history()));
                    // A busy peer is always one write ahead, so that write gets time to arrive.
                    pause.accept(POLL);
                    return outcome.response()
                            .map(last -> last.equals(describe(last.cid(), last.removals(), last.history()))
                                    && hasMerged(history.get())
                                    && owesNoPins(peer, last.removals()))
                            .orElse(!outcome.isUnknown());
                },
                pause,
                "the latest writes of " + peer
                        + " are not confirmed here, and it may be the only member that has them. Keep it running, send writes to other peers"
                        + " and run the removal again; --force gives those writes up");
    }

    /** Under CRDT, waits for what those of the members that respond have merged by now, which may allocate pins to a leaving peer. */
    void withHistoriesOf(List<PeerId> members, Consumer<Duration> pause) {
        if (removals.now() == null) {
            return;
        }
        for (PeerOutcome<LastWrite> outcome : queries.askAll(members, LAST_WRITE, Query.EMPTY)) {
            String history = outcome.response().map(LastWrite::history).orElse(null);
            await(
                    () -> hasMerged(history),
                    pause,
                    "it lacks writes of " + outcome.peer() + ". Run the removal again, or at that member");
        }
    }

    private boolean hasMerged(@Nullable String history) {
        return history == null || removals.get().hasMerged(history);
    }

    /** Only the peer that has passed on the unpins of an earlier removed one can undo them, so it has to do that first. */
    private boolean owesNoPins(PeerId peer, @Nullable String digest) {
        RemovalState own = removals.now();
        MemberAgreement members = agreement.now();
        return digest == null
                || own == null
                || members == null
                || members.offeredBy(peer).isEmpty()
                || own.agreesWith(digest);
    }

    private void await(BooleanSupplier caughtUp, Consumer<Duration> pause, String advice) {
        long began = executors.nanoTime();
        while (!caughtUp.getAsBoolean()) {
            if (executors.nanoTime() - began > LIMIT.toNanos()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the pin set of this peer is still behind after " + LIMIT.toSeconds() + " s; " + advice);
            }
            pause.accept(POLL);
        }
    }
}
