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
package org.pinion.adder;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** Decides from the membership which of the allocated peers an add sends its blocks to. Pure. */
final class AddRouting {
    private AddRouting() {}

    /** Throws {@code FORBIDDEN} if this peer is less private than its cluster, because it would publish what it is given. */
    static void checkAccepting(MemberState self) {
        if (self.isInCluster() && !self.mayHoldContent()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "nothing was added: " + self.name() + " " + self.contentRefusal()
                            + "; add at another member, and see \"health cluster\"");
        }
    }

    /** The add stores its blocks at this peer alone. */
    static Ports.Route local(MembershipSnapshot members, PeerId self, List<PeerId> allocations) {
        List<PeerId> others = mayHold(members, allocations).stream()
                .filter(peer -> !peer.equals(self))
                .toList();
        return new Ports.Route(allocations, List.of(self), others, List::of, Integer.MAX_VALUE);
    }

    /**
     * Followers fetch the blocks when they pin, so they neither delay nor fail the add. They are sent blocks only if no member is
     * allocated, as with {@code pin_only_on_untrusted_peers}, because nobody would have the content otherwise.
     *
     * @throws ClusterException {@code NOT_ENOUGH_PEERS} if no allocated peer may hold content
     */
    static Ports.Route direct(
            MembershipSnapshot members, List<PeerId> allocations, Supplier<List<PeerId>> ranking, int minCopies) {
        List<PeerId> counting = counting(members, allocations);
        if (!counting.isEmpty()) {
            return new Ports.Route(allocations, counting, List.of(), () -> counting(members, ranking.get()), minCopies);
        }
        List<PeerId> followers = mayHold(members, allocations);
        if (followers.isEmpty()) {
            String reasons = allocations.stream()
                    .map(members::of)
                    .map(peer -> peer.name() + " " + peer.contentRefusal())
                    .collect(Collectors.joining("; "));
            throw new ClusterException(
                    ErrorCode.NOT_ENOUGH_PEERS,
                    "no peer is allocated for blocks: "
                            + (reasons.isEmpty() ? "none has a valid ping metric" : reasons + "; try again"));
        }
        return new Ports.Route(allocations, followers, List.of(), () -> mayHold(members, ranking.get()), minCopies);
    }

    private static List<PeerId> counting(MembershipSnapshot members, List<PeerId> peers) {
        return peers.stream().filter(peer -> members.of(peer).counts()).toList();
    }

    private static List<PeerId> mayHold(MembershipSnapshot members, List<PeerId> peers) {
        return peers.stream().filter(peer -> members.of(peer).mayHoldContent()).toList();
    }
}
