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
package org.pinion.toolkit.internal;

import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.PinStatuses;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.PinGroups;

/**
 * How many copies a pin has on the peers that answer.
 *
 * @param complete the holders that report it as pinned
 * @param wanted its allocations within its replication factors, or the number of members if it is allocated everywhere
 * @param minimum its {@code replication_factor_min}, at least 1
 */
public record PinCopies(int complete, int wanted, int minimum) {
    /**
     * The members that should have the pins which are allocated everywhere.
     *
     * @throws ClusterException on a follower, which cannot ask the other peers
     */
    public static Set<PeerId> members(Parts parts) {
        if (parts.of(ClusterConfig.class).get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "a follower cannot count the copies of other peers; ask a trusted peer");
        }
        PeerNames names = parts.of(PeerNames.class).get();
        Set<PeerId> members = new HashSet<>(names.offline());
        names.live().stream().filter(PeerNames.Member::writes).forEach(member -> members.add(member.peer()));
        return members;
    }

    /** Those of a user's pins, which are sorted by CID, that are short of copies by the statuses that this user sees. Blocks. */
    public static Cursor<Pin> underReplicated(Cursor<Pin> pins, PinStatuses statuses, Parts parts) {
        try {
            Set<PeerId> members = members(parts);
            return new PinStatusJoin(
                            pins.filter(pin -> pin.type() != PinType.META),
                            statuses.statusAll(new StatusFilter(TrackerStatus.PINNED.bit())))
                    .filter(row -> row.pin() != null
                            && of(PinGroups.Key.of(row.pin()), members, row::isPinnedAt)
                                    .isUnderReplicated())
                    .map(row -> Objects.requireNonNull(row.pin()));
        } catch (RuntimeException e) {
            pins.close();
            throw e;
        }
    }

    /** Counts the copies of a pin of that group. */
    public static PinCopies of(PinGroups.Key group, Set<PeerId> members, Predicate<PeerId> hasPinned) {
        Collection<PeerId> holders = group.isEverywhere() ? members : group.holders();
        // During a move a pin has more allocations than it wants copies.
        int allocated = group.isEverywhere() ? holders.size() : Math.min(holders.size(), group.replicationMax());
        int minimum = Math.max(1, group.replicationMin());
        return new PinCopies((int) holders.stream().filter(hasPinned).count(), Math.max(minimum, allocated), minimum);
    }

    /** Whether a copy is missing. */
    public boolean isUnderReplicated() {
        return complete < wanted;
    }

    /** Whether it has fewer copies than {@code replication_factor_min}, or none. */
    public boolean isBelowMinimum() {
        return complete < minimum;
    }
}
