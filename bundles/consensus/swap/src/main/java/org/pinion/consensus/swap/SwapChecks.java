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
package org.pinion.consensus.swap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.consensus.common.SwapTarget;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/** Checks that a swap can begin: the members at the coordinator, and then each member itself. Thread-safe; blocks. */
final class SwapChecks {
    private static final List<String> ENGINES = List.of("crdt", "raft");
    private static final int MIN_PINS_PER_PAGE = 16;

    /** Bounds the memory for the pages of a large pin set. */
    private static final int MAX_PAGES = 100_000;

    private static final long MIB = 1 << 20;

    private final Parts parts;
    private final Executors executors;
    private final LocalEngines engines;
    private final Participant participant;
    private final Queries queries;
    private final TrustTables trust;

    SwapChecks(Parts parts, Executors executors, LocalEngines engines, Participant participant) {
        this.parts = parts;
        this.executors = executors;
        this.engines = engines;
        this.participant = participant;
        queries = new Queries(parts);
        trust = new TrustTables(parts);
    }

    /** Returns the plan of a swap, or throws with everything that stands in its way. */
    SwapPlan plan(String target, ConsensusSwap.Mode mode) {
        String source = engines.settings().engine();
        if (!ENGINES.contains(target) || !ENGINES.contains(source)) {
            throw refusal(
                    "the consensus can be swapped between crdt and raft, but not from " + source + " to " + target);
        }
        if (source.equals(target)) {
            throw refusal("the consensus is " + target + " already");
        }
        List<PeerId> members = engines.members();
        if (mode == ConsensusSwap.Mode.LONE_PEER && members.size() > 1) {
            throw refusal("this cluster has " + members.size()
                    + " members, which have to change their consensus together; add --cluster");
        }
        List<String> obstacles = new ArrayList<>();
        engines.snapshot()
                .peers()
                .forEach(peer -> obstacleOf(peer).or(() -> distrustOf(peer)).ifPresent(obstacles::add));
        List<SwapProtocol.Readiness> ready = obstacles.isEmpty()
                ? askMembers(new SwapProtocol.Check(source, target, members), obstacles)
                : List.of();
        if (!obstacles.isEmpty()) {
            throw refusal("the consensus stays " + source + ":\n" + String.join("\n", obstacles));
        }
        SwapTarget.Position after = ready.stream()
                .map(SwapProtocol.Readiness::position)
                .reduce(SwapTarget.Position.START, SwapTarget.Position::max);
        long pins = ready.stream().mapToLong(SwapProtocol.Readiness::pins).max().orElse(0);
        return new SwapPlan(
                source, target, new SwapTarget.Origin(executors.random().nextLong(), members, after), (int)
                        Math.max(MIN_PINS_PER_PAGE, pins / MAX_PAGES));
    }

    private static Optional<String> obstacleOf(MemberState peer) {
        if (peer.writes() && !peer.online()) {
            return Optional.of(
                    peer.name() + " is offline; start it, or remove it with \"peers rm\" if it is gone for good");
        }
        return peer.online() && peer.isInCluster() && !peer.writes()
                ? Optional.of(
                        peer.name() + " is a follower, and would be left behind; stop it, or make it a trusted member")
                : Optional.empty();
    }

    /** Raft keeps such a member, as after an interrupted removal, but the CRDT would drop it. */
    private Optional<String> distrustOf(MemberState peer) {
        return peer.writes()
                        && !engines.snapshot().trustsEverybody()
                        && !trust.of(peer.peer()).orElse(true)
                ? Optional.of(
                        peer.name()
                                + " is distrusted by the cluster records; finish its removal with \"peers rm\", or run \"peers trust\"")
                : Optional.empty();
    }

    private List<SwapProtocol.Readiness> askMembers(SwapProtocol.Check check, List<String> obstacles) {
        List<SwapProtocol.Readiness> ready = new ArrayList<>();
        for (PeerOutcome<SwapProtocol.Readiness> outcome : queries.askAll(check.members(), SwapProtocol.CHECK, check)) {
            String obstacle = switch (outcome.kind()) {
                case ANSWERED -> outcome.orThrow().obstacle();
                case UNSUPPORTED ->
                    "it runs IPFS Cluster, or its bundle org.pinion.consensus.swap is stopped; change that, or remove it with \"peers rm\"";
                case UNREACHABLE -> "it does not respond (" + outcome.error() + "); check the connection";
                case FAILED -> outcome.error();
            };
            if (obstacle.isEmpty()) {
                ready.add(outcome.orThrow());
            } else {
                obstacles.add(engines.name(outcome.peer()) + ": " + obstacle);
            }
        }
        return ready;
    }

    /** Answers {@link SwapProtocol#CHECK}. */
    SwapProtocol.Readiness checkThisPeer(SwapProtocol.Check check) {
        Optional<String> obstacle = participant
                .busy()
                .or(() -> disagreement(check))
                .or(() -> engines.settings().obstacle(check.target()))
                .or(() -> lackOfSpace(check.target()));
        return new SwapProtocol.Readiness(
                obstacle.orElse(""),
                obstacle.isPresent()
                        ? SwapTarget.Position.START
                        : engines.target(check.target()).lastPosition(engines.store()),
                parts.of(PinState.class).get().size());
    }

    private Optional<String> disagreement(SwapProtocol.Check check) {
        String engine = engines.settings().engine();
        if (!engine.equals(check.source())) {
            return Optional.of("it runs the consensus " + engine + "; remove it with \"peers rm\"");
        }
        List<PeerId> known = engines.members();
        return known.equals(check.members())
                ? Optional.empty()
                : Optional.of("its members are "
                        + known.stream().map(engines::name).collect(Collectors.joining(", "))
                        + "; wait until \"peers ls\" is the same everywhere, and compare the trusted peers");
    }

    private Optional<String> lackOfSpace(String target) {
        Datastore store = engines.store();
        long needed = engines.target(target).bytesNeeded(store);
        long available = store.availableBytes();
        return available >= needed
                ? Optional.empty()
                : Optional.of("its datastore has " + available / MIB + " MiB free, and the swap needs "
                        + (needed / MIB + 1) + " MiB; free space on its disk");
    }

    private static ClusterException refusal(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
    }
}
