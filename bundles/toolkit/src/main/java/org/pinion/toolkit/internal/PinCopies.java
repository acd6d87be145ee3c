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

import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.stored.StorageStatus;

/**
 * How many copies a pin has by the {@link StorageRule}, at the two minimums that listings and reports need.
 *
 * @param complete the copies that count towards {@code wanted}
 * @param wanted its allocations within its replication factors, or the number of members if it is allocated everywhere
 * @param isBelowMinimum whether it is not stored, even with one copy as the minimum of a pin that is allocated everywhere
 */
public record PinCopies(int complete, int wanted, boolean isBelowMinimum) {
    /**
     * The members for {@link #of}.
     *
     * @throws ClusterException on a follower, which cannot ask the other peers
     */
    public static MembershipSnapshot members(Parts parts) {
        if (parts.of(ClusterConfig.class).get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "a follower cannot count the copies of other peers; ask a trusted peer");
        }
        return parts.of(Members.class).get().snapshot();
    }

    /** Those of a user's pins, which are sorted by CID, that are short of copies by the statuses that this user sees. Blocks. */
    public static Cursor<Pin> underReplicated(Cursor<Pin> pins, PinStatuses statuses, Parts parts) {
        try {
            MembershipSnapshot members = members(parts);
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
    public static PinCopies of(PinGroups.Key group, MembershipSnapshot members, Predicate<PeerId> hasPinned) {
        StorageRule.Allocation allocation = new StorageRule.Allocation(group.isEverywhere(), group.holders());
        Function<PeerId, CopyState> states = peer -> hasPinned.test(peer) ? CopyState.COMPLETE : CopyState.UNKNOWN;
        int minimum = StorageRule.minimum(group.replicationMin());
        // During a move a pin has more allocations than it wants copies.
        int wanted = group.isEverywhere()
                ? StorageRule.EVERY_ONLINE_MEMBER
                : Math.max(minimum, Math.min(group.holders().size(), group.replicationMax()));
        StorageStatus all = StorageRule.statusNow(allocation, wanted, members, states);
        return new PinCopies(
                all.complete(),
                group.isEverywhere()
                        ? Math.max(
                                all.required(),
                                all.complete()
                                        + all.missing().size()
                                        + all.offline().size())
                        : all.required(),
                !all.isStored()
                        && !StorageRule.statusNow(allocation, minimum, members, states)
                                .isStored());
    }

    /** Whether a copy is missing. */
    public boolean isUnderReplicated() {
        return complete < wanted;
    }
}
