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
package org.pinion.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.state.internal.PinChanges;

/**
 * Remembers which entries of the {@link ChangeLog} stand for derived pins. What it forgets, as at a restart, is only reviewed without need.
 * Thread-safe.
 */
final class DerivedChanges {
    private static final int MAX_RANGES = 16_384;

    /** The first sequence number of each range, and the one behind its last. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    private long epoch;

    /** Adds the entries between two states of the log. */
    synchronized void add(StateHead before, StateHead after) {
        if (after.epoch() != epoch) {
            ranges.clear();
            epoch = after.epoch();
        }
        Map.Entry<Long, Long> last = ranges.lastEntry();
        ranges.put(last != null && last.getValue() == before.end() ? last.getKey() : before.end(), after.end());
        if (ranges.size() > MAX_RANGES) {
            ranges.pollFirstEntry();
        }
    }

    /** As {@link ChangeLog#read}, but it steps over the known ranges, even if the log no longer has them. */
    Optional<PinChanges.Page> readOthers(Datastore store, StateHead head, PinChanges.Position position, int limit) {
        List<Cid> cids = new ArrayList<>();
        PinChanges.Position next = position;
        do {
            PinChanges.Position from = behindRange(next, head);
            PinChanges.Page page = ChangeLog.read(
                            store, head, from, (int) Math.min(limit - cids.size(), distanceToRange(from)))
                    .orElse(null);
            if (page == null) {
                return Optional.empty();
            }
            cids.addAll(page.cids());
            next = page.next();
        } while (cids.size() < limit && next.sequence() < head.end());
        return Optional.of(new PinChanges.Page(cids, next));
    }

    private synchronized PinChanges.Position behindRange(PinChanges.Position position, StateHead head) {
        Map.Entry<Long, Long> range = position.epoch() == epoch ? ranges.floorEntry(position.sequence()) : null;
        return range == null
                ? position
                : new PinChanges.Position(epoch, Math.max(position.sequence(), Math.min(range.getValue(), head.end())));
    }

    private synchronized long distanceToRange(PinChanges.Position position) {
        Long next = position.epoch() == epoch ? ranges.higherKey(position.sequence()) : null;
        return next == null ? Long.MAX_VALUE : next - position.sequence();
    }
}
