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

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;

/**
 * Says which pins of a list are worth a status request each. In a long list that is filtered for unfinished pins, these are the ones in
 * the trackers' indexes. For one thread; blocks once.
 */
public final class StatusCandidates implements Predicate<Cid> {
    /** For a short list, single requests cost less than asking all peers for their indexes. */
    private static final int SHORT_LIST = 256;

    private static final int MAX_UNFINISHED = 20_000;

    private final PinStatuses statuses;
    private final StatusFilter filter;
    private final boolean local;
    private long tested;
    private @Nullable Set<Cid> unfinished;

    /** {@code local} restricts the statuses to this peer's. */
    public StatusCandidates(PinStatuses statuses, StatusFilter filter, boolean local) {
        this.statuses = statuses;
        this.filter = filter;
        this.local = local;
    }

    @Override
    public boolean test(Cid cid) {
        if (tested++ == SHORT_LIST
                && filter.excludes(
                        TrackerStatus.PINNED, TrackerStatus.REMOTE, TrackerStatus.SHARDED, TrackerStatus.UNPINNED)) {
            Cursor<Cid> all = local
                    ? statuses.statusAllLocal(filter).map(PinInfo::cid)
                    : statuses.statusAll(filter).map(GlobalPinInfo::cid);
            List<Cid> found = all.take(MAX_UNFINISHED + 1);
            unfinished = found.size() > MAX_UNFINISHED ? null : Set.copyOf(found);
        }
        return unfinished == null || unfinished.contains(cid);
    }
}
