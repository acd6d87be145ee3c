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
package org.pinion.client.catalogue.importing;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.client.catalogue.importing.PagedList.Entry;
import org.pinion.client.catalogue.importing.PagedList.Page;

/**
 * Pages through a list whose only cursor is {@code before}, a creation time. Asking for the entries before the oldest one
 * of a page would skip others with the same time, so consecutive pages overlap and repeated entries are dropped. Only an
 * empty page ends the list, because services return fewer entries than requested, and some count only those of the page.
 */
final class TimePager {
    /** Bounds the memory, and ends the listing of a service that invents entries without moving on in time. */
    private static final int MAX_OVERLAP = 100_000;

    private TimePager() {}

    /** Delivers the entries. Returns why they may not be all, in words that follow the service's name. */
    static Optional<String> list(PagedList list, Consumer<Entry> receiver) throws IOException {
        Page page = list.fetch(PagedList.MAX_LIMIT, null, null);
        CompletenessCheck check = new CompletenessCheck(list, page);
        Map<String, Instant> overlap = new HashMap<>();
        Instant before = null;
        while (page.size() > 0) {
            List<Entry> fresh = page.entries().stream()
                    .filter(entry -> overlap.put(entry.id(), entry.created()) == null)
                    .toList();
            fresh.forEach(receiver);
            check.add(page, fresh.size());
            if (before != null && page.newest().isAfter(before)) {
                return check.unconfirmed("it ignores the parameter \"before\"");
            }
            Instant next = next(before, page, fresh.isEmpty());
            // The first page is kept whole, to recognize it when a service that ignores the cursor repeats it.
            if (!check.isSinglePage()) {
                overlap.values().removeIf(created -> created.isAfter(next));
            }
            if (overlap.size() > MAX_OVERLAP) {
                return check.unconfirmed("more than " + MAX_OVERLAP + " pins have the creation time " + page.oldest());
            }
            before = next;
            page = list.fetch(PagedList.MAX_LIMIT, before, null);
        }
        return check.finish();
    }

    private static Instant next(@Nullable Instant requested, Page page, boolean exhausted) {
        Instant oldest = page.oldest();
        if (exhausted && requested != null) {
            // Some services include the time of the cursor itself, and need one step more.
            return requested.isAfter(oldest) ? oldest : oldest.minus(page.resolution());
        }
        // A whole second is also safe with services that cut off the fraction of the cursor.
        Instant nextSecond = oldest.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        Instant next = nextSecond.isAfter(page.newest()) ? oldest.plus(page.resolution()) : nextSecond;
        return requested != null && next.isAfter(requested) ? requested : next;
    }
}
