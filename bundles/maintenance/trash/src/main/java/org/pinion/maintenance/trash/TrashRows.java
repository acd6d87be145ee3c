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
package org.pinion.maintenance.trash;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.claim.Claim;

/**
 * The rows of {@code trash ls}: the latest removed pins and ended claims.
 *
 * @param more whether others match too
 */
record TrashRows(List<Row> rows, boolean more) {
    /** After a repair has displaced the trash, all claims may be without content. */
    private static final int MAX_PAGES = 40;

    /** A removed pin, or a claim with its content as a pin. */
    record Row(TrashedPin content, @Nullable Claim claim) {}

    /** Asks the peers; blocks. */
    static TrashRows latest(TrashScope scope, ClaimCopies copies, int limit) {
        TrashFilter filter = scope.pins();
        ClusterTrash.Page pins = filter == null
                ? new ClusterTrash.Page(List.of(), false, null)
                : scope.cluster().latest(filter, limit);
        long oldestShown = pins.pins().size() < limit
                ? Long.MIN_VALUE
                : pins.pins().get(limit - 1).unpinnedMillis();
        TrashRows claims = claims(scope, copies, limit, oldestShown);
        List<Row> all = Stream.concat(pins.pins().stream().map(pin -> new Row(pin, null)), claims.rows.stream())
                .sorted(Comparator.comparingLong((Row row) -> row.content.unpinnedMillis())
                        .reversed())
                .toList();
        return new TrashRows(all.stream().limit(limit).toList(), pins.more() || claims.more || all.size() > limit);
    }

    private static TrashRows claims(TrashScope scope, ClaimCopies copies, int limit, long oldestShown) {
        List<Row> rows = new ArrayList<>();
        try (Cursor<Claim> ended = scope.ended(scope.claims().notBefore(scope.retainedSinceMillis()), false)) {
            for (int pages = 0; pages < MAX_PAGES; pages++) {
                int size = pages == 0 ? Math.min(limit + 1, ClusterTrash.PAGE) : ClusterTrash.PAGE;
                List<Claim> page = Cursors.nextPage(ended, size);
                copies.find(page).stream()
                        .filter(found -> isShown(scope, found))
                        .forEach(found -> rows.add(new Row(found.own(), found.claim())));
                if (page.size() < size) {
                    return new TrashRows(rows, false);
                }
                if (rows.size() > limit || page.get(size - 1).endedAt().toEpochMilli() < oldestShown) {
                    break;
                }
            }
        }
        return new TrashRows(rows, true);
    }

    /** Beside the removed pins, a claim that users know as a pin has a row only if it adds something. */
    private static boolean isShown(TrashScope scope, ClaimCopies.Found found) {
        return scope.pins() == null
                || !scope.isPin(found.claim())
                || (found.isAvailable() && !scope.isCoveredBy(found.claim(), found.removed()));
    }
}
