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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.query.PeerOutcome;

/** One pass over the trash, page by page, that finds the copies which only a leaving peer has. Blocks; not thread-safe. */
public final class TrashPass {
    private final RepairParts parts;
    private final PeerId peer;
    private final boolean reachable;
    private final List<PeerId> takers;
    private @Nullable Cid after;
    private boolean done;

    /** A reachable peer passes those copies on to others. For an unreachable one, this peer's trash tells which it may have. */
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
        PeerOutcome<TrashProtocol.HandedOver> outcome = parts.queries.ask(
                reachable ? peer : parts.self,
                reachable ? TrashProtocol.HAND_OVER : TrashProtocol.ONLY_COPIES,
                new TrashProtocol.HandOver(peer, takers, after));
        TrashProtocol.HandedOver page = outcome.kind() == PeerOutcome.Kind.UNSUPPORTED
                ? new TrashProtocol.HandedOver(List.of(), List.of(), null)
                : outcome.orThrow();
        after = page.last();
        done = after == null;
        return page;
    }

    public boolean isDone() {
        return done;
    }
}
