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
package org.pinion.cluster.receipts;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.writes.EndedWrites;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/**
 * Has the members take content into the trash that this peer keeps under a receipt, and whose pin it has never seen. For one thread; blocks.
 *
 * @spec bundles/cluster/README.md "Releasing"
 */
final class MissedPins {
    /** A member writes the pins one after the other, within the timeout of one query. */
    private static final int MAX_ASKED = 64;

    private final Queries queries;
    private final Part<Members> members;
    private final Part<PinState> state;

    /** The receipts whose content has had a pin, so that the trash takes it anyway. */
    private final Set<Receipt> pinned = new HashSet<>();

    MissedPins(LocalPeer local) {
        queries = new Queries(local.parts());
        members = local.part(Members.class);
        state = local.part(PinState.class);
    }

    /** Forgets the receipts that have been released. */
    void retain(Set<Receipt> present) {
        pinned.retainAll(present);
    }

    /** Whether the content of a receipt has a pin, or had one at an earlier call. */
    boolean hadPin(Receipt receipt) {
        if (state.get().contains(receipt.root())) {
            pinned.add(receipt);
        }
        return pinned.contains(receipt);
    }

    /** Asks one member after the other, and returns why some of the receipts have to stay for now. */
    Map<Receipt, String> trashEnded(List<Receipt> receipts) {
        Map<Receipt, String> obstacles = new HashMap<>();
        for (int from = 0; from < receipts.size(); from += MAX_ASKED) {
            for (MemberState member : members.get().snapshot().peers()) {
                List<Receipt> open = receipts.subList(from, Math.min(receipts.size(), from + MAX_ASKED)).stream()
                        .filter(receipt -> !hadPin(receipt))
                        .toList();
                if (member.writes() && member.online() && !open.isEmpty()) {
                    ask(member, open, obstacles);
                }
            }
        }
        return obstacles;
    }

    private void ask(MemberState member, List<Receipt> open, Map<Receipt, String> obstacles) {
        List<Cid> roots = open.stream().map(Receipt::root).distinct().toList();
        PeerOutcome<EndedWrites.Outcome> outcome = queries.askAll(
                        List.of(member.peer()), EndedWrites.TRASH, new EndedWrites.Roots(roots))
                .get(0);
        EndedWrites.Outcome result = outcome.response()
                .orElse(new EndedWrites.Outcome(
                        List.of(), outcome.kind() == PeerOutcome.Kind.UNSUPPORTED ? List.of() : roots));
        for (Receipt receipt : open) {
            if (result.pinned().contains(receipt.root())) {
                pinned.add(receipt);
                obstacles.put(receipt, "it is on its way into the trash");
            } else if (result.failed().contains(receipt.root())) {
                obstacles.put(
                        receipt,
                        member.name() + " cannot write the pin that would take it into the trash; see its health");
            }
        }
    }
}
