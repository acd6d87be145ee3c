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
package org.pinion.maintenance.repair.drain;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** One pass over the trash, page by page, that finds the copies which only a leaving peer has. Blocks; not thread-safe. */
public final class TrashPass {
    /** Why a peer whose trash {@link #isUnknown} cannot leave, with the next step. */
    public static final String STOPPED =
            "the trash is not running, so it is unknown what only this peer has in it. Start the feature"
                    + " pinion-maintenance-trash on the peers for which \"health cluster\" reports trash-stopped";

    private final RepairParts parts;
    private final PeerId peer;
    private final boolean reachable;
    private final List<PeerId> takers;
    private @Nullable Cid after;
    private boolean done;
    private boolean unknown;

    /** A reachable peer passes those copies on to others. For an unreachable one, the trash of another peer tells which it may have. */
    public TrashPass(RepairParts parts, PeerId peer, ClusterSnapshot cluster, boolean reachable) {
        this.parts = parts;
        this.peer = peer;
        this.reachable = reachable;
        takers = cluster.writers().stream()
                .filter(member -> !member.equals(peer) && cluster.isSettled(member))
                .toList();
    }

    /** What still depends on the peer in the next page. */
    public TrashProtocol.HandedOver next() {
        TrashProtocol.HandedOver page = ask().orElse(new TrashProtocol.HandedOver(List.of(), List.of(), null));
        after = page.last();
        done = after == null;
        return page;
    }

    private Optional<TrashProtocol.HandedOver> ask() {
        boolean isStopped = false;
        List<PeerId> witnesses = reachable
                ? List.of(peer)
                : Stream.concat(Stream.of(parts.self), takers.stream())
                        .distinct()
                        .toList();
        for (PeerId witness : witnesses) {
            PeerOutcome<TrashProtocol.HandedOver> outcome = parts.queries.ask(
                    witness,
                    reachable ? TrashProtocol.HAND_OVER : TrashProtocol.ONLY_COPIES,
                    new TrashProtocol.HandOver(peer, takers, after));
            if (outcome.kind() != PeerOutcome.Kind.UNSUPPORTED) {
                return Optional.of(outcome.orThrow());
            }
            PeerOutcome<TrashProtocol.Expected> expected =
                    parts.queries.ask(witness, TrashProtocol.EXPECTED, Query.EMPTY);
            isStopped |= expected.kind() != PeerOutcome.Kind.UNSUPPORTED
                    && expected.orThrow().trash();
        }
        unknown = isStopped;
        return Optional.empty();
    }

    /** Whether the pass has ended early, because the trash that it has to read is stopped. */
    public boolean isUnknown() {
        return unknown;
    }

    public boolean isDone() {
        return done;
    }
}
