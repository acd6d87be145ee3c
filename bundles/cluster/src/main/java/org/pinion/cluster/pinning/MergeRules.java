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
package org.pinion.cluster.pinning;

import java.time.Instant;
import java.util.List;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.placement.PlacementRules;

/** Decides what an existing pin becomes when a request is merged into it. Pure. */
final class MergeRules {
    private MergeRules() {}

    /** The merged and validated pin, without allocations. */
    static Pin merge(Pin request, Pin existing, PinMerge merge, ClusterSettings settings, Instant now) {
        PinOptions options = merge.apply(request.options(), existing.options());
        boolean sharded = existing.type() != PinType.DATA;
        // A plain request names only a CID, so it may change sharded content too. An add says what it has built.
        boolean plain = request.type() == PinType.DATA && request.allocations().isEmpty();
        Pin shape = sharded && plain ? existing : request;
        int depth = shape.type() == PinType.DATA ? options.mode().depth() : shape.maxDepth();
        Pin merged = PinRules.prepare(
                new Pin(existing.cid(), shape.type(), List.of(), depth, shape.reference(), null, options),
                existing,
                settings,
                now);
        if (sharded && !keepsPlacement(request, merged, existing)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    existing.cid() + " is sharded content, whose replication and placement a merge cannot change;"
                            + " add the content again without merge=true for more copies, and unpin it first for fewer or other ones");
        }
        // Holders report their copies by creation time, and the copy of a direct pin must not count for a recursive
        // one.
        Instant created = existing.timestamp();
        return created == null || depth != existing.maxDepth() ? merged : merged.withTimestamp(created);
    }

    /** Whether the holders can stay as they are. A request with allocations has just stored blocks, which need a live holder. */
    static boolean keepsPlacement(Pin request, Pin merged, Pin existing) {
        PinOptions wanted = merged.options();
        return request.allocations().isEmpty()
                && wanted.userAllocations().isEmpty()
                && hasSamePlacement(wanted, existing.options());
    }

    static boolean hasSamePlacement(PinOptions one, PinOptions other) {
        return one.replicationMin() == other.replicationMin()
                && one.replicationMax() == other.replicationMax()
                && hasSameRules(one, other);
    }

    static boolean hasSameRules(PinOptions one, PinOptions other) {
        return PlacementRules.of(one).equals(PlacementRules.of(other));
    }
}
